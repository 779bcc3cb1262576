#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "models/rebalancing/planners.h"

namespace shardsim {

/// Tracks node loads while a planner adds moves to its plan. A node's level is its load divided by
/// its capacity.
///
/// Nodes are identified by their index in the input's list of nodes, and partitions by their index
/// in its list of partitions. Nodes that are down do not count. A move costs O(log(nodes)) and a
/// pass over the partitions of its source.
class Balance {
 public:
  explicit Balance(const PlannerInput& input);

  struct NodeLevel {
    double level{};  ///< relative load: the node's load divided by its capacity
    std::uint32_t node{};
    bool operator<(const NodeLevel& o) const {
      return level != o.level ? level < o.level : node < o.node;
    }
  };
  /// The live nodes in ascending order of relative load (load / capacity); ties by index.
  const std::set<NodeLevel>& nodes_by_relative_load() const { return order_; }
  /// The total load of the live nodes divided by their total capacity.
  double mean_relative_load() const { return mean_; }
  double relative_load(std::uint32_t node) const {
    return load_[node] / input_->nodes[node].capacity;
  }

  const ReplicaSet& replicas_of(std::uint32_t partition) const { return replicas_[partition]; }

  /// Whether a replica can move to a node (`fits`), or why not: the node already holds a replica
  /// (`holds_copy`), or the move would worsen the spread over the failure domains (`crowds_domain`)
  /// or only over those within them (`crowds_subdomain`).
  enum class Fit : std::uint8_t { fits, holds_copy, crowds_domain, crowds_subdomain };
  Fit check_move_constraints(std::uint32_t partition, std::uint32_t from_node,
                             std::uint32_t to_node) const;

  /// The partition on `from_node` whose move to `to_node` minimizes the higher of the two nodes'
  /// levels. Ties go to the lowest load, then the lowest index. Nullopt if no allowed move brings
  /// that level below the current level of `from_node`.
  std::optional<std::uint32_t> best_partition_to_move(std::uint32_t from_node,
                                                      std::uint32_t to_node,
                                                      bool skip_recently_moved) const;

  /// No move from `from_node` helps if its target has this level or a higher one.
  double useless_target_level(std::uint32_t from_node, bool skip_recently_moved) const;

  /// Moves the replica and returns the move with its reason.
  PlannedMove move_replica(std::uint32_t partition, std::uint32_t from_node, std::uint32_t to_node);
  /// Describes the first targets that ranked ahead of `to_node`, and why each was rejected.
  std::string describe_rejected_targets(std::uint32_t from_node, std::uint32_t to_node,
                                        bool skip_recently_moved) const;

  const PlannerInput& input() const { return *input_; }

 private:
  std::uint32_t domain_of(std::uint32_t node) const;
  bool would_lower_peak_load(double load, std::uint32_t from_node, std::uint32_t to_node,
                             double& peak) const;

  const PlannerInput* input_;
  std::vector<ReplicaSet> replicas_;  ///< the nodes that hold each partition
  /// The partitions that each node holds, in ascending order.
  std::vector<std::vector<std::uint32_t>> holds_;
  std::vector<double> load_;  ///< the load of each node
  std::set<NodeLevel> order_;
  double mean_{};
  double max_capacity_{};
};

}  // namespace shardsim
