#include "sim/tools/search/load_trial.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/config/json_value.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/sequential_trial.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/values/measured_throughput.h"

namespace shardsim {

namespace {

/// The most loaded nodes hold the hottest keys, whose other replicas take over their load.
constexpr std::size_t kFailureCandidates = 4;
constexpr std::size_t kListedNodes = 10;
constexpr const char* kUnavailableRequests = "/metrics/requests/failed/unavailable";

std::string id_of_loaded_node(std::size_t rank) {
  return fmt::format("/metrics/hotspot/node/hottest/{}/id", rank);
}

std::string error_rate_of_class(const RareClass& rare) {
  return operation_error_rate(escape_pointer_segment(rare.operation));
}

/// The runs of a LoadTest at one rate and cluster size.
struct LoadTrial {
  LoadTest& test;
  double rate;
  std::uint32_t nodes;
  const RequestDemand& demand;
  const RunOptions& options;

  bool tests_bursts() const { return test.probe->is_stationary() && can_run_confirm(demand); }

  LoadTestPlan plan_run(const LoadTest::Down& down, LoadTestShape shape) const {
    shape.has_failover = test.spare.any();
    shape.drops_events = test.slo.empty() && test.spare.any();
    LoadTestPlan plan = test.probe->plan_test(rate, nodes, test.seed, demand, shape);
    // Other requests stand in for the load of the rare classes that the run lacks.
    const double absent = demand.load_absent_from(rate * plan.budget_s(), demand.bottleneck().kind);
    if (absent > kDemandPrecision && tests_bursts())
      plan = test.probe->plan_test(rate / (1 - std::min(absent, 0.5)), nodes, test.seed, demand,
                                   shape);
    if (test.is_control) {
      plan.scenario.events.clear();
      plan.scenario.faults.clear();
    }
    if (down.nodes.empty() && down.zone.empty()) return plan;
    Scenario& scenario = plan.scenario;
    EventConfig& crash = scenario.events.emplace_back();
    crash.crash = down.nodes;
    if (!down.zone.empty()) crash.outage.push_back(down.zone);
    scenario.cluster.detector = DetectorKind::timeout;
    scenario.cluster.failure_detection = std::chrono::milliseconds{1};
    return plan;
  }

  MetricValues run_and_count(const Scenario& scenario, StoppingRule* rule = nullptr,
                             const RareClass* burst = nullptr) const {
    std::vector<std::string> metrics{kUnavailableRequests};
    for (const Expectation& part : test.slo) metrics.push_back(part.metric);
    for (std::size_t i = 0; i < kListedNodes; ++i) metrics.push_back(id_of_loaded_node(i));
    for (const RareClass& c : demand.rare_classes) metrics.push_back(error_rate_of_class(c));
    RunOptions watched = options;
    watched.aged_workload = test.probe->is_stationary();
    const RareRequests rare{demand.rare_classes, burst};
    if (test.probe->is_stationary() && !rare.classes.empty()) watched.rare_requests = &rare;
    watched.stopping_rule = rule;
    RunRecord record = simulate(scenario, watched, metrics);
    test.requests += std::floor(record.events / demand.events_per_request);  // with the warm-up
    test.events += record.events;
    return std::move(record.metrics);
  }

  /// Chooses the failure that makes the most requests unavailable, and then causes the highest
  /// utilization: one of the largest zones, or greedily one of the most loaded nodes after another.
  LoadTest::Down find_worst_case_failure() const {
    using Down = LoadTest::Down;
    const auto run = [&](const Down& down) {
      return run_and_count(plan_run(down, {.precision = kCoarsePrecision}).scenario);
    };
    std::vector<Down> candidates;
    const auto worst = [&] {
      if (candidates.size() == 1) return candidates.front();
      std::vector<std::pair<double, double>> harm;
      for (const Down& down : candidates) {
        const MetricValues result = run(down);
        harm.emplace_back(result.value_or(kUnavailableRequests, 0), busiest_part(result).busy);
      }
      return *(candidates.begin() + (std::ranges::max_element(harm) - harm.begin()));
    };
    if (test.spare.zone) {
      const TopologyConfig& topology = test.probe->topology();
      std::set<std::uint32_t> zones;
      for (std::uint32_t n = 0; n < nodes; ++n) zones.insert(topology.zone_of_node(n));
      for (const std::uint32_t z : zones) {
        candidates.push_back(
            {.zone = fmt::format("region{}/zone{}", z / topology.zones, z % topology.zones)});
      }
      return worst();
    }
    Down down;
    while (down.nodes.size() < test.spare.nodes) {
      const MetricValues now = run(down);
      candidates.clear();
      for (std::size_t i = 0; i < kListedNodes && candidates.size() < kFailureCandidates; ++i) {
        const std::optional<double> id = now.find(id_of_loaded_node(i));
        if (!id || std::ranges::count(down.nodes, static_cast<std::uint32_t>(*id)) > 0) continue;
        candidates.emplace_back(down).nodes.push_back(static_cast<std::uint32_t>(*id));
      }
      if (const auto weakest = test.probe->scenario(rate, nodes, test.seed)
                                   .system_part<InputFiles>()
                                   .least_replicated_listed_node();
          weakest && std::ranges::count(down.nodes, *weakest) == 0)
        candidates.emplace_back(down).nodes.push_back(*weakest);
      if (candidates.empty()) break;  // all requests fail, so no node has load
      down = worst();
    }
    return down;
  }
};

/// Whether a node that is never idle keeps its queue short only because rare requests fail. They
/// are too few to count as errors or as rejected jobs, but may be most of the work.
bool sheds_rare_requests(const MetricValues& run, const RequestDemand& demand) {
  double lost_load = 0;
  for (const RareClass& c : demand.rare_classes)
    lost_load += demand.load_of(c, ResourceKind::cpu) * run.value_or(error_rate_of_class(c), 0);
  return run[kMaxUtilization] > kSaturated && lost_load > kDemandPrecision;
}

/// Burst capacity hides a saturated quota from the errors of a short run.
UnboundedGrowth saturated_quota_in(const MetricValues& run) {
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.is_quota() && run[r.utilization] > kSaturated) return {Saturation{.resource = r.kind}};
  }
  return {};
}

