#include "sim/tools/capacity/capacity.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <tuple>

#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_estimate.h"
#include "sim/scenario/stored_space.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/capacity/challenge_trials.h"
#include "sim/tools/capacity/further_searches.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/cluster_size.h"
#include "sim/tools/search/search_runner.h"
#include "sim/tools/search/sizing.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

/// Throws UsageError if no node would survive the failure.
void validate_failure_to_survive(const Spare& spare, const ClusterConfig& cluster) {
  if (spare.nodes >= cluster.nodes) {
    throw UsageError(
        fmt::format("--spare: {} can't be down: the cluster has {} (/cluster/nodes); at most {}",
                    format_counted_noun(spare.nodes, "node"), cluster.nodes, cluster.nodes - 1));
  }
  const std::uint32_t zones = cluster.topology.regions * cluster.topology.zones;
  if (spare.zone && std::min(zones, cluster.nodes) < 2) {
    throw UsageError(
        "--spare: a zone failure needs at least 2 zones with nodes (/cluster/topology/zones, "
        "/cluster/nodes)");
  }
}

void validate_options_for_challenges(const ConfigFile& config, const CapacityOptions& options) {
  if (options.spare.any()) {
    throw UsageError(
        "--spare: the config's challenges define its failures; add one with a crash or an outage");
  }
  if (!options.objective.empty() &&
      slo_list_text(options.objective) != slo_list_text(config.ranking_criteria().objective))
    throw UsageError(config.file + ": challenges take their SLO from the config; set /objective");
}

void reject_one_price_for_different_machines(const ClusterConfig& a, const ClusterConfig& b) {
  const auto size = [](const NodeConfig& n) {
    return std::tuple{n.servers, n.storage.memory.count, n.storage.disk_size.count};
  };
  if (!a.prices.node || a.prices.node != b.prices.node || size(a.node) == size(b.node)) return;
  throw UsageError(
      "/cluster/prices/node: nodes of different sizes have one price; give each its own, in a "
      "design or with sweep.zip, or remove it to rank by cores");
}

/// See SizedCluster::slots.
std::uint32_t slots_on(JsonValue config, std::uint32_t nodes) {
  set_value(config, "/cluster/nodes", JsonValue::of_number(std::to_string(nodes)));
  config = with_product_defaults(std::move(config));
  const JsonValue* slots = value_at(config, kSlotsSetting);
  return slots == nullptr ? 0 : static_cast<std::uint32_t>(parse_count(*slots).value.value_or(0));
}

class CapacitySearch {
 public:
  CapacitySearch(const ConfigFile& config, const CapacityOptions& options)
      : config_(config),
        options_(options),
        rate_(options.rate ? options.rate->per_second : 0),
        runner_({.jobs = options.jobs,
                 .progress =
                     adapt_fraction_done_callback(has_challenges_ ? nullptr : options.progress)}) {
    if (has_challenges_) validate_options_for_challenges(config, options);
    for (std::size_t i = 0; i < config.points.size(); i += runs_per_design(config)) {
      if (has_challenges_)
        trials_.emplace_back(config, i, options, [this](bool is_short) { count_trial(is_short); });
      const Scenario e = config.scenario(i);
      if (e.study() == nullptr) validate_failure_to_survive(options.spare, e.cluster);
      if (options.rate) reject_one_price_for_different_machines(config.first->cluster, e.cluster);
      JsonValue open_loop = config.points[i].config;
      const bool closed_loop =
          e.study() == nullptr && build_scenario_workload(e)->closed_loop_clients() > 0;
      if (closed_loop) {
        const double rate = std::max(1.0, estimate_run_cost(e).pilot.rate);
        set_value(open_loop, "/workload/arrivals", JsonValue::of_object());
        set_value(open_loop, "/workload/arrivals/rate",
                  JsonValue::of_number(fmt::format("{}", rate)));
      }
      designs_.push_back(
          {i, open_loop,
           LoadProbe{open_loop, config.file, config.folder, *config.registries, probed_peaks()},
           e.system_properties().replicas, closed_loop});
    }
    const double searches = static_cast<double>(designs_.size()) * options.seeds;
    constexpr double kTypicalFurtherSearches = 18;
    runner_.plan_runs(searches + (options.explain ? kTypicalFurtherSearches : 0));
  }

