#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/engine/memory.h"

namespace shardsim {

/// The numbers from 0 to `count` - 1 in descending order of key(number). Those of one key keep
/// their order. Sorts by digits: ten times as many numbers take ten times as long, which sorting by
/// comparison does not achieve once the keys no longer fit into the cache.
template <class KeyOf>
LargeVector<std::uint32_t> descending(std::size_t count, const KeyOf& key) {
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
