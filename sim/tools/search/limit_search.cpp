#include "sim/tools/search/limit_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/cluster/limits.h"
#include "sim/engine/error.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/limit_usage.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/search/find_limit.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

using ThroughputBasis = MeasuredThroughput::Basis;

/// A search ends when its passing and its failing rate are within this ratio.
constexpr double kFinalBracket = 1.05;
/// The final bracket and the demand's standard error for seeds after the first. Both are coarser,
/// because the results are averaged and close designs get more seeds.
constexpr double kLaterSeedBracket = 1.1;
constexpr double kLaterSeedPrecision = 0.02;
/// The maximum ratio between the loads of two consecutive runs.
constexpr double kMaxLoadStep = 4;
/// An SLO is loose if a run just below the bound uses at most this share of it. Neither another
/// seed nor a doubled service time then makes it the limit.
constexpr double kLooseSlo = 0.25;

MeasuredThroughput bound_from_demand(const LoadProbe& probe, std::uint32_t nodes,
                                     std::uint32_t replication, const MeasuredThroughput* similar,
                                     double precision) {
  const RequestDemand demand =
      probe.demand(nodes, replication, similar != nullptr ? &similar->demand : nullptr, precision);
  return {.rate = probe.bound(demand), .demand = demand, .requests = demand.requests};
}

void try_rate(LimitSearch& search, double rate, bool may_pass_early, const RunOptions& options) {
  const RequestDemand& demand = search.found.demand;
  const double bound = search.test.probe->bound(demand);
  // The two trials around the bound are not repeated, so they need more evidence than bisection.
  const bool tests_bound =
      !search.similar && !search.failed && (!search.passed || search.passed->load < bound);
  search.test.precision =
      tests_bound && !demand.rare_classes.empty() ? kDemandPrecision : kCoarsePrecision;
  if (!may_pass_early || (tests_bound && rate > bound)) search.test.precision = 0;
  search.test.is_provisional = may_pass_early && !tests_bound && search.test.slo.empty();
  LoadOutcome outcome = search.test.run(rate, search.nodes, demand, options);
  (outcome.passes() ? search.passed : search.failed) = std::move(outcome);
}

/// Steps up or down from `rate`, by ever larger factors, until one run has passed and one has
/// failed. Returns false if that takes an implausible rate.
bool find_rate_bracket(LimitSearch& search, double rate, double step, bool may_pass_early,
                       const RunOptions& options) {
  const RequestDemand& demand = search.found.demand;
  const double lowest = std::min(rate, demand.bound()) / 500;
  // Coalescing can serve many times the rate that the unloaded demand allows.
  const bool runs_are_short = search.test.probe->is_stationary() && search.test.growth_fails();
  const double highest =
      std::max(rate, 1 / demand.resources[ResourceKind::cpu].mean_s) * (runs_are_short ? 1000 : 4);
  // A pass that takes a whole budget costs several failures, so the first steps avoid a second one.
  for (int even_steps = may_pass_early ? 1 : 4; rate >= lowest && rate <= highest;) {
    try_rate(search, rate, may_pass_early, options);
    if (search.passed && search.failed) return true;
    rate = search.passed ? rate * step : rate / step;
    if (--even_steps <= 0) step = std::min(step * step, kMaxLoadStep);
  }
  return false;
}