  Capacities find_capacity_of_each_design() {
    Capacities all;
    all.waiting_clients = std::ranges::any_of(designs_, &SearchedDesign::closed_loop);
    for (const Expectation& e : options_.objective) all.objective.push_back(describe_slo_met(e));
    all.points.resize(designs_.size());
    LimitSearches firsts;
    if (has_challenges_) {
      search_in_challenges(all.points);
    } else {
      // The first seed's searches of all designs run in parallel, to keep all cores busy.
      for (SearchedDesign& d : designs_) {
        d.evenness = predict_evenness(d);
        firsts.push_back(make_first_seed_capacity_search(d));
      }
      search_runner_.run(firsts);
      for (std::size_t i = 0; i < designs_.size(); ++i) {
        all.points[i] = find_capacity_across_seeds(i, firsts[i]);
        tell(all.points[i].values, format_progress_line(all.points[i]));
      }
    }
    assess_capacities(config_, options_, all);
    recommend_sized_designs(config_, all);
    if (options_.answered) options_.answered(all);
    if (all.best < designs_.size() && options_.explain && !has_challenges_)
      run_further_searches(config_, options_, designs_[all.best], firsts[all.best], search_runner_,
                           all);
    return all;
  }

 private:
  /// A cell holds its own peak, and --rate replaces steps as `--set rate` does.
  ProbedPeaks probed_peaks() const {
    if (has_challenges_ || !options_.rate) return ProbedPeaks::none;
    return options_.is_configured_rate ? ProbedPeaks::all : ProbedPeaks::of_cycles;
  }

  /// `rate_` counts batched records, as a config does, while a LoadProbe counts requests.
  double request_rate_of(const SearchedDesign& design) const {
    if (has_challenges_ || rate_ == 0) return rate_;
    return rate_ * config_.scenario(design.point).workload().requests_per_arrival();
  }

  /// See SizedCluster::peak_rate.
  double peak_rate_at(std::size_t index, std::uint32_t nodes) const {
    const double factor = designs_[index].probe.held_peak_factor();
    if (!has_challenges_) return factor == 1 ? NAN : factor * rate_;
    const Point& first = config_.points[designs_[index].point];
    if (value_at(first.config, kAtPeakSetting) == nullptr) return NAN;
    const std::optional<VaryingRate> rate = time_scales_of(scenario_at(index, nodes)).rate;
    return rate && rate->is_held_at_peak ? rate->peak.per_second / first.challenge_rate_factor
                                         : NAN;
  }

  /// 1 / the predicted imbalance of each seed. Predicting costs as much as the search, so a design
  /// reuses the values of an earlier one whose first predictions are identical.
  std::vector<double> predict_evenness(const SearchedDesign& design) const {
    constexpr std::uint32_t kComparedSeeds = 8;
    std::vector<double> first = design.probe.predicted_inverse_imbalance_per_seed(kComparedSeeds);
    if (first.empty()) return first;
    for (const SearchedDesign& other : designs_) {
      if (!other.evenness.empty() && std::equal(first.begin(), first.end(), other.evenness.begin()))
        return other.evenness;
    }
    return design.probe.predicted_inverse_imbalance_per_seed();
  }

  std::string format_progress_line(const SustainedLoad& result) const {
    if (result.sized.nodes > 0)
      return format_cluster_size(result.sized.nodes, result.nodes_per_shard);
    if (!result.error.empty()) return result.error;
    return options_.rate ? "no size has headroom" : format_estimate(kMaxThroughput, result.limit);
  }

