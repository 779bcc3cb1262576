#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"

// What sets the time of a move, and its time under the product's rules that a run does not
// simulate.

namespace shardsim {

class NodeStreams;
struct RebalanceConfig;

/// Data that one node sends to another.
struct PlannedStream {
  NodeId sender{};
  NodeId destination{};
  double bytes{};
  double paced_s{};  ///< the sender's time under its throttle, with calls and handovers
};

struct PlannedStreams {
  std::vector<PlannedStream> streams{};
  std::size_t max_senders{};  ///< at a time
};

struct MoveRules {
  std::span<const NodeId> serial_joins{};   ///< nodes that join one at a time, in this order
  std::span<const NodeId> serial_leaves{};  ///< the same for nodes that leave
  std::size_t members_before{};
  /// The share of the stored data that is written per second, if the move must carry new writes.
  double write_share_per_s{};
};

ThrottledTime throttled_time(std::span<const PlannedStream> streams, const RebalanceConfig& config);

/// `simulated_s` is the measured or extrapolated time of all streams at once, without new writes.
MovePace estimate_pace(const PlannedStreams& planned, double simulated_s, const MoveRules& rules,
                       const NodeStreams& nodes);

}  // namespace shardsim
