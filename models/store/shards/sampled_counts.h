#pragma once

#include <array>
#include <vector>

namespace shardsim {

/// The replicas per node in two interleaved halves of a key sample.
using HalfSampleCounts = std::array<std::vector<double>, 2>;

/// Their sums, without the differences between nodes that come from the sample alone and would
/// inflate the fullest node. The halves show that noise. `sampled_share` of all keys were counted.
/// Nodes without a replica, and those that noise cannot explain, keep their counts.
std::vector<double> counts_without_sampling_noise(const HalfSampleCounts& halves,
                                                  double sampled_share);

}  // namespace shardsim
