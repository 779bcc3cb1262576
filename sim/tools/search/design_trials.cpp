#include "sim/tools/search/design_trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/engine/error.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/window_watch.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/served_cpu.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

/// On nodes this idle, neither a lower rate nor further nodes end the errors; they merely make
/// them too rare to be seen.
constexpr double kIdleUtilization = 0.03;

bool has_errors_without_load(const LoadOutcome& failed, double max_demand) {
  return std::ranges::contains(failed.failed_checks, DesignCheck::errors) &&
         failed.needs.highest_load().demand < max_demand;
}

/// Whether no cluster size cures a failure.
bool fails_on_any_cluster(const LoadOutcome& failed, const Spare& spare) {
  const MetricValues& run = *failed.metrics;
  // Errors on lightly loaded nodes mean that some keys have too few live replicas.
  constexpr double kLightUtilization = 0.25;
  if (spare.any() && has_errors_without_load(failed, kLightUtilization)) return true;
  // No size relieves routers or a quota, unless retries due to saturated nodes load them.
  const BusiestPart shared = cluster_wide_bottleneck(run);
  if (shared.busy > kSaturated && shared.setting != kCacheCountSetting &&
      max_served_cpu(run) < kLimitingUtilization)
    return true;
  return (failed.needs.bound == DemandBound::lower ||
          has_errors_without_load(failed, kLimitingUtilization)) &&
         mean_served_cpu(run) < kIdleUtilization && failed.space_usage <= 1;
}

bool bounds_latency(std::span<const Expectation> slo) {
  return std::ranges::any_of(
      slo, [](const Expectation& part) { return part.metric.contains("/latency_us/"); });
}

}  // namespace

MetricValues DesignTrials::measure(const Scenario& scenario, RunOptions options,
                                   bool measures_overload) {
  std::vector<std::string> metrics =
      terms_.spare.any() ? metrics_of_failure_choice() : std::vector<std::string>{};
  for (const Expectation& part : terms_.slo) metrics.push_back(slo_metric(part));
  if (measures_overload) metrics.emplace_back(kPeakDemand);
  options.progress = terms_.options.progress;
  RunRecord record = simulate(scenario, options, metrics);
  // The warm-up takes as long to simulate.
  requests_ +=
      record.requests * seconds(scenario.duration) / seconds(scenario.duration - scenario.warmup);
  events_ += record.events;
  return std::move(record.metrics);
}

bool DesignTrials::is_waived(DesignCheck check) const {
  return std::ranges::contains(terms_.waived, check);
}

LoadOutcome DesignTrials::judged(MetricValues run, double rate) const {
  LoadOutcome outcome = outcome_of_run(std::move(run), rate, terms_.slo);
  const auto is_ignored = [this](DesignCheck check) { return is_waived(check); };
  if (std::erase_if(outcome.failed_checks, is_ignored) > 0 && outcome.failed_checks.empty())
    outcome.failure.clear();
  if (is_waived(DesignCheck::limit)) {
    outcome.space_usage = 0;
    outcome.needs.demand[ResourceKind::disk_space] =
        outcome.needs.demand[ResourceKind::memory_space] = 0;
  }
  outcome.fails_at_any_load = outcome.fails_at_any_load && terms_.waived.empty();
  return outcome;
}

void DesignTrials::add_spare_failure(const TrialPoint& point, Scenario& scenario,
                                     const std::function<Scenario()>& make_probe,
                                     const RunOptions& options) {
  if (!point.has_spare_failure) return;
  const std::pair key{scenario.cluster.nodes, point.seed};
  if (!failures_.contains(key)) {
    failures_[key] = worst_case_failure(terms_.spare, scenario, [&](const EventConfig& failure) {
      Scenario probe = make_probe();
      add_permanent_failure(failure, probe);
      return measure(probe, options, false);
    });
  }
  add_permanent_failure(failures_[key], scenario);
}

void DesignTrials::add_spare_failure(const TrialPoint& point, TrialPlan& planned) {
  const auto brief = [&] {
    return plan(point, design_.rough_demand(point.nodes), {.is_brief = true}).scenario;
  };
  add_spare_failure(point, planned.scenario, brief, {.aged_workload = true});
}

TrialPlan DesignTrials::plan(const TrialPoint& point, const RequestDemand& demand,
                             const TrialShape& shape) const {
  TrialPlan planned = plan_trial(design_, point, demand, shape);
  // Other requests stand in for the load of the rare classes that the run lacks.
  const double absent = demand.load_absent_from(
      design_.request_rate(point) * seconds(planned.window()), demand.bottleneck().kind);
  if (absent <= kDemandPrecision || !can_run_confirm(demand)) return planned;
  TrialPoint raised = point;
  raised.rate = (point.rate > 0 ? point.rate : design_.rate()) / (1 - std::min(absent, 0.5));
  return plan_trial(design_, raised, demand, shape);
}

