#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "models/rebalancing/planners.h"

namespace shardsim {

/// The loads of nodes while a planner adds moves to its plan. All planners work on this.
///
/// Nodes are named by their index in the input's list of nodes, and partitions by their index in
/// its list of partitions. Nodes that are down do not count. A move costs O(log(nodes)) and a pass
/// over the partitions of its source.
class Balance {
 public:
  explicit Balance(const PlannerInput& input);

  struct NodeLevel {
    double level{};  ///< load over capacity
    std::uint32_t node{};
    bool operator<(const NodeLevel& o) const {
      return level != o.level ? level < o.level : node < o.node;
    }
  };
  /// The nodes that are up, in ascending order of their levels; equal ones by number.
  const std::set<NodeLevel>& order() const { return order_; }
  /// The mean level: the load of all nodes that are up over their capacity.
  double mean() const { return mean_; }
  double level(std::uint32_t node) const { return load_[node] / input_->nodes[node].capacity; }

  /// Whether a copy can move to a node, or what forbids it.
  enum class Fit : std::uint8_t { fits, holds_copy, crowds_domain };
  Fit fit(std::uint32_t partition, std::uint32_t from, std::uint32_t to) const;

  /// The partition at `from` that may go to `to`, and whose move leaves the higher of the two
  /// nodes' levels lowest. Of equally good ones it is the one with the least load, then the lowest
  /// index. Nullopt if no move makes that level lower than the present one of `from`.
  std::optional<std::uint32_t> best_partition_to_move(std::uint32_t from, std::uint32_t to,
                                                      bool skip_cooling) const;

  /// Moves the copy and returns the move with its reason.
  PlannedMove move(std::uint32_t partition, std::uint32_t from, std::uint32_t to);
  /// The first targets that were preferred to `to`, and why each was refused.
  std::string refusals(std::uint32_t from, std::uint32_t to, bool skip_cooling) const;

  const PlannerInput& input() const { return *input_; }

  // Compatibility aliases.
  using Place = NodeLevel;
  auto best(std::uint32_t from, std::uint32_t to, bool skip_cooling) const {
    return best_partition_to_move(from, to, skip_cooling);
  }

 private:
  std::uint32_t domain_of(std::uint32_t node) const;
  bool lowers_peak(double load, std::uint32_t from, std::uint32_t to, double& peak) const;

  const PlannerInput* input_;
  std::vector<ReplicaSet> replicas_;  ///< the nodes that hold each partition
  /// The partitions that each node holds, in ascending order.
  std::vector<std::vector<std::uint32_t>> holds_;
  std::vector<double> load_;  ///< the load of each node
  std::set<NodeLevel> order_;
  double mean_{};
};

}  // namespace shardsim
