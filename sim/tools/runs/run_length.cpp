#include "sim/tools/runs/run_length.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/scenario/planned_changes.h"
#include "sim/scenario/run.h"
#include "sim/scenario/time_scales.h"
#include "sim/scenario/timed_events.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

constexpr double kMinMeasuredRequests = 15'000;
// With fewer, sampling noise would decide which node is the most loaded.
constexpr double kMinMeasuredRequestsPerNode = 1'000;
/// How many requests must be expected above a percentile, or to fail at the error rate of an SLO.
constexpr double kMinTailRequests = 10;
constexpr double kP99TailShare = 0.01;
constexpr double kWarmupLatencies = 10;
/// Above this utilization under the first seed, another seed may saturate the design.
constexpr double kNearSaturation = 0.8;
/// The overload at which queues are assumed to fill, unless the pilot run shows a higher one.
constexpr double kAssumedOverload = 0.1;

bool is_request_latency(std::string_view metric) { return metric.contains("/latency_us/"); }

bool leaves_run_length_open(const Point& point) {
  constexpr std::array kLengthSettings{"/duration", "/warmup", "/detail", "/sample_above",
                                       "/challenge"};
  return point.stationary && !point.closed_loop &&
         std::ranges::none_of(kLengthSettings, [&](const char* setting) {
           return value_at(point.config, setting) != nullptr;
         });
}

/// The share of the requests from which the config's most demanding metric is estimated; 0 if the
/// config needs a metric that depends on the run length.
double smallest_tail_share(const ConfigFile& config) {
  double share = kP99TailShare;
  if (!config.rank_by.empty() && !is_independent_of_run_length(config.rank_by)) return 0;
  for (const Expectation& part : config.ranking_criteria().objective) {
    if (!is_independent_of_run_length(slo_metric(part))) return 0;
    if (is_error_rate(slo_metric(part))) share = std::min(share, part.at_most.value_or(1));
  }
  for (const std::string& metric : config.requested_metrics()) {
    if (is_request_latency(metric) && !is_independent_of_run_length(metric)) return 0;
    if (metric.ends_with("/p999")) share = std::min(share, 0.001);
  }
  return share;
}

/// How long a saturated resource takes to reach its longest wait; 0 if none is near saturation.
double queue_filling_time_s(const Scenario& scenario, const Pilot& pilot) {
  if (pilot.max_utilization() < kNearSaturation) return 0;
  double wait_s = seconds(scenario.clients.timeout) * (scenario.clients.retries + 1.0);
  if (pilot.max_throughput() == pilot.limit_of(ResourceKind::cpu))
    wait_s = std::min(wait_s, pilot.full_queue_s);
  return wait_s / std::max(pilot.max_utilization() - 1, kAssumedOverload);
}

/// Rounds up to two significant digits, and to whole milliseconds.
Duration round_length_up(double length_s) {
  double step_ms = 1;
  while (length_s * 1e3 > 100 * step_ms) step_ms *= 10;
  return std::chrono::milliseconds{std::llround(std::ceil(length_s * 1e3 / step_ms) * step_ms)};
}

/// The warm-up that reaches the steady state, and the time that measures enough requests.
std::pair<double, double> needed_warmup_and_measured_s(const Scenario& scenario,
                                                       const Workload& workload, const Pilot& pilot,
                                                       double tail_share, bool has_rare_calls) {
  double requests = std::max({kMinMeasuredRequests, kMinTailRequests / tail_share,
                              kMinMeasuredRequestsPerNode * scenario.cluster.nodes});
  for (const double share : workload.operation_shares()) {
    if (share > 0 && !has_rare_calls)
      requests = std::max(requests, kMinTailRequests / tail_share / share);
  }
  const double warmup_s =
      std::max({seconds(relaxation_time(scenario, sample_rules(scenario, workload))),
                queue_filling_time_s(scenario, pilot), kWarmupLatencies * pilot.slowest_latency_s});
  return {warmup_s, std::max(requests / pilot.rate, RunLength::kStep * warmup_s)};
}

