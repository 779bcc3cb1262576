#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/engine/memory.h"

namespace shardsim {

/// The indexes 0 to `count` - 1, stably sorted by descending key(index). Uses an LSD radix sort,
/// which scales linearly; a comparison sort does not once the keys exceed the CPU cache.
template <class KeyOf>
LargeVector<std::uint32_t> indexes_by_descending_key(std::size_t count, const KeyOf& key) {
  constexpr int kDigitBits = 11;
  constexpr std::size_t kDigits = 6;
  using Counts = std::array<std::uint32_t, std::size_t{1} << kDigitBits>;
  const auto digit = [&](std::uint32_t number, std::size_t i) -> std::size_t {
    return (~std::uint64_t{key(number)} >> (kDigitBits * i)) % Counts{}.size();
  };
  std::vector<Counts> counts(kDigits);
  LargeVector<std::uint32_t> order(count);
  for (std::uint32_t n = 0; n < count; ++n) {
    order[n] = n;
    for (std::size_t i = 0; i < kDigits; ++i) ++counts[i][digit(n, i)];
  }
  LargeVector<std::uint32_t> sorted(count);
  for (std::size_t i = 0; i < kDigits; ++i) {
    if (count == 0 || counts[i][digit(0, i)] == count) continue;  // all have the same digit
    std::uint32_t before = 0;
    for (std::uint32_t& offset : counts[i]) {
      const std::uint32_t here = offset;
      offset = before;
      before += here;
    }
    for (const std::uint32_t n : order) sorted[counts[i][digit(n, i)]++] = n;
    order.swap(sorted);
  }
  return order;
}

}  // namespace shardsim
