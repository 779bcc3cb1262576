#include "sim/records/text_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <boost/locale/utf.hpp>
#include <cstring>
#include <string_view>
#include <utility>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

constexpr std::size_t kTextBufferBytes = std::size_t{64} * 1024;
constexpr std::size_t kMaxUtf8CharBytes = 4;
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
constexpr char32_t kReplacementCharacter = 0xfffd;

unsigned char byte(char c) { return static_cast<unsigned char>(c); }

/// Byte length of the UTF-8 character at the start of `text`; 0 if it is invalid. The result
/// exceeds text.size() if the character is truncated.
std::size_t utf8_char_length(std::string_view text) {
  const unsigned char first = byte(text[0]);
  if (first < 0x80) return 1;
  const std::size_t size = first >= 0xc2 && first < 0xe0   ? 2
                           : first >= 0xe0 && first < 0xf0 ? 3
                           : first >= 0xf0 && first < 0xf5 ? 4
                                                           : 0;
  for (std::size_t i = 1; i < std::min(size, text.size()); ++i) {
    if ((byte(text[i]) & 0xc0) != 0x80) return 0;
  }
  if (size > 2 && text.size() > 1) {
    // Reject overlong encodings, surrogates and code points above U+10FFFF.
    const unsigned char second = byte(text[1]);
    if ((first == 0xe0 && second < 0xa0) || (first == 0xed && second > 0x9f) ||
        (first == 0xf0 && second < 0x90) || (first == 0xf4 && second > 0x8f)) {
      return 0;
    }
  }
  return size;
}

/// Length of the longest prefix of `text` that consists of complete, valid UTF-8 characters.
std::size_t valid_utf8_prefix_length(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size()) {
    std::uint64_t eight = 0;
    while (at + sizeof eight <= text.size()) {
      std::memcpy(&eight, text.data() + at, sizeof eight);
      if ((eight & 0x8080808080808080) != 0) break;
      at += sizeof eight;
    }
    if (at == text.size()) break;
    const std::size_t size = utf8_char_length(text.substr(at));
    if (size == 0 || at + size > text.size()) break;
    at += size;
  }
  return at;
}

// Boost.Locale's header-only codecs replace iconv, whose converters a static binary cannot load.
namespace utf = boost::locale::utf;

char* write_utf8(char32_t code_point, char* to) {
  return utf::utf_traits<char>::encode(code_point, to);
}

/// The code point of a byte from 0x80 on. Windows-1252 differs from Latin-1 below 0xa0.
char32_t from_windows_1252(unsigned char c) {
  constexpr std::u32string_view kFrom0x80 =
      U"\u20ac\ufffd\u201a\u0192\u201e\u2026\u2020\u2021\u02c6\u2030\u0160\u2039\u0152\ufffd\u017d"
      U"\ufffd\ufffd\u2018\u2019\u201c\u201d\u2022\u2013\u2014\u02dc\u2122\u0161\u203a\u0153\ufffd"
      U"\u017e\u0178";
  return c < 0xa0 ? kFrom0x80[c - 0x80u] : c;
}

/// Converts whole characters from the front of `text`, whose code units have Width bytes, while
/// they fit between `out` and `end`. An invalid code unit becomes the replacement character.
template <std::size_t Width>
char* convert_code_units_to_utf8(std::string_view& text, bool big_endian, char* out,
                                 const char* end) {
  const auto unit = [&](std::size_t index) {
    char32_t value = 0;
    for (std::size_t i = 0; i < Width; ++i) {
      value = value << 8 | byte(text[index * Width + (big_endian ? i : Width - 1 - i)]);
    }
    return value;
  };
  while (text.size() >= Width && static_cast<std::size_t>(end - out) >= kMaxUtf8CharBytes) {
    utf::code_point found = unit(0);
    std::size_t units = 1;
    if (Width == 2 && !utf::is_valid_codepoint(found)) {  // a surrogate
      if (text.size() < 2 * Width) break;
      const std::array pair{static_cast<char16_t>(found), static_cast<char16_t>(unit(1))};
      const char16_t* at = pair.data();
      found = utf::utf_traits<char16_t>::decode(at, at + 2);
      if (found != utf::illegal) units = 2;
    }
    text.remove_prefix(units * Width);
    out = write_utf8(utf::is_valid_codepoint(found) ? char32_t{found} : kReplacementCharacter, out);
  }
  return out;
}

/// Calls convert_code_units_to_utf8() for a named encoding, such as "UTF-16LE".
char* convert_wide_to_utf8(std::string_view& text, std::string_view encoding, char* out,
                           const char* end) {
  const auto convert = encoding.starts_with("UTF-32") ? &convert_code_units_to_utf8<4>
                                                      : &convert_code_units_to_utf8<2>;
  return convert(text, encoding.ends_with("BE"), out, end);
}

struct WideEncoding {
  const char* name;
  std::size_t mark;  ///< the size of its byte-order mark in this file
};

