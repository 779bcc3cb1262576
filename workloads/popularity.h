#pragma once

#include <functional>

#include "sim/cluster/workload.h"

namespace shardsim::workloads {

/// Compresses the popularity of `key_count` ranks into groups; `share_of_rank_range` returns the
/// total request share of the ranks [from, to). Each of the first 4,096 ranks is its own group. A
/// later group is 1/64 as wide as its first rank, so that 1e10 keys need about a thousand more
/// groups, and shares within a group differ by at most 1.6% (for an exponent of 1).
Popularity group_keys_by_rank(
    double key_count, const std::function<double(double from, double to)>& share_of_rank_range);

}  // namespace shardsim::workloads
