#include "sim/tools/sweep/search_cost.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/search/max_rate.h"

namespace shardsim {

namespace {

constexpr double kOptionsBesideTodaysServer = 7;

/// Typical CPU times of the steps that measure a design's max throughput, on the reference machine.
/// The factors are fitted to the built-in scenarios.
struct SearchSteps {
  double trial_s{};     ///< one trial that does not end early
  double estimate_s{};  ///< one coarse measurement of the demand
  double first_seed_s{};
  double later_seed_s{};

  double mean_over(double seeds) const {
    return later_seed_s + (first_seed_s - later_seed_s) / seeds;
  }
};

const JsonValue* mitigation_of_kind(const Point& point, std::string_view kind) {
  const JsonValue* all = value_at(point.config, "/store/mitigations");
  if (all == nullptr) return nullptr;
  for (const JsonValue& mitigation : all->elements) {
    const JsonValue* name = mitigation.is_object() ? mitigation.find("kind") : &mitigation;
    if (name != nullptr && name->text == kind) return &mitigation;
  }
  return nullptr;
}

/// The reads that fill a front cache before each trial. One takes about as long as an event.
double reads_to_fill(const JsonValue& cache, const Scenario& scenario, double requests_per_ttl) {
  constexpr double kTtls = 3;
  constexpr double kReadsPerEntry = 10;
  constexpr double kMaxReads = 50e6;
  const JsonValue* entries = cache.find("entries");
  if (entries == nullptr) return 0;  // the default is small
  const double caches =
      std::max<double>(scenario.system_properties().cache_machines, scenario.clients.zones);
  return std::min(
      {kTtls * requests_per_ttl, kMaxReads,
       kReadsPerEntry * caches * static_cast<double>(parse_count(*entries).value.value_or(0))});
}

/// `fixed_rate` replaces the predicted limit as the rate of the trials.
SearchSteps search_steps(const ConfigFile& config, std::size_t run, const SearchedDesign& design,
                         bool has_slo, const RequestDemand& demand,
                         std::optional<Rate> fixed_rate = {}) {
  const auto scenario = config.known_scenario(run);
  const double adapts_s =
      seconds(scenario->system_part<RunEstimates>().sample_rules(false).adapts_in);
  const JsonValue* cache = mitigation_of_kind(config.points[run], "front_cache");
  const bool absorbs_reads =
      cache != nullptr || mitigation_of_kind(config.points[run], "coalescing") != nullptr;
  double rate = design.bound(demand);
  // Mitigations even out the load, but the pilot run ends before they act.
  if (const double even_rate = 1 / demand.resources[ResourceKind::cpu].mean_s;
      std::isfinite(even_rate) && (absorbs_reads || adapts_s > 0))
    rate = absorbs_reads ? even_rate : std::sqrt(rate * even_rate);
  if (fixed_rate) rate = fixed_rate->per_second;
  const double fill_s = cache == nullptr ? 0
                                         : reads_to_fill(*cache, *scenario, rate * adapts_s) *
                                               kReferenceSecondsPerEvent;
  const Scenario trial =
      plan_trial(design, {.rate = rate}, demand, {.measures_tail = has_slo}).scenario;
  const double trial_s = design.request_rate({.rate = rate}) *
                         seconds(trial.duration - trial.fills_caches.value().at) *
                         demand.events_per_request * kReferenceSecondsPerEvent;
  const double max_demand_s = demand.max_events * kReferenceSecondsPerEvent;
  SearchSteps steps{.trial_s = trial_s + fill_s,
                    .estimate_s = std::min(0.3 * trial_s, 0.4 * max_demand_s) + fill_s,
                    .first_seed_s = 2 * trial_s,
                    .later_seed_s = std::min(0.5 * trial_s, 1.2 * max_demand_s)};
  if (!absorbs_reads) return steps;
  // With a cache or coalescing, trials often contradict the bound from the demand, so the search
  // bisects under every seed.
  constexpr double kMinBisectingTrialS = 2e6 * kReferenceSecondsPerEvent;
  steps.first_seed_s = 3 * std::max(steps.trial_s, kMinBisectingTrialS);
  steps.later_seed_s = steps.first_seed_s / 2;
  return steps;
}

/// The seeds that run in any case.
double first_seed_count(const ConfigFile& config) {
  const bool compares = config.points.size() > config.replications;
  return config.replications_given || !compares ? config.replications : kMinReplications;
}

double mean_search_s(const ConfigFile& config, const Point& point, const SearchSteps& steps) {
  const ThroughputNeed need = throughput_need_of(config);
  const double seeds = first_seed_count(config);
  if (need == ThroughputNeed::column)
    return steps.estimate_s * std::min(1.0, kMinReplications / seeds);
  if (!point.stationary && (need == ThroughputNeed::named || !point.has_events))
    return kRunsPerSearch * steps.trial_s;
  return steps.mean_over(seeds);
}

/// Whether the run is likely to serve more than the bound from its demand, because requests avoid
/// the most loaded node. add_max_throughput() then replaces that estimate by a search.
bool may_exceed_bound(const Scenario& scenario, const Pilot& pilot) {
  return pilot.avoids_saturated_node ||
         ((pilot.load_aware_routing || scenario.clients.hedge.on) && pilot.max_utilization() > 1 &&
          pilot.mean_utilization() < 1);
}

bool compares_with_todays_server(const Point& point) {
  const JsonValue* compare = value_at(point.config, "/table/today/compare");
  return has_several_tables(point.config) && point.stationary &&
         point.config.find("product") != nullptr && (compare == nullptr || compare->boolean);
}

}  // namespace

double estimate_throughput_search_cpu_s(const ConfigFile& config, std::size_t run,
                                        const RunEstimate& estimate) {
  const Point& point = config.points[run];
  const bool has_today = run == 0 && compares_with_todays_server(point) && config.answer.empty();
  const ThroughputNeed need = throughput_need_of(config);
  const bool searches = needs_measurement(need) && !skips_max_throughput(point, need);
  if (!estimate.pilot.demand || point.closed_loop || !(searches || has_today)) return 0;
  try {
    const bool omits_events = point.has_events && need == ThroughputNeed::ranking;
    const SearchedDesign design{config,
                                omits_events ? config_without_events(point.config) : point.config};
    const RequestDemand& demand = *estimate.pilot.demand;
    if (!std::isfinite(demand.bound())) return 0;
    const SearchSteps steps = search_steps(config, run, design, false, demand);
    double cpu_s = searches ? mean_search_s(config, point, steps) : 0;
    if (searches && may_exceed_bound(*config.known_scenario(run), estimate.pilot)) {
      // The first seed's search climbs from the bound to about an even load, and then bisects.
      const Rate even{estimate.pilot.rate / estimate.pilot.mean_utilization()};
      cpu_s += 2 * kRunsPerSearch * search_steps(config, run, design, false, demand, even).trial_s /
               first_seed_count(config);
    }
    if (has_today) cpu_s += kOptionsBesideTodaysServer * steps.first_seed_s / config.replications;
    return cpu_s + (omits_events ? estimate.reference_s / kMinReplications : 0);
  } catch (const UsageError&) {  // the rate cannot be changed, so there is no search
    return 0;
  } catch (const PluginError&) {  // the run itself reports it
    return 0;
  }
}

double estimate_capacity_search_cpu_s(const ConfigFile& config, std::size_t run,
                                      const RunEstimate& estimate, const CapacityOptions& options) {
  if (!estimate.pilot.demand || !std::isfinite(estimate.pilot.demand->bound())) return 0;
  if (config.first->challenge.on) {
    const double seeds = options.seeds;
    // The search runs each challenge once at the configured load. It then bisects the load in the
    // tightest challenge alone, and confirms the result in every challenge under every seed.
    constexpr double kTypicalHeadroom = 1.5;
    const double load = options.rate ? options.rate->per_second / std::max(estimate.pilot.rate, 1.0)
                                     : kTypicalHeadroom;
    const double challenges = std::max(static_cast<double>(config.challenges.size()), 1.0);
    if (config.notes.is_quick) return estimate.reference_s * load;
    const double searches = options.rate ? 2 : 1;  // for the minimum size, and that with headroom
    return estimate.reference_s / seeds *
           (1 + searches * load * (seeds + kRunsPerSearch / challenges));
  }
  try {
    const double seeds = options.rate ? options.seeds : options.ranking_seeds;
    constexpr double kTrialsPerSeed = 2.5;
    constexpr double kFurtherTrials = 4;
    constexpr double kFurtherDemands = 20;
    const SearchedDesign design{config, run};
    const SearchSteps steps = search_steps(config, run, design, !options.objective.empty(),
                                           *estimate.pilot.demand, options.rate);
    // If the bound is confirmed, only the first seed needs more than its demand.
    const bool has_bound = design.course().is_steady && options.objective.empty() &&
                           !options.rate && !options.spare.any();
    const double answer_s = has_bound ? steps.mean_over(seeds) : kTrialsPerSeed * steps.trial_s;
    const double further_s = options.explain && run == 0 ? kFurtherTrials * steps.trial_s +
                                                               kFurtherDemands * steps.estimate_s
                                                         : 0;
    return (seeds * answer_s + further_s) / options.seeds;
  } catch (const UsageError&) {  // a closed loop
    return 0;
  }
}

}  // namespace shardsim