  /// `minimum` is unset with --quick.
  FoundSize size_cluster(std::size_t index, const std::optional<Bracket>& minimum,
                         TrialStore& trials, const RunOptions& options) {
    const SearchedDesign& design = designs_[index];
    SizingProblem problem{.cluster = config_.scenario(design.point).cluster,
                          .nodes_per_shard = design.probe.nodes_per_shard(),
                          .min_nodes = min_cluster_size(design, options_.spare),
                          .max_nodes = max_searched_nodes(design),
                          .tolerance = options_.tolerance,
                          .goal = goal_with_headroom(),
                          .minimum = minimum,
                          .challenges = {""}};
    if (has_challenges_) {
      problem.challenges = trials_[index].challenges();
      problem.may_add_caches = value_at(design.config, kCacheCountSetting) == nullptr;
      problem.run_with_caches = [&](const TrialRequest& request, std::uint32_t caches) {
        return trials_[index].run(request, caches, options);
      };
    }
    FoundSize found = size_with_headroom(problem, trials);
    if (SizedCluster& sized = found.sized; sized.nodes > 0) {
      sized.peak_rate = peak_rate_at(index, sized.nodes);
      const InitialSpace initial = initial_space_of(scenario_at(index, sized.nodes));
      sized.resident = initial.resident;
      sized.slots = slots_on(design.config, sized.nodes);
      // Trials count the stored data only if it is limited.
      if (std::isnan(sized.fullest_node_bytes))
        sized.fullest_node_bytes = initial.fullest_node_bytes;
    }
    return found;
  }

  SearchGoal goal_with_headroom() const {
    return {.headroom = config_.notes.headroom,
            .seeds = options_.seeds,
            .confirms = options_.confirms,
            .runs_all_in_full = !config_.notes.is_quick,
            // The placement does not change with the rate.
            .trusts_harder_values = !options_.rate};
  }

  static double max_searched_nodes(const SearchedDesign& design) {
    return std::min(std::max(kMaxSearchedNodes, 2.0 * design.probe.nodes()),
                    design.probe.max_nodes());
  }

  void tell(const Selection& design, const std::string& text) {
    const std::lock_guard lock{output_mutex_};
    if (options_.tell) options_.tell(design.empty() ? text : selection_text(design) + ": " + text);
  }

  SustainedLoad find_rate_in_challenges(std::size_t index, TrialStore& trials) const {
    constexpr double kMaxSearchedRate = 1e12;
    const std::vector<std::size_t> tests = first_tests(trials_[index].challenges().size());
    const double today = trials_[index].configured_rate();
    Bracket found = find_limit(rate_axis(today, kMaxSearchedRate, options_.tolerance),
                               {.seeds = options_.seeds}, tests, trials);
    if (!found.failed) found.passed.reset();
    SustainedLoad result = limit_in_challenges(designs_[index], found, trials_[index]);
    if (!found.passed) return result;
    const Bracket with_headroom =
        find_limit(rate_axis(today, found.passed->load, options_.tolerance), goal_with_headroom(),
                   tests, trials);
    if (with_headroom.passed) result.rate_with_headroom = with_headroom.passed->load;
    return result;
  }

  SustainedLoad find_size_in_challenges(std::size_t index, TrialStore& trials,
                                        const RunOptions& options) {
    std::optional<Bracket> minimum;
    if (!config_.notes.is_quick) minimum = find_minimum_in_challenges(index, trials);
    FoundSize found = size_cluster(index, minimum, trials, options);
    SustainedLoad result = limit_in_challenges(
        designs_[index], minimum ? *minimum : in_place_of_minimum(found), trials_[index]);
    if (!minimum) result.limiting_challenge = found.sized.challenge;
    result.sized = std::move(found.sized);
    return result;
  }

  Bracket find_minimum_in_challenges(std::size_t index, TrialStore& trials) const {
    const SearchedDesign& design = designs_[index];
    SearchAxis axis =
        count_axis(min_cluster_size(design, options_.spare), max_searched_nodes(design),
                   design.probe.nodes_per_shard(), options_.tolerance);
    axis.last_resort = design.probe.nodes();
    // A list of shards or classes may allow few other sizes.
    if (!trials_[index].is_valid_size(axis.first)) start_axis_at(axis, design.probe.nodes());
    return find_limit(axis, {.seeds = options_.seeds, .runs_all_in_full = false},
                      first_tests(trials_[index].challenges().size()), trials);
  }

