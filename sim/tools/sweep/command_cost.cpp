#include "sim/tools/sweep/command_cost.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "sim/engine/threads.h"
#include "sim/plugins/plugin_names.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/shared_pilot.h"
#include "sim/tools/config/schema_cost.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/runs/kept_results.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/breakeven.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/sweep/challenge_runs.h"
#include "sim/tools/sweep/search_cost.h"

namespace shardsim {

namespace {

/// Converts the reference machine's time for a point's events to this machine's. A pilot run may
/// last only 20 ms, so a brief stall of the machine can make the result several times too high.
/// It sees no retries or extra time of a saturated cell, which can take several times as long.
double on_this_host_s(double reference_s, const RunEstimate& run) {
  return reference_s * run.pilot.each_event_s / kReferenceSecondsPerEvent;
}

/// Tasks that threads take one after the other, the longest first.
class ParallelWork {
 public:
  void add(double each_s, double count = 1) {
    total_s_ += count * each_s;
    longest_s_ = std::max(longest_s_, each_s);
    tasks_ += count;
  }
  ExpectedTime time(std::uint32_t jobs, std::string faster = {}) const {
    const std::size_t cores = std::min({effective_thread_count(jobs), effective_thread_count(0),
                                        static_cast<std::size_t>(std::max(1.0, tasks_))});
    return {.wall_s = std::max(total_s_ / static_cast<double>(cores), longest_s_),
            .cores = cores,
            .faster = std::move(faster)};
  }

