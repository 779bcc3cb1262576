#pragma once

#include <array>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/error.h"
#include "sim/engine/units.h"

// How long joins, leaves and rebuilds take, whether or not they end within the run.

namespace shardsim {

class MetricSink;
struct RebalanceOperation;

struct TimedMove {
  std::string_view name;
  const char* time;  ///< the metric, in seconds

  std::string title() const;  ///< "Join time"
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

/// What sets the times of some moves, in words and without repetition.
class MoveCauses {
 public:
  /// Adds a run's move of this kind, if it has one. `value_of` gives NaN for a missing metric.
  void add(const TimedMove& move, const std::function<double(const std::string&)>& value_of);
  void add(const MoveCauses& other);
  /// "limited by 24MiB/s from a node (throttle); nodes join one at a time (serial_joins)", or
  /// empty.
  std::string text() const;

 private:
  std::vector<std::string> limits_;
  std::vector<std::string> rules_;
};

/// Whether the move never catches up with new writes.
bool is_endless_move(const TimedMove& move,
                     const std::function<double(const std::string&)>& value_of);

/// "about 6h 37m, limited by …"; empty if the run has no such move, or a node that is down stops
/// it.
std::string move_time_and_causes_text(const TimedMove& move,
                                      const std::function<double(const std::string&)>& value_of);

/// A warning for each kind of move that never catches up with new writes.
std::vector<Problem> endless_move_warnings(
    const std::function<double(const std::string&)>& value_of);

/// The metrics that the functions above read, with the times.
std::vector<std::string> move_time_metrics();

/// From its start to its end, which may lie beyond the run's; see the metric `time_s`.
double whole_move_time_s(const RebalanceOperation& operation, Time run_end);

/// Emits an object for the longest operation of each kind.
void describe_move_times(std::span<const RebalanceOperation> operations, Time run_end,
                         MetricSink& sink);

}  // namespace shardsim
