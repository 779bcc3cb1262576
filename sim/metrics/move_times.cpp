#include "sim/metrics/move_times.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>

#include "sim/cluster/system_report.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

struct MoveLimitName {
  std::string_view name;
  std::string_view text{};  ///< empty if it depends on the run
};

/// In the order of MoveLimit.
constexpr auto kMoveLimitNames = std::to_array<MoveLimitName>({
    {"none"},
    {"throttle"},
    {"receive_throttle"},
    {"cpu"},
    {"disk", "a node's disk (cluster.node.disk)"},
    {"network", "a node's network interface (cluster.network.bandwidth)"},
    {"handover", "the calls and handovers of a sender (batch, partition_overhead)"},
    {"concurrent_senders", "the number of concurrent senders (moves_at_once, one_move_per_shard)"},
});

void describe_move_pace(const MovePace& pace, bool is_join, MetricSink& sink) {
  const auto kind = static_cast<std::size_t>(pace.limit);
  sink.object_if(
      pace.limit > MoveLimit::receive_throttle, "bottleneck",
      "What limits its rate; present only if that is known and is no throttle.", [&] {
        sink.text("name", kMoveLimitNames[kind].name,
                  "cpu, disk, network, handover or concurrent_senders.");
        sink.integer("kind", kind, "The same as a number, from 3 to 7.");
        sink.number("rate_bytes", pace.bytes_per_s,
                    "The bytes per second that it allows the slowest node, or all senders.");
        sink.number("cpu_per_kib_us", microseconds(pace.cpu_per_kib),
                    "The CPU time of streaming a KiB, on the sender and on the receiver.");
      });
  sink.object_if(
      pace.serial_nodes > 0, "serial", "Present only if nodes change one at a time.", [&] {
        sink.integer("joins", is_join ? pace.serial_nodes : 0, "The joins that time_s adds up.");
        sink.integer("leaves", is_join ? 0 : pace.serial_nodes, "The leaves that it adds up.");
      });
  sink.object_if(pace.new_bytes_per_s > 0, "new_writes",
                 "Present only if new replicas must catch up under the throttles.", [&] {
                   sink.number("rate_bytes", pace.new_bytes_per_s,
                               "The bytes per second of new writes for the slowest node's part.");
                   sink.number("over_move_rate", pace.new_write_share,
                               "Their share of the move's rate. From 1 on it never catches up.");
                   sink.in_percent();
                 });
}

void describe_move_time(std::string_view name, const RebalanceOperation& operation, Time run_end,
                        MetricSink& sink) {
  const MovePace& pace = operation.pace;
  const double time_s = whole_move_time_s(operation, run_end);
  const bool binds = pace.limit == MoveLimit::throttle || pace.limit == MoveLimit::receive_throttle;
  const bool is_at_receiver =
      binds ? pace.limit == MoveLimit::receive_throttle : operation.throttled.is_at_receiver;
  sink.members_called(name);
  sink.number("time_s", time_s,
              "From its start to its end; infinite if it waits for a node that is down, or never "
              "catches up with new writes.",
              kLatency);
  const std::string title = fmt::format("{} time", name);
  sink.called("the " + title, title, title);
  sink.number("moved_over_all", operation.keys_moved_fraction,
              "The share of the stored data that it plans to move.");
  sink.in_percent();
  sink.integer("estimated", operation.finished && !pace.time_s ? 0 : 1,
               "1 if time_s is an estimate: it outlasts the run, or includes serial changes or new "
               "writes.");
  sink.number("throttle_bytes", binds ? static_cast<double>(pace.throttle.count) : kUnknown,
              "The throttle that limits it, per second and node; null if none does.");
  sink.integer("at_receiver", is_at_receiver ? 1 : 0,
               "1 if that is receive_throttle, and 0 if it is throttle.");
  describe_move_pace(pace, operation.kind == MoveKind::join, sink);
}

std::string move_limit_text(const TimedMove& move,
                            const std::function<double(const std::string&)>& value_of) {
  const double kind = value_of(move.metric("bottleneck/kind"));
  if (!(kind > 0 && kind < static_cast<double>(kMoveLimitNames.size())))
    return binding_throttle_text(move, value_of);
  if (kind != static_cast<double>(MoveLimit::cpu))
    return std::string{kMoveLimitNames[static_cast<std::size_t>(kind)].text};
  const Duration cost{std::llround(1e3 * value_of(move.metric("bottleneck/cpu_per_kib_us")))};
  return fmt::format("the CPU cost of streaming, {} per KiB (cluster.node.service.stream)",
                     text_of(cost));
}

void add_move_cause(std::vector<std::string>& causes, const std::string& cause) {
  if (!cause.empty() && !std::ranges::contains(causes, cause)) causes.push_back(cause);
}

}  // namespace

