#include "sim/tools/search/design_capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <numeric>
#include <string>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/stored_space.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/results/harms.h"
#include "sim/tools/search/cluster_size.h"
#include "sim/tools/search/sizing.h"

namespace shardsim {

namespace {

/// No search tries more nodes, unless the config has half as many.
constexpr double kMaxSearchedNodes = 10'000;

/// See SizedCluster::slots.
std::uint32_t slots_on(JsonValue config, std::uint32_t nodes) {
  set_value(config, "/cluster/nodes", JsonValue::of_number(std::to_string(nodes)));
  config = with_product_defaults(std::move(config));
  const JsonValue* slots = value_at(config, kSlotsSetting);
  return slots == nullptr ? 0 : static_cast<std::uint32_t>(parse_count(*slots).value.value_or(0));
}

double max_searched_nodes(const SearchedDesign& design) {
  return std::min(std::max(kMaxSearchedNodes, 2.0 * design.nodes()), design.max_nodes());
}

/// Without a minimum, results repeat the size with headroom.
Bracket in_place_of_minimum(const FoundSize& found) {
  Bracket bracket = found.bracket;
  if (bracket.failed && bracket.failed->passes())
    bracket.failed->failure = found.sized.limit + " has too little headroom";
  if (bracket.passed) bracket.failed.reset();
  return bracket;
}

/// Why no size helps, beyond the failure itself; usually empty.
std::string why_no_size_helps(const LoadOutcome& failed, const SearchedDesign& design) {
  const BusiestPart shared =
      failed.metrics ? cluster_wide_bottleneck(*failed.metrics) : BusiestPart{};
  if (shared.busy > kSaturated)
    return fmt::format("; {} is the limit, not the nodes; see {}", shared.phrase(), shared.setting);
  if (failed.load >= design.max_nodes())
    return fmt::format("; a larger cluster needs more {}", kSlotsSetting);
  return {};
}

}  // namespace

std::uint32_t min_cluster_size(const SearchedDesign& design, const Spare& spare) {
  return round_up_to_whole_shards(
      std::max({design.replicas(), spare.nodes + 1, spare.zone ? 2U : 1U}),
      design.nodes_per_shard());
}

DesignCapacity::DesignCapacity(const ConfigFile& config, std::size_t point,
                               const CapacityOptions& options,
                               std::function<void()> after_full_trial)
    : config_(config),
      point_(config.points[point]),
      options_(options),
      after_full_trial_(std::move(after_full_trial)),
      design_(SearchedDesign::in_challenges(config, point, options.rate.has_value())) {
  // Several challenges have no common bound from which another seed's limit would follow.
  const bool has_one_limit = options.rate || design_.challenges().size() > 1;
  by_seed_.resize(has_one_limit
                      ? 1
                      : std::max(options.seeds, config.notes.is_quick ? 1 : options.ranking_seeds));
  result_.values = without_challenge(point_.values);
  result_.nodes_per_shard = design_.nodes_per_shard();
}

double DesignCapacity::sized_rate() const {
  return options_.is_configured_rate ? 0 : options_.rate.value_or(Rate{}).per_second;
}

TrialTerms DesignCapacity::terms(const RunOptions& options) {
  const auto finished = [this](LoadOutcome trial, std::uint32_t seed) {
    result_.trials.push_back({trial.challenge, seed, trial.load, trial.utilization, trial.failure,
                              trial.is_short, trial.relief});
    if (!trial.is_short) after_full_trial_();
    MetricValues harms{trial.metrics->numbers()};
    harms.keep_only(flag_metrics());
    trial.metrics = std::make_shared<const MetricValues>(std::move(harms));
    finished_.push_back(std::move(trial));
  };
  return {
      .slo = options_.objective, .spare = options_.spare, .options = options, .finished = finished};
}

SearchGoal DesignCapacity::goal() const {
  return {.seeds = ranking_seeds() > 1 ? 1 : options_.seeds,
          .runs_all_in_full = !config_.notes.is_quick};
}

SearchGoal DesignCapacity::goal_with_headroom() const {
  SearchGoal wanted = goal();
  wanted.headroom = config_.notes.headroom;
  wanted.confirms = options_.confirms && ranking_seeds() == 1;
  wanted.trusts_harder_values = !options_.rate;  // the placement does not change with the rate
  return wanted;
}

MaxRate DesignCapacity::search_rate(std::uint32_t seed, const RunOptions& options) {
  DesignTrials trials{design_, terms(options)};
  const SearchGoal with_headroom = goal_with_headroom();
  MaxRate found = find_max_rate(
      trials, {.seed = seed, .tolerance = options_.tolerance, .goal = goal()}, &with_headroom);
  events_ += trials.events();
  return found;
}

void DesignCapacity::search(const RunOptions& options) {
  if (options_.rate) return search_size(options);
  by_seed_[0] = search_rate(0, options);
}

void DesignCapacity::search_later_seed(std::uint32_t seed, const RunOptions& options) {
  if (std::isnan(under_first_seed().rate)) return;
  DesignTrials trials{design_,
                      {.slo = options_.objective, .spare = options_.spare, .options = options}};
  by_seed_[seed] = find_max_rate(
      trials, {.seed = seed, .tolerance = options_.tolerance, .similar = &under_first_seed()});
}

SustainedLoad DesignCapacity::result(const RunOptions& options) {
  if (options_.rate) return result_;
  const auto rate_of = [](const MaxRate& seed) { return std::fmax(seed.found.rate, 0); };
  const std::span binding = std::span{by_seed_}.first(std::min(options_.seeds, ranking_seeds()));
  const auto worst = std::ranges::min_element(binding, {}, rate_of);
  MaxRate limit = by_seed_[0];
  if (worst != binding.begin()) {
    // The seed that sets the limit needs full trials of its own.
    MaxRate own = search_rate(static_cast<std::uint32_t>(worst - binding.begin()), options);
    if (rate_of(own) < rate_of(limit)) limit = std::move(own);
  }
  describe_limit(limit.bracket);
  if (!limit.bracket.passed) {
    if (limit.bracket.failed)
      result_.limit_of_other_checks = limit_of_other_checks(*limit.bracket.failed, options);
    return result_;
  }
  result_.max_rate = limit.found.rate;
  result_.rate_with_headroom = limit.with_headroom;
  result_.is_estimate = limit.found.basis == MeasuredThroughput::Basis::estimate;
  result_.limits.values.clear();
  for (const MaxRate& seed : by_seed_) result_.limits.values.push_back(rate_of(seed));
  if (ranking_seeds() > 1) result_.limit = mean_of(result_.limits, kDefaultAlpha);
  return result_;
}

double DesignCapacity::limit_of_other_checks(const LoadOutcome& failed,
                                             const RunOptions& options) const {
  // A cluster that fails most requests does too little work to have a limit.
  constexpr double kMaxErrorRate = 0.5;
  if (!failed.metrics || (*failed.metrics)[kErrorRate] > kMaxErrorRate ||
      failed.needs.highest_load().demand > kSaturated)
    return NAN;
  DesignTrials trials{design_, {options_.objective, options_.spare, failed.failed_checks, options}};
  // Errors may hide the growth of a queue, but not the demand.
  const SearchGoal goal{.headroom = 1 - kSaturated,
                        .runs_all_in_full = false,
                        .trusts_harder_values = !options_.rate};
  if (!options_.rate)
    return find_max_rate(trials, {.tolerance = options_.tolerance, .goal = goal}).found.rate;
  AxisOutcomes store = trials.over_nodes(sized_rate());
  const Bracket found = find_limit(size_axis(), goal, {0}, store);
  return found.passed ? found.passed->load : NAN;
}

SearchAxis DesignCapacity::size_axis() const {
  SearchAxis axis =
      count_axis(min_cluster_size(design_, options_.spare), max_searched_nodes(design_),
                 design_.nodes_per_shard(), options_.tolerance);
  axis.last_resort = design_.nodes();
  if (!design_.has_cells()) {
    // Without short runs, a search from the smallest size is slow. It starts instead at the size
    // that an even load would saturate.
    axis.first =
        std::max(axis.first, design_.request_rate({.rate = sized_rate()}) * design_.nodes() *
                                 design_.rough_demand().resources[ResourceKind::cpu].mean_s);
    axis.first = std::min(axis.first, axis.values.back());
  }
  try {
    design_.scenario(
        {.rate = sized_rate(), .nodes = static_cast<std::uint32_t>(axis.values.front())});
  } catch (const UsageError&) {  // a list of shards or classes may allow few other sizes
    start_axis_at(axis, design_.nodes());
  }
  return axis;
}

/// Uneven zones can make a size fail although a smaller one in even zones holds, so the search
/// starts over from that one if the demand allows it.
Bracket DesignCapacity::find_minimum(AxisOutcomes& store) const {
  const SearchGoal goal{.seeds = options_.seeds, .runs_all_in_full = false};
  const std::vector<std::size_t> tests = first_tests(design_.challenges().size());
  SearchAxis axis = size_axis();
  Bracket found = find_limit(axis, goal, tests, store);
  if (!found.passed || !found.failed) return found;
  const std::uint32_t unit =
      std::lcm(design_.topology().regions * design_.topology().zones, design_.nodes_per_shard());
  const double even = std::floor(found.failed->load / unit) * unit;
  if (even == found.failed->load || even < axis.values.front() ||
      found.passed->demand() * found.passed->load > even)
    return found;
  start_axis_at(axis, even);
  std::erase_if(axis.values, [even](double nodes) { return nodes > even; });
  AxisOutcomes smaller{[&](const TrialRequest& request) { return store.at(request); }};
  Bracket in_even_zones = find_limit(axis, goal, tests, smaller);
  return in_even_zones.passed ? in_even_zones : found;
}

void DesignCapacity::search_size(const RunOptions& options) {
  DesignTrials trials{design_, terms(options)};
  const auto with_caches = [&](std::uint32_t caches) {
    return trials.over_nodes(sized_rate(), caches);
  };
  AxisOutcomes store = with_caches(0);
  SizingProblem problem{.cluster = design_.scenario({}).cluster,
                        .nodes_per_shard = design_.nodes_per_shard(),
                        .min_nodes = min_cluster_size(design_, options_.spare),
                        .max_nodes = max_searched_nodes(design_),
                        .tolerance = options_.tolerance,
                        .goal = goal_with_headroom(),
                        .challenges = design_.challenges(),
                        .may_add_caches = value_at(point_.config, kCacheCountSetting) == nullptr,
                        .with_caches = with_caches};
  if (!config_.notes.is_quick) problem.minimum = find_minimum(store);
  FoundSize found = size_with_headroom(problem, store);
  describe_limit(problem.minimum ? *problem.minimum : in_place_of_minimum(found));
  if (!problem.minimum) result_.limiting_challenge = found.sized.challenge;
  if (!result_.error.empty() && found.bracket.failed && design_.challenges().size() == 1)
    result_.limit_of_other_checks = limit_of_other_checks(*found.bracket.failed, options);
  result_.sized = std::move(found.sized);
  if (result_.sized.nodes > 0) describe_sized_cluster();
  result_.is_estimate =
      !design_.course().has_stated_times && !can_run_confirm(design_.rough_demand());
  events_ += trials.events();
}

void DesignCapacity::describe_sized_cluster() {
  SizedCluster& sized = result_.sized;
  const Scenario scenario = design_.scenario({.rate = sized_rate(), .nodes = sized.nodes});
  if (const std::optional<VaryingRate> rate = time_scales_of(scenario).rate;
      rate && rate->is_held_at_peak)
    sized.peak_rate = rate->peak.per_second / point_.challenge_rate_factor;
  const InitialSpace initial = initial_space_of(scenario);
  sized.resident = initial.resident;
  sized.slots = slots_on(design_.config(), sized.nodes);
  // Trials count the stored data only if it is limited.
  if (std::isnan(sized.fullest_node_bytes)) sized.fullest_node_bytes = initial.fullest_node_bytes;
}

void DesignCapacity::describe_limit(const Bracket& found) {
  SustainedLoad& c = result_;
  if (found.failed) {
    c.limiting_challenge = found.failed->challenge;
    c.failing_load = found.failed->load;
    c.breaks_first = found.failed->failure;
    c.limited_by_config = found.failed->invalid;
  }
  if (!found.passed) {
    c.error = found.failed ? describe_limiting_challenge(c, options_) : "every rate tried holds";
    if (found.failed && options_.rate) c.error += why_no_size_helps(*found.failed, design_);
    if (options_.spare.any() && found.failed && found.failed->is_hopeless &&
        found.failed->demand() < 1)
      c.error += ", because too few replicas are up (/store/replication)";
    // It still shows how little data a design can lose.
    if (found.failed && found.failed->metrics)
      c.runs.push_back({.metrics = harms_at(*found.failed)});
    return;
  }
  const LoadOutcome& passed = *found.passed;
  c.limits.values = {passed.load};
  c.limit = {passed.load};
  c.metrics = *passed.metrics;
  c.runs.push_back({.metrics = harms_at(passed)});
  c.hottest_utilisation = c.metrics[kMaxCpu];
  c.mean_utilisation = c.metrics["/metrics/hotspot/node/mean"];
  c.live_utilization = c.metrics[kMeanCpu];
  if (options_.rate) c.nodes = static_cast<std::uint32_t>(passed.load);
  describe_load_margin(passed);
  if (config_.challenges.size() + config_.omitted_challenges.size() <= 1)
    estimate_nodes_needed_if_balanced();
}

void DesignCapacity::describe_load_margin(const LoadOutcome& passed) {
  result_.needs = passed.needs;
  if (options_.rate) {
    result_.load_margin = std::max(0.0, 1 / passed.needs.highest_load().demand - 1);
    return;
  }
  // The rate of a stored cell may include what its challenge adds.
  if (point_.closed_loop || (config_.resolved && design_.has_cells())) return;
  const double rate = design_.rate();
  result_.load_margin = passed.load / rate - 1;
  // Each challenge's trial closest to the configured rate gives its demand there.
  std::map<std::string, const LoadOutcome*> closest;
  const auto distance = [&](const LoadOutcome* trial) {
    return std::pair{trial->needs.bound == DemandBound::lower,
                     std::abs(std::log(trial->load / rate))};
  };
  for (const LoadOutcome& trial : finished_) {
    const LoadOutcome*& best = closest[trial.challenge];
    if (best == nullptr || distance(&trial) <= distance(best)) best = &trial;
  }
  result_.needs = {};
  for (const auto& [challenge, trial] : closest) {
    for (const ResourceDescription& r : kResourceKinds) {
      double& demand = result_.needs.demand[r.kind];
      demand =
          std::max(demand, trial->needs.demand[r.kind] * (r.is_space() ? 1 : rate / trial->load));
    }
  }
}

void DesignCapacity::estimate_nodes_needed_if_balanced() {
  SustainedLoad& c = result_;
  const double nodes = options_.rate ? c.nodes : design_.nodes();
  // With dedicated replica sets, `live` counts shards, and a shard's own nodes are its spares.
  const std::uint32_t per_shard = c.nodes_per_shard;
  const double live = c.metrics.value_or("/metrics/hotspot/serving_nodes/count", nodes);
  double even = c.imbalance() > 1 ? std::ceil(live / c.imbalance()) : live;
  const TopologyConfig& topology = design_.topology();
  const double zones = std::min<double>(topology.regions * topology.zones, nodes);
  if (per_shard == 1 && options_.spare.zone) even = std::ceil(even * zones / (zones - 1));
  even = per_shard == 1 ? even + options_.spare.nodes : even * per_shard;
  c.even_load_nodes = std::max(static_cast<std::uint32_t>(std::min(even, nodes)),
                               min_cluster_size(design_, options_.spare));
  c.hot_key_share = c.metrics.value_or("/metrics/workload/top_1_share/expected",
                                       c.metrics["/metrics/hotspot/key/hottest/0/share"]);
  c.hot_key_excess = c.hot_key_share * (live * per_shard / design_.replicas() - 1);
}

/// The flag_metrics() of a trial, with the worst harms of all full trials that pass at its load, or
/// with headroom. Its errors are left out, since a search ends where they are as many as it
/// tolerates.
MetricValues DesignCapacity::harms_at(const LoadOutcome& passed) const {
  MetricValues worst{passed.metrics->numbers()};
  worst.keep_only(flag_metrics());
  for (const LoadOutcome& trial : finished_) {
    const bool has_headroom = options_.rate && trial.needs.has_headroom(config_.notes.headroom);
    if (!trial.passes() || trial.is_short || (trial.load != passed.load && !has_headroom)) continue;
    for (const Harm& harm : harms()) {
      const double value = trial.metrics->find(harm.metric).value_or(0);
      if (value > worst.value_or(harm.metric, 0)) worst.set(harm.metric, value);
    }
  }
  worst.erase(kErrorRate);
  worst.erase("/metrics/rebalance/unfinished");  // a migration need only progress
  // Summaries state harms at this rate, which must not include a challenge's extra requests.
  worst.set(kOfferedRate, options_.rate ? options_.rate->per_second : passed.load);
  return worst;
}

}  // namespace shardsim
