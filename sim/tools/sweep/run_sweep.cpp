#include "sim/tools/sweep/run_sweep.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_names.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/schema_cost.h"
#include "sim/tools/output/sweep_document.h"
#include "sim/tools/output/sweep_files.h"
#include "sim/tools/output/sweep_tables.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/runs/uneven_domains_warning.h"
#include "sim/tools/search/breaking_point.h"
#include "sim/tools/search/growth_limit.h"
#include "sim/tools/search/hot_key_in_outage.h"
#include "sim/tools/search/max_rate.h"
#include "sim/tools/search/seed_checks.h"
#include "sim/tools/sweep/challenge_runs.h"
#include "sim/tools/sweep/search_cost.h"
#include "sim/tools/sweep/seed_race.h"

namespace shardsim {

namespace {

constexpr std::uint32_t kMaxReplications = 32;

/// The metrics that a sweep keeps of each run, besides main_metrics().
std::vector<std::string> metrics_to_keep_in_memory(const ConfigFile& config) {
  std::vector<std::string> kept = config.requested_metrics();
  std::ranges::copy(config.expected_metrics, std::back_inserter(kept));
  std::ranges::move(assessed_metrics(config, {.rank_by = config.rank_by}),
                    std::back_inserter(kept));
  std::ranges::move(featured_metrics_of(config), std::back_inserter(kept));
  kept.emplace_back(kPeakUtilization);
  return kept;
}

ResultStore make_result_store(const ConfigFile& config, const SweepOptions& options,
                              ResultFolder& owner, FirstSeeds& meter) {
  const ThroughputNeed need = throughput_need_of(config);
  std::vector<std::string> keep = metrics_to_keep_in_memory(config);
  // To save memory, only the first seeds keep what explains a ranking.
  std::vector<std::string> explaining = decision_metrics(config);
  for (std::string& metric : uneven_domain_metrics()) explaining.push_back(std::move(metric));
  std::erase_if(explaining, [&](const std::string& m) { return std::ranges::contains(keep, m); });
  keep.insert(keep.end(), explaining.begin(), explaining.end());
  const auto complete = [=, &config, &options, &meter](std::size_t run, RunRecord& record) {
    if (need == ThroughputNeed::unavailable) record.metrics.erase(kMaxThroughput);  // an estimate
    if (!needs_measurement(need)) return;
    const std::uint32_t seed = config.points[run].replication;
    if (need == ThroughputNeed::column && seed >= kMinReplications) {
      record.metrics.erase(kMaxThroughput);
    } else {
      add_max_throughput(meter, config, run, seed == 0 ? options.carried_seeds : 1, need, record);
    }
  };
  return {.folder = options.folder,
          .owner = &owner,
          .csv = options.csv,
          .fresh = options.fresh,
          .read_only = options.merge,
          .complete = complete,
          .keep = std::move(keep),
          .explaining = std::move(explaining),
          .explaining_seeds = kMinReplications,
          .first_run = options.first_run,
          .reuse_plugin_runs = options.merge || options.reuse_plugin_runs,
          .point_costs = options.point_costs,
          .kept = &owner.stored(),
          .slo = config.objective.empty()
                     ? std::vector<Expectation>{}
                     : read_objective(config.objective, config.file, *config.registries)};
}

/// Executes the runs of a part, by default all. The progress
/// expects `passes` times as many runs.
std::vector<RunRecord> execute_runs(Runner& runner, FirstSeeds& meter, const ConfigFile& config,
                                    const SweepOptions& options, ResultFolder& folder,
                                    const SweepPart& part = {}, std::uint32_t passes = 1) {
  std::vector<std::size_t> runs;
  for (std::size_t i = part.number - 1; i < config.points.size(); i += part.of) runs.push_back(i);
  runner.plan_runs(static_cast<double>(runs.size() * passes));
  ResultStore store = make_result_store(config, options, folder, meter);
  if (config.challenges.empty()) return runner.run(config, runs, store);
  Trials cells;
  store.trials = &cells;
  return execute_challenge_runs(runner, config, runs, store, options.so_far);
}

/// An expectation without a design covers all that the config inherits, also those that a release
/// has added since. Empty unless such a design fails it.
std::string how_to_remove_inherited_designs(const ConfigFile& config, const SweepResult& sweep,
                                            const Expectation& expectation) {
  if (selected_value(expectation.of, kPointName) != nullptr) return {};
  std::vector<std::string> names;
  for (const Selection& values : points_that_fail(expectation, sweep.runs, sweep.alpha)) {
    const JsonValue* name =
        std::ranges::find(config.points, values, &Point::values)->config.find("name");
    if (name != nullptr && name->layer < 0 &&
        std::ranges::contains(config.notes.by_simplicity, name->text))
      append_unique(names, compact_json_text(*name));
  }
  if (names.empty()) return {};
  return fmt::format(
      R"(; the config inherits {}, which this line removes: "designs": {{ {}: null }})",
      join_with_and(names), fmt::join(names, ": null, "));
}

void check_expectations_and_write_summary(const ConfigFile& config, SweepResult& sweep,
                                          const SweepOptions& options, ResultFolder& folder) {
  sweep.verdicts = check_expectations(config.expectations, sweep.runs, sweep.alpha);
  for (std::size_t i = 0; i < sweep.verdicts.size(); ++i) {
    if (!sweep.verdicts[i].passed)
      sweep.verdicts[i].text +=
          how_to_remove_inherited_designs(config, sweep, config.expectations[i]);
  }
  try {
    const RankedSweep ranked{config, sweep, options.warnings};
    folder.finish(index_csv(ranked), points_csv(ranked), summary_json(ranked));
  } catch (const RunError& e) {
    sweep.error = e.what();
  }
}

/// Calls `use` with the further trials that the folder keeps, and then keeps those that it has
/// used.
void with_kept_trials(const ConfigFile& config, const SweepOptions& options,
                      const std::function<void(Trials&)>& use) {
  // A plug-in's program may have changed since.
  const bool is_kept = std::ranges::none_of(config.points, [&](const Point& point) {
    return uses_any_plugin(point.config, *config.registries);
  });
  Trials trials;
  if (is_kept && !options.fresh) trials.load(options.folder);
  use(trials);
  try {
    if (is_kept) trials.save(options.folder);
  } catch (const RunError&) {  // the summary reports a folder that can't be written
  }
}

void add_further_trials_of_verdict(const ConfigFile& config, const SweepOptions& options,
                                   Trials& trials, SweepResult& sweep) {
  for (;;) {
    const RankedSweep ranked{config, sweep};
    SeedChecks checks = check_close_recommendations(config, ranked.ranking, trials, options.jobs);
    if (!checks.empty()) {
      sweep.seed_checks.merge(checks);
      continue;
    }
    sweep.breaking_point = find_breaking_point(config, ranked.ranking, trials, options.jobs);
    sweep.growth_limit = find_growth_limit(config, ranked.ranking, trials, options.jobs);
    sweep.hot_key_in_outage = test_hot_key_in_outage(config, ranked.ranking, trials);
    break;
  }
}

/// Throws RunError if results are missing. An index with gaps would pass for a complete one.
void throw_if_results_missing(const SweepResult& sweep, const SweepOptions& options) {
  constexpr std::size_t kNamed = 5;
  std::vector<std::string> missing;
  for (const RunRecord& o : sweep.runs) {
    if (!o.has_metrics() && o.status != RunStatus::not_run) missing.push_back(o.file);
  }
  if (missing.empty()) return;
  const std::size_t named = std::min(missing.size(), kNamed);
  throw RunError(fmt::format(
      "{}: {} of {} results are missing or incomplete: {}{}; rerun the same jobs, or this "
      "command without --merge, to run only these",
      options.folder.string(), missing.size(), sweep.runs.size(),
      fmt::join(missing.begin(), missing.begin() + static_cast<std::ptrdiff_t>(named), ", "),
      missing.size() > named ? ", …" : ""));
}

/// The requests that `runs` simulated. Results do not count those of the warm-up, which take as
/// long to simulate.
double simulated_requests(const ConfigFile& config, std::span<const RunRecord> runs) {
  const double measured =
      seconds(config.first->duration - config.first->warmup) / seconds(config.first->duration);
  double requests = 0;
  for (const RunRecord& run : runs) requests += measured > 0 ? run.requests / measured : 0;
  return requests;
}

/// Adds seeds to a sweep at one run length.
class GrowingSweep {
 public:
  GrowingSweep(ConfigFile& config, const SweepOptions& options, ResultFolder& folder)
      : config_(config), options_(options), folder_(folder) {
    sweep_.run_length = options.run_length;
    sweep_.budget = options.budget;
  }

