#include "sim/metrics/challenge_metrics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"

namespace shardsim {

namespace {

constexpr auto kChallengeFailureNames = std::to_array<std::string_view>(
    {"none", "data_loss", "errors", "overload", "backlog", "stalled_migration", "data_moved",
     "bound", "no_requests", "limit", "refused"});

/// "30%", "7.8%", "0.12%"
std::string two_digit_percent(double share) {
  if (share >= 0.1) return fmt::format("{:.0f}%", 100 * share);
  return share < 1e-5 ? "0%" : fmt::format("{:.2g}%", 100 * share);
}

std::string bounded_value_text(double value, Dimension dimension) {
  if (dimension == Dimension::share) return readable_percent(value);
  if (dimension == Dimension::microseconds) return readable_us(value);
  if (dimension == Dimension::seconds) return readable_us(1e6 * value);
  if (dimension == Dimension::bytes) return readable_bytes(value);
  if (dimension == Dimension::ops_per_s || dimension == Dimension::per_s)
    return readable_count(value) + "/s";
  return value >= 1000 ? readable_count(value) : fmt::format("{:.3g}", value);
}

void add_challenge_failure(ChallengeVerdict& verdict, ChallengeFailure failure,
                           const std::string& cell, const std::string& reason) {
  if (verdict.holds()) {
    verdict = {failure, cell, reason};
  } else {
    verdict.reason += ", and " + reason;
  }
}

void judge_data_moved(const ChallengeMetrics& run, ChallengeVerdict& verdict) {
  const bool is_too_much = run.moved > run.ideal_moved * kMaxMovedFactor;
  const bool is_too_little = run.moved < run.ideal_moved / kMaxMovedFactor;
  if (!is_too_much && !is_too_little) return;
  add_challenge_failure(
      verdict, ChallengeFailure::data_moved, "moves " + two_digit_percent(run.moved),
      fmt::format("{} of the data moves, {} the ideal {}", two_digit_percent(run.moved),
                  is_too_much ? "more than twice" : "less than half",
                  two_digit_percent(run.ideal_moved)));
}

void judge_challenge_bound(const ChallengeBound& bound, ChallengeVerdict& verdict) {
  if (bound.is_upper ? bound.value <= bound.limit : bound.value >= bound.limit) return;
  // A cell has no room for a whole path.
  const std::string brief = bound.label.substr(bound.label.find_last_of("./") + 1);
  if (std::isnan(bound.value)) {
    add_challenge_failure(verdict, ChallengeFailure::bound, "no " + brief,
                          bound.label + " is not measured");
    return;
  }
  const std::string value = bounded_value_text(bound.value, bound.dimension);
  add_challenge_failure(verdict, ChallengeFailure::bound, fmt::format("{} {}", brief, value),
                        fmt::format("{} is {}, {} the bound of {}", bound.label, value,
                                    bound.is_upper ? "above" : "below",
                                    bounded_value_text(bound.limit, bound.dimension)));
}

void describe_challenge_verdict(const ChallengeVerdict& verdict, MetricSink& sink) {
  sink.integer("holds", verdict.holds() ? 1 : 0,
               "1 if the design holds: at most 0.1% errors in the window, no data lost, no growing "
               "queue or backlog, no stalled migration, between half and twice the ideal share of "
               "the data moved, all bounds met, no limit broken and no call refused. Otherwise 0.");
  sink.called("the share of runs in which the design holds", "holds");
  sink.more_is_better();
  sink.text("failure", challenge_failure_name(verdict.failure),
            "The first of data_loss, errors, overload, backlog, stalled_migration, data_moved, "
            "bound, no_requests, limit and refused that applies, or none.");
  sink.text("cell", verdict.cell, "That failure in brief, or else the peak utilization.");
  sink.text("reason", verdict.reason, "All failures in words; empty if the design holds.");
}

void describe_challenge_requests(const ChallengeMetrics& run, MetricSink& sink) {
  sink.number("start_s", seconds(run.start), "Start of the challenge.");
  sink.number("window_start_s", seconds(run.window_start), "End of the time to adapt.");
  sink.number("window_end_s", seconds(run.window_end),
              "End of the window; earlier than planned if errors had already decided the run.");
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
  sink.text("overload", run.overload, "The resource whose queue grows; empty if there is none.");
  sink.text("growing_backlog", run.backlog, "The backlog that grows; empty if there is none.");
  sink.text("data_loss", run.loss, "The data lost since the challenge began; empty if none was.");
  sink.text("stalled_migration", run.stalled,
            "The cause of a migration that does not progress; empty if there is none.");
  sink.number("moved_over_all", run.moved,
              "Share of the stored data that joins and leaves plan to move; null without any.");
  sink.called("the share of the data planned to move", "planned to move");
  sink.number("ideal_over_all", run.ideal_moved,
              "Share of the cluster that joins or leaves; null if no node does.");
  sink.called("the ideal share of the data to move", "ideal to move");
}

std::vector<ChallengeBound> stored_challenge_bounds(const nlohmann::ordered_json& challenge) {
  std::vector<ChallengeBound> bounds;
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

/// A balancer's own moves are part of its design. Their stored causes name no node.
bool streams_for_nodes_between(const nlohmann::ordered_json& metrics, double from_s, double to_s) {
  if (!metrics.contains("rebalance") || !metrics["rebalance"].contains("operations")) return false;
  for (auto operation : metrics["rebalance"]["operations"]) {
    if (!operation.is_object() || !operation["cause"].is_string() ||
        !operation["start_s"].is_number() ||
        operation["cause"].get<std::string>().find("node") == std::string::npos)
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

std::string_view challenge_failure_name(ChallengeFailure failure) {
  return kChallengeFailureNames.at(static_cast<std::size_t>(failure));
}

ChallengeVerdict judge_challenge(const ChallengeMetrics& run) {
  ChallengeVerdict verdict{.cell = fmt::format("{:.0f}%", 100 * run.peak_utilization)};
  if (!run.loss.empty()) {
    add_challenge_failure(verdict, ChallengeFailure::data_loss, "data lost",
                          fmt::format("data is lost ({})", run.loss));
  }
  if (const double errors = ratio(run.errors, run.requests); errors > kMaxChallengeErrors) {
    add_challenge_failure(verdict, ChallengeFailure::errors, two_digit_percent(errors) + " errors",
                          two_digit_percent(errors) + " of the requests fail");
  }
  if (!run.overload.empty())
    add_challenge_failure(verdict, ChallengeFailure::overload, "saturated", run.overload);
  if (!run.backlog.empty())
    add_challenge_failure(verdict, ChallengeFailure::backlog, "backlog", run.backlog);
  if (!run.stalled.empty()) {
    add_challenge_failure(verdict, ChallengeFailure::stalled_migration, "stalled",
                          fmt::format("a migration is stalled ({})", run.stalled));
  }
  judge_data_moved(run, verdict);
  for (const ChallengeBound& bound : run.bounds) judge_challenge_bound(bound, verdict);
  if (run.requests == 0) {
    add_challenge_failure(verdict, ChallengeFailure::no_requests, "no requests",
                          "no request starts in the window");
  }
  if (!run.broken_limits.empty()) {
    add_challenge_failure(
        verdict, ChallengeFailure::limit, "over limit",
        fmt::format("it breaks a limit ({})", fmt::join(run.broken_limits, ", ")));
  }
  if (run.refused > 0) {
    add_challenge_failure(verdict, ChallengeFailure::refused, "refused",
                          readable_percent(run.refused) + " of the calls are refused");
  }
  return verdict;
}

void describe_challenge(const ChallengeMetrics& run, MetricSink& sink) {
  sink.object_if(true, "challenge", "Whether the design holds; present only with /challenge.", [&] {
    sink.text("name", run.name, "The challenge's name.");
    describe_challenge_verdict(judge_challenge(run), sink);
    describe_challenge_requests(run, sink);
    describe_challenge_cluster(run, sink);
    sink.list("bounds", run.bounds,
              "The bounds of /challenge/slo, except those on operations without requests.",
              [&](const ChallengeBound& bound) {
                sink.text("metric", bound.metric, "The metric, as a JSON pointer.");
                sink.flag("is_upper", bound.is_upper, "Whether the limit is a maximum.");
                sink.number("limit", bound.limit, "The limit, in the metric's unit.");
                sink.number("value", bound.value, "The metric's value.", kLatency);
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
  const auto failure =
      std::ranges::find(kChallengeFailureNames, text("failure")) - kChallengeFailureNames.begin();
  if (failure == std::ssize(kChallengeFailureNames)) return {};
  return ChallengeOutcome{
      .name = text("name"),
      .verdict = {static_cast<ChallengeFailure>(failure), text("cell"), text("reason")},
      .errors = number("error_fraction"),
      .errors_before = number("error_before_fraction"),
      .peak_utilization = number("peak_utilization"),
      .peak_resource = text("peak_resource"),
      .bounds = stored_challenge_bounds(*stored),
      .is_streaming =
          streams_for_nodes_between(metrics, number("window_start_s"), number("window_end_s"))};
}

}  // namespace shardsim
