#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "models/store/keys.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Places partitions that are created one after the other, such as those of each day's index. A
/// partition is placed when it is created: at the nodes that have the fewest then, of all and of
/// those that are created with it, or the least data for their weight. It stays there unless a
/// planner moves it, or its node leaves.
///
/// Each partition has one partition key. It is the interval of hashes that ends with that key's.
class CreatedPartitions {
 public:
  CreatedPartitions(const Cluster& cluster, const CreationRule& rule, std::size_t replicas,
                    Spread spread)
      : cluster_(cluster), rule_(rule), replicas_(replicas), spread_(spread) {}

  /// Makes a placement in which partitions lie as in `pieces`, for these members. All placements
  /// that are in use get the partitions that are created later.
  std::shared_ptr<const Placement> place(std::span<const Placement::Piece> pieces,
                                         const Membership& members);
  /// Creates a partition for each of these partition keys.
  void create(std::span<const Key> partition_keys);

 private:
  class Map;
  /// How many partitions with data each node has.
  std::vector<double> partitions_by_node() const;
  /// `has_new` counts the partitions that are created together with this one.
  ReplicaSet choose_replicas(const std::vector<double>& total_counts,
                             const std::vector<double>& batch_counts) const;

  const Cluster& cluster_;
  CreationRule rule_;
  std::size_t replicas_;
  Spread spread_;
  Membership members_{};                  ///< of the newest placement
  std::vector<std::weak_ptr<Map>> maps_;  ///< the placements that are in use, the newest last
  std::uint32_t created_{};
};

}  // namespace shardsim
