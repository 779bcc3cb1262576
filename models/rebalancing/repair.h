#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "models/rebalancing/planners.h"

namespace shardsim {

/// Brings the copies of all partitions onto the nodes that are members now: each partition gets
/// min(replicas, nodes) copies, on distinct nodes. This is what must move at a change of
/// membership, whatever the planner is. The planner decides about everything else.
///
/// The copy of a node that left goes to a member that has none of the partition. Members that are
/// up come first, then those in the domain with the fewest other copies, then the least loaded
/// ones, then those with the lowest number. The copy keeps its place in the preference order. Here
/// it weighs its own load and the average load of a copy, so that idle copies are spread, too.
///
/// Missing copies are added in the same way, at the end of the preference order, and surplus ones
/// are dropped from its end. If two copies share a domain and another domain has fewer copies, one
/// of them moves there. `nodes` must be in ascending order. Returns what moved; a copy that was
/// added counts as a move from the first copy. Takes O(nodes) for each copy that is placed.
std::vector<PlannedMove> repair(std::vector<PlannedPartition>& partitions,
                                std::span<const PlannedNode> nodes, std::size_t replicas,
                                Spread spread);

}  // namespace shardsim