std::optional<RunLength> shortest_length_of_point(const Scenario& scenario, const Pilot& pilot,
                                                  double tail_share, bool has_rare_calls) {
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  const TimeScales scales = time_scales_of(scenario);
  // A very large cluster gets no pilot run, so its latency is unknown.
  if (!is_time_invariant(scenario, *workload) || scales.has_stalls || scales.drifts ||
      !scales.changes.empty() || !(pilot.slowest_latency_s > 0) || scales.rhythm > Duration{0})
    return {};
  const auto [warmup_s, measured_s] =
      needed_warmup_and_measured_s(scenario, *workload, pilot, tail_share, has_rare_calls);
  // Short runs need several seeds, which together must cost less than one run of the default
  // length.
  if (!(warmup_s + measured_s <= seconds(kMaxChosenDuration) / RunLength::kStep)) return {};
  return RunLength{round_length_up(warmup_s), round_length_up(measured_s)};
}

/// Names a shorter duration that suffices for a single run, or says why there is none.
std::string sufficient_duration_text(const ConfigFile& config, const Pilot& pilot) {
  const Scenario& scenario = *config.first;
  const Point& point = config.points.front();
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  if (workload->length() || !time_scales_of(scenario).changes.empty() || point.has_controller ||
      !scenario.faults.empty() || !(point.closed_loop || has_constant_rate(scenario, *workload)))
    return "a shorter /duration is faster, but misses later changes of the load or the cluster";
  const SampleRules rules = sample_rules(scenario, *workload);
  auto [warmup_s, measured_s] = needed_warmup_and_measured_s(
      scenario, *workload, pilot, kP99TailShare, has_several_tables(point.config));
  // A design may be overloaded until it adapts, and must then work off its backlog.
  warmup_s = std::max(warmup_s, 2 * seconds(time_to_adapt(scenario, rules)));
  // Requests that depend on earlier ones need a history, as in a trial.
  constexpr double kHistoryRequests = 100'000;
  if (!point.closed_loop && !workload->needs_every_request().empty())
    warmup_s = std::max(warmup_s, kHistoryRequests / pilot.rate);
  const bool keeps_warmup = !scenario.events.empty() || point.config.find("warmup") != nullptr;
  const double start_s =
      std::max({warmup_s, seconds(scenario.warmup), seconds(end_of_events(scenario))});
  const double duration_s =
      std::ceil(start_s + std::max(measured_s, RunLength::kStep * seconds(rules.rhythm)));
  if (!(duration_s < seconds(scenario.duration)))
    return "a shorter /duration is faster, but may end before the steady state or the last event";
  return fmt::format("--set duration={:.0f}s{} suffices for p99 and CPU utilization", duration_s,
                     keeps_warmup ? "" : " --set warmup=" + text_of(round_length_up(warmup_s)));
}

/// Whether a run that skips its steady stretches still knows the metric.
bool is_known_after_skips(std::string_view metric) {
  return is_independent_of_run_length(metric) || metric.starts_with("/metrics/recovery/");
}

bool leaves_sampling_open(const ConfigFile& config) {
  const Scenario& scenario = *config.first;
  const auto sets = [&](const char* setting) {
    return std::ranges::any_of(config.points, [&](const Point& point) {
      return value_at(point.config, setting) != nullptr;
    });
  };
  if (scenario.study() != nullptr || !config.expectations.empty() ||
      std::ranges::any_of(std::array{"/detail", "/sample_above", "/challenge"}, sets) ||
      !std::ranges::all_of(config.ranking_criteria().objective, is_known_after_skips, slo_metric))
    return false;
  // Sampling may widen the intervals of the timeline up to this length, or leave them empty.
  const Duration widest = scenario.duration / std::int64_t{kMinPlannedSamples};
  if (sets("/metrics/interval") && scenario.metrics.interval < widest) return false;
  return !config.swept || (!timed_events_of(scenario).empty() && config.answer.empty() &&
                           (config.rank_by.empty() || is_known_after_skips(config.rank_by)));
}

}  // namespace