/// Bisects the bracket down to the ratio `width`. Returns the middle of a coarse bracket, and
/// otherwise the passing rate, interpolated to the bound of a missed SLO. The passing rate must
/// hold for a whole budget, or the search goes on below it without early passes.
double narrow_rate_bracket(LimitSearch& search, double width, bool may_pass_early,
                           const RunOptions& options) {
  constexpr double kRounding = 1 + 1e-9;
  while (search.failed->load / search.passed->load > width * kRounding)
    try_rate(search, std::sqrt(search.passed->load * search.failed->load), may_pass_early, options);
  if (search.passed->is_early) {
    const double rate = search.passed->load;
    search.passed.reset();
    return find_rate_bracket(search, rate, width, false, options)
               ? narrow_rate_bracket(search, width, false, options)
               : NAN;
  }
  const LoadOutcome& low = *search.passed;
  const LoadOutcome& high = *search.failed;
  if (width > kFinalBracket) return std::sqrt(low.load * high.load);
  if (!(high.slo_ratio > 1)) return low.load;
  return low.load + (high.load - low.load) * (1 - low.slo_ratio) / (high.slo_ratio - low.slo_ratio);
}

/// Tests an SLO just below the bound, and bisects only if that fails or the bound is too low.
double find_rate_within_slo(LimitSearch& search, double bound, const RunOptions& options) {
  const double start = kJustBelowBound * bound;
  try_rate(search, start, true, options);
  if (search.passed && !search.similar) try_rate(search, kConfirmAbove * bound, true, options);
  if (search.passed && search.passed->load == start) {
    if (search.failed && search.passed->slo_ratio <= kLooseSlo)
      search.found.basis = ThroughputBasis::confirmed;
    return start;
  }
  // A growing queue within the SLO shows only that the bound is a little too high.
  const bool is_close = search.failed && (search.similar || search.failed->slo_ratio <= 1);
  const double step = is_close ? kFinalBracket : kConfirmAbove / kConfirmBelow;
  const double next = search.passed ? search.passed->load * step * step : start / step;
  return find_rate_bracket(search, next, step * step, true, options)
             ? narrow_rate_bracket(search, kFinalBracket, true, options)
             : NAN;
}

void find_max_throughput(LimitSearch& search, const RunOptions& options) {
  LoadTest& test = search.test;
  const MeasuredThroughput* similar = search.similar ? &*search.similar : nullptr;
  MeasuredThroughput& found = search.found;
  found = bound_from_demand(*test.probe, search.nodes, test.seed, similar,
                            similar != nullptr ? kLaterSeedPrecision : kDemandPrecision);
  const double bound = found.rate;
  // The demand knows nothing of SLOs, failed nodes and events.
  const bool has_bound = !test.spare.any() && test.probe->is_stationary();
  const bool is_plain = has_bound && test.slo.empty();
  double start = kConfirmBelow * bound;
  double step = kConfirmAbove / kConfirmBelow;
  if (similar != nullptr) {
    found.rate *= similar->rate / test.probe->bound(similar->demand);
    found.basis = similar->basis;
    if (found.basis != ThroughputBasis::searched || std::isnan(found.rate)) return;
    start = found.rate / std::sqrt(kLaterSeedBracket);
    step = kLaterSeedBracket;
  }
  const bool is_near_bound = found.rate <= bound && found.rate > bound / kLaterSeedBracket;
  found.basis = ThroughputBasis::searched;
  found.rate = NAN;
  if (has_bound && is_near_bound && !test.slo.empty() && test.growth_fails()) {
    found.rate = find_rate_within_slo(search, bound, options);
  } else if (find_rate_bracket(search, start, step, true, options)) {
    const bool brackets_bound = similar == nullptr && search.passed->load == start;
    if (brackets_bound && is_plain) found.basis = ThroughputBasis::confirmed;
    const bool is_coarse = similar != nullptr && test.seed > 0 && test.slo.empty();
    const double width = is_coarse ? kLaterSeedBracket : kFinalBracket;
    found.rate =
        brackets_bound && is_plain ? bound : narrow_rate_bracket(search, width, true, options);
    if (brackets_bound && test.probe->is_stationary()) found.rate = std::min(found.rate, bound);
  }
  if (!std::isnan(found.rate)) {
    if (found.rate < kConfirmBelow * bound)
      found.burst_of = (search.failed->burst_of.empty() ? search.passed : search.failed)->burst_of;
    if (!can_run_confirm(found.demand) || !can_budget_decide(found.demand))
      found.basis = ThroughputBasis::estimate;
  }
  found.requests += test.requests;
}

