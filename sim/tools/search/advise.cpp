#include "sim/tools/search/advise.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <span>

#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/challenge_bounds.h"
#include "sim/scenario/run_estimate.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/search/candidate_changes.h"
#include "sim/tools/search/change_trials.h"

namespace shardsim {

namespace {

/// The logarithm of an SLO usage (metric / bound). Some trials miss the objective by a factor of a
/// thousand, which on a linear scale would hide the differences between the others.
double log_of_slo_ratio(double metric_to_slo_ratio) {
  return std::log(std::max(metric_to_slo_ratio, 1e-4));
}

/// Decides which trials run next; see advise_on().
class ConfigChangeSearch {
 public:
  /// `unchanged` is the first run of the config as it is.
  ConfigChangeSearch(ChangeTrials trials, RunRecord unchanged) : trials_(std::move(trials)) {
    trials_.add_run({}, std::move(unchanged));
  }

  AdviceEnd search_best_changes() {
    constexpr double kSafeUsage = 0.7;  // below this SLO usage, other seeds also pass
    constexpr std::size_t kMaxRounds = 4;
    trials_.run_untried_change_sets(std::vector<ChangeSet>(1));  // the unchanged config
    if (trials_.runner.stopped()) return AdviceEnd::stopped;
    std::vector<ChangeSet> singles;
    for (std::size_t i = 0; i < changes_.all().size(); ++i) singles.push_back({i});
    trials_.run_untried_change_sets(std::span{singles}.first(changes_.sweep_change_count()));
    if (const double usage = trials_.typical_metric_to_slo_ratio({}); usage <= 1) {
      const bool one_run_suffices =
          !has_slo_ && usage < kSafeUsage && changes_.sweep_change_count() == 0;
      if (!one_run_suffices) trials_.run_with_more_seeds({{}}, seeds_);
      met_unchanged_ = trials_.typical_metric_to_slo_ratio({}) <= 1;
    }
    // A trial may meet the objective in its first run and miss it under other seeds. The search
    // then continues with another round.
    for (std::size_t round = 1; round <= kMaxRounds; ++round) {
      try_changes_until_slo_met(singles);
      const bool met = is_slo_met_without_more_nodes();
      choose_best_change_set(!met);
      if (!met || trials_.typical_metric_to_slo_ratio(best_) <= 1) break;
      if (trials_.budget_spent || trials_.runner.stopped() || round == kMaxRounds) {
        choose_best_change_set(true);
        break;
      }
    }
    if (trials_.runner.stopped()) return AdviceEnd::stopped;
    if (trials_.typical_metric_to_slo_ratio(best_) <= 1) return AdviceEnd::holds;
    return trials_.budget_spent ? AdviceEnd::budget : AdviceEnd::nothing;
  }

  /// Adds the unchanged config, each single change and the combinations that were finalists.
  void add_trials_to_advice(const ConfigFile& config, Advice& advice) const {
    std::vector<ChangeSet> shown;
    for (const auto& [set, runs] : trials_.runs) {
      if (set.size() < 2 || runs.size() > 1 || set == best_) shown.push_back(set);
    }
    std::vector<Series> usages;
    std::vector<std::size_t> finalists;
    for (const ChangeSet& set : trials_.rank_best_first(shown)) {
      if (set == best_) advice.best = advice.trials.size();
      if (set.empty()) advice.as_it_is = advice.trials.size();
      if (trials_.runs_without_selection_bias(set).size() == seeds_) {
        for (double& u : usages.emplace_back(trials_.metric_to_slo_ratios(set)).values)
          u = log_of_slo_ratio(u);
        finalists.push_back(advice.trials.size());
      }
      advice.trials.push_back(trials_.summarize_trial(set));
    }
    const std::vector<std::string> letters = significance_letters(usages, kDefaultAlpha);
    for (std::size_t i = 0; i < letters.size(); ++i)
      advice.trials[finalists[i]].letters = letters[i];
    for (const auto& [change, error] : trials_.errors)
      advice.rejected.push_back({changes_.all()[change].name, error});
    advice.config = changes_.config_with_changes(best_)->points.front().config;
    advice.assessment = assess_search(config, trials_.records_of(compared_),
                                      trials_.criteria.ranking(), {"/duration"});
  }