DesignTrials::BurstRun DesignTrials::run_burst(const TrialPoint& point, const RequestDemand& demand,
                                               const RareClass& burst) {
  TrialPlan planned = plan(point, demand, {.burst = &burst});
  add_spare_failure(point, planned);
  const RareRequests rare{demand.rare_classes, &burst};
  const EarlyFailure only_by_memory{HUGE_VAL, Duration::max()};
  const MetricValues run = measure(
      planned.scenario,
      {.aged_workload = true, .rare_requests = &rare, .early_failure = &only_by_memory}, false);
  const std::optional<Saturation>& overload = run.window()->overload;
  BurstRun result{.error_rate = run[kErrorRate],
                  .window_s = seconds(planned.window()),
                  .recovery_s = burst.recovery_time_s(design_.request_rate(point) / demand.bound()),
                  .ends_overloaded = overload.has_value()};
  result.collapses = overload && (overload->sign == Saturation::Sign::request_memory ||
                                  result.window_s >= 2 * result.recovery_s);
  return result;
}

/// Near the bound, no affordable run is long enough to show a recovery. A cluster that collapses at
/// a lower rate does so there too.
bool DesignTrials::collapses_at_lower_rate(TrialPoint point, const RequestDemand& demand,
                                           const RareClass& burst, double window_s) {
  point.rate = (1 - 2 * burst.burst_s / window_s) * design_.bound(demand);
  return point.rate > 0 && run_burst(point, demand, burst).collapses;
}

/// Extends a passed trial by the classes that were too rare to occur in it. A further run has one
/// request of such a class, and its extra errors count by the class's share. The classes are tried
/// from the most expensive one down, until the rest cannot fail the trial even if they are as
/// harmful.
void DesignTrials::add_errors_of_bursts(const TrialPoint& point, const RequestDemand& demand,
                                        double measured_s, LoadOutcome& outcome) {
  const double rate = design_.request_rate(point);
  std::vector<RareClass> absent = demand.rare_classes;
  std::erase_if(absent, [&](const RareClass& c) { return c.is_expected_among(rate * measured_s); });
  std::ranges::stable_sort(absent, std::greater{}, &RareClass::burst_s);
  MetricValues total = *outcome.metrics;
  const double usual = total[kErrorRate];
  double untried_share = 0;
  for (const RareClass& c : absent) untried_share += c.share;
  for (const RareClass& burst : absent) {
    const BurstRun run = run_burst(point, demand, burst);
    if (!run.collapses && !(run.error_rate > usual)) return;
    const bool collapses =
        run.collapses ||
        (run.ends_overloaded && collapses_at_lower_rate(point, demand, burst, run.window_s));
    // If the burst outlasts the longest run, so do its errors.
    const double errors = (run.error_rate - usual) * rate * std::max(run.window_s, run.recovery_s);
    total.set(kErrorRate, collapses ? 1 : total[kErrorRate] + burst.share * errors);
    outcome = judged(total, point.rate);
    if (errors >= 2) outcome.burst_of = burst.operation;  // one may be the request's own
    if (!outcome.passes()) {
      if (collapses) outcome.failure = "the cluster does not recover";
      outcome.failure += " after " + rare_requests_phrase(burst.operation);
      return;
    }
    untried_share -= burst.share;
    MetricValues at_worst = total;
    at_worst.set(kErrorRate, total[kErrorRate] + untried_share * errors);
    if (judged(std::move(at_worst), point.rate).passes()) return;
  }
}

/// A light load is cheap to simulate, so it runs to its end and reports its whole error rate.
double DesignTrials::max_errors_in(const Scenario& trial, const TrialPoint& point,
                                   double load) const {
  constexpr double kLightLoad = 0.25;
  const Goal goal = goal_of(terms_.slo);
  const auto has_own_bound = [&](const Operation& o) { return goal.has_own_error_bound(o.name); };
  if (load < kLightLoad || design_.course().is_trace || is_waived(DesignCheck::errors) ||
      std::ranges::any_of(trial.operations(), has_own_bound))
    return HUGE_VAL;
  // The allowance for chance in the number of requests is far above its standard error.
  return goal.allowed_error_rate() *
         (1.1 * design_.request_rate(point) * seconds(trial.duration - trial.warmup) + 100);
}

