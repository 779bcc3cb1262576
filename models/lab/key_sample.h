#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "models/lab/key_tally.h"
#include "models/lab/lab_keys.h"

namespace shardsim {

/// How many keys a study looks up, and the resulting errors. These are relative half-widths of 95%
/// confidence intervals, for a node with the mean share.
struct KeySampling {
  std::uint64_t exact{};    ///< the hottest keys, each of which is placed
  std::uint64_t sampled{};  ///< the keys that stand for all others; 0 if every key is placed
  double keys_error{};
  double load_error{};
};

/// Each node's weight by ID; 0 for a node that is no member.
struct EpochWeights {
  std::vector<double> now;
  std::vector<double> grown;
  std::vector<double> shrunk;
  std::vector<double> reweighted;
};

struct SampledTallies {
  std::vector<StrategyTally> tallies{};
  KeySampling sampling{};
};

/// Like tally_keys(), but with more than `max_exact_keys` keys it places only the hottest ones and
/// a sample of the rest, at equal steps of popularity rank.
///
/// Sampling noise would inflate every maximum over nodes. Each node's deviation from its weighted
/// share of the sample is therefore scaled down, until the variance over nodes lacks that noise.
SampledTallies tally_or_sample_keys(const LabKeys& keys, std::uint64_t max_exact_keys,
                                    std::span<const EpochsOfStrategy> strategies,
                                    const MembershipFlags& present, const EpochWeights& weights,
                                    const TallyOptions& options);

}  // namespace shardsim