 private:
  /// Maximum number of config changes in one trial; more would amount to another design.
  static constexpr std::size_t kMaxCombined = 3;
  // The results of one batch decide what runs next. Batch sizes must therefore not depend on the
  // number of threads, or the advice would.
  static constexpr std::size_t kSinglesPerBatch = 8;
  static constexpr std::size_t kCombinationsPerBatch = 4;

  bool is_slo_met_without_more_nodes() const { return best_trial_log_slo_ratio(false) <= 0; }
  bool should_continue_search() const {
    return !is_slo_met_without_more_nodes() && !trials_.budget_spent && !trials_.runner.stopped();
  }
  bool adds_nodes(const ChangeSet& set) const {
    return std::ranges::any_of(set, [this](std::size_t i) { return changes_.adds_nodes(i); });
  }
  double first_run_log_slo_ratio(const ChangeSet& set) const {
    return log_of_slo_ratio(trials_.first_run_metric_to_slo_ratio(set));
  }

  /// The lowest log SLO usage among the trials that add nodes, or among those that do not. The
  /// unchanged config counts only if it meets the objective.
  double best_trial_log_slo_ratio(bool with_more_nodes) const {
    double min = HUGE_VAL;
    for (const auto& [set, runs] : trials_.runs) {
      if (set.empty() ? !met_unchanged_ : adds_nodes(set) != with_more_nodes) continue;
      min = std::min(min, log_of_slo_ratio(trials_.typical_metric_to_slo_ratio(set)));
    }
    return min;
  }

  /// Tries single changes and then combinations, until the objective is met.
  void try_changes_until_slo_met(const std::vector<ChangeSet>& single_changes) {
    constexpr std::size_t kMaxCombinations = 28;
    std::vector<ChangeSet> batch;
    for (const ChangeSet& set : single_changes) {
      if (!should_continue_search()) return;
      if (!trials_.tried.contains(set)) batch.push_back(set);
      if (batch.size() < kSinglesPerBatch && set != single_changes.back()) continue;
      trials_.run_untried_change_sets(batch);
      batch.clear();
    }
    while (should_continue_search() &&
           trials_.runs.size() < 1 + single_changes.size() + kMaxCombinations) {
      batch = promising_change_combinations();
      if (batch.empty()) return;
      trials_.run_untried_change_sets(batch);
    }
  }

  /// The next batch, the most promising first. Each combination adds one change to a trial, and
  /// that change is predicted to have the same effect on the log usage as it had alone.
  std::vector<ChangeSet> promising_change_combinations() const {
    constexpr double kMaxDeficit = 0.3;  // max predicted log SLO usage above the best trial's
    const double without = best_trial_log_slo_ratio(false);
    const double with = best_trial_log_slo_ratio(true);
    const double cutoff = kMaxDeficit + (with <= 0 ? without : std::min(with, without));
    std::set<std::pair<double, ChangeSet>> predictions;
    for (const auto& [set, runs] : trials_.runs) {
      if (set.empty() || set.size() == kMaxCombined) continue;
      for (std::size_t i = 0; i < changes_.all().size(); ++i) {
        const auto conflicts = [&](auto j) { return changes_.are_mutually_exclusive(i, j); };
        if (!trials_.runs.contains({i}) || std::ranges::any_of(set, conflicts)) continue;
        const double effect = first_run_log_slo_ratio({i}) - first_run_log_slo_ratio({});
        ChangeSet next = set;
        next.insert(std::ranges::upper_bound(next, i), i);
        // A change without any effect alone does not help others either.
        if (effect == 0 || trials_.tried.contains(next) || (with <= 0 && adds_nodes(next)))
          continue;
        predictions.emplace(first_run_log_slo_ratio(set) + effect, std::move(next));
      }
    }
    std::vector<ChangeSet> batch;
    for (const auto& [predicted, set] : predictions) {
      if (predicted > cutoff || batch.size() == kCombinationsPerBatch) break;
      if (!std::ranges::contains(batch, set)) batch.push_back(set);
    }
    return batch;
  }

