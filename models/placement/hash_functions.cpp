#include "models/placement/hash_functions.h"

#include <utf8cpp/utf8.h>

#include <bit>
#include <boost/crc.hpp>
#include <boost/iterator/function_output_iterator.hpp>
#include <functional>
#include <websocketpp/common/md5.hpp>

#include "sim/config/unicode.h"

namespace shardsim {

namespace {

/// MurmurHash3_x86_32 (Appleby, SMHasher), fed byte by byte. Debian's libmurmurhash is not used:
/// the browser laboratory compiles this file to WebAssembly, for which that library is not built.
class Murmur3State {
 public:
  void add(std::uint8_t byte) {
    word_ |= std::uint32_t{byte} << (8 * (size_ % 4));
    if (++size_ % 4 != 0) return;
    hash_ = std::rotl(hash_ ^ scrambled_word(), 13) * 5 + 0xe6546b64;
    word_ = 0;
  }
  std::uint32_t finish() const {
    std::uint32_t hash = hash_ ^ scrambled_word() ^ size_;
    hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
    hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
    return hash ^ (hash >> 16);
  }

 private:
  std::uint32_t scrambled_word() const { return std::rotl(word_ * 0xcc9e2d51, 15) * 0x1b873593; }

  std::uint32_t hash_{};
  std::uint32_t word_{};  ///< the bytes after the last whole word
  std::uint32_t size_{};
};

/// A byte that is not UTF-8 is one unit, so that keys which differ in such bytes stay apart.
template <class Visit>
void for_each_utf16_unit(std::string_view text, const Visit& visit) {
  const auto visit_valid = [&](std::string_view valid) {
    utf8::unchecked::utf8to16(valid.begin(), valid.end(),
                              boost::make_function_output_iterator(std::cref(visit)));
  };
  split_at_invalid_utf8(text, visit_valid, visit);
}

template <class Word, class Byte = unsigned char>
Word fnv1a(std::string_view bytes, Word offset_basis, Word prime) {
  Word hash = offset_basis;
  for (const char byte : bytes) hash = (hash ^ static_cast<Word>(static_cast<Byte>(byte))) * prime;
  return hash;
}

}  // namespace

std::uint32_t murmur3_32(std::string_view bytes) {
  Murmur3State state;
  for (const char byte : bytes) state.add(static_cast<std::uint8_t>(byte));
  return state.finish();
}

std::uint32_t murmur3_32_of_utf16(std::string_view text) {
  Murmur3State state;
  for_each_utf16_unit(text, [&](std::uint32_t unit) {
    state.add(static_cast<std::uint8_t>(unit));
    state.add(static_cast<std::uint8_t>(unit >> 8));
  });
  return state.finish();
}

std::uint32_t crc32_of(std::string_view bytes) {
  boost::crc_32_type crc;
  crc.process_bytes(bytes.data(), bytes.size());
  return crc.checksum();
}

std::uint32_t fnv1a_32(std::string_view bytes) {
  return fnv1a<std::uint32_t>(bytes, 0x811c9dc5, 0x01000193);
}

std::uint64_t fnv1a_64(std::string_view bytes) {
  return fnv1a<std::uint64_t>(bytes, 0xcbf29ce484222325, 0x100000001b3);
}

std::uint32_t twemproxy_fnv1a_32(std::string_view bytes) {
  return fnv1a<std::uint32_t, signed char>(bytes, 0x811c9dc5, 0x01000193);
}

std::uint32_t twemproxy_fnv1a_64(std::string_view bytes) {
  return fnv1a<std::uint32_t, signed char>(bytes, 0x84222325, 0x1b3);
}

// WebSocket++ publishes L. Peter Deutsch's MD5 as one self-contained header. Unlike libmd and
// OpenSSL, that also compiles to WebAssembly.
std::array<std::uint8_t, 16> md5_digest(std::string_view bytes) {
  namespace md5 = websocketpp::md5;
  md5::md5_state_t state{};
  md5::md5_init(&state);
  md5::md5_append(&state, reinterpret_cast<const md5::md5_byte_t*>(bytes.data()), bytes.size());
  std::array<std::uint8_t, 16> digest{};
  md5::md5_finish(&state, digest.data());
  return digest;
}

std::int32_t java_string_hash_code(std::string_view text) {
  std::uint32_t hash = 0;
  for_each_utf16_unit(text, [&](std::uint32_t unit) { hash = 31 * hash + unit; });
  return static_cast<std::int32_t>(hash);
}

}  // namespace shardsim
