#pragma once

#include <functional>

#include "sim/cluster/workload.h"

namespace shardsim::workloads {

/// Describes the popularity of `keys` ranks by groups, given the share of requests that the ranks
/// [from, to) have together. Each of the first 4,096 ranks is a group. The width of a later group
/// is a 64th of its first rank, so that 1e10 keys take about a thousand groups, and the shares
/// within a group differ by at most 1.6% (for an exponent of 1).
Popularity group_by_rank(double keys, const std::function<double(double from, double to)>& share);

// Compatibility aliases.
inline constexpr auto& grouped = group_by_rank;

}  // namespace shardsim::workloads
