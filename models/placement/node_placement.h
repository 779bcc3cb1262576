#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// A placement whose partitions are nodes: a partition is the set of keys whose primary replica is
/// on one node. These keys have different secondaries, so the partition determines the replica set
/// only with replication factor 1.
class NodePlacement : public Placement {
 public:
  std::size_t partitions() const final { return nodes_.size(); }
  ReplicaSet replicas_of(PartitionId partition) const final {
    ReplicaSet replicas;
    if (rule_.replicas_per_key() == 1) replicas.push_back(nodes_[partition.index()]);
    return replicas;
  }

 protected:
  NodePlacement(const std::vector<Member>& members, const PlacementInput& input)
      : rule_(members, input.replicas, input.spread) {
    nodes_.reserve(members.size());
    for (const Member& m : members) nodes_.push_back(m.node);
  }

  const SpreadRule& rule() const { return rule_; }
  NodeId node(std::uint32_t member) const { return nodes_[member]; }
  std::optional<std::uint32_t> member_of(NodeId id) const {
    const auto found = std::ranges::lower_bound(nodes_, id);
    if (found == nodes_.end() || *found != id) return {};
    return static_cast<std::uint32_t>(found - nodes_.begin());
  }
  /// The location of an unreplicated key that `owner_member` owns.
  Located key_location_for(std::uint32_t owner_member) const {
    Located located{.partition = PartitionId{owner_member}, .replicas = {}};
    located.replicas.push_back(nodes_[owner_member]);
    return located;
  }
  Located key_location_for(const SpreadRule::Choice& choice) const {
    Located located{.partition = PartitionId{choice[0]}, .replicas = {}};
    for (std::size_t i = 0; i < choice.size(); ++i) located.replicas.push_back(nodes_[choice[i]]);
    return located;
  }
  Bytes node_table_memory() const {
    return Bytes{static_cast<std::int64_t>(nodes_.capacity() * sizeof(NodeId))};
  }

 private:
  SpreadRule rule_;
  std::vector<NodeId> nodes_;  ///< node ID of each member
};

}  // namespace shardsim