/// Detects UTF-16 or UTF-32 from a file's first bytes; the name is empty for other encodings.
WideEncoding detect_wide_encoding(std::string_view text) {
  const auto begins = [&](std::string_view mark) { return text.starts_with(mark); };
  if (begins({"\xff\xfe\0\0", 4})) return {"UTF-32LE", 4};
  if (begins({"\0\0\xfe\xff", 4})) return {"UTF-32BE", 4};
  if (begins("\xff\xfe")) return {"UTF-16LE", 2};
  if (begins("\xfe\xff")) return {"UTF-16BE", 2};
  // Without a byte-order mark, ASCII text in UTF-16 shows as a zero in every second byte.
  if (text.size() < 4) return {"", 0};
  const auto zero = [&](std::size_t i) { return text[i] == '\0'; };
  if (!zero(0) && zero(1) && !zero(2) && zero(3)) return {"UTF-16LE", 0};
  if (zero(0) && !zero(1) && zero(2) && !zero(3)) return {"UTF-16BE", 0};
  return {"", 0};
}

}  // namespace

TextReader::TextReader(const std::string& path, std::string name, Json json)
    : bytes_(path, std::move(name)),
      converts_json_(json == Json::as_table),
      raw_(kTextBufferBytes) {
  start_decoding_file();
}

void TextReader::start_decoding_file() {
  json_.reset();
  decode_first_block();
  // Keys may contain a few control characters, but only binary files contain many different ones.
  std::uint32_t kinds = 0;
  for (const char c : first_) {
    if (byte(c) < 32) kinds |= std::uint32_t{1} << byte(c);
  }
  constexpr int kMaxControlCharKinds = 10;
  if (std::popcount(kinds) > kMaxControlCharKinds) {
    throw UsageError(fmt::format("{}: this is not a text file", name()));
  }
  if (!converts_json_) return;
  json_ = JsonTable::try_create(
      first_, name(), [this](char* to, std::size_t room) { return decode_to_utf8(to, room); });
}

void TextReader::decode_first_block() {
  detect_encoding();
  first_.resize(kTextBufferBytes);
  first_.resize(decode_to_utf8(first_.data(), first_.size()));
  first_at_ = 0;
}

void TextReader::detect_encoding() {
  at_ = end_ = 0;
  wide_ = "";
  refill_buffer();
  const std::string_view text{raw_.data(), end_};
  if (text.starts_with(kByteOrderMark)) {
    at_ = kByteOrderMark.size();
    return;
  }
  const auto [wide, mark] = detect_wide_encoding(text);
  wide_ = wide;
  at_ = mark;
}

void TextReader::rewind() {
  bytes_.rewind();
  start_decoding_file();
}

bool TextReader::refill_buffer() {
  std::memmove(raw_.data(), raw_.data() + at_, end_ - at_);
  end_ -= at_;
  at_ = 0;
  const std::size_t n = bytes_.read(raw_.data() + end_, raw_.size() - end_);
  end_ += n;
  return n > 0;
}

std::size_t TextReader::read(char* to, std::size_t room) {
  if (json_) return json_->read(to, room);
  if (first_at_ == first_.size()) return decode_to_utf8(to, room);
  const std::size_t size = std::min(room, first_.size() - first_at_);
  std::memcpy(to, first_.data() + first_at_, size);
  first_at_ += size;
  return size;
}

std::size_t TextReader::decode_to_utf8(char* to, std::size_t room) {
  if (*wide_ != '\0') return decode_wide_to_utf8(to, room);
  char* out = to;
  char* const last = to + room - kMaxUtf8CharBytes;
  while (out < last) {
    if (end_ - at_ < kMaxUtf8CharBytes) refill_buffer();
    if (at_ == end_) break;
    const std::string_view text{raw_.data() + at_, end_ - at_};
    const std::size_t good =
        valid_utf8_prefix_length(text.substr(0, static_cast<std::size_t>(last - out)));
    out = std::ranges::copy(text.substr(0, good), out).out;
    at_ += good;
    if (at_ == end_ || out == last) continue;
    const std::string_view rest = text.substr(good);
    const std::size_t size = utf8_char_length(rest);
    if (size > rest.size() && good > 0) continue;  // truncated character: refill first
    const bool whole = size > 0 && size <= rest.size();
    saw_invalid_utf8_ = saw_invalid_utf8_ || !whole;
    out = whole ? std::ranges::copy(rest.substr(0, size), out).out
                : write_utf8(from_windows_1252(byte(rest[0])), out);
    at_ += whole ? size : 1;
  }
  return static_cast<std::size_t>(out - to);
}

std::size_t TextReader::decode_wide_to_utf8(char* to, std::size_t room) {
  char* out = to;
  do {
    std::string_view text{raw_.data() + at_, end_ - at_};
    out = convert_wide_to_utf8(text, wide_, out, to + room);
    at_ = end_ - text.size();
  } while (out == to && refill_buffer());
  return static_cast<std::size_t>(out - to);
}

std::string TextReader::encoding() const {
  if (json_) return json_->describe_format();
  if (*wide_ != '\0') return {wide_, std::strlen(wide_) - 2};
  return saw_invalid_utf8_ ? "not UTF-8, assumed to be Windows-1252" : "";
}

std::string convert_to_utf8(std::string text) {
  if (text.starts_with(kByteOrderMark)) return text.substr(kByteOrderMark.size());
  const auto [wide, mark] = detect_wide_encoding(text);
  if (*wide == '\0') return text;
  std::string utf8(2 * text.size(), '\0');  // a character of two bytes takes at most three
  std::string_view rest = std::string_view{text}.substr(mark);
  const char* const out = convert_wide_to_utf8(rest, wide, utf8.data(), utf8.data() + utf8.size());
  utf8.resize(static_cast<std::size_t>(out - utf8.data()));
  return utf8;
}

}  // namespace shardsim
