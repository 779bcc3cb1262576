#pragma once

#include <array>
#include <cstdint>
#include <string_view>

// Hash functions that applications and databases apply to keys. Text is UTF-8. None allocates.

namespace shardsim {

/// MurmurHash3_x86_32 with seed 0.
std::uint32_t murmur3_32(std::string_view bytes);
/// murmur3_32() of the text in UTF-16LE, as Elasticsearch hashes a routing value.
std::uint32_t murmur3_32_of_utf16(std::string_view text);

/// The CRC-32 of zlib and Ethernet.
std::uint32_t crc32_of(std::string_view bytes);

std::uint32_t fnv1a_32(std::string_view bytes);
std::uint64_t fnv1a_64(std::string_view bytes);
/// The low 32 bits of FNV-1a with sign-extended bytes, as twemproxy computes them where `char` is
/// signed, such as on x86 (src/hashkit/nc_fnv.c). The sign matters only outside ASCII.
std::uint32_t twemproxy_fnv1a_32(std::string_view bytes);
std::uint32_t twemproxy_fnv1a_64(std::string_view bytes);

std::array<std::uint8_t, 16> md5_digest(std::string_view bytes);

/// Java's String.hashCode(), which works on UTF-16 code units.
std::int32_t java_string_hash_code(std::string_view text);

}  // namespace shardsim
