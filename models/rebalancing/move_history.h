#pragma once

#include <vector>

#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Records replica moves to detect thrashing: replicas that move again soon, replicas that return,
/// and the fraction of moved load that was later undone.
class MoveHistory {
 public:
  explicit MoveHistory(Duration repeat_window) : window_(repeat_window) {}

  struct Verdict {
    bool repeated{};  ///< whether the source received this replica within the last `window_`
    /// Whether the destination gave up a replica of the partition within the last `window_`.
    bool returned{};
  };
  /// Records the start of a replica move, and returns whether it repeats or reverses a recent move.
  Verdict record_and_classify_move(PartitionId partition, NodeId from, NodeId to, Time now);
  /// Whether a replica of the partition began to move less than `cool_down` ago.
  bool moved_within(PartitionId partition, Duration cool_down, Time now) const;

  /// Records that `amount` of load, as a share of all load, goes from one node to another.
  void record_load_transfer(NodeId from, NodeId to, double amount);
  /// The fraction of moved load that was later undone (trend-discounted variation). For each node,
  /// take the total variation of its load, as moves change it, minus the distance from its first to
  /// its last value. The result is the sum of this over all nodes, divided by their total
  /// variation. It is 0 if each node only took or only gave load, or if nothing moved, and 1 if
  /// every node's load is back at its initial value.
  double undone_load_transfer_fraction() const;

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
  Shifted& load_transfers_of(NodeId node) {
    if (node.index() >= shifted_.size()) shifted_.resize(node.index() + 1);
    return shifted_[node.index()];
  }

  Duration window_;
  std::vector<std::vector<Past>> past_;  ///< recent moves of each partition
  std::vector<Shifted> shifted_;         ///< load received and given up by each node
};

}  // namespace shardsim