  /// Without a minimum, results repeat the size with headroom.
  static Bracket in_place_of_minimum(const FoundSize& found) {
    Bracket bracket = found.bracket;
    if (bracket.failed && bracket.failed->passes())
      bracket.failed->failure = found.sized.limit + " has too little headroom";
    if (bracket.passed) bracket.failed.reset();
    return bracket;
  }

  /// Each design takes one thread, from its first run to its answer.
  void search_in_challenges(std::vector<SustainedLoad>& results) {
    std::vector<RunRequest> requests;
    for (std::size_t i = 0; i < designs_.size(); ++i) {
      const auto search = [&, i](const RunOptions& options) {
        TrialStore trials{
            [&](const TrialRequest& request) { return trials_[i].run(request, 0, options); }};
        results[i] = options_.rate ? find_size_in_challenges(i, trials, options)
                                   : find_rate_in_challenges(i, trials);
        tell(results[i].values, format_progress_line(results[i]));
        return RunRecord{.status = RunStatus::ok};
      };
      requests.push_back({.id = std::to_string(i), .run = search});
    }
    for (const RunRecord* record : runner_.run(requests)) {
      if (!record->error.empty()) throw_error(*record);
    }
  }

  Scenario scenario_at(std::size_t index, std::uint32_t nodes) const {
    if (!has_challenges_)
      return designs_[index].probe.scenario(request_rate_of(designs_[index]), nodes, 0);
    const ChallengeTrial first{.challenge = trials_[index].challenges()[0],
                               .load = static_cast<double>(nodes)};
    return trials_[index].config_at(first, 0).scenario(0);
  }

  /// Reports progress as finished full runs over expected ones. A search may need more runs than
  /// expected, so at least kMinRemainingShare of that estimate always counts as remaining.
  void count_trial(bool is_short) {
    constexpr double kMinRemainingShare = 0.2;
    const std::size_t passes = is_quick_sizing(config_, options_)
                                   ? options_.seeds
                                   : 1 + (options_.rate ? 2 : 1) * options_.seeds;
    const std::size_t tests = config_.runs() / config_.replications * passes;
    const double expected =
        static_cast<double>(tests) + kRunsPerSearch * static_cast<double>(designs_.size());
    const double finished = finished_trials_ += is_short ? 0 : 1;
    if (options_.progress)
      options_.progress(finished / std::max(expected, finished + kMinRemainingShare * expected));
  }

  LimitSearch make_first_seed_capacity_search(const SearchedDesign& design) const {
    LimitSearch like =
        make_capacity_search(design, options_.objective, options_.spare, request_rate_of(design));
    if (!options_.rate) return like;
    like.max_nodes = max_searched_nodes(design);
    // With an even load, this many nodes would be fully utilized.
    like.first_nodes = like.rate * design.probe.held_peak_factor() /
                       design.probe.saturation_rate_per_s() * design.probe.nodes();
    return like;
  }

