#include "sim/tools/search/change_trials.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/results/broken_limits.h"
#include "sim/tools/results/harm_lines.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/runs/trials.h"
#include "sim/tools/search/design_throughput.h"

namespace shardsim {

namespace {

/// A trial's typical SLO usage as a metric of its runs, under its name in `advise --json`.
constexpr const char* kSloUsageMetric = "limits_used";
/// Factor on the SLO usage of a trial that is ruled out; above the usage of any other trial.
constexpr double kRuledOutPenalty = 1e9;
/// The lowest usage of a run that does not hold. One such seed in ten fails the mean.
constexpr double kFailedChallengeUsage = 10;

/// What rules out a run beyond the SLO's own bounds, such as errors or the data moved; may be
/// empty. The other goals have no SLO, and bound the errors and the load themselves.
std::string failure_beyond_slo(const Advice& advice, const RunRecord& record) {
  if (advice.goal != AdviceGoal::slo) return {};
  const LoadOutcome run = outcome_of_run(record.metrics, 0, advice.objective);
  // Rankings weigh lost data, limits and refused calls against those of the other changes.
  const auto is_weighed = [&](DesignCheck check) {
    return run.challenge.empty() &&
           (check == DesignCheck::bound || check == DesignCheck::undecided ||
            check == DesignCheck::data_loss || check == DesignCheck::limit ||
            check == DesignCheck::refused);
  };
  return std::ranges::all_of(run.failed_checks, is_weighed) ? "" : run.failure;
}

ChangeTrials::Run usage_of_run(const Advice& advice, const RunRecord& record) {
  const std::span<const Expectation> objective = advice.objective;
  ChangeTrials::Run run{&record};
  for (std::size_t part = 0; part < objective.size(); ++part) {
    const double usage = slo_value_to_bound_ratio(objective[part], record.metrics);
    if (usage > run.usage) run = {&record, usage, part, usage};
  }
  if (!failure_beyond_slo(advice, record).empty())
    run.usage = run.slo_usage = kFailedChallengeUsage * std::max(run.usage, 1.0);
  return run;
}

/// Throws RunError as soon as the run is on course for more than `max_events`, before its backlog
/// can fill the memory.
RunOptions with_event_limit(RunOptions options, double max_events) {
  constexpr double kHeadStart = 0.01;  // for a load that peaks early
  options.progress_calls = 2000;
  options.progress = [max_events, report = std::move(options.progress)](const RunProgress& p) {
    report(p);
    if (static_cast<double>(p.events) > max_events * (p.completed_fraction() + kHeadStart))
      throw RunError("its run takes far more events than its share of --budget");
  };
  return options;
}

}  // namespace

TrialCriteria::TrialCriteria(const ConfigFile& config, const Advice& advice)
    : advice_(advice),
      ranking_(config.ranking_criteria()),
      names_max_throughput_(throughput_need_of(config) == ThroughputNeed::named),
      has_varying_rate_(time_scales_of(*config.first).has_changing_rate()) {
  ranking_.objective = {{.metric = kSloUsageMetric, .at_most = 1}};
  ranking_.closed_loop = config.points.front().closed_loop;
  ranking_.cores.clear();
  ranking_.baseline.clear();
  if (advice.goal == AdviceGoal::slo) {
    ranking_.rank_by = kSloUsageMetric;
    ranking_.higher_is_better = false;
    ranking_.matters = kMinChangeGain;
  }
  // Without p99, a change that does nothing for the SLO wins no tie.
  ranked_metrics_ =
      advice.goal == AdviceGoal::slo ? flag_metrics() : assessed_metrics(config, ranking_);
}

bool TrialCriteria::ranks_by_usage() const {
  return advice_.goal == AdviceGoal::slo ||
         (advice_.goal != AdviceGoal::utilization &&
          (ranking_.rank_by.empty() || ranking_.rank_by == kMaxThroughput));
}

std::vector<std::string> TrialCriteria::named_metrics() const {
  std::vector<std::string> names;
  for (const Expectation& part : advice_.objective) names.push_back(part.metric);
  if (has_varying_rate_) names.emplace_back(kPeakDemand);  // a run may end before its peak
  if (advice_.goal != AdviceGoal::slo && !ranking_.rank_by.empty())
    names.push_back(column_metric(ranking_.rank_by));
  return names;
}

void TrialCriteria::complete_run(const std::string& name, const ConfigFile& trial,
                                 std::uint32_t seed, const RunOptions& options, RunRecord& run) {
  if (trial.points[0].has_controller || trial.points[0].closed_loop) return;
  const bool is_bounded = std::ranges::contains(advice_.objective, kMaxThroughput, slo_metric);
  const bool ranks = ranking_.rank_by.empty() || column_metric(ranking_.rank_by) == kMaxThroughput;
  // A search for max throughput costs several runs. Unless the goal bounds it, it only orders the
  // changes that meet the goal, for which the first seeds of the final comparison suffice.
  constexpr std::uint32_t kRankedSeeds = 3;
  const bool is_ranked =
      ranks && seed >= 1 && seed <= kRankedSeeds && usage_of_run(advice_, run).usage <= 1;
  run.metrics.erase(kMaxThroughput);
  if (!is_bounded && !is_ranked) return;
  const DesignMeasurement wanted{
      .name = name,
      .replication = seed,
      .need = is_bounded || names_max_throughput_ ? ThroughputNeed::named : ThroughputNeed::ranking,
      .chooses_metric = ranking_.rank_by.empty() && seed == 1};
  try {
    run.throughput =
        std::make_shared<const MeasuredThroughput>(measure_design(meter_, trial, wanted, options));
  } catch (const UsageError&) {  // the rate cannot be changed
    if (is_bounded) throw;
  } catch (const RunError&) {  // a load test ran out of memory
    if (is_bounded) throw;
  }
  if (!run.throughput) return;
  run.requests += run.throughput->requests;
  run.max_throughputs = {run.throughput->rate};
  run.metrics.set(kMaxThroughput, run.throughput->rate);
}

void ChangeTrials::add_run(const ChangeSet& set, RunRecord record) {
  runs[set].push_back(usage_of_run(advice, finished.emplace_back(std::move(record))));
}

void ChangeTrials::run_untried_change_sets(std::span<const ChangeSet> sets) {
  constexpr double kSearchShare = 0.7;  // the rest of the budget is for the final comparison
  const std::size_t max_runs = runner.runs_left_in_budget(kSearchShare);
  std::vector<ChangeSet> fresh;
  for (const ChangeSet& set : sets) {
    if (tried.contains(set)) continue;
    // The unchanged config ran before the search began, so it costs no budget.
    if (!set.empty() && fresh.size() >= max_runs) {
      budget_spent = true;
      break;
    }
    std::string error;
    if (changes.config_with_changes(set, &error)) fresh.push_back(set);
    if (set.size() == 1 && !error.empty()) errors.emplace(set.front(), error);
    tried.insert(set);
  }
  run_seeds(fresh, 0, 0);
  for (const ChangeSet& set : fresh) {
    if (!options.tried || !runs.contains(set)) continue;
    const bool best =
        !best_so_far || first_run_metric_to_slo_ratio(set) <
                            (1 - kMinChangeGain) * first_run_metric_to_slo_ratio(*best_so_far);
    if (best) best_so_far = set;
    options.tried(advice, summarize_trial(set), best);
  }
}

bool ChangeTrials::run_with_more_seeds(const std::vector<ChangeSet>& sets, std::uint32_t seeds) {
  const std::size_t needed = std::size_t{seeds} + 1;
  std::size_t missing = 0;
  for (const ChangeSet& set : sets) missing += needed - std::min(needed, runs.at(set).size());
  if (runner.stopped() || missing > runner.runs_left_in_budget()) return false;
  run_seeds(sets, 1, seeds);
  return !runner.stopped();
}

std::span<const ChangeTrials::Run> ChangeTrials::runs_without_selection_bias(
    const ChangeSet& set) const {
  const std::span<const Run> all{runs.at(set)};
  return all.size() > 1 ? all.subspan(1) : all;
}

Series ChangeTrials::metric_to_slo_ratios(const ChangeSet& set, double Run::* usage) const {
  Series s;
  for (const Run& run : runs_without_selection_bias(set)) s.values.push_back(run.*usage);
  return s;
}

double ChangeTrials::typical_metric_to_slo_ratio(const ChangeSet& set, double Run::* usage) const {
  Series s = metric_to_slo_ratios(set, usage);
  if (advice.goal == AdviceGoal::slo) return mean_of(s, 1).value;
  std::ranges::sort(s.values);
  return s.values[s.values.size() / 2];
}

RunRecord ChangeTrials::record_of(const ChangeSet& set, const Run& run) const {
  RunRecord record = *run.record;
  std::vector<std::string> names;
  for (const std::size_t change : set) names.push_back(changes.all()[change].name);
  // Two changes may have one name, so their indices identify the trial.
  record.point = {
      {std::string{kPointName}, compact_json_text(JsonValue::of_string(name_of_changes(names)))},
      {"/changes", fmt::format("[{}]", fmt::join(set, ","))}};
  record.metrics.keep_only(criteria.ranked_metrics());
  // The usage stands for the verdict, so that cells get no scorecard.
  if (advice.goal == AdviceGoal::slo) record.metrics = MetricValues{record.metrics.numbers()};
  // Max throughput is unknown for a run that fails at any rate.
  if (std::isnan(record.metrics.find(kMaxThroughput).value_or(0)))
    record.metrics.erase(kMaxThroughput);
  record.metrics.set(kSloUsageMetric, typical_metric_to_slo_ratio(set, &Run::slo_usage));
  return record;
}

std::vector<RunRecord> ChangeTrials::records_of(std::span<const ChangeSet> sets) const {
  std::vector<RunRecord> records;
  for (const ChangeSet& set : sets) {
    for (const Run& run : runs_without_selection_bias(set)) records.push_back(record_of(set, run));
  }
  return records;
}

std::vector<ChangeSet> ChangeTrials::rank_best_first(const std::vector<ChangeSet>& sets) const {
  if (sets.empty()) return {};
  const std::vector<RunRecord> records = records_of(sets);
  const RankedGroup group = rank_designs(records, criteria.ranking()).groups.front();
  const std::size_t best = group.simplest_finalist([&](std::size_t d) { return sets[d].size(); });
  std::vector<ChangeSet> order{sets[best]};
  for (const std::size_t d : group.order) {
    if (d != best) order.push_back(sets[d]);
  }
  // The search goes on with the trials that come closest to the objective.
  std::ranges::stable_sort(std::span{order}.subspan(1), {}, [&](const ChangeSet& set) {
    return std::max(typical_metric_to_slo_ratio(set), 1.0);
  });
  return order;
}

RemedyTrial ChangeTrials::summarize_trial(const ChangeSet& set) const {
  const std::span<const Run> counted = runs_without_selection_bias(set);
  RemedyTrial t;
  for (const std::size_t change : set) t.remedies.push_back(changes.all()[change].name);
  t.prices = changes.drawbacks_of(set);
  for (const Expectation& part : advice.objective) {
    // Max throughput is unknown for a run that fails at any rate.
    Series known;
    for (const Run& run : counted)
      known.values.push_back(measured_slo_metric_value(part, run.record->metrics));
    std::erase_if(known.values, [](double value) { return std::isnan(value); });
    t.parts.push_back(2 * known.values.size() > counted.size() ? mean_of(known, kDefaultAlpha)
                                                               : Estimate{});
  }
  t.used = mean_of(metric_to_slo_ratios(set, &Run::slo_usage), kDefaultAlpha);
  t.used.value = typical_metric_to_slo_ratio(set, &Run::slo_usage);
  t.nearest = std::ranges::max(counted, {}, &Run::slo_usage).worst_part;
  for (const Run& run : counted) t.kept += run.slo_usage <= 1 ? 1 : 0;
  const Run worst = std::ranges::max(counted, {}, &Run::slo_usage);
  t.challenge_failure = failure_beyond_slo(advice, *worst.record);
  t.seeds = static_cast<std::uint32_t>(counted.size());
  t.cost = {.node_hours = mean_metric(set, "/metrics/cost/node_hours").value,
            .messages = mean_metric(set, "/metrics/network/messages").value,
            .bytes = mean_metric(set, "/metrics/network/bytes").value,
            .stale_reads = mean_metric(set, kStaleReads).value};
  t.failed = mean_metric(set, kErrorRate);
  t.p99_us = mean_metric(set, kP99);
  const std::vector<RunRecord> records = records_of({&set, 1});
  const Ranking alone = rank_designs(records, criteria.ranking());
  const bool states_errors = advice.goal == AdviceGoal::slo
                                 ? slo_metric(advice.objective[t.nearest]) == kErrorRate
                                 : t.failed.value > kUsualFailures;
  t.broken_limits = alone.broken_limits[0];
  t.harm_lines = harm_lines_of_design(alone, 0, states_errors);
  t.loses_data = alone.loses_data(0);
  t.loses_more_data = lossy.contains(set);
  return t;
}

Estimate ChangeTrials::mean_metric(const ChangeSet& set, std::string_view metric) const {
  Series s;
  for (const Run& run : runs_without_selection_bias(set))
    s.values.push_back(run.record->metrics.value_or(metric, 0));
  return mean_of(s, kDefaultAlpha);
}

void ChangeTrials::run_seeds(const std::vector<ChangeSet>& sets, std::uint32_t first,
                             std::uint32_t last) {
  const std::vector<std::string> metrics = criteria.named_metrics();
  std::vector<std::pair<const ChangeSet*, std::uint32_t>> missing;
  for (const ChangeSet& set : sets) {
    const auto known = static_cast<std::uint32_t>(runs.contains(set) ? runs.at(set).size() : 0);
    for (std::uint32_t seed = std::max(first, known); seed <= last; ++seed)
      missing.emplace_back(&set, seed);
  }
  std::vector<RunRecord> done =
      runner.run(missing.size(), [&](std::size_t i, const RunOptions& run_options) {
        const auto [set, seed] = missing[i];
        const ConfigFile config = *changes.config_with_changes(*set);
        Scenario scenario = shortened_to(run_part, config.scenario(0));
        scenario.seed = replication_seed(scenario.seed, seed);
        RunRecord record = simulate(scenario, with_event_limit(run_options, max_events), metrics);
        criteria.complete_run(fmt::format("{}", fmt::join(*set, "+")), config, seed, run_options,
                              record);
        return record;
      });
  for (std::size_t i = 0; i < done.size(); ++i) {
    const ChangeSet& set = *missing[i].first;
    // Some changes do not suit the config, or need more memory than there is.
    if (done[i].status == RunStatus::ok) {
      add_run(set, std::move(done[i]));
    } else if (!done[i].error.empty() && set.size() == 1) {
      errors.emplace(set.front(), done[i].error);
    }
  }
  penalize_flagged_trials();
}

void ChangeTrials::penalize_flagged_trials() {
  std::vector<RunRecord> firsts;
  for (const auto& [set, of_trial] : runs) firsts.push_back(record_of(set, of_trial.front()));
  // One run rules a trial out only if it loses twice as much. The final comparison judges smaller
  // gaps.
  RankingCriteria coarse = criteria.ranking();
  coarse.matters = 0.5;
  std::vector<DesignFlag> flags = rank_designs(firsts, coarse).flags;
  // If all trials break a limit, that flag hides which of them also lose data.
  const bool all_break_limits =
      std::ranges::count(flags, DesignFlag::breaks_limit) == std::ssize(flags);
  if (all_break_limits) {
    for (RunRecord& first : firsts) {
      for (const std::string& metric : limit_metrics()) first.metrics.erase(metric);
    }
    flags = rank_designs(firsts, coarse).flags;
  }
  lossy.clear();
  auto next_flag = flags.begin();
  for (auto& [set, of_trial] : runs) {
    const DesignFlag flag = *next_flag++;
    if (flag == DesignFlag::loses_data) lossy.insert(set);
    const bool is_ruled_out = flag == DesignFlag::loses_data || flag == DesignFlag::breaks_limit ||
                              flag == DesignFlag::refused_calls;
    const double penalty =
        (is_ruled_out ? kRuledOutPenalty : 1) * (all_break_limits ? kRuledOutPenalty : 1);
    for (Run& run : of_trial)
      run.usage = penalty > 1 ? penalty * std::max(run.slo_usage, 1.0) : run.slo_usage;
  }
}

}  // namespace shardsim
