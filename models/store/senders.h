#pragma once

#include <functional>
#include <span>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// One sender node's share of the data that migrates from a source to a destination node.
struct SenderShare {
  NodeId source{};
  NodeId destination{};
  NodeId sender{};
  double share{};        ///< fraction of the flow's data that this sender streams
  ReplicaSet holders{};  ///< replicas of the first key range in this share
};

/// Chooses the nodes that stream the data between two placements. The source is the node that loses
/// a replica, but any replica can send. Each key range (see each_part()) is greedily reassigned to
/// the replica with the least to send, if that evens out the senders. Only live nodes
/// take over from a source. A dead (`is_declared_dead`) source is always replaced, unless all
/// replicas are dead.
///
/// Returns one entry per (source, destination, sender), sorted in that order.
std::vector<SenderShare> choose_senders(const Placement& before, const Placement& after,
                                        std::span<const Key> keys,
                                        const std::function<bool(NodeId)>& is_up,
                                        const std::function<bool(NodeId)>& is_declared_dead);

}  // namespace shardsim