  /// Finds a design's max throughput or minimum cluster size over all seeds. `first` is the first
  /// seed's finished search.
  SustainedLoad find_capacity_across_seeds(std::size_t index, const LimitSearch& first) {
    const SearchedDesign& design = designs_[index];
    SustainedLoad c;
    c.values = config_.points[design.point].values;
    c.nodes_per_shard = design.probe.nodes_per_shard();
    LimitSearches seeds = search_runner_.repeat_with_other_seeds(
        first, make_first_seed_capacity_search(design), options_.seeds);
    const auto size_from = [&](const Bracket& minimum) {
      const RunOptions options{.chance = false};
      TrialStore trials = size_trials_of(seeds, options);
      c.sized = size_cluster(index, minimum, trials, options).sized;
    };
    const auto without =
        std::ranges::find_if(seeds, [](const LimitSearch& s) { return std::isnan(s.limit()); });
    if (without != seeds.end()) {
      c.error = describe_why_capacity_search_failed(*without);
      // It still shows how little data a design can lose.
      if (without->failed && without->failed->metrics) {
        c.runs.push_back({.metrics = *without->failed->metrics});
        c.runs[0].metrics.keep_only(flag_metrics());
        c.runs[0].metrics.erase(kErrorRate);
      }
      if (options_.rate) size_from({.failed = without->failed});
      return c;
    }
    for (const LimitSearch& s : seeds) c.limits.values.push_back(s.limit());
    if (!options_.rate) c.limits.foreseen = design.evenness;
    c.is_estimate = options_.rate ? !can_run_confirm(design.probe.rough_demand())
                                  : first.found.basis == MeasuredThroughput::Basis::estimate;
    c.limit = mean_of(c.limits, kDefaultAlpha);
    if (options_.rate) {
      const Bracket minimum = search_runner_.min_nodes_for_all_seeds(seeds);
      size_from(minimum);
      if (!minimum.passed) {
        c.error = "no cluster size sufficed under every seed";
        return c;
      }
      c.nodes = static_cast<std::uint32_t>(minimum.passed->load);
      for (LimitSearch& s : seeds) s.failed = minimum.failed;
    } else {
      c.rate_within_space = find_rate_within_space(first, options_.tolerance);
    }
    fill_utilization_and_headroom(design, seeds, c);
    estimate_nodes_needed_if_balanced(design, c);
    return c;
  }

  SustainedLoad limit_in_challenges(const SearchedDesign& design, const Bracket& search,
                                    const ChallengeTrials& trials) const {
    SustainedLoad c;
    c.values = without_challenge(config_.points[design.point].values);
    c.nodes_per_shard = design.probe.nodes_per_shard();
    c.challenge_trials = trials.finished();
    if (search.failed) {
      c.limiting_challenge = search.failed->challenge;
      c.failing_load = search.failed->load;
      c.breaks_first = search.failed->failure;
    }
    if (!search.passed) {
      c.error = search.failed ? describe_limiting_challenge(c, options_) : "every rate tried holds";
      return c;
    }
    const double limit = search.passed->load;
    c.limits.values = {limit};
    c.limit = {limit};
    c.metrics = *search.passed->metrics;
    c.runs.push_back({.metrics = trials.harms_at(*search.passed)});
    c.hottest_utilisation = c.metrics[kMaxUtilization];
    c.mean_utilisation = c.metrics["/metrics/hotspot/node/mean"];
    c.live_utilization = c.metrics[kMeanUtilization];
    if (options_.rate) c.nodes = static_cast<std::uint32_t>(limit);
    // The rate of a stored run may include what its challenge adds.
    if (!options_.rate && !config_.resolved) c.headroom = limit / trials.configured_rate() - 1;
    return c;
  }

  void fill_utilization_and_headroom(const SearchedDesign& design, const LimitSearches& seeds,
                                     SustainedLoad& result) const {
    const auto n = static_cast<double>(seeds.size());
    double bottleneck = 0;
    for (const LimitSearch& s : seeds) {
      // A seed that needed no run of its own has the first seed's, scaled to its limit.
      const LoadOutcome& passed = s.passed ? *s.passed : *seeds[0].passed;
      const MetricValues& run = *passed.metrics;
      const double scale = s.limit() / passed.load;
      const bool is_bound = !options_.rate && s.found.basis != MeasuredThroughput::Basis::searched;
      const double utilization = is_bound
                                     ? s.limit() * s.found.demand.resources[ResourceKind::cpu].max_s
                                     : scale * run[kMaxUtilization];
      result.hottest_utilisation += std::min(utilization, 1.0) / n;
      result.mean_utilisation += std::min(scale * run["/metrics/hotspot/node/mean"], 1.0) / n;
      result.live_utilization += std::min(scale * run[kMeanUtilization], 1.0) / n;
      bottleneck += run.needs().highest_load().demand / n;
      result.runs.push_back({.metrics = run, .errors_at_low_load = s.test.unavoidable.value_or(0)});
      result.runs.back().metrics.keep_only(flag_metrics());
      if (!result.breaks_first.empty() || !s.failed) continue;
      result.breaks_first = s.failed->failure;
      result.limited_by_config = s.failed->invalid;
    }
    result.metrics = *seeds[0].passed->metrics;

    if (options_.rate) {
      result.headroom = std::max(0.0, 1 / bottleneck - 1);
    } else if (!design.closed_loop) {
      result.headroom = result.limit.value / design.probe.rate() - 1;
    }
  }

