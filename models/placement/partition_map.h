#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/placement/interval_table.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// An explicit partition map: each interval of the hash space or key order is a partition with a
/// listed replica set. Rebalancing planners produce such maps, and the metadata services of range
/// stores keep them (Bigtable, OSDI 2006, section 5.1).
///
/// A partition keeps its ID when others are split or merged, so that its counters stay valid. When
/// a partition is merged into its neighbor, its ID becomes free: it has no keys or replicas, and
/// the next split reuses it. A lookup takes as long as in an IntervalTable, and also reads the
/// partition's ID.
class PartitionMap final : public Placement {
 public:
  /// `pieces` cover [0, 2^64) as Placement::pieces() does. Each has a unique partition ID, and
  /// one or more distinct replicas.
  PartitionMap(std::span<const Piece> pieces, bool keeps_order);

  Located locate(const Key& key) const override {
    const std::size_t row = rows_.find(keeps_order_ ? key.position : key.hash);
    return {partition_ids_[row], replicas_in_row(row)};
  }
  void prefetch(const Key& key, PrefetchStage when) const override {
    rows_.prefetch(keeps_order_ ? key.position : key.hash, when);
  }
  std::size_t partitions() const override { return row_of_.size(); }
  bool keeps_order() const override { return keeps_order_; }
  ReplicaSet replicas_of(PartitionId partition) const override {
    const std::uint32_t row = row_of_[partition.index()];
    return row == kFree ? ReplicaSet{} : replicas_in_row(row);
  }
  std::vector<Piece> pieces() const override;
  Bytes memory() const override;

 private:
  static constexpr std::uint32_t kFree = UINT32_MAX;

  ReplicaSet replicas_in_row(std::size_t row) const {
    return has_padding_ ? replicas_without_padding(row) : rows_.replicas(row);
  }
  ReplicaSet replicas_without_padding(std::size_t row) const;

  IntervalTable rows_;  ///< rows with fewer replicas than others are padded with kFree
  std::vector<PartitionId> partition_ids_;  ///< the partition of each row of the table
  std::vector<std::uint32_t> row_of_;       ///< the row of each partition in the table
  bool keeps_order_;
  bool has_padding_{};
};

/// Whether rebalancing planners can move the strategy's partitions. True for slots, range,
/// directory and plug-ins: each partition is one interval with its own replica set, and the
/// partitions are the same in every epoch. In other strategies, membership alone determines a key's
/// location.
bool keeps_partition_map(const PlacementStrategy& strategy);

}  // namespace shardsim
