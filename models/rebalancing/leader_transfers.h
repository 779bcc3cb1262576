#pragma once

#include <cstddef>
#include <span>

#include "models/rebalancing/planners.h"

namespace shardsim {

/// Evens out the load of the leaders, which are the partitions' first replicas, by reordering the
/// replicas; no data moves. A node that leads more than its share times 1 + `threshold` hands
/// partitions to its least loaded followers, if that gains more than the same margin. Returns the
/// number of transfers.
std::size_t transfer_leaders(std::span<PlannedPartition> partitions,
                             std::span<const PlannedNode> nodes, double threshold);

}  // namespace shardsim