UnboundedGrowth growth_in_trial(const GrowthWatch& watch, const MetricValues& run,
                                const RequestDemand& demand) {
  if (sheds_rare_requests(run, demand)) return {Saturation{.resource = ResourceKind::cpu}};
  if (UnboundedGrowth quota = saturated_quota_in(run); !quota.empty()) return quota;
  return watch.what_grows(run[kMaxCoreUtilization] > run[kMaxUtilization] ? ResourceKind::core
                                                                          : ResourceKind::cpu);
}

bool do_events_cause_errors(const LoadTest& test) {
  return test.slo.empty() && test.unavoidable && *test.unavoidable > kUsualFailures / 10;
}

/// The test's SLO, or else the bound on errors.
std::vector<Expectation> bounds_of_trial(const LoadTest& test) {
  if (!test.slo.empty()) return {test.slo.begin(), test.slo.end()};
  // The number of requests that an event hits is random, so the error rate at low load may be
  // exceeded by half, but by no more than two percentage points.
  const double unavoidable = do_events_cause_errors(test) ? test.unavoidable.value_or(0) : 0;
  return {{.metric = kFailedShare,
           .at_most = kUsualFailures + std::min(1.5 * unavoidable, unavoidable + 0.02)}};
}

/// What happens beyond a limit that this bound sets.
std::string describe_limiting_bound(const LoadTest& test, const Expectation& bound) {
  if (do_events_cause_errors(test)) return "the error rate clearly exceeds that at low load";
  if (test.slo.empty()) return "the error rate exceeds 0.1%";
  return (bound.metric == kFailedShare ? "more than " : "") + describe_slo_breach(bound);
}

LoadOutcome outcome_of_trial(const LoadTest& test, MetricValues run, UnboundedGrowth growth = {}) {
  const std::vector<Expectation> bounds = bounds_of_trial(test);
  // A search's SLO is its whole goal, even if it does not bound the errors.
  Observations seen{.error_rate = run[kErrorRate],
                    .max_error_rate = 1,
                    .overload = growth.overload,
                    .growing_backlog = std::move(growth.backlog)};
  // Events strike the operations unequally, and only their total at low load is known.
  if (test.probe->is_stationary()) seen.operations = operation_errors_in(run.numbers());
  for (const Expectation& bound : bounds)
    seen.bounds.push_back(measured_bound_of(bound, measured_slo_metric_value(bound, run)));
  const std::vector<FailedCheck> failed = failed_checks(seen);

  const auto usage = [&](const Expectation& bound) { return slo_value_to_bound_ratio(bound, run); };
  const Expectation& tightest = *std::ranges::max_element(bounds, {}, usage);
  LoadOutcome outcome{.slo_ratio = usage(tightest)};
  if (const FailedCheck* overload = find_failed_check(failed, DesignCheck::overload)) {
    outcome.failure = overload->reason;
  } else if (const FailedCheck* backlog = find_failed_check(failed, DesignCheck::backlog)) {
    outcome.failure = backlog->reason;
  } else if (find_failed_check(failed, DesignCheck::bound) != nullptr) {
    outcome.failure = describe_limiting_bound(test, tightest);
  } else if (!failed.empty()) {
    outcome.failure = failed.front().reason;
  }
  outcome.metrics = std::make_shared<const MetricValues>(std::move(run));
  return outcome;
}