LoadTest test_without_events(const LoadTest& test) {
  return {.probe = test.probe->without_events(),
          .seed = test.seed,
          .slo = test.slo,
          .spare = test.spare};
}

/// Whether the SLO bounds a metric that a run without the events lacks, such as a migration's
/// duration.
bool does_slo_need_events(const LoadTest& test, const LoadOutcome& without_events) {
  return without_events.metrics != nullptr &&
         std::ranges::any_of(test.slo, [&](const Expectation& part) {
           return std::isnan(measured_slo_metric_value(part, *without_events.metrics));
         });
}

/// Whether a run with the config's events failed only as it does without them. Such runs keep the
/// config's length, so they may fail in a cold start that a trial's warm-up avoids.
bool fails_alike_without_events(LoadTest& test, const LoadOutcome& outcome, double rate,
                                std::uint32_t nodes, const RequestDemand& demand,
                                const RunOptions& options) {
  constexpr double kAlike = 1.1;
  if (outcome.metrics == nullptr) return false;
  test.is_control = true;
  const LoadOutcome control = test.run(rate, nodes, demand, options);
  test.is_control = false;
  const auto is_alike = [&](const char* metric) {
    return (*outcome.metrics)[metric] <= kAlike * (*control.metrics)[metric];
  };
  return !control.passes() && is_alike(kErrorRate) && is_alike(kP99) &&
         outcome.slo_ratio <= kAlike * control.slo_ratio;
}

void search_below_failed_rate(LimitSearch& search, LoadOutcome failed, const RunOptions& options) {
  constexpr double kFirstStep = kConfirmAbove / kConfirmBelow;
  const double start = failed.load / kFirstStep;
  search.passed.reset();
  search.failed = std::move(failed);
  MeasuredThroughput& found = search.found;
  if (found.basis != ThroughputBasis::estimate) found.basis = ThroughputBasis::searched;
  found.burst_of.clear();
  found.rate = find_rate_bracket(search, start, kFirstStep, true, options)
                   ? narrow_rate_bracket(search, kFinalBracket, true, options)
                   : NAN;
}

/// Takes the limit without the events, unless a run with them shows that they lower it.
void find_max_throughput_with_events(LimitSearch& search, const RunOptions& options) {
  LoadTest& test = search.test;
  LimitSearch steady{.test = test_without_events(test), .nodes = search.nodes};
  if (search.similar && search.similar->without_events)
    steady.similar = *search.similar->without_events;
  find_max_throughput(steady, options);
  test.events += steady.test.events;
  MeasuredThroughput& found = search.found;
  found = steady.found;
  search.passed = steady.passed;
  search.failed = steady.failed;
  const bool runs_events = !test.slo.empty() || !test.spare.any();  // see LoadTest::spare
  const bool has_no_limit = std::isnan(found.rate);
  if (runs_events && has_no_limit &&
      (!steady.failed || does_slo_need_events(test, *steady.failed))) {
    search.passed = search.failed = std::nullopt;
    find_max_throughput(search, options);
  } else if (runs_events && !has_no_limit) {
    const double rate = (test.slo.empty() ? kConfirmBelow : 1) * found.rate;
    LoadOutcome outcome = test.run(rate, search.nodes, found.demand, options);
    if (outcome.passes() ||
        fails_alike_without_events(test, outcome, rate, search.nodes, found.demand, options)) {
      search.passed = std::move(outcome);
    } else {
      search_below_failed_rate(search, std::move(outcome), options);
    }
    found.requests += test.requests;
  }
  found.without_events = std::make_shared<const MeasuredThroughput>(std::move(steady.found));
}