  /// Returns nullopt, and writes no summary, if the sweep must start over with longer runs.
  std::optional<SweepResult> run() {
    const bool adds_seeds =
        points_ > 1 && config_.is_seed_count_set_by_ranking() && options_.carried_seeds == 1;
    sweep_.runs = execute_runs(runner_, meter_, config_, options_, folder_, {},
                               adds_seeds ? kMinReplications : 1);
    pass_requests_ = simulated_requests(config_, sweep_.runs);
    const std::vector<std::uint32_t> looks = plan_looks();
    const auto is_ok = [](const RunRecord& run) { return run.status == RunStatus::ok; };
    if (looks.back() > 1 && std::ranges::all_of(sweep_.runs, is_ok)) {
      if (options_.so_far && config_.is_seed_count_set_by_ranking())
        options_.so_far(RankedSweep{config_, sweep_}.answer());
      if (!add_seeds_until_settled(looks)) return {};
    }
    check_expectations_and_write_summary(config_, sweep_, options_, folder_);
    return std::move(sweep_);
  }

  double unspent_budget() const {
    return options_.budget - simulated_requests(config_, sweep_.runs);
  }

 private:
  /// A search for max throughput counts against the budget, but leaves the fewest seeds.
  std::vector<std::uint32_t> plan_looks() const {
    double requests = pass_requests_ + schema_overhead_in_requests(config_);
    const bool has_fewest_seeds =
        sweep_.run_length || max_replications(points_, requests, options_.budget) > 1;
    for (const RunRecord& run : sweep_.runs) {
      if (!run.throughput || run.throughput->basis != MeasuredThroughput::Basis::searched) continue;
      if (throughput_need_of(config_) != ThroughputNeed::column)
        requests += run.throughput->requests;
    }
    std::vector<std::uint32_t> looks =
        planned_seeds(points_, requests, has_fewest_seeds, options_.budget);
    if (config_.notes.is_quick) looks.resize(1);
    return looks;
  }

