#pragma once

#include <array>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "sim/engine/units.h"

// How long joins, leaves and rebuilds take, whether or not they end within the run.

namespace shardsim {

class MetricSink;
struct RebalanceOperation;

struct TimedMove {
  std::string_view name;
  const char* time;  ///< the metric, in seconds

  std::string metric(std::string_view member) const {
    return "/metrics/rebalance/" + std::string{name} + "/" + std::string{member};
  }
};

/// In the order of MoveKind, after `other`.
inline constexpr auto kTimedMoves = std::to_array<TimedMove>({
    {"join", "/metrics/rebalance/join/time_s"},
    {"leave", "/metrics/rebalance/leave/time_s"},
    {"rebuild", "/metrics/rebalance/rebuild/time_s"},
});

inline constexpr const char* kJoinMovedShare = "/metrics/rebalance/join/moved_over_all";

/// "4MB/s into a node (receive_throttle)"; empty if none binds. `value_of` gives NaN for a missing
/// metric.
std::string binding_throttle_text(const TimedMove& move,
                                  const std::function<double(const std::string&)>& value_of);

/// Emits an object for the longest operation of each kind.
void describe_move_times(std::span<const RebalanceOperation> operations, Time run_end,
                         MetricSink& sink);

}  // namespace shardsim