/// As for max throughput, the size must suffice without the events too.
LoadOutcome run_on_cluster_size(LoadTest& test, double rate, std::uint32_t nodes,
                                const RunOptions& options) {
  const RequestDemand& demand = test.probe->rough_demand(nodes);
  if (!test.probe->is_limited_without_events()) return test.run(rate, nodes, demand, options);
  LoadTest steady = test_without_events(test);
  LoadOutcome without = steady.run(rate, nodes, steady.probe->rough_demand(nodes), options);
  test.events += steady.events;
  const bool needs_events = does_slo_need_events(test, without);
  if ((!without.passes() && !needs_events) || (test.slo.empty() && test.spare.any()))
    return without;
  LoadOutcome outcome = test.run(rate, nodes, demand, options);
  if (!outcome.passes() && !needs_events &&
      fails_alike_without_events(test, outcome, rate, nodes, demand, options))
    outcome.failure.clear();
  return outcome;
}

void find_fewest_nodes(LimitSearch& search, const RunOptions& options) {
  SearchAxis axis = cluster_size_axis(search, search.nodes);
  axis.first = std::max(axis.first, search.first_nodes);
  TrialStore trials{[&](const TrialRequest& request) {
    return search.tried_sizes.emplace_back(try_cluster_size(search, request.value, options));
  }};
  Bracket found = find_limit(axis, {}, {0}, trials);
  search.passed = std::move(found.passed);
  search.failed = std::move(found.failed);
}

/// A trial's utilization stops at 100%, so the demand of its requests tells the size of an
/// overload.
ResourceNeeds needs_of_size_trial(const LimitSearch& search, const LoadOutcome& trial) {
  ResourceNeeds needs = trial.metrics != nullptr ? trial.metrics->needs() : ResourceNeeds{};
  if (trial.passes() || (trial.metrics != nullptr && needs.bound != DemandBound::lower))
    return needs;
  const LoadProbe& probe = *search.test.probe;
  const RequestDemand& demand = probe.rough_demand(static_cast<std::uint32_t>(trial.load));
  const double load = search.rate / probe.bound(demand);
  if (load <= 1) return needs;
  needs.demand[demand.bottleneck().kind] = load;
  needs.bound = {};
  return needs;
}

}  // namespace

SearchAxis cluster_size_axis(const LimitSearch& search, double min) {
  constexpr double kTolerance = 0.01;
  const LoadProbe& probe = *search.test.probe;
  return count_axis(min, std::min(search.max_nodes, probe.max_nodes()), probe.nodes_per_shard(),
                    kTolerance);
}

LoadOutcome try_cluster_size(LimitSearch& search, double nodes, const RunOptions& options) {
  const LoadProbe& probe = *search.test.probe;
  try {
    LoadOutcome outcome =
        run_on_cluster_size(search.test, search.rate, static_cast<std::uint32_t>(nodes), options);
    outcome.load = nodes;
    outcome.needs = needs_of_size_trial(search, outcome);
    if (outcome.metrics == nullptr) return outcome;
    // No size relieves routers or a quota, unless retries due to saturated nodes load them.
    const double utilization = (*outcome.metrics)[kMaxUtilization];
    outcome.is_hopeless = outcome.cluster_wide && utilization < kLimitingUtilization;
    // Errors on lightly loaded nodes mean that some keys have too few live replicas. More nodes
    // would lower the share of such keys, but not make them available.
    constexpr double kLightUtilization = 0.25;
    if (search.test.spare.any() && utilization < kLightUtilization && !outcome.passes() &&
        (*outcome.metrics)[kErrorRate] > kUsualFailures)
      outcome.is_hopeless = true;
    Observations seen{.limits = measured_limit_usage(
                          [&](const std::string& metric) { return (*outcome.metrics)[metric]; })};
    // The other limits flag a design at any size.
    std::erase_if(seen.limits, [](const LimitUse& use) { return !use.kind().is_per_node; });
    for (const LimitUse& use : seen.limits) {
      if (!use.kind().space.empty())
        outcome.space_usage = std::max(outcome.space_usage, use.usage());
    }
    if (!outcome.passes()) return outcome;
    for (const FailedCheck& failed : failed_checks(seen)) outcome.failure = failed.reason;
    for (const LimitUse& use : seen.limits) {
      if (use.disqualifies()) outcome.slo_ratio = std::max(outcome.slo_ratio, use.usage());
    }
    return outcome;
  } catch (const UsageError& e) {
    if (nodes >= probe.nodes()) throw;
    // A smaller cluster may lack a node that an event names. That says nothing about its load.
    return {.load = nodes,
            .failure = fmt::format("the config is invalid ({})", e.what()),
            .invalid = true};
  }
}