/// Extends a passed run by the classes that were too rare to occur in it. A further run has one
/// request of such a class, and its extra errors count by the class's share. The classes are tried
/// from the most expensive one down, until the rest cannot fail the run even if they are as
/// harmful.
void add_errors_of_bursts(const LoadTrial& trial, double measured_before_s, LoadOutcome& outcome) {
  LoadTest& test = trial.test;
  std::vector<RareClass> absent = trial.demand.rare_classes;
  std::erase_if(absent, [&](const RareClass& c) {
    return c.is_expected_among(trial.rate * measured_before_s);
  });
  std::ranges::stable_sort(absent, std::greater{}, &RareClass::burst_s);
  MetricValues total = *outcome.metrics;
  const double usual = total[kErrorRate];
  double untried_share = 0;
  for (const RareClass& c : absent) untried_share += c.share;
  for (const RareClass& burst : absent) {
    const LoadTestPlan plan = trial.plan_run(test.down[trial.nodes],
                                             {.measures_tail = !test.slo.empty(), .burst = &burst});
    SequentialTrial whole_run{plan, {}};
    const MetricValues run = trial.run_and_count(plan.scenario, &whole_run, &burst);
    const bool is_stopped = whole_run.certain_overload().has_value();
    if (!is_stopped && !(run[kErrorRate] > usual)) return;
    // If the burst outlasts the longest run, so do its errors.
    const double measured_s = plan.budget_s();
    const double recovery_s = recovery_time_s(burst, trial.rate / test.probe->bound(trial.demand));
    const bool collapses =
        is_stopped || (measured_s >= 2 * recovery_s && !whole_run.watch().what_grows().empty());
    const double errors = (run[kErrorRate] - usual) * trial.rate * std::max(measured_s, recovery_s);
    total.set(kErrorRate, collapses ? 1 : total[kErrorRate] + burst.share * errors);
    outcome = outcome_of_trial(test, total);
    if (errors >= 2) outcome.burst_of = burst.operation;  // one may be the request's own
    if (collapses) outcome.failure = "the cluster does not recover";
    if (!outcome.passes()) {
      outcome.failure += " after " + rare_requests_phrase(burst.operation);
      return;
    }
    untried_share -= burst.share;
    MetricValues at_worst = total;
    at_worst.set(kErrorRate, total[kErrorRate] + untried_share * errors);
    if (outcome_of_trial(test, std::move(at_worst)).passes()) return;
  }
}

}  // namespace

bool LoadTest::growth_fails() const {
  return slo.empty() || std::ranges::any_of(slo, [](const Expectation& part) {
           return part.metric.find("/latency_us/") != std::string::npos;
         });
}

double LoadTest::errors_at_low_load(const RunOptions& options) {
  constexpr double kLowLoad = 0.2;
  if (probe->is_stationary() || (slo.empty() && spare.any())) return 0;
  if (!unavoidable) {
    const RequestDemand& demand = probe->rough_demand();
    const LoadTrial trial{*this, kLowLoad * probe->bound(demand), probe->nodes(), demand, options};
    unavoidable = trial.run_and_count(probe->scenario(trial.rate, trial.nodes, seed))[kErrorRate];
  }
  return *unavoidable;
}

LoadOutcome LoadTest::run(double rate, std::uint32_t nodes, const RequestDemand& demand,
                          const RunOptions& options) {
  if (!can_run_confirm(demand) && growth_fails() && rate > probe->bound(demand))
    return {rate, fmt::format("{} is saturated", demand.bottleneck().phrase())};
  const LoadTrial trial{*this, rate, nodes, demand, options};
  if (!down.contains(nodes)) down[nodes] = trial.find_worst_case_failure();
  if (slo.empty()) errors_at_low_load(options);
  const LoadTestPlan plan = trial.plan_run(down[nodes], {.measures_tail = !slo.empty(),
                                                         .counts_errors = slo.empty(),
                                                         .is_provisional = is_provisional});
  SequentialTrial rule{plan,
                       {.load = rate / probe->bound(demand),
                        .errors_fail = slo.empty(),
                        .growth_fails = growth_fails(),
                        .precision = slo.empty() ? precision : 0}};
  MetricValues metrics = trial.run_and_count(plan.scenario, &rule);
  UnboundedGrowth growth = rule.certain_overload() ? UnboundedGrowth{rule.certain_overload()}
                           : growth_fails()        ? growth_in_trial(rule.watch(), metrics, demand)
                                                   : saturated_quota_in(metrics);
  LoadOutcome outcome = outcome_of_trial(*this, std::move(metrics), std::move(growth));
  // Only a whole budget has the exact number of each class. A part of it lacks one that it expects
  // three times with a probability of 5%.
  if (outcome.passes() && trial.tests_bursts())
    add_errors_of_bursts(trial, rule.window_s() / (rule.has_passed_early() ? 3 : 1), outcome);
  outcome.is_early = rule.has_passed_early() || plan.is_partial;
  outcome.load = rate;
  const BusiestPart shared = cluster_wide_bottleneck(*outcome.metrics);
  if (!outcome.passes() && shared.busy > kSaturated) outcome.cluster_wide = shared;
  return outcome;
}

double LoadTest::cpu_s_of_run(double rate, const RequestDemand& demand) const {
  const LoadTestPlan plan =
      probe->plan_test(rate, probe->nodes(), 0, demand, {.measures_tail = !slo.empty()});
  return rate * seconds(plan.scenario.duration - plan.ramp) * demand.events_per_request *
         kReferenceSecondsPerEvent;
}

}  // namespace shardsim
