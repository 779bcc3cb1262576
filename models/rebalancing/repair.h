#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "models/rebalancing/planners.h"

namespace shardsim {

/// As `replicas` of repair(): each partition keeps the replica count that it has.
inline constexpr std::size_t kKeepReplicaCounts = 0;

/// Re-replication after a membership change: gives each partition min(replicas, nodes) replicas on
/// distinct current members. These moves are mandatory under every planner.
///
/// A departed node's replica goes to a member without a replica of the partition. Targets rank by:
/// being up, fewest other replicas in the failure domain and then in its subdomains, lowest load,
/// lowest ID. The replica keeps its position in the preference order. It counts with its own load
/// plus the average replica load, so that idle replicas are spread too.
///
/// Missing replicas are added in the same way, at the end of the preference order, and surplus ones
/// are dropped from its end. If two replicas share a domain and another domain has fewer replicas,
/// one of them moves there. `nodes` must be in ascending order. Returns the moves; a replica that
/// was added counts as a move from the primary replica. Takes O(nodes) for each replica that is
/// placed.
std::vector<PlannedMove> repair(std::vector<PlannedPartition>& partitions,
                                std::span<const PlannedNode> nodes, std::size_t replicas,
                                Spread spread);

}  // namespace shardsim
