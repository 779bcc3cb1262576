#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/engine/check.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Fills `chosen` with uniform draws from [0, candidate_count). If `distinct`, all are different,
/// and there must be enough candidates. The draws depend on (stream, item) alone. Their order is
/// random too, so breaking ties by first position is unbiased. Drawing fewer choices for the same
/// item gives a prefix of the longer list.
inline void draw_choices(const RandomStream& stream, std::uint64_t item,
                         std::uint64_t candidate_count, bool distinct,
                         std::span<std::uint32_t> chosen) {
  SHARDSIM_CHECK(!distinct || chosen.size() <= candidate_count,
                 "distinct choices do not outnumber the candidates");
  std::size_t size = 0;
  for (DrawKey key{.request = item}; size < chosen.size(); ++key.entity) {
    const RandomBits bits = stream.bits(key);
    for (const std::uint64_t half : {bits.a, bits.b}) {
      if (size == chosen.size()) return;
      const auto drawn = static_cast<std::uint32_t>(uniform_int_below(half, candidate_count));
      const auto taken = chosen.first(size);
      if (distinct && std::ranges::contains(taken, drawn)) continue;
      chosen[size++] = drawn;
    }
  }
}

/// Returns the least loaded choice; ties go to the first. `choices` must not be empty.
template <class Load>
std::uint32_t least_loaded(std::span<const std::uint32_t> choices, std::span<const Load> loads) {
  return *std::ranges::min_element(choices, {}, [&](std::uint32_t c) { return loads[c]; });
}

/// The head of a stream: its most popular keys, which may go to more than two workers.
struct HeadChoices {
  std::uint64_t keys{};      ///< number of keys in the head
  double share{};            ///< combined share of all messages
  std::uint32_t choices{2};  ///< number of candidate workers per head key
};

/// Computes how many candidate workers each hot key of a stream needs so that no worker's load
/// exceeds 1/n + epsilon. This is the smallest d for which every prefix of the head satisfies
///
///   P + (b/n)^d (head - P) + (b/n)^2 tail <= b (1/n + epsilon).
///
/// Here P is the share of all messages that the prefix has, `head` is the share of the
/// whole head, and `tail` is the rest. The h keys of the prefix reach b = n - n (1 - 1/n)^(h d)
/// workers. If no smaller d satisfies this, the result is n. The argument `hot_key_shares` has the
/// shares of the popular keys in descending order. Takes O(d |head|). Source: Nasir, De Francisci
/// Morales, Kourtellis and Serafini, "When two choices are not enough: balancing at scale in
/// distributed stream processing", ICDE 2016, section 4 (D-Choices).
HeadChoices compute_hot_key_choices(const std::vector<double>& hot_key_shares,
                                    std::uint32_t workers, double epsilon);

}  // namespace shardsim
