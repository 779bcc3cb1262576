#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "models/store/records/keys.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Places partitions that are created over time, such as the shards of a daily index. A new
/// partition goes to the nodes with the fewest partitions (overall and of the same batch), or with
/// the least data per weight. It stays there unless a planner moves it or its node leaves.
///
/// Each partition has one partition key and covers the hash interval that ends at that key's hash.
class CreatedPartitions {
 public:
  CreatedPartitions(const Cluster& cluster, const CreationRule& rule, std::size_t replicas,
                    Spread spread)
      : cluster_(cluster), rule_(rule), replicas_(replicas), spread_(spread) {}

  /// Builds a placement of `pieces` for these members. Partitions created later are added to every
  /// placement still in use.
  std::shared_ptr<const Placement> build_placement(std::span<const Placement::Piece> pieces,
                                                   const Membership& members);
  /// Creates a partition for each of these partition keys.
  void create_partitions(std::span<const Key> partition_keys);

 private:
  class Map;
  /// The number of unexpired partitions on each node.
  std::vector<double> partition_counts_by_node() const;
  /// Chooses the nodes for a new partition, given each node's partition count in total and within
  /// the batch being created.
  ReplicaSet choose_replicas(const std::vector<double>& total_counts,
                             const std::vector<double>& batch_counts) const;

  const Cluster& cluster_;
  CreationRule rule_;
  std::size_t replicas_;
  Spread spread_;
  Membership members_{};                  ///< member nodes of the newest placement
  std::vector<std::weak_ptr<Map>> maps_;  ///< the placements that are in use, the newest last
  std::uint32_t created_{};
};

}  // namespace shardsim