  /// Returns false if longer runs are needed.
  bool add_seeds_until_settled(std::span<const std::uint32_t> looks) {
    const ConfigFile all = config_.repeated(looks.back());
    std::vector<std::vector<double>> predictions =
        predict_imbalances_of_points(config_, options_.jobs);
    for (std::size_t point = 0; point < points_; ++point)
      sweep_.runs[point].predicted_imbalance = std::move(predictions[point]);
    resize_runs_of_each_point(all.replications);
    sweep_.alpha = kDefaultAlpha / static_cast<double>(looks.size());
    std::vector<bool> undecided(points_, true);
    std::uint32_t seeds = 1;
    for (auto look = looks.begin(); look != looks.end() && !sweep_.settled; ++look) {
      seeds = *look;
      execute_missing_runs(all, undecided, seeds);
      if (sweep_.run_length && look == looks.begin()) record_short_run_errors(all);
      undecided = undecided_points(all, sweep_.runs, sweep_.alpha);
      sweep_.settled = !std::ranges::contains(undecided, true);
      if (!options_.race) undecided.assign(points_, true);
      if (!sweep_.settled && can_afford_longer_runs(seeds) &&
          needs_longer_runs(all, sweep_.runs, sweep_.alpha, errors_, seeds < looks.back()))
        return false;
    }
    resize_runs_of_each_point(seeds);
    config_ = config_.repeated(seeds);
    return true;
  }

  /// Drops the last runs of each point, or appends runs with the status not_run.
  void resize_runs_of_each_point(std::size_t seeds) {
    std::vector<RunRecord> before = std::exchange(sweep_.runs, {});
    const std::size_t seeds_before = before.size() / points_;
    sweep_.runs.resize(points_ * seeds);
    for (std::size_t point = 0; point < points_; ++point) {
      for (std::size_t seed = 0; seed < std::min(seeds, seeds_before); ++seed)
        sweep_.runs[point * seeds + seed] = std::move(before[point * seeds_before + seed]);
    }
  }

  void execute_missing_runs(const ConfigFile& all, const std::vector<bool>& points,
                            std::uint32_t seeds) {
    std::vector<std::size_t> missing;
    for (std::size_t run = 0; run < all.points.size(); ++run) {
      if (points[run / all.replications] && all.points[run].replication < seeds &&
          sweep_.runs[run].status == RunStatus::not_run)
        missing.push_back(run);
    }
    runner_.plan_runs(static_cast<double>(runner_.runs() + missing.size()));
    std::vector<RunRecord> records =
        runner_.run(all, missing, make_result_store(all, options_, folder_, meter_));
    for (std::size_t i = 0; i < missing.size(); ++i)
      sweep_.runs[missing[i]] = std::move(records[i]);
  }

  void record_short_run_errors(const ConfigFile& all) {
    with_kept_trials(all, options_, [&](Trials& trials) {
      errors_ = measure_short_run_errors(all, *sweep_.run_length, sweep_.runs, kMinReplications,
                                         trials, options_.jobs);
    });
    for (std::size_t point = 0; point < points_; ++point)
      sweep_.runs[point * all.replications].short_run_bias = errors_[point].bias;
  }

  /// Whether the budget has room for half as many seeds again at the next length. Fewer would widen
  /// the intervals.
  bool can_afford_longer_runs(std::uint32_t seeds) const {
    if (!sweep_.run_length) return false;
    const Duration longer = sweep_.run_length->longer().duration();
    const double pass_requests =
        pass_requests_ * seconds(longer) / seconds(sweep_.run_length->duration());
    return longer <= kMaxChosenDuration &&
           pass_requests * std::max(kMinReplications, seeds / 2) <= unspent_budget();
  }

