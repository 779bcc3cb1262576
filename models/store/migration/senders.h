#pragma once

#include <span>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/cluster/types.h"

namespace shardsim {

class NodeStreams;

/// A key range that must get from a source to a destination node.
struct SenderPart {
  NodeId source{};
  NodeId destination{};
  NodeId sender{};  ///< initially the source
  double amount{};  ///< see MovedPart::amount
  ReplicaSet holders{};
};

/// The key ranges that change nodes between two placements; see for_each_moved_key_range().
std::vector<SenderPart> moved_parts(const Placement& before, const Placement& after,
                                    std::span<const Key> keys);

/// One sender node's share of the data that migrates from a source to a destination node.
struct SenderShare {
  NodeId source{};
  NodeId destination{};
  NodeId sender{};
  double share{};        ///< fraction of the flow's data that this sender streams
  ReplicaSet holders{};  ///< replicas of the first key range in this share
};

/// Chooses the nodes that stream the parts. The source is the node that loses a replica, and
/// `senders` and `rebuild_senders` say whether any other replica may send. If so, each part is
/// greedily reassigned to the live replica with the least to send, if that evens out the senders. A
/// source that is marked down or has no data is always replaced, unless no replica has the data.
///
/// Returns one entry per (source, destination, sender), sorted in that order.
std::vector<SenderShare> choose_senders(std::vector<SenderPart> parts, const NodeStreams& nodes);

}  // namespace shardsim
