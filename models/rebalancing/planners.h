#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// A partition as planners see it.
struct PlannedPartition {
  PartitionId id{};
  ReplicaSet replicas{};
  /// Load of each copy: requests a second, bytes, or 1, as the setting `by` says; >= 0.
  double load{};
  /// Whether the partition moved less than the cool-down ago. If so, planners with keeps_threshold
  /// leave it where it is.
  bool cooling{};
};

/// A node as planners see it.
struct PlannedNode {
  Member member{};
  double capacity{1};  ///< what the node's load is divided by; > 0
  bool up{true};       ///< nodes that are down neither give nor get copies
};

/// What a planner decides by. The same input gives the same moves.
struct PlannerInput {
  std::span<const PlannedPartition> partitions{};
  std::span<const PlannedNode> nodes{};  ///< the members, in ascending order of their numbers
  Spread spread{Spread::node};
  double threshold{};        ///< a node is balanced if its load is within mean * (1 +- threshold)
  std::size_t most_moves{};  ///< the most moves to plan; 0: no limit
};

/// One copy of one partition that is to go from one node to another.
struct PlannedMove {
  PartitionId partition{};
  NodeId from{};
  NodeId to{};
  double load{};         ///< load of this copy
  std::string reason{};  ///< why the copy moves, with the loads of both nodes relative to the mean
  /// The nodes that were preferred as targets but could not take the copy, and why.
  std::string refused{};
};

/// Replaces `from` by `to` in a set of replicas; does nothing if `from` is not there.
constexpr void replace_node(ReplicaSet& replicas, NodeId from, NodeId to) {
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    if (replicas[i] == from) replicas[i] = to;
  }
}

/// A planner as `list`, the schema and the config know it.
///
/// Planners are pure functions. None moves a copy to a node that already has one of the partition,
/// nor to a failure domain that has more of its copies than the one that it leaves. After a move,
/// both nodes are less loaded for their capacity than the source was before, so the most loaded
/// node never gets more load.
struct PlannerKind {
  std::string_view name;
  std::string_view summary;
  std::string_view theory;
  std::string_view source;
  /// Plans moves. Null if the placement strategy itself decides where copies lie; then they move
  /// only when members change.
  std::vector<PlannedMove> (*plan)(const PlannerInput& input);
  bool keeps_threshold;  ///< whether the planner heeds `threshold` and `cooling`
};

namespace planner {
extern const PlannerKind minimal;
extern const PlannerKind greedy;
extern const PlannerKind threshold;
}  // namespace planner

/// The planners that come with the simulator, in the order in which `list` shows them.
std::span<const PlannerKind* const> built_in_planners();

}  // namespace shardsim