LoadOutcome DesignTrials::run_as_stated(const TrialPoint& point, const TrialEffort& effort) {
  Scenario trial = design_.scenario(point, effort.may_be_short);
  add_spare_failure(point, trial, [&] { return design_.scenario(point); }, {});
  const double load =
      effort.demand != nullptr ? design_.request_rate(point) / effort.demand->bound() : 0;
  const EarlyFailure early{max_errors_in(trial, point, load), trial.duration - trial.warmup};
  return judged(measure(trial, {.early_failure = &early}, effort.measures_overload), point.rate);
}

LoadOutcome DesignTrials::run_planned(const TrialPoint& point, const TrialEffort& effort) {
  const RequestDemand& demand =
      effort.demand != nullptr ? *effort.demand : design_.rough_demand(point.nodes);
  const double load = design_.request_rate(point) / demand.bound();
  if (!can_run_confirm(demand) && load > 1) {
    LoadOutcome outcome{.load = point.rate,
                        .failure = demand.bottleneck().phrase() + " is saturated"};
    outcome.needs.demand[demand.bottleneck().kind] = load;
    return outcome;
  }
  const bool has_tail = bounds_latency(terms_.slo);
  TrialShape shape{.measures_tail = has_tail, .counts_errors = effort.counts_errors && !has_tail};
  TrialPlan planned = plan(point, demand, shape);
  if (effort.may_be_short) {
    shape.is_brief = true;
    TrialPlan brief = plan(point, demand, shape);
    shape.is_brief = 3 * brief.window() < 2 * planned.window();
    if (shape.is_brief) planned = std::move(brief);
  }
  add_spare_failure(point, planned);

  // A queue that grows far slower than the bound predicts may level off, as with coalescing.
  constexpr double kMinShareOfExcess = 1.0 / 3;
  const EarlyFailure early{max_errors_in(planned.scenario, point, load),
                           time_to_show_overload(planned, demand, load),
                           kMinShareOfExcess * (load - 1)};
  const RareRequests rare{demand.rare_classes};
  LoadOutcome outcome = judged(measure(planned.scenario,
                                       {.aged_workload = true,
                                        .rare_requests = rare.classes.empty() ? nullptr : &rare,
                                        .early_failure = &early},
                                       effort.measures_overload),
                               point.rate);
  if (outcome.passes() && can_run_confirm(demand))
    add_errors_of_bursts(point, demand, seconds(planned.window()), outcome);
  outcome.is_short = shape.is_brief;
  return outcome;
}

LoadOutcome DesignTrials::run(TrialPoint point, const TrialEffort& effort) {
  point.has_spare_failure = terms_.spare.any() && point.challenge == 0;
  return design_.course().has_stated_times ? run_as_stated(point, effort)
                                           : run_planned(point, effort);
}

LoadOutcome DesignTrials::run_or_invalid(const TrialPoint& point, const TrialEffort& effort,
                                         double value) {
  try {
    LoadOutcome outcome = run(point, effort);
    outcome.load = value;
    if (effort.review && outcome.metrics) effort.review(outcome);
    if (terms_.finished && outcome.metrics) terms_.finished(outcome, point.seed);
    return outcome;
  } catch (const UsageError& e) {
    if (events_ == 0 && (point.nodes == 0 || point.nodes == design_.nodes())) throw;
    LoadOutcome outcome{.load = value, .challenge = design_.challenges()[point.challenge]};
    outcome.is_skipped = design_.is_impossible(point);
    if (outcome.is_skipped) return outcome;
    outcome.failure =
        fmt::format("the config is invalid ({})", reason_of_first_problem(e.problems()));
    outcome.invalid = true;
    // Too few nodes may lack one that an event names. No further nodes cure too many.
    outcome.is_hopeless = point.nodes > design_.nodes();
    return outcome;
  }
}

LoadOutcome DesignTrials::at_rate(const TrialRequest& request, std::uint32_t nodes,
                                  TrialEffort effort) {
  effort.may_be_short = request.may_be_short;
  LoadOutcome outcome =
      run_or_invalid({request.test, request.value, nodes, 0, request.seed}, effort, request.value);
  if (!outcome.passes() && outcome.metrics)
    outcome.is_hopeless =
        outcome.fails_at_any_load || has_errors_without_load(outcome, kIdleUtilization);
  return outcome;
}

AxisOutcomes DesignTrials::over_nodes(double rate, std::uint32_t caches) {
  return AxisOutcomes{[this, rate, caches](const TrialRequest& request) {
    const auto nodes = static_cast<std::uint32_t>(request.value);
    LoadOutcome outcome = run_or_invalid({request.test, rate, nodes, caches, request.seed},
                                         {request.may_be_short}, request.value);
    if (!outcome.passes() && outcome.metrics)
      outcome.is_hopeless = fails_on_any_cluster(outcome, terms_.spare);
    return outcome;
  }};
}

}  // namespace shardsim