double whole_move_time_s(const RebalanceOperation& operation, Time run_end) {
  if (operation.pace.time_s) return *operation.pace.time_s;
  if (operation.finished) return seconds(operation.end - operation.start);
  if (operation.stopped_by) return kInfinite;
  return seconds(run_end - operation.start) +
         operation.remaining_s.value_or(operation.throttled.seconds);
}

std::string TimedMove::title() const {
  std::string text = fmt::format("{} time", name);
  text[0] = static_cast<char>(std::toupper(text[0]));
  return text;
}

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
  double bytes = value_of(move.metric("throttle_bytes"));
  if (!(bytes > 0)) return {};
  // A result has six digits, which turn 24MiB into 25.1658MB.
  constexpr double kMiB = 1 << 20;
  if (const double whole = kMiB * std::round(bytes / kMiB);
      number_text(whole) == number_text(bytes))
    bytes = whole;
  return text_of(Bytes{std::llround(bytes)}) + (value_of(move.metric("at_receiver")) > 0
                                                    ? "/s into a node (receive_throttle)"
                                                    : "/s from a node (throttle)");
}

void MoveCauses::add(const TimedMove& move,
                     const std::function<double(const std::string&)>& value_of) {
  // Less does not show in a time of two digits.
  constexpr double kMinNewWriteShare = 0.01;
  add_move_cause(limits_, move_limit_text(move, value_of));
  if (value_of(move.metric("serial/joins")) > 0)
    add_move_cause(rules_, "nodes join one at a time (serial_joins)");
  if (value_of(move.metric("serial/leaves")) > 0)
    add_move_cause(rules_, "nodes leave one at a time (serial_leaves)");
  if (value_of(move.metric("new_writes/over_move_rate")) >= kMinNewWriteShare)
    add_move_cause(rules_, "new replicas also catch up with new writes (throttle_new_writes)");
}

void MoveCauses::add(const MoveCauses& other) {
  for (const std::string& limit : other.limits_) add_move_cause(limits_, limit);
  for (const std::string& rule : other.rules_) add_move_cause(rules_, rule);
}

std::string MoveCauses::text() const {
  std::vector<std::string> parts = rules_;
  if (!limits_.empty())
    parts.insert(parts.begin(), fmt::format("limited by {}", fmt::join(limits_, " or ")));
  return fmt::format("{}", fmt::join(parts, "; "));
}

bool is_endless_move(const TimedMove& move,
                     const std::function<double(const std::string&)>& value_of) {
  return std::isinf(value_of(move.time)) && value_of(move.metric("new_writes/over_move_rate")) >= 1;
}

std::string move_time_and_causes_text(const TimedMove& move,
                                      const std::function<double(const std::string&)>& value_of) {
  const double time_s = value_of(move.time);
  const bool is_endless = is_endless_move(move, value_of);
  if (!std::isfinite(time_s) && !is_endless) return {};
  MoveCauses causes;
  causes.add(move, value_of);
  const std::string why = causes.text();
  const std::string time = is_endless    ? "never ends"
                           : time_s < 60 ? readable_us(1e6 * time_s)
                                         : readable_seconds(time_s);
  return fmt::format("{}{}{}{}",
                     !is_endless && value_of(move.metric("estimated")) > 0 ? "about " : "", time,
                     why.empty() ? "" : ", ", why);
}

std::vector<Problem> endless_move_warnings(
    const std::function<double(const std::string&)>& value_of) {
  std::vector<Problem> warnings;
  for (const TimedMove& move : kTimedMoves) {
    if (!is_endless_move(move, value_of)) continue;
    const double new_bytes = value_of(move.metric("new_writes/rate_bytes"));
    const std::string limit = move_limit_text(move, value_of);
    warnings.push_back(
        {Problem::Kind::warning, "/store/rebalance/throttle_new_writes",
         fmt::format("the {} never ends: a node must catch up with {}MB/s of new writes{}{}",
                     move.name, plain_number(new_bytes / 1e6, 3),
                     limit.empty() ? "" : ", but is limited by ", limit),
         value_of(move.metric("throttle_bytes")) > 0
             ? "set a throttle well above that rate"
             : "move fewer partitions at a time, or use larger nodes"});
  }
  return warnings;
}

std::vector<std::string> move_time_metrics() {
  std::vector<std::string> all;
  for (const TimedMove& move : kTimedMoves) {
    for (const char* member :
         {"time_s", "estimated", "throttle_bytes", "at_receiver", "bottleneck/kind",
          "bottleneck/cpu_per_kib_us", "serial/joins", "serial/leaves", "new_writes/rate_bytes",
          "new_writes/over_move_rate"})
      all.push_back(move.metric(member));
  }
  return all;
}

}  // namespace shardsim
