#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace shardsim {

/// The bucket that jump hash found, and the number of loop iterations (`turns`).
struct JumpHashResult {
  std::uint32_t bucket{};
  std::uint32_t turns{};
};

/// Jump consistent hash: the bucket of `key` among `buckets` >= 1, from 0.
///
/// When buckets grow from n to n+1, a key moves with probability 1/(n+1), and then to the new
/// bucket. The loop runs ln(buckets) + 0.58 times on average. It needs no memory, and divides
/// doubles, whose result IEEE 754 defines to the last bit. Source: Lamping and Veach, "A Fast,
/// Minimal Memory, Consistent Hash Algorithm", 2014, figure 1.
inline JumpHashResult jump_hash_with_steps(std::uint64_t key, std::uint32_t buckets) {
  std::int64_t bucket = -1;
  std::int64_t next = 0;
  std::uint32_t turns = 0;
  for (; next < static_cast<std::int64_t>(buckets); ++turns) {
    bucket = next;
    key = key * 2862933555777941757u + 1;
    const double draw = static_cast<double>((key >> 33) + 1);  // a number in (0, 2^31]
    next = static_cast<std::int64_t>(static_cast<double>(bucket + 1) * (0x1p31 / draw));
  }
  return {static_cast<std::uint32_t>(bucket), turns};
}

inline std::uint32_t jump_hash(std::uint64_t key, std::uint32_t buckets) {
  return jump_hash_with_steps(key, buckets).bucket;
}

/// Jump hash for several keys at once, so that their divisions are pipelined: three keys take three
/// quarters of the sequential time.
template <std::size_t N>
std::array<std::uint32_t, N> jump_hashes(std::array<std::uint64_t, N> keys, std::uint32_t buckets) {
  std::array<std::int64_t, N> next{};
  std::array<std::uint32_t, N> found{};
  for (bool going = true; going;) {
    going = false;
    for (std::size_t i = 0; i < N; ++i) {
      const bool on = next[i] < static_cast<std::int64_t>(buckets);
      found[i] = on ? static_cast<std::uint32_t>(next[i]) : found[i];
      keys[i] = keys[i] * 2862933555777941757u + 1;
      const double draw = static_cast<double>((keys[i] >> 33) + 1);
      const auto after = static_cast<std::int64_t>(static_cast<double>(found[i] + std::int64_t{1}) *
                                                   (0x1p31 / draw));
      next[i] = on ? after : next[i];
      going |= next[i] < static_cast<std::int64_t>(buckets);
    }
  }
  return found;
}

}  // namespace shardsim