bool is_independent_of_run_length(std::string_view metric) {
  constexpr std::array kLatencyStatistics{"/p50", "/p90", "/p95", "/p99", "/p999", "/mean"};
  if (!metric.starts_with("/metrics/") || metric.contains(' ')) return false;
  if (is_request_latency(metric)) {
    return std::ranges::any_of(kLatencyStatistics,
                               [&](const char* name) { return metric.ends_with(name); });
  }
  return is_error_rate(metric) || metric == kMaxThroughput || metric == kGoodput ||
         metric == kMaxCpu || metric == kMaxCoreUtilization || metric == kMaxLockUtilization ||
         metric == kDemandImbalance || metric == kPeakDemand ||
         (metric.starts_with("/metrics/hotspot/") && metric.ends_with("/max_over_mean"));
}

std::optional<RunLength> shortest_run_length(const ConfigFile& config,
                                             std::span<const RunEstimate> estimates) {
  if (config.points.size() < 2 || config.replications_given || !config.expectations.empty() ||
      !config.answer.empty() || !std::ranges::all_of(config.points, leaves_run_length_open))
    return {};
  const double tail_share = smallest_tail_share(config);
  if (!(tail_share > 0)) return {};
  RunLength longest;
  for (std::size_t i = 0; i < config.points.size(); ++i) {
    const std::optional<RunLength> length =
        shortest_length_of_point(*config.known_scenario(i), estimates[i].pilot, tail_share,
                                 has_several_tables(config.points[i].config));
    if (!length) return {};
    longest = {std::max(longest.warmup, length->warmup),
               std::max(longest.measured, length->measured)};
  }
  return longest;
}

void set_run_length(ConfigFile& config, RunLength length) {
  for (Point& point : config.points) {
    set_value(point.config, "/warmup", JsonValue::of_string(text_of(length.warmup)));
    set_value(point.config, "/duration", JsonValue::of_string(text_of(length.duration())));
  }
  config.first = std::make_shared<Scenario>(config.scenario(0));
}

void convert_estimates_to_length(RunLength length, std::span<RunEstimate> estimates,
                                 std::vector<ConfigWarning>& warnings) {
  std::erase_if(warnings, [](const Problem& p) { return p.kind == Problem::Kind::long_run; });
  for (RunEstimate& run : estimates) {
    // The default run may be sampled; a short one is not.
    const double events =
        run.whole.events * seconds(length.duration()) / seconds(kMaxChosenDuration);
    const double factor = events / std::max(run.events, 1.0);
    for (double* cost : {&run.requests, &run.events, &run.reference_s}) *cost *= factor;
    run.takes_s = run.fixed_s + (run.takes_s - run.fixed_s) * factor;
  }
}

std::vector<ConfigWarning> choose_sampling_and_warn(ConfigFile& config,
                                                    std::vector<RunEstimate>& estimates,
                                                    PilotGoal goal, std::uint32_t threshold) {
  if (!leaves_sampling_open(config)) return config_warnings(config, estimates, goal);
  ConfigFile sampled = config;
  for (Point& point : sampled.points)
    set_value(point.config, "/sample_above", JsonValue::of_number(std::to_string(threshold)));
  sampled.first->sample_above = threshold;  // which both configs share
  std::vector<ConfigWarning> warnings = config_warnings(sampled, estimates, goal);
  if (std::ranges::any_of(estimates,
                          [](const auto& run) { return run.events < run.whole.events; })) {
    config.points = std::move(sampled.points);
  } else {
    config.first->sample_above.reset();
  }
  for (ConfigWarning& w : warnings) {
    if (w.kind == Problem::Kind::long_run && !config.swept)
      w.instead = sufficient_duration_text(config, estimates.back().pilot);
  }
  return warnings;
}

}  // namespace shardsim