double find_rate_within_space(LimitSearch search, double tolerance) {
  const SearchGoal goal{.headroom = 0,
                        .only = {ResourceKind::disk_space, ResourceKind::memory_space}};
  const auto with_needs = [](LoadOutcome trial) {
    if (trial.metrics != nullptr) trial.needs = trial.metrics->needs();
    return trial;
  };
  if (!search.passed || goal.is_met_by(with_needs(*search.passed))) return NAN;
  TrialStore trials{[&](const TrialRequest& request) {
    return with_needs(
        search.test.run(request.value, search.nodes, search.found.demand, {.chance = false}));
  }};
  trials.add(0, 0, with_needs(*search.passed));
  const double highest = search.passed->load;
  const Bracket found = find_limit(rate_axis(highest, highest, tolerance), goal, {0}, trials);
  return found.passed ? found.passed->load : NAN;
}

void LimitSearch::run(const RunOptions& options) {
  if (rate > 0) return find_fewest_nodes(*this, options);
  if (test.probe->is_limited_without_events())
    return find_max_throughput_with_events(*this, options);
  find_max_throughput(*this, options);
}

MeasuredThroughput estimate_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                           const MeasuredThroughput* first) {
  return bound_from_demand(probe, probe.nodes(), replication, first, kCoarsePrecision);
}

MeasuredThroughput measure_max_throughput(const LoadProbe& probe, std::uint32_t replication,
                                          const MeasuredThroughput* first,
                                          const RunOptions& options) {
  LimitSearch search{.test = {.probe = &probe, .seed = replication}, .nodes = probe.nodes()};
  if (first != nullptr) search.similar = *first;
  search.run(options);
  return std::move(search.found);
}

template <class Measure>
MeasuredThroughput ThroughputMeter::after_first_seed(const std::string& name,
                                                     std::uint32_t replication,
                                                     const Measure& measure_seed) {
  std::unique_lock designs_lock{mutex_};
  FirstSeed& first = first_seeds_[name];
  designs_lock.unlock();
  std::unique_lock first_lock{first.mutex};
  if (!first.result) first.result = measure_seed(0, nullptr);
  first_lock.unlock();
  if (replication == 0) return *first.result;
  MeasuredThroughput result = measure_seed(replication, &*first.result);
  result.demand.rare_classes = {};
  result.without_events.reset();
  for (ResourceDemand& resource : result.demand.resources.values) resource.by_operation_s.clear();
  return result;
}

MeasuredThroughput ThroughputMeter::measure(const std::string& design, const LoadProbe& probe,
                                            std::uint32_t replication, const RunOptions& options) {
  return after_first_seed(design, replication,
                          [&](std::uint32_t seed, const MeasuredThroughput* first) {
                            return measure_max_throughput(probe, seed, first, options);
                          });
}

MeasuredThroughput ThroughputMeter::estimate(const std::string& design, const LoadProbe& probe,
                                             std::uint32_t replication) {
  return after_first_seed("estimate of " + design, replication,
                          [&](std::uint32_t seed, const MeasuredThroughput* first) {
                            return estimate_max_throughput(probe, seed, first);
                          });
}

}  // namespace shardsim
