#include "sim/tools/results/judged_runs.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/metrics/event_metrics.h"
#include "sim/metrics/limit_usage.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/results/harms.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/selection.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

std::vector<OperationErrors> operation_errors_over_seeds(const PointRuns& point) {
  std::vector<OperationErrors> sums;
  for (const RunRecord* run : point.runs) {
    for (const OperationErrors& one : operation_errors_in(run->metrics.numbers())) {
      auto sum = std::ranges::find(sums, one.operation, &OperationErrors::operation);
      if (sum == sums.end()) sum = sums.insert(sum, {one.operation});
      sum->requests += one.requests;
      sum->errors += one.errors;
    }
  }
  return sums;
}

/// The overload that a run's demand shows, even if its queues do not: burst capacity hides that of
/// a quota, and the run may end before its peak. Queues may absorb a brief peak. Results of earlier
/// releases have nothing but the demand.
std::optional<Saturation> overload_by_demand(const MetricValues& run) {
  const ResourceNeeds& needs = run.needs();
  const bool is_brief =
      needs.peak_load.rate_per_s > 0 && needs.peak_load.lasts_s < seconds(kMinJudgedPeak);
  const bool has_only_demand =
      run.window() == nullptr && (run.find(kPeakDemand) || !(run[kDataMoved] > 0));
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.is_space() || is_brief ||
        (needs.bound == DemandBound::upper && !has_only_demand && !r.is_quota()))
      continue;
    if (needs.demand[r.kind] > (has_only_demand && !r.is_quota() ? kSaturated : 1))
      return Saturation{.resource = r.kind};
  }
  return {};
}

/// The demand of a run is that of one peak, and a higher, briefer one may hide that of an event.
std::optional<Saturation> overload_after_event(const MetricValues& run) {
  if (run.events() == nullptr) return {};
  for (const EventMetrics& event : run.events()->events) {
    if (event.demand > 1 && event.judged_s >= seconds(kMinJudgedPeak))
      return Saturation{.resource = event.resource};
  }
  return {};
}

void add_window_of(const MetricValues& run, Measurement& seen) {
  if (!seen.overload) seen.overload = overload_by_demand(run);
  if (!seen.overload) seen.overload = overload_after_event(run);
  const Measurement* own = run.window();
  if (own == nullptr) return;
  if (own->overload) seen.overload = own->overload;
  if (!own->growing_backlog.empty()) seen.growing_backlog = own->growing_backlog;
  if (!own->stalled.empty()) seen.stalled = own->stalled;
  if (own->moved_without_large_keys <= seen.moved_without_large_keys) return;
  seen.moved = own->moved;
  seen.ideal_moved = own->ideal_moved;
  seen.moved_without_large_keys = own->moved_without_large_keys;
}

}  // namespace

std::optional<ValueAfterEvent> errors_only_after_event(const PointRuns& point,
                                                       std::span<const Expectation> slo) {
  const double allowed = goal_of(slo).allowed_error_rate();
  if (point.mean(kErrorRate) > allowed) return {};
  return miss_after_event(kErrorRate, allowed, point);
}

Measurement measurement_of(const PointRuns& point, std::span<const Expectation> slo) {
  Measurement seen{.error_rate = point.mean(kErrorRate),
                   .operations = operation_errors_over_seeds(point),
                   .metrics = bounded_metrics_of(slo, point),
                   .has_requests = !point.measured_no_request()};
  if (const std::optional<ValueAfterEvent> miss = errors_only_after_event(point, slo)) {
    seen.error_rate = miss->value;
    seen.event_of_errors = miss->event;
    // Events store these only if an operation has its own bound.
    for (OperationErrors& one : seen.operations) {
      if (const auto own = miss_after_event(operation_error_rate(one.operation), 0, point))
        one.errors = own->value * one.requests;
    }
  }
  for (const MeasuredHarm& harm : harms_of(point, harms())) {
    if (harm.kind == HarmKind::data_loss)
      seen.losses.push_back({harm.label + (": " + harm.value_text())});
  }
  seen.read_limits([&](const std::string& metric) { return point.mean(metric); });
  for (const RunRecord* run : point.runs) {
    if (!run->is_at_limit) add_window_of(run->metrics, seen);
  }
  for (const MetricName& m : background_work_metrics()) {
    const auto is_unbounded = [&](const RunRecord* run) {
      return std::isinf(run->metrics.find(m.pointer).value_or(0));
    };
    if (seen.growing_backlog.empty() && std::ranges::all_of(point.runs, is_unbounded))
      seen.growing_backlog = m.heading;
  }
  return seen;
}

std::string verdict_line(const PointRuns& point, std::span<const Expectation> slo) {
  const std::vector<SloCheck> checks = check_slo(slo, point);
  std::vector<std::string> parts;
  for (const SloCheck& check : checks) {
    if (check.met() == checks.front().met()) parts.push_back(check.text());
  }
  const std::string bounds = join_with_commas(parts);
  if (!checks.empty() && !checks.front().met()) return "SLO missed: " + bounds;
  const Judgment verdict =
      std::isnan(point.mean(kOfferedRequests)) ? Judgment{} : judge_runs(point, slo);
  if (verdict.holds()) return checks.empty() ? "" : "SLO met: " + bounds;
  if (point.measured_no_request()) return {};
  return "The design fails: " + verdict.reason() + (checks.empty() ? "" : "; " + bounds);
}

ChallengeOutcome outcome_of(const MetricValues& metrics, std::span<const Expectation> slo) {
  if (metrics.challenge() != nullptr) return *metrics.challenge();
  const RunRecord run{.status = RunStatus::ok, .metrics = metrics};
  const Measurement seen = measurement_of({.values = {}, .runs = {&run}}, slo);
  const Judgment verdict = judge(seen, goal_of(slo));
  ChallengeOutcome outcome{
      .verdict = {.reason = verdict.reason()},
      .errors = seen.error_rate,
      .peak_utilization = std::min(metrics.needs().highest_load().demand, 1.0),
      .bounds = verdict.bounds,
      .moves_too_much = verdict.failure_of(DesignCheck::data_moved) != nullptr};
  for (const FailedCheck& failed : verdict.failed) outcome.verdict.failures.push_back(failed.check);
  if (!verdict.holds()) {
    outcome.verdict.failure = verdict.failed[0].check;
    outcome.verdict.brief_reason = verdict.failed[0].brief;
  }
  for (const LimitUse& use : seen.limits) {
    if (!use.kind().space.empty())
      outcome.space_utilization = std::max(outcome.space_utilization, use.usage());
  }
  return outcome;
}

}  // namespace shardsim