  ConfigFile& config_;
  const SweepOptions& options_;
  ResultFolder& folder_;
  const std::size_t points_{config_.points.size()};
  Runner runner_{{.jobs = options_.jobs, .progress = options_.progress}};
  FirstSeeds meter_;
  SweepResult sweep_;
  double pass_requests_{};  ///< of one run of every point
  std::vector<ShortRunError> errors_;
};

}  // namespace

void measure_max_throughput_if_requested(const ConfigFile& config, std::size_t run,
                                         RunRecord& record) {
  FirstSeeds meter;
  const ThroughputNeed need = throughput_need_of(config);
  if (need == ThroughputNeed::named) {
    add_max_throughput(meter, config, run, 1, ThroughputNeed::named, record);
    return;
  }
  if (std::isnan(record.metrics[kMaxThroughput]) || need == ThroughputNeed::unavailable) return;
  const auto scenario = config.known_scenario(run);
  if (!has_rare_requests(*scenario)) return;
  // The run's own estimate may lack them. A better one takes about twice the demand's budget, and
  // may add a tenth to the run.
  if (record.events / 10 >= 2 * max_events_for_queues(scenario->cluster.nodes))
    add_max_throughput(meter, config, run, 1, ThroughputNeed::none, record);
  if (record.max_throughputs.empty()) record.max_throughputs = {NAN};
}

double estimate_throughput_search_cpu_s(const ConfigFile& config, std::size_t run) {
  return estimate_throughput_search_cpu_s(config, run, estimate_run_cost(config.scenario(run)));
}

std::uint32_t max_replications(std::size_t points, double requests, double budget) {
  const double passes = requests > 0 ? budget / requests : 0;
  if (points < 2 || passes < kMinReplications) return 1;
  return static_cast<std::uint32_t>(std::min<double>(passes, kMaxReplications));
}

std::vector<std::uint32_t> planned_seeds(std::size_t points, double requests, bool chooses_length,
                                         double budget) {
  std::vector<std::uint32_t> looks = interim_look_sample_sizes(
      std::max(max_replications(points, requests, budget), chooses_length ? kMinReplications : 1));
  // Designs often differ so much that the fewest seeds suffice.
  if (looks.front() >= 2 * kMinReplications) looks.insert(looks.begin(), kMinReplications);
  return looks;
}

SweepResult execute_sweep(const ConfigFile& config, const SweepOptions& options) {
  check_sweep_tables(config, options.csv, options.outputs);
  ResultFolder folder{options.folder, config, options.outputs};
  Runner runner{{.jobs = options.jobs, .progress = options.progress}};
  FirstSeeds meter;
  SweepResult sweep{execute_runs(runner, meter, config, options, folder)};
  sweep.run_length = options.run_length;
  sweep.budget = options.budget;
  if (options.merge) throw_if_results_missing(sweep, options);
  if (!config.challenges.empty()) {
    with_kept_trials(config, options, [&](Trials& trials) {
      add_further_trials_of_verdict(config, options, trials, sweep);
    });
  }
  check_expectations_and_write_summary(config, sweep, options, folder);
  return sweep;
}

std::vector<RunRecord> execute_sweep_shard(const ConfigFile& config, const SweepPart& part,
                                           const SweepOptions& options) {
  check_sweep_tables(config, options.csv, options.outputs);
  ResultFolder folder{options.folder, config, options.outputs, ResultFolder::Share::part};
  Runner runner{{.jobs = options.jobs, .progress = options.progress}};
  FirstSeeds meter;
  return execute_runs(runner, meter, config, options, folder, part);
}

SweepResult execute_sweep_until_settled(ConfigFile& config, const SweepOptions& given) {
  if (config.replications_given) return execute_sweep(config, given);
  const std::size_t points = config.points.size();
  SweepOptions options = given;
  // A ranking should not rest on one seed. If each point can run only once, short runs measure its
  // max throughput under further seeds.
  if (!options.run_length && config.is_seed_count_set_by_ranking() &&
      config.first->study() == nullptr &&
      max_replications(points,
                       estimate_run_cost(*config.first).requests * static_cast<double>(points) +
                           schema_overhead_in_requests(config),
                       options.budget) == 1) {
    options.carried_seeds = kMinReplications;
  }
  check_sweep_tables(config, options.csv, options.outputs);
  ResultFolder folder{options.folder, config, options.outputs};
  for (;;) {
    if (options.run_length) set_run_length(config, *options.run_length);
    GrowingSweep sweep{config, options, folder};
    if (std::optional<SweepResult> result = sweep.run()) return std::move(*result);
    options.budget = std::floor(sweep.unspent_budget());  // summary.json has a whole number
    options.run_length = options.run_length->longer();
    options.so_far = {};
  }
}

}  // namespace shardsim
