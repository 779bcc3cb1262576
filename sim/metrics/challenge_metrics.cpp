#include "sim/metrics/challenge_metrics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/metrics/window_metrics.h"

namespace shardsim {

namespace {

/// In the order of JoinRelief.
constexpr auto kJoinReliefNames =
    std::to_array<std::string_view>({"", "existing_data", "later_data", "nothing"});

JoinRelief join_relief_named(std::string_view name) {
  const auto index = std::ranges::find(kJoinReliefNames, name) - kJoinReliefNames.begin();
  return index < std::ssize(kJoinReliefNames) ? static_cast<JoinRelief>(index)
                                              : JoinRelief::no_join;
}

struct FullestSpace {
  std::string_view name{};
  double utilization{kUnknown};
};

FullestSpace fullest_space_of(const ChallengeMetrics& run) {
  FullestSpace fullest;
  for (const LimitUse& use : run.seen.limits) {
    if (!use.kind().space.empty() && !(fullest.utilization >= use.usage()))
      fullest = {use.kind().space, use.usage()};
  }
  return fullest;
}

void describe_challenge_verdict(const ChallengeMetrics& run, const Judgment& verdict,
                                MetricSink& sink) {
  const FailedCheck worst = verdict.holds() ? FailedCheck{} : verdict.failed[0];
  std::vector<std::string_view> failures;
  for (const FailedCheck& failed : verdict.failed) {
    if (failures.empty() || failures.back() != design_check_name(failed.check))
      failures.push_back(design_check_name(failed.check));
  }
  sink.integer("holds", verdict.holds() ? 1 : 0,
               "1 if the design holds: few errors in the window, no data lost, no growing "
               "queue or backlog, no stalled migration, at most twice the ideal share of "
               "the data moved, all bounds met, no limit broken and no call refused. Otherwise 0.");
  sink.called("the share of runs in which the design holds", "holds");
  sink.more_is_better();
  sink.text("failure", design_check_name(worst.check),
            "The first of data_loss, errors, overload, backlog, stalled_migration, data_moved, "
            "bound, no_requests, limit, refused and undecided that applies, or none.");
  sink.text("failures", fmt::format("{}", fmt::join(failures, " ")),
            "All that apply, separated by spaces.");
  std::string reason = verdict.reason();
  if (!reason.empty() && !run.rare_request.empty())
    reason += fmt::format(", after a rare, expensive {} request", run.rare_request);
  sink.text("reason", reason, "All failures in words; empty if the design holds.");
  sink.text("brief_reason", worst.brief, "The first of them in two or three words.");
}

void describe_challenge_requests(const ChallengeMetrics& run, MetricSink& sink) {
  sink.number("start_s", seconds(run.start), "Start of the challenge.");
  sink.number("window_start_s", seconds(run.window_start), "End of the time to adapt.");
  sink.number(
      "window_end_s", seconds(run.window_end),
      "End of the window; earlier than planned if errors or overload had already decided the run.");
  sink.number("extra_s", seconds(run.extra_time),
              "Time simulated after the window, to see its requests end and to decide growth.");
  sink.integer("requests_before", run.requests_before,
               "Requests that started in the time to adapt.");
  sink.integer("errors_before", run.errors_before, "Those of requests_before that failed.");
  sink.called("the number of errors while adapting");
  sink.number("error_before_fraction", ratio(run.errors_before, run.requests_before),
              "Error rate in the time to adapt; it does not decide whether the design holds.",
              kFraction);
  sink.called("the error rate while adapting", "errors while adapting");
  sink.integer("window_requests", run.requests,
               "Requests that started in the window, or in the part of it that decided the run.");
  sink.integer("window_errors", run.errors,
               "Those of window_requests that failed, even after the window's end.");
  sink.called("the number of errors in the window");
  sink.number("error_fraction", ratio(run.errors, run.requests), "Error rate in the window.",
              kFraction);
  sink.called("the error rate in the window", "errors in window");
  sink.number("rate_limited_fraction", run.seen.rate_limited,
              "The part of error_fraction that /store/limits/key_rate_limit has rejected; null "
              "without that limit, or if provisioned capacity throttles too.",
              kFraction);
  sink.called("the share of the requests that the rate limit rejects", "rate-limited");
  sink.number("other_error_fraction", run.seen.error_rate - run.seen.rate_limited,
              "The rest of error_fraction; null whenever rate_limited_fraction is.", kFraction);
  sink.called("the error rate apart from the rate limit", "other errors");
}

void describe_challenge_cluster(const ChallengeMetrics& run, MetricSink& sink) {
  sink.number("peak_utilization", run.peak_utilization,
              "Utilization in the window of the most loaded resource that serves requests. Joining "
              "nodes do not count. A consumer or a quota can exceed 1.");
  sink.called("the peak utilization", "peak utilization");
  sink.in_percent();
  sink.text("peak_resource", run.peak_resource,
            "That resource: cpu, core, disk, outbound, inbound, routers, consumer, row_lock, "
            "capacity, key_rate, caches or cache_network.");
  sink.text("overload", overload_text(run.seen),
            "The resource whose queue grows; empty if there is none.");
  sink.text("growing_backlog", growing_backlog_text(run.seen),
            "The backlog that grows; empty if there is none.");
  sink.text("data_loss", data_loss_text(run.seen),
            "The data lost since the challenge began; empty if none was.");
  sink.text("stalled_migration", run.seen.stalled,
            "The cause of a migration that does not progress; empty if there is none.");
  describe_planned_moves(run.seen, sink);
  sink.text("new_nodes_get", kJoinReliefNames[static_cast<std::size_t>(run.relief)],
            "What joining nodes get: existing_data, later_data or nothing; empty without a join.");
  sink.text("rare_request", run.rare_request,
            "The operation of a rare, expensive request that was placed at the window's start.");
  sink.number("fullest_node_bytes", run.fullest_node_bytes,
              "The most data on any node, now or after a running migration.");
  sink.called("the most data on any node", "max storage");
  sink.number("space_utilization", fullest_space_of(run).utilization,
              "The highest share of a node's disk, or of an in-memory database's memory, that its "
              "data takes; null if the space is unlimited.");
  sink.called("the highest share of a node's space in use", "space used");
  sink.in_percent();
  sink.text("space", fullest_space_of(run).name, "That space: disk or memory.");
  sink.number("scatter_utilization", run.scatter_utilization,
              "The share of the nodes' CPU time that the seeks of scatter-gathers take. More nodes "
              "do not lower it.");
  sink.called("the CPU utilization by scatter-gathers", "scatter-gather CPU");
  sink.in_percent();
}

void describe_short_run(const std::optional<DemandInterval>& interval, MetricSink& sink) {
  const DemandInterval known = interval.value_or(DemandInterval{});
  sink.object_if(
      interval.has_value(), "short_run", "Present only with /challenge/demand_threshold.", [&] {
        sink.number("min_demand", known.min,
                    "The lowest demand that a full run may have; 0 if caches are still cold.");
        sink.called("the lower end of a short run's demand", "demand at least");
        sink.in_percent();
        sink.number(
            "max_demand", std::isinf(known.max) ? kUnknown : known.max,
            "The highest; null near saturation, or if some work has not begun, such as a pause.");
        sink.called("the upper end of a short run's demand", "demand at most");
        sink.in_percent();
      });
}

std::optional<DemandInterval> stored_short_run(const nlohmann::ordered_json& challenge) {
  auto run = challenge.value("short_run", nlohmann::ordered_json{});
  if (!run.is_object() || !run["min_demand"].is_number()) return {};
  return DemandInterval{run["min_demand"].get<double>(), run["max_demand"].is_number()
                                                             ? run["max_demand"].get<double>()
                                                             : kInfinite};
}

std::vector<MeasuredBound> stored_challenge_bounds(const nlohmann::ordered_json& challenge) {
  std::vector<MeasuredBound> bounds;
  for (auto& bound : challenge.value("bounds", nlohmann::ordered_json{})) {
    if (!bound.is_object() || !bound["metric"].is_string() || !bound["is_upper"].is_boolean() ||
        !bound["limit"].is_number() || !bound["value"].is_number())
      continue;
    bounds.push_back({.metric = bound["metric"].get<std::string>(),
                      .is_upper = bound["is_upper"].get<bool>(),
                      .limit = bound["limit"].get<double>(),
                      .value = bound["value"].get<double>()});
  }
  return bounds;
}

/// A balancer's own moves are part of its design. No placement is forced to make them, so their
/// lower bound is 0.
bool streams_for_nodes_between(const nlohmann::ordered_json& metrics, double from_s, double to_s) {
  if (!metrics.contains("rebalance") || !metrics["rebalance"].contains("operations")) return false;
  for (auto operation : metrics["rebalance"]["operations"]) {
    if (!operation.is_object() || !operation["least_fraction"].is_number() ||
        !operation["start_s"].is_number() || operation["least_fraction"] == 0)
      continue;
    // An instant move stays open while writes are forwarded, which outlasts a short run.
    if (metrics["challenge"].contains("short_run") && operation["planned_bytes"].is_number() &&
        operation["sent_bytes"] >= 0.99 * operation["planned_bytes"].get<double>())
      continue;
    const auto start_s = operation["start_s"].get<double>();
    const double end_s = operation["duration_s"].is_number()
                             ? start_s + operation["duration_s"].get<double>()
                             : to_s;
    if (std::max(start_s, from_s) < std::min(end_s, to_s) && operation["planned_bytes"] != 0)
      return true;
  }
  return false;
}

}  // namespace

void describe_challenge(const ChallengeMetrics& run, MetricSink& sink) {
  sink.object_if(true, "challenge", "Whether the design holds; present only with /challenge.", [&] {
    sink.text("name", run.name, "The challenge's name.");
    const Judgment verdict = judge(run.seen, run.goal);
    describe_challenge_verdict(run, verdict, sink);
    describe_challenge_requests(run, sink);
    describe_challenge_cluster(run, sink);
    describe_short_run(run.short_run, sink);
    sink.list("bounds", verdict.bounds,
              "The bounds of /challenge/slo, except those on operations without requests.",
              [&](const MeasuredBound& bound) {
                sink.text("metric", bound.metric, "The metric, as a JSON pointer.");
                sink.flag("is_upper", bound.is_upper, "Whether the limit is a maximum.");
                sink.number("limit", bound.limit, "The limit, in the metric's unit.");
                sink.number("value", bound.value, "The metric's value.", kLatency);
              });
    sink.map(
        "batch", "<operation>", run.batches,
        "The batch operations that had requests in the window. Unlike in `ops`, these are followed "
        "to their end.",
        [](const BatchWork& batch) { return batch.operation; },
        [&](const BatchWork& batch) {
          sink.integer("started", batch.requests, "Requests that started in the window.");
          sink.integer("succeeded", batch.completed, "Those that have succeeded.");
          sink.number("slowest_us", batch.max_us, "The highest latency among those.");
          sink.called("the time of the slowest <operation> request");
        });
  });
}

std::optional<ChallengeOutcome> challenge_outcome_of(const nlohmann::ordered_json& metrics) {
  const auto stored = metrics.find("challenge");
  if (stored == metrics.end()) return {};
  const auto text = [&](const char* key) {
    const auto found = stored->find(key);
    return found != stored->end() && found->is_string() ? found->get<std::string>() : std::string{};
  };
  const auto number = [&](const char* key) {
    const auto found = stored->find(key);
    return found != stored->end() && found->is_number() ? found->get<double>() : 0.0;
  };
  const std::optional<DesignCheck> failure = design_check_named(text("failure"));
  if (!failure) return {};
  std::vector<DesignCheck> failures;
  std::istringstream names{text(stored->contains("failures") ? "failures" : "failure")};
  for (std::string name; names >> name;) {
    if (const auto check = design_check_named(name); check && check != DesignCheck::none)
      failures.push_back(*check);
  }
  const char* const moved =
      stored->contains("judged_moved_over_all") ? "judged_moved_over_all" : "moved_over_all";
  return ChallengeOutcome{.name = text("name"),
                          .verdict = {*failure, text("brief_reason"), text("reason"), failures},
                          .errors = number("error_fraction"),
                          .errors_before = number("error_before_fraction"),
                          .peak_utilization = number("peak_utilization"),
                          .peak_resource = text("peak_resource"),
                          .bounds = stored_challenge_bounds(*stored),
                          .is_streaming = streams_for_nodes_between(
                              metrics, number("window_start_s"), number("window_end_s")),
                          .space_utilization = number("space_utilization"),
                          .space = text("space"),
                          .moves_too_much = moves_too_much(number(moved), number("ideal_over_all")),
                          .relief = join_relief_named(text("new_nodes_get")),
                          .short_run = stored_short_run(*stored)};
}

}  // namespace shardsim