  /// Sets `best_`. The finalists run under fresh seeds, as does the unchanged config if it could
  /// win. If some trials meet the objective, only those with the fewest changes are finalists.
  void choose_best_change_set(bool with_more_nodes) {
    constexpr std::size_t kMaxFinalists = 6;
    constexpr double kOutclassed = 1.5;  // SLO usage ratio that more seeds cannot overturn
    std::vector<ChangeSet> finalists;
    std::size_t min_changes = kMaxCombined;
    double min_usage = trials_.first_run_metric_to_slo_ratio({});
    for (const auto& [set, runs] : trials_.runs) {
      if (set.empty() || (adds_nodes(set) && !with_more_nodes)) continue;
      finalists.push_back(set);
      min_usage = std::min(min_usage, runs.front().usage);
      if (runs.front().usage <= 1) min_changes = std::min(min_changes, set.size());
    }
    const auto can_win = [&](const ChangeSet& set) {
      const double usage = trials_.first_run_metric_to_slo_ratio(set);
      return set.size() <= min_changes && (usage <= kOutclassed * min_usage ||
                                           (usage <= 1 && !trials_.criteria.ranks_by_usage()));
    };
    std::erase_if(finalists, std::not_fn(can_win));
    finalists = trials_.rank_best_first(finalists);
    finalists.resize(std::min(finalists.size(), kMaxFinalists));
    if (finalists.empty() && !has_slo_) return;  // best_ is the unchanged config
    for (std::uint32_t seed = 1; seed <= seeds_; ++seed) {
      std::vector<ChangeSet> next = finalists;
      if (can_win({})) next.emplace_back();
      if (!trials_.run_with_more_seeds(next, seed)) break;
      finalists = trials_.rank_best_first(finalists);
      if (finalists.size() > (2 * seed < seeds_ ? 3 : 2)) finalists.pop_back();
    }
    finalists.emplace_back();
    best_ = trials_.rank_best_first(finalists).front();
    compared_ = std::move(finalists);
  }

  ChangeTrials trials_;
  const CandidateChanges& changes_{trials_.changes};
  const std::uint32_t seeds_{trials_.options.seeds};
  const bool has_slo_{trials_.advice.goal == AdviceGoal::slo};
  bool met_unchanged_{};
  ChangeSet best_;
  std::vector<ChangeSet> compared_{ChangeSet{}};  ///< the trials among which `best_` was chosen
};

/// Whether `a` is clearly better than `b` and costs no more in any respect.
bool is_better_at_no_higher_cost(const RemedyTrial& a, const RemedyTrial& b) {
  const auto no_more = [&](double RemedyCost::* what) {
    // Costs within 2% count as equal. The small constant covers costs that are both 0.
    return !(a.cost.*what > 1.02 * b.cost.*what + 1e-4);
  };
  const auto also_in_b = [&](auto& price) { return std::ranges::contains(b.prices, price); };
  return a.broken_limits.empty() && !a.loses_more_data &&
         a.used.value < (1 - kMinChangeGain) * b.used.value && no_more(&RemedyCost::node_hours) &&
         no_more(&RemedyCost::messages) && no_more(&RemedyCost::bytes) &&
         no_more(&RemedyCost::stale_reads) && std::ranges::all_of(a.prices, also_in_b);
}

/// The objective where no SLO is given. `first` is the run of the unchanged config.
std::vector<Expectation> default_slo_for_goal(AdviceGoal goal, const MetricValues& first,
                                              double headroom) {
  const double max_demand = 1 - headroom;
  std::vector<Expectation> all{{.metric = kFailedShare, .at_most = kUsualFailures}};
  if (goal == AdviceGoal::utilization) {
    all.push_back({.metric = kPeakDemand, .at_most = max_demand});
    return all;
  }
  // A bound on throughput leaves headroom in all resources except disk and memory space.
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.is_space() && first.needs().demand[r.kind] > 0)
      all.push_back({.metric = std::string{r.utilization}, .at_most = max_demand});
  }
  if (goal == AdviceGoal::throughput) {
    const double needed = first.value_or(kGoodput, 0) * throughput_bottleneck(first).busy;
    all.push_back({.metric = kGoodput, .at_least = needed / max_demand});
  } else {
    all.push_back(
        {.metric = kMaxThroughput, .at_least = first.value_or(kOfferedRate, 0) / max_demand});
  }
  return all;
}

}  // namespace

