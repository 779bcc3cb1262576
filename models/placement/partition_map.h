#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/placement/interval_table.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// A placement by a table: each interval of the hashes, or of the key order, is a partition whose
/// nodes are listed. Planners make such tables, and the metadata services of range stores keep them
/// (Bigtable, OSDI 2006, section 5.1).
///
/// A partition keeps its number when others are split or merged, so that its counters stay valid.
/// When a partition is merged into its neighbour, its number becomes free: no key has it, it has no
/// replicas, and the next split takes it. A look-up takes as long as in an IntervalTable, and also
/// reads the partition's number.
class PartitionMap final : public Placement {
 public:
  /// `pieces` cover [0, 2^64) as Placement::pieces() does. Each has a number of its own, and all
  /// have equally many distinct nodes.
  PartitionMap(std::span<const Piece> pieces, bool keeps_order);

  Located locate(const Key& key) const override {
    const std::size_t row = rows_.find(keeps_order_ ? key.position : key.hash);
    return {partition_ids_[row], rows_.replicas(row)};
  }
  void prefetch(const Key& key, Soon when) const override {
    rows_.prefetch(keeps_order_ ? key.position : key.hash, when);
  }
  std::size_t partitions() const override { return row_of_.size(); }
  bool keeps_order() const override { return keeps_order_; }
  ReplicaSet replicas_of(PartitionId partition) const override {
    const std::uint32_t row = row_of_[partition.index()];
    return row == kFree ? ReplicaSet{} : rows_.replicas(row);
  }
  std::vector<Piece> pieces() const override;
  Bytes memory() const override;

 private:
  static constexpr std::uint32_t kFree = UINT32_MAX;

  IntervalTable rows_;
  std::vector<PartitionId> partition_ids_;  ///< the partition of each row of the table
  std::vector<std::uint32_t> row_of_;       ///< the row of each partition in the table
  bool keeps_order_;
};

/// Whether planners can decide where the strategy's partitions lie. This is so for slots, range and
/// directory: each of their partitions is one interval with replicas of its own, and they have the
/// same partitions in every epoch. In other strategies, the members alone decide where a key lies.
bool keeps_partition_map(const PlacementStrategy& strategy);

}  // namespace shardsim
