#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Places the partitions of a log, which are equal ranges of the key order. Every node is within
/// one of its weighted share of primary replicas, and near its share of all replicas.
///
/// Kafka achieves the same by assigning primaries round-robin and the other replicas at growing
/// offsets; see assignReplicasToBrokers() in
/// https://github.com/apache/kafka/blob/0180feee/core/src/main/scala/kafka/admin/AdminUtils.scala.
/// Here assign_ranges() places the primaries, and each secondary is chosen by rendezvous hashing
/// among the nodes below their share. A join moves data only to the new nodes.
///
/// A scan of all partitions queries each node once, so keeps_order() is false for this placement.
class EvenPartitions final : public Placement {
 public:
  EvenPartitions(std::uint32_t partitions, const PlacementInput& input);

  Located locate(const Key& key) const override {
    __extension__ using Wide = unsigned __int128;
    const auto p = static_cast<std::uint32_t>((Wide{key.position} * count_) >> 64);
    return {PartitionId{p}, replicas_of(PartitionId{p})};
  }
  std::size_t partitions() const override { return count_; }
  ReplicaSet replicas_of(PartitionId partition) const override;
  Bytes memory() const override;

 private:
  std::uint32_t count_;
  std::size_t copies_;
  std::vector<NodeId> nodes_;  ///< the replicas of all partitions, concatenated
};

}  // namespace shardsim