Advice advise_on(const ConfigFile& config, const AdviseOptions& options) {
  throw_if_lab_study(config);
  require_at_most_one_challenge(config, "advise");
  Advice advice;
  const RunEstimate whole = estimate_run_cost(*config.first);
  const double request_s = whole.reference_s / std::max(whole.requests, 1.0);
  advice.budget = options.budget > 0 ? options.budget : std::ceil(kAdviceBudgetS / request_s);
  const double run_s = advice.budget * request_s / kRunsInAdviceBudget;
  const double run_part = shortest_part_of_run(*config.first, run_s / whole.reference_s);
  Runner runner{{.jobs = options.jobs,
                 .budget = advice.budget,
                 .progress = adapt_fraction_done_callback(options.progress),
                 .stop = options.stop}};
  advice.objective = options.objective;
  if (config.first->challenge.on) {
    std::vector<Problem> ignored;  // the config is valid
    const Goal goal{read_challenge_bounds(*config.first, ignored)};
    advice.objective.push_back({.metric = kChallengeErrors, .at_most = goal.allowed_error_rate()});
    advice.objective.push_back({.metric = kPeakDemand, .at_most = 1 - config.notes.headroom});
  }
  advice.carries = advice.objective.empty();
  advice.goal = !advice.carries                     ? AdviceGoal::slo
                : config.points.front().closed_loop ? AdviceGoal::throughput
                : config.first->has_steady_state()  ? AdviceGoal::max_throughput
                                                    : AdviceGoal::utilization;
  TrialCriteria criteria{config, advice};
  const std::vector<std::string> names = criteria.named_metrics();
  // The first run of the unchanged config keeps all its metrics, for the diagnosis.
  RunMetrics metrics;
  const auto run_first = [&](std::size_t, RunOptions run) {
    run.chance = std::ranges::any_of(names, is_random_baseline_metric);
    Scenario scenario = shortened_to(run_part, config.scenario(0));
    const Result result = run_point(scenario, run);
    metrics = result.metrics;
    RunRecord record{.seed = scenario.seed,
                     .status = RunStatus::ok,
                     .metrics = MetricValues{metrics, names},
                     .requests = static_cast<double>(result.requests),
                     .events = static_cast<double>(result.events)};
    if (advice.carries)
      advice.objective = default_slo_for_goal(advice.goal, record.metrics, config.notes.headroom);
    criteria.complete_run("", config, 0, run, record);
    return record;
  };
  const RunRecord first = runner.run(1, run_first).front();
  advice.end = AdviceEnd::stopped;
  if (first.status == RunStatus::not_run) return advice;
  if (!first.error.empty()) throw_error(first);
  advice.first_run = first.metrics;
  advice.offered_per_s = first.metrics.value_or(kOfferedRate, 0);
  advice.why = bottleneck_of(metrics, *config.first);

  const CandidateChanges changes{config, likely_mitigations(config, advice.why, metrics)};
  advice.swept = changes.sweep_change_count();
  constexpr double kMaxCostFactor = 30;
  const double max_events =
      kMaxCostFactor * std::max(first.events, run_s / kReferenceSecondsPerEvent / 3);
  ConfigChangeSearch advisor{{changes, advice, options, run_part, runner, criteria, max_events},
                             first};
  advice.end = advisor.search_best_changes();
  advice.runs = runner.runs();
  advice.requests = runner.requests();
  advisor.add_trials_to_advice(config, advice);
  for (RemedyTrial& t : advice.trials) {
    t.dominated = std::ranges::any_of(advice.trials,
                                      [&](auto& u) { return is_better_at_no_higher_cost(u, t); });
  }
  return advice;
}

}  // namespace shardsim
