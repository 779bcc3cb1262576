#pragma once

#include <vector>

#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Remembers moves, to tell how many were useless: copies that moved again soon, copies that came
/// back, and the share of all moving that was undone.
class MoveHistory {
 public:
  explicit MoveHistory(Duration repeat_window) : window_(repeat_window) {}

  struct Verdict {
    bool repeated{};  ///< whether the source had got this copy within the last `window_`
    /// Whether the destination had given a copy of the partition away within the last `window_`.
    bool returned{};
  };
  /// Notes that a copy of the partition begins to move now, and says whether the move looks
  /// useless.
  Verdict record(PartitionId partition, NodeId from, NodeId to, Time now);
  /// Whether a copy of the partition began to move less than `cool_down` ago.
  bool moved_within(PartitionId partition, Duration cool_down, Time now) const;

  /// Notes that `amount` of load, as a share of all load, goes from one node to another.
  void shift(NodeId from, NodeId to, double amount);
  /// The share of all shifting of load that was undone again (trend-discounted variation). For each
  /// node, take the total variation of its load, as moves change it, minus the distance from its
  /// first to its last value. The result is the sum of this over all nodes, divided by their total
  /// variation. It is 0 if each node only took or only gave load, or if nothing moved, and 1 if all
  /// is as it was.
  double thrash() const;

 private:
  struct Past {
    Time at{};
    NodeId from{};
    NodeId to{};
  };
  struct Shifted {
    double taken{};
    double given{};
  };
  Shifted& shifted(NodeId node) {
    if (node.index() >= shifted_.size()) shifted_.resize(node.index() + 1);
    return shifted_[node.index()];
  }

  Duration window_;
  std::vector<std::vector<Past>> past_;  ///< recent moves of each partition
  std::vector<Shifted> shifted_;         ///< how the load of each node was shifted
};

}  // namespace shardsim