  void estimate_nodes_needed_if_balanced(const SearchedDesign& design,
                                         SustainedLoad& result) const {
    const double nodes = options_.rate ? result.nodes : design.probe.nodes();
    // With dedicated replica sets, `live` counts shards, and a shard's own nodes are its spares.
    const std::uint32_t per_shard = result.nodes_per_shard;
    const double live = result.metrics.value_or("/metrics/hotspot/serving_nodes/count", nodes);
    double even = result.imbalance() > 1 ? std::ceil(live / result.imbalance()) : live;
    const TopologyConfig& topology = design.probe.topology();
    const double zones = std::min<double>(topology.regions * topology.zones, nodes);
    if (per_shard == 1 && options_.spare.zone) even = std::ceil(even * zones / (zones - 1));
    even = per_shard == 1 ? even + options_.spare.nodes : even * per_shard;
    result.even_load_nodes = std::max(static_cast<std::uint32_t>(std::min(even, nodes)),
                                      min_cluster_size(design, options_.spare));
    result.hot_key_share =
        result.metrics.value_or("/metrics/workload/top_1_share/expected",
                                result.metrics["/metrics/hotspot/key/hottest/0/share"]);
    result.hot_key_excess = result.hot_key_share * (live * per_shard / design.replicas - 1);
  }

  std::string describe_why_capacity_search_failed(const LimitSearch& search) const {
    const bool has_slo = !options_.objective.empty();
    if (search.passed)
      return has_slo ? "every rate tried meets the SLO" : "no rate tried saturates";
    const std::string size =
        format_cluster_size(search.failed->load, search.test.probe->nodes_per_shard());
    if (const auto& limit = search.failed->cluster_wide; limit && options_.rate) {
      return fmt::format("{} is the limit, not the nodes: it is saturated at {} with {}; see {}",
                         limit->phrase(), format_rate(rate_), size, limit->setting);
    }
    if (options_.rate && search.failed->load >= search.test.probe->max_nodes()) {
      return fmt::format("with {}, {}; a larger cluster needs more {}", size,
                         search.failed->failure, kSlotsSetting);
    }
    const std::string load =
        options_.rate ? "with " + size : "at " + format_rate(search.failed->load);
    if (has_slo) return fmt::format("the SLO is missed even {}: {}", load, search.failed->failure);
    return fmt::format(
        "even {}, {}{}", load, search.failed->failure,
        options_.spare.any() ? ", because too few replicas are up (/store/replication)" : "");
  }

  const ConfigFile& config_;
  const CapacityOptions& options_;
  double rate_;  ///< the rate to size the cluster for; 0 in a search for max throughput
  const bool has_challenges_{config_.first->challenge.on};
  Runner runner_;
  SearchRunner search_runner_{runner_, config_.points.size() > runs_per_design(config_)};
  std::vector<SearchedDesign> designs_;
  std::vector<ChallengeTrials> trials_;  ///< of each design; empty without challenges
  std::atomic<int> finished_trials_{};
  std::mutex output_mutex_;
};

}  // namespace

Capacities capacities(const ConfigFile& config, const CapacityOptions& options) {
  return CapacitySearch{config, options}.find_capacity_of_each_design();
}

}  // namespace shardsim
