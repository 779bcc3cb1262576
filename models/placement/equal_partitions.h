#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "models/placement/spread.h"
#include "sim/cluster/placement.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"

namespace shardsim {

/// A placement that stores the replica set of each partition. A lookup takes one read of a table,
/// which has 4 bytes for each replica of each partition.
class ReplicaTablePlacement : public Placement {
 public:
  std::size_t partitions() const final { return partitions_; }
  ReplicaSet replicas_of(PartitionId partition) const final {
    ReplicaSet replicas;
    const NodeId* first = &nodes_[partition.index() * copies_];
    for (std::size_t i = 0; i < copies_; ++i) replicas.push_back(first[i]);
    return replicas;
  }
  Bytes memory() const final {
    return Bytes{static_cast<std::int64_t>(nodes_.capacity() * sizeof(NodeId))};
  }

  static PlacementSize estimate_size(std::size_t partitions, const PlacementInput& input) {
    const std::size_t copies = std::min(input.replicas, input.membership.members.size());
    return {partitions, Bytes{static_cast<std::int64_t>(partitions * copies * sizeof(NodeId))}};
  }

 protected:
  explicit ReplicaTablePlacement(std::size_t partitions) : partitions_(partitions) {}
  /// Sets the replicas of all partitions: `choose_replicas(partition)` chooses them among the
  /// members by `rule`. Call it once.
  template <class ChoiceOf>
  void assign_partition_replicas(const std::vector<Member>& members, const SpreadRule& rule,
                                 const ChoiceOf& choose_replicas) {
    copies_ = rule.replicas_per_key();
    nodes_.reserve(partitions_ * copies_);
    for (std::uint32_t p = 0; p < partitions_; ++p) {
      const SpreadRule::Choice choice = choose_replicas(p);
      for (std::size_t i = 0; i < copies_; ++i) nodes_.push_back(members[choice[i]].node);
    }
  }

  void prefetch_replicas_of(PartitionId partition) const {
    prefetch_line(nodes_.data() + partition.index() * copies_);
  }

 private:
  std::size_t partitions_;
  std::size_t copies_{};
  LargeVector<NodeId> nodes_;
};

/// A placement whose partitions are equal parts of the hash space. A lookup takes O(1).
class EqualPartitions : public ReplicaTablePlacement {
 public:
  Located locate(const Key& key) const final {
    const PartitionId partition = partition_of(key);
    return {partition, replicas_of(partition)};
  }
  void prefetch(const Key& key, PrefetchStage stage) const override {
    if (stage == PrefetchStage::next) prefetch_replicas_of(partition_of(key));
  }
  std::vector<Piece> pieces() const final {
    std::vector<Piece> pieces;
    pieces.reserve(partitions());
    // last_hash() of each partition, by carrying the remainder instead of dividing.
    const std::uint64_t width = UINT64_MAX / partitions();
    const std::uint64_t excess = UINT64_MAX % partitions() + 1;
    std::uint64_t last = UINT64_MAX;
    std::uint64_t remainder = partitions() - 1;
    for (std::uint32_t p = 0; p < partitions(); ++p) {
      last += width;
      remainder += excess;
      if (remainder >= partitions()) {
        remainder -= partitions();
        ++last;
      }
      pieces.push_back({last, {PartitionId{p}, replicas_of(PartitionId{p})}});
    }
    return pieces;
  }
  /// The last hash of a partition: the largest one for which below(hash, partitions) gives
  /// `partition`.
  static std::uint64_t last_hash(std::uint64_t partition, std::uint64_t partitions) {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((((Wide{partition} + 1) << 64) - 1) / partitions);
  }

 protected:
  explicit EqualPartitions(std::size_t partitions) : ReplicaTablePlacement(partitions) {}

 private:
  PartitionId partition_of(const Key& key) const {
    return PartitionId{static_cast<std::uint32_t>(uniform_int_below(key.hash, partitions()))};
  }
};

}  // namespace shardsim
