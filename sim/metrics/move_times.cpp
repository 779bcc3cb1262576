#include "sim/metrics/move_times.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/system_report.h"
#include "sim/config/quantities.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

double whole_move_time_s(const RebalanceOperation& operation, Time run_end) {
  if (operation.finished) return seconds(operation.end - operation.start);
  if (operation.stopped_by) return kInfinite;
  return seconds(run_end - operation.start) +
         operation.remaining_s.value_or(operation.throttled.seconds);
}

void describe_move_time(std::string_view name, const RebalanceOperation& operation, Time run_end,
                        MetricSink& sink) {
  // A throttle that explains less leaves the limit to the nodes, or to the product's own pace.
  constexpr double kMinExplainedShare = 2.0 / 3;
  const double time_s = whole_move_time_s(operation, run_end);
  const bool binds = operation.throttled.seconds >= kMinExplainedShare * time_s;
  sink.members_called(name);
  sink.number("time_s", time_s,
              "From its start to its end; infinite if it waits for a node that is down.", kLatency);
  const std::string title = fmt::format("{} time", name);
  sink.called("the " + title, title, title);
  sink.number("moved_over_all", operation.keys_moved_fraction,
              "The share of the stored data that it plans to move.");
  sink.in_percent();
  sink.integer("estimated", operation.finished ? 0 : 1,
               "1 if it outlasts the run, so that time_s is an estimate.");
  sink.number("throttle_bytes",
              binds ? static_cast<double>(operation.throttled.throttle.count) : kUnknown,
              "The throttle that limits it, per second and node; null if none does.");
  sink.integer("at_receiver", operation.throttled.is_at_receiver ? 1 : 0,
               "1 if that is receive_throttle, and 0 if it is throttle.");
}

}  // namespace

void describe_move_times(std::span<const RebalanceOperation> operations, Time run_end,
                         MetricSink& sink) {
  const RebalanceOperation none;
  for (std::size_t i = 0; i < kTimedMoves.size(); ++i) {
    const RebalanceOperation* longest = &none;
    for (const RebalanceOperation& operation : operations) {
      if (operation.kind != static_cast<MoveKind>(i + 1) || operation.bytes_planned.count == 0)
        continue;
      if (longest == &none ||
          whole_move_time_s(operation, run_end) > whole_move_time_s(*longest, run_end))
        longest = &operation;
    }
    const std::string_view name = kTimedMoves[i].name;
    sink.object_if(longest != &none, name,
                   fmt::format("The longest {}; present only if one streams data.", name),
                   [&] { describe_move_time(name, *longest, run_end, sink); });
  }
}

std::string binding_throttle_text(const TimedMove& move,
                                  const std::function<double(const std::string&)>& value_of) {
  const double bytes = value_of(move.metric("throttle_bytes"));
  if (!(bytes > 0)) return {};
  return text_of(Bytes{std::llround(bytes)}) + (value_of(move.metric("at_receiver")) > 0
                                                    ? "/s into a node (receive_throttle)"
                                                    : "/s from a node (throttle)");
}

}  // namespace shardsim
