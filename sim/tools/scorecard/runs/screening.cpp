#include "sim/tools/scorecard/runs/screening.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "sim/cluster/read_guarantees.h"
#include "sim/config/quantities.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/growth_watch.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

/// Failovers and batch jobs are no faster at a higher rate, and traces have fixed timestamps.
bool needs_full_length(const Point& point, const Scenario& scenario) {
  const auto is_sent_batch = [&](const Operation& o) {
    return o.is_batch && scenario.workload().may_have(o.name);
  };
  return point.closed_loop || point.has_controller || !scenario.content_hash().empty() ||
         std::ranges::any_of(scenario.events, &EventConfig::makes_nodes_unreachable) ||
         std::ranges::any_of(scenario.operations(), is_sent_batch);
}

/// Whether the config has a stall, change or event at a fixed time, which a short run could miss.
bool has_own_time_scale(const Scenario& shortened, Duration full_length) {
  const auto is_timed = [&](Duration at, std::optional<Duration> lasts) {
    return (at > Duration{0} && at != shortened.challenge.at) ||
           (lasts > Duration{0} && lasts < full_length);
  };
  const TimeScales scales = time_scales_of(shortened);
  return scales.has_stalls || scales.has_changing_rate() ||
         scales.last_change() > shortened.challenge.at || !shortened.faults.empty() ||
         std::ranges::any_of(scales.changes,
                             [&](const TimedChange& c) { return is_timed(c.at, c.lasts); }) ||
         std::ranges::any_of(shortened.events,
                             [&](const EventConfig& e) { return is_timed(e.at, e.lasting); });
}

bool may_need_time_to_adapt(const Scenario& cell) {
  return time_scales_of(cell).adapts_in > Duration{0} ||
         cell.system_part<ReadGuarantees>().may_cache_reads();
}

/// A short run stores the same data as a full one, so only its other needs are uncertain.
ResourceNeeds needs_of_work(const MetricValues& run) {
  ResourceNeeds needs = run.needs();
  needs.demand[ResourceKind::disk_space] = needs.demand[ResourceKind::memory_space] = 0;
  return needs;
}

bool is_far_from_bounds(const ChallengeOutcome& outcome) {
  constexpr double kMaxBoundUsage = 0.5;
  const auto is_close = [](const MeasuredBound& b) { return b.usage() > kMaxBoundUsage; };
  return outcome.errors == 0 && outcome.errors_before == 0 &&
         std::ranges::none_of(outcome.bounds, is_close);
}

}  // namespace

bool shorten_for_screening(ConfigFile& config, std::size_t point) {
  constexpr std::uint32_t kMaxDivisor = 8;
  Point& cell = config.points[point];
  if (cell.challenge.empty() || config.notes.with_own_times.contains(cell.challenge)) return false;
  const Scenario full = config.scenario(point);
  const std::uint32_t divisor = std::min(full.cluster.node.servers, kMaxDivisor);
  if (divisor == 1 || needs_full_length(cell, full)) return false;

  // An event takes its time to settle at any rate.
  const Duration adapt = full.challenge.adapt / (full.events.empty() ? divisor : 1);
  JsonValue shortened = cell.config;
  for (const auto& [setting, time] : {std::pair{"/challenge/at", full.challenge.at / divisor},
                                      {"/challenge/adapt", adapt},
                                      {"/challenge/window", full.challenge.window / divisor}})
    set_value(shortened, setting, JsonValue::of_string(text_of(time)));
  const auto [scenario, report] =
      read_scenario(shortened, config.file, config.folder, *config.registries);
  if (!report.errors.empty() || has_own_time_scale(scenario, full.duration)) return false;
  // `min_requests` and batches of background work may lengthen the run again.
  const Duration length =
      std::max(scenario.duration, scenario.warmup + min_growth_watch_time(scenario));
  if (2 * length > full.duration) return false;
  cell.config = std::move(shortened);
  return true;
}

bool is_screening_conclusive(const Scenario& cell, const MetricValues& run, double headroom) {
  constexpr double kScreeningMargin = 0.2;  // short runs have erred by this much, both ways
  const ChallengeOutcome* outcome = run.challenge();
  if (outcome == nullptr) return false;
  if (!outcome->verdict.holds())
    return outcome->is_overload_certain() && !may_need_time_to_adapt(cell);
  return is_far_from_bounds(*outcome) &&
         needs_of_work(run).has_headroom(headroom + kScreeningMargin);
}

bool does_screening_give_estimate(const Scenario& cell, const MetricValues& run, double headroom) {
  const ChallengeOutcome* outcome = run.challenge();
  if (outcome == nullptr) return false;
  if (run.needs().has_headroom(headroom))
    return outcome->verdict.holds() && is_far_from_bounds(*outcome);
  return description_of(run.needs().highest().resource).is_space() || !may_need_time_to_adapt(cell);
}

}  // namespace shardsim