 private:
  double total_s_{};
  double longest_s_{};
  double tasks_{};
};

constexpr const char* kShorterDuration = "a shorter duration (--set duration=TIME)";

std::string what_shortens_challenges(const ConfigFile& config) {
  std::vector<std::string> ways;
  if (config.omitted_designs.empty() && config.runs() > runs_per_design(config))
    ways.emplace_back("--design NAME");
  if (config.challenges.size() > 1) ways.emplace_back("--challenge NAME");
  if (ways.empty()) return "a shorter window (--set challenge.window=TIME)";
  return fmt::format("{}", fmt::join(ways, " or "));
}

std::string what_shortens_sweep(const ConfigFile& config, const SweepCost& cost,
                                bool chooses_length) {
  if (config.first->challenge.on) return what_shortens_challenges(config);
  std::vector<std::string> ways;
  if (cost.max_passes * config.replications > 1)
    ways.emplace_back(chooses_length ? "a smaller --budget" : "fewer --seeds");
  double search_lead_s = 0;
  for (const PointCost& point : cost.points) search_lead_s += point.search_s - point.run_s;
  if (config.first->study() != nullptr) {
    ways.emplace_back("smaller counts in /lab (--set)");
  } else if (search_lead_s > 0 && throughput_need_of(config) == ThroughputNeed::ranking) {
    ways.emplace_back("--rank-by p99, which needs no search for max throughput");
  } else if (search_lead_s > 0 || chooses_length) {
    ways.emplace_back(config.swept ? "fewer points (--set fixes a swept setting)"
                                   : "no max throughput in /show or /expect");
  } else if (config.first->recovery
                 .is_timeline()) {  // its time depends on the events, not on their distance
    ways.emplace_back("fewer events, or fewer nodes at the same load per node");
  } else if (config.first->sample_above) {  // a somewhat shorter run has as many samples
    ways.emplace_back("a duration of a few seconds (--set duration=2s)");
    if (!config.first->events.empty() || config.first->warmup >= 2s)
      ways.back() += ", if the warm-up and the events fit into it";
  } else {
    ways.emplace_back(kShorterDuration);
  }
  return fmt::format("{}", fmt::join(ways, " or "));
}

/// The time of those runs of the first `passes` that have no stored result. `each_s` is by point.
ExpectedTime time_of_passes(const ConfigFile& config, std::span<const double> each_s,
                            const SweepShape& shape, std::uint32_t passes) {
  const std::size_t seeds = std::size_t{config.replications} * passes;
  const SweepOptions& options = shape.options;
  const auto time_without = [&](const auto& is_stored) {
    ParallelWork work;
    for (std::size_t run = shape.part.number - 1; run < each_s.size() * seeds;
         run += shape.part.of) {
      if (!is_stored(run)) work.add(each_s[run / seeds]);
    }
    return work.time(options.jobs);
  };
  ExpectedTime all = time_without([](std::size_t) { return false; });
  std::error_code unknown;
  if (!all.is_long() || !std::filesystem::exists(options.folder, unknown)) return all;
  ConfigFile runs = passes > 1 ? config.repeated(passes) : config;
  if (options.run_length) set_run_length(runs, *options.run_length);
  const KeptResults kept{options.folder};
  const ResultStore store{.folder = options.folder, .csv = options.csv, .kept = &kept};
  std::vector<bool> stored;
  for (std::size_t run = 0; run < runs.runs(); ++run)
    stored.push_back(has_stored_result(runs, run, store));
  // In a finished sweep, a design with results only for normal load has failed there, and needs no
  // others. In an interrupted sweep, which has no summary, its challenges may still be to come.
  const bool is_finished = std::filesystem::exists(options.folder / "summary.json", unknown);
  const std::size_t per_design = is_finished ? seeds * config.challenges.size() : 0;
  for (std::size_t first = 0; per_design > 0 && first + per_design <= stored.size();
       first += per_design) {
    const auto design = stored.begin() + static_cast<std::ptrdiff_t>(first);
    const auto others = design + static_cast<std::ptrdiff_t>(seeds);
    const auto end = design + static_cast<std::ptrdiff_t>(per_design);
    if (*design && std::find(others, end, true) == end) std::fill(others, end, true);
  }
  return time_without([&](std::size_t run) -> bool { return stored[run]; });
}

/// The reference machine's time for the first search for max throughput of `advise`, by point. All
/// are 0 if its goal needs no such search.
std::vector<double> first_searches_of_advice_s(ConfigFile config,
                                               std::span<const RunEstimate> points,
                                               const AdviseOptions& options) {
  std::vector<double> all(points.size());
  if (!options.objective.empty() || !config.first->has_steady_state()) return all;
  config.rank_by = kMaxThroughput;
  config.replications_given = true;
  for (std::size_t i = 0; i < points.size(); ++i)
    all[i] = estimate_throughput_search_cpu_s(config, i * config.replications, points[i]);
  return all;
}

/// The runs that `advise` needs at least, if its budget allows them; see ConfigChangeSearch.
struct AdviceRuns {
  double under_first_seed{};
  double of_finalists{};
  bool tries_changes{};  ///< if so, it may go on until its budget is spent
};

AdviceRuns fewest_runs_of_advice(const Scenario& scenario, double designs,
                                 const AdviseOptions& options) {
  constexpr double kGoalUtilization = 0.7;
  constexpr double kUtilizationOfOneRun = 0.5;  // below it, no further seed is needed
  constexpr double kFirstBatch = 8;
  constexpr double kFinalists = 3;
  const bool has_plain_goal =
      options.objective.empty() && scenario.has_steady_state() && !scenario.challenge.on;
  const double utilization =
      has_plain_goal ? estimate_run_cost(scenario).pilot.max_utilization() : 1;
  if (utilization > kGoalUtilization)
    return {designs + kFirstBatch, kFinalists * options.seeds, true};
  if (designs == 1 && utilization < kUtilizationOfOneRun) return {.under_first_seed = 1};
  return {designs, std::min(designs, kFinalists) * options.seeds, false};
}

/// Adds the short runs in which `why` tries changes of a point, times `share`.
void add_trials_of_why(const Scenario& scenario, const RunEstimate& point, double share,
                       ParallelWork& work) {
  constexpr double kTrialBudgetS = 6;  // as in find_culprit_setting()
  constexpr double kTypicalRuns = 4;   // including the unchanged config
  const double part =
      shortest_part_of_run(scenario, kTrialBudgetS / kTypicalRuns / point.reference_s);
  work.add(part * point.takes_s, share * kTypicalRuns);
}

}  // namespace

std::vector<RunEstimate> quick_estimates(const ConfigFile& config) {
  constexpr std::size_t kMaxPoints = 100;
  if (config.runs() > kMaxPoints * config.replications) return {};
  std::vector<RunEstimate> estimates;
  try {
    for (std::size_t run = 0; run < config.runs(); run += config.replications) {
      if (uses_any_plugin(config.points[run].config, *config.registries)) return {};
      const auto scenario = config.known_scenario(run);
      if (scenario->study() != nullptr) return {};
      const Pilot of_design = run % runs_per_design(config) > 0 ? estimates.back().pilot : Pilot{};
      estimates.push_back(estimate_with_shared_pilot(*scenario, *build_scenario_workload(*scenario),
                                                     PilotGoal::estimate_cost, of_design));
    }
  } catch (const std::runtime_error&) {  // the command itself reports it
    return {};
  }
  return estimates;
}

SweepCost sweep_cost(const ConfigFile& config, std::span<const RunEstimate> estimates,
                     const SweepShape& shape) {
  SweepCost cost;
  if (shape.adds_seeds) {
    double requests = schema_overhead_in_requests(config);
    for (const RunEstimate& point : estimates) {
      // Of a sampled run's two passes, only the last counts against the budget.
      const bool is_sampled = !shape.options.run_length && point.requests < point.whole.requests;
      requests += point.requests / (is_sampled ? 2 : 1);
    }
    const std::vector<std::uint32_t> looks = planned_seeds(
        estimates.size(), requests, shape.options.run_length.has_value(), shape.options.budget);
    cost.min_passes = looks.front();
    cost.max_passes = looks.back();
  }
  if (config.first->study() == nullptr && !estimates.empty()) {
    constexpr double kMetricsS = 0.03;
    const double overhead_s = host_slowdown() * (kMetricsS + schema_cost(config).cpu_s_per_run);
    // A ranking of single runs still measures max throughput under several seeds.
    const bool searches_more_seeds = shape.adds_seeds && cost.max_passes == 1 && config.swept &&
                                     config.is_seed_count_set_by_ranking();
    std::vector<double> each_s;
    for (const RunEstimate& run : estimates) {
      const double search_s =
          (searches_more_seeds ? kMinReplications : 1) *
          estimate_throughput_search_cpu_s(config, each_s.size() * config.replications, run);
      cost.points.push_back({.run_s = run.reference_s, .search_s = search_s});
      each_s.push_back((shape.traces ? 2 : 1) * run.takes_s + on_this_host_s(search_s, run) +
                       overhead_s);
    }
    cost.time = time_of_passes(config, each_s, shape, cost.min_passes);
    cost.time.max_wall_s = cost.time.wall_s * cost.max_passes / cost.min_passes;
  }
  cost.time.faster = what_shortens_sweep(config, cost, shape.options.run_length.has_value());
  const bool compares_designs = config.runs() > config.challenges.size() * config.replications;
  if (config.challenges.size() < 2 || !compares_designs || !config.rank_by.empty()) return cost;
  if (config.notes.is_quick) {
    cost.time.wall_s *=
        kShareOfQuickRuns;  // the maximum remains, for a problem in which nothing holds
  } else {
    // The breaking point, the growth limit and further seeds take two thirds as long as the cells.
    constexpr double kWithSearches = 5.0 / 3;
    cost.time.wall_s *= kWithSearches;
    cost.time.max_wall_s *= kWithSearches;
    cost.time.faster = cost.time.faster.empty() ? "--quick" : "--quick, or " + cost.time.faster;
  }
  return cost;
}

ExpectedTime capacity_time(const ConfigFile& config, const CapacityOptions& options) {
  ParallelWork work;
  std::size_t run = 0;
  for (const RunEstimate& point : quick_estimates(config)) {
    work.add(on_this_host_s(estimate_capacity_search_cpu_s(config, run, point, options), point),
             options.seeds);
    run += config.replications;
  }
  if (config.first->challenge.on) {
    // The search for one design uses one thread.
    const std::size_t threads =
        std::min(effective_thread_count(options.jobs), config.runs() / runs_per_design(config));
    return work.time(static_cast<std::uint32_t>(threads),
                     (config.notes.is_quick ? "a larger --tolerance or " : "--quick, or ") +
                         what_shortens_challenges(config));
  }
  return work.time(options.jobs, options.explain
                                     ? "fewer --seeds, or --quiet, which skips the further searches"
                                     : "fewer --seeds");
}

ExpectedTime breakeven_time(const std::function<ConfigFile(const std::string& set)>& load,
                            const BreakevenOptions& options, bool is_map) {
  constexpr double kRunsOfBisection = 4;  // two steps of two designs
  const std::vector<double> values = setting_grid_values(load, options);
  const auto count = static_cast<double>(values.size());
  ParallelWork work;
  // The lower and the upper quartile of the values each stand for half of the runs.
  for (const double value : {values[values.size() / 4], values[values.size() * 3 / 4]}) {
    ConfigFile config = load(format_setting_assignment(options, value));
    if (!options.metric.empty()) config.rank_by = options.metric;
    const ThroughputNeed need = throughput_need_of(config);
    const bool searches = need != ThroughputNeed::column && need != ThroughputNeed::unavailable;
    const double runs = (count + kRunsOfBisection / static_cast<double>(config.runs())) / 2 *
                        (is_map ? count : 1) * options.seeds;
    std::size_t run = 0;
    for (const RunEstimate& point : quick_estimates(config)) {
      double each_s = point.takes_s;
      if (searches && config.objective.empty())
        each_s *= shortest_part_of_run(*config.first, kBreakevenRunS / point.reference_s);
      if (searches)
        each_s += on_this_host_s(estimate_throughput_search_cpu_s(config, run, point), point);
      work.add(each_s, runs);
      run += config.replications;
    }
  }
  return work.time(options.jobs, "fewer --seeds");
}

ExpectedTime advise_time(const ConfigFile& config, const AdviseOptions& options) {
  constexpr const char* kFaster = "a smaller --budget";
  constexpr double kLaterSearchShare = 0.25;  // of the search under the first seed
  const std::vector<RunEstimate> points = quick_estimates(config);
  if (points.empty()) return {.faster = kFaster};
  const RunEstimate& first = points.front();
  const double budget_s = options.budget > 0
                              ? options.budget * first.reference_s / std::max(first.requests, 1.0)
                              : kAdviceBudgetS;
  const double run_s =
      first.reference_s *
      shortest_part_of_run(*config.first, budget_s / kRunsInAdviceBudget / first.reference_s);
  const std::vector<double> searches_s = first_searches_of_advice_s(config, points, options);
  const auto designs = static_cast<double>(points.size());
  const double search_s = std::accumulate(searches_s.begin(), searches_s.end(), 0.0) / designs;
  const AdviceRuns runs = fewest_runs_of_advice(*config.first, designs, options);

  // Trials are admitted at the cost of the unchanged config, so dearer ones overdraw the budget.
  const double unchanged_s = run_s + searches_s.front();
  const double trials =
      std::clamp(std::floor(budget_s / unchanged_s), 1.0, runs.under_first_seed) - 1;
  const double trials_s = unchanged_s + trials * (run_s + search_s);
  const double later_s = run_s + kLaterSearchShare * search_s;
  const double later_runs =
      std::clamp(std::floor((budget_s - trials_s) / later_s), 0.0, runs.of_finalists);
  ParallelWork work;
  work.add(on_this_host_s(unchanged_s, first));
  if (trials > 0) work.add(on_this_host_s(run_s + search_s, first), trials);
  if (later_runs > 0) work.add(on_this_host_s(later_s, first), later_runs);
  ExpectedTime time = work.time(options.jobs, kFaster);
  if (trials + later_runs == 0)
    time.faster = search_s > run_s ? "--slo, which needs fewer searches for max throughput"
                                   : kShorterDuration;
  if (runs.tries_changes) {
    const double most_s = std::min(budget_s, kRunsInAdviceBudget * (run_s + search_s));
    time.max_wall_s = time.wall_s * most_s / (trials_s + later_runs * later_s);
  }
  return time;
}

ExpectedTime why_time(const ConfigFile& config, int runs) {
  ParallelWork work;
  const bool has_challenge = config.first->challenge.on;
  // `why` runs all challenges and seeds of a design once, and then diagnoses one of those runs.
  const double surveys = has_challenge && runs_per_design(config) > 1 ? config.replications : 0;
  const double share = 1 / std::max(static_cast<double>(config.challenges.size()), 1.0);
  ParallelWork trials;
  for (const RunEstimate& point : quick_estimates(config)) {
    work.add(point.takes_s, surveys + share * runs);
    add_trials_of_why(*config.first, point, share, trials);
  }
  ExpectedTime time =
      trials.time(0, has_challenge ? what_shortens_challenges(config) : kShorterDuration);
  time.wall_s += work.time(1).wall_s;
  return time;
}

}  // namespace shardsim
