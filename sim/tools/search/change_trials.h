#pragma once

#include <cmath>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/runs/runner.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/candidate_changes.h"
#include "sim/tools/search/design_throughput.h"

namespace shardsim {

/// Minimum relative reduction in SLO usage (metric / bound) that justifies a config change.
inline constexpr double kMinChangeGain = 0.02;

/// How the trials of advise_on() are measured and ranked.
class TrialCriteria {
 public:
  /// `advice` must have its goal, and its objective before the first run is completed.
  TrialCriteria(const ConfigFile& config, const Advice& advice);

  /// Without an SLO, the trials that meet the goal are ranked like the designs of the config. An
  /// SLO replaces that metric by its usage.
  const RankingCriteria& ranking() const { return ranking_; }
  /// Whether a trial with a lower usage is also the better one in the ranking.
  bool ranks_by_usage() const;
  /// The metrics that a run must compute on request, and all that the ranking reads.
  std::vector<std::string> named_metrics() const;
  const std::vector<std::string>& ranked_metrics() const { return ranked_metrics_; }
  /// Replaces the estimate in a trial's run by the measured max throughput, if the objective or the
  /// ranking needs it. `name` identifies the trial. Thread-safe.
  void complete_run(const std::string& name, const ConfigFile& trial, std::uint32_t seed,
                    const RunOptions& options, RunRecord& run);

 private:
  const Advice& advice_;
  RankingCriteria ranking_;
  std::vector<std::string> ranked_metrics_;
  bool names_max_throughput_;
  bool has_varying_rate_;
  FirstSeeds meter_;
};

/// Runs and ranks the trials of advise_on(). The first run of a trial guides the search; its runs
/// under further seeds decide the final comparison.
struct ChangeTrials {
  struct Run {
    const RunRecord* record{};  ///< in `finished`
    double usage{};  ///< what the search minimizes: `slo_usage`, unless the trial is ruled out
    std::size_t worst_part{};  ///< index of the SLO condition with the highest usage
    double slo_usage{};
  };

  const CandidateChanges& changes;
  const Advice& advice;
  const AdviseOptions& options;
  double run_part;  ///< of the config's length; see shortened_to()
  Runner& runner;
  TrialCriteria& criteria;
  double max_events{};  ///< a change whose run takes more is rejected
  std::deque<RunRecord> finished{};
  std::map<ChangeSet, std::vector<Run>> runs{};
  std::set<ChangeSet> tried{};  ///< those in `runs`, and those that are invalid or failed
  std::set<ChangeSet> lossy{};  ///< those whose first run lost more data than another's
  std::optional<ChangeSet> best_so_far{};  ///< as reported to AdviseOptions::tried
  bool budget_spent{};
  std::map<std::size_t, std::string> errors{};  ///< why single changes are invalid or failed

  /// Adds the set's run under its next seed.
  void add_run(const ChangeSet& set, RunRecord record);
  /// Runs each untried set of changes once. Omits the last ones if they exceed the budget.
  void run_untried_change_sets(std::span<const ChangeSet> sets);
  /// Runs the sets under the first `seeds` further seeds. Returns false if the search was stopped,
  /// or, without running any, if the budget has no room for all.
  bool run_with_more_seeds(const std::vector<ChangeSet>& sets, std::uint32_t seeds);

  double first_run_metric_to_slo_ratio(const ChangeSet& set) const {
    return runs.at(set).front().usage;
  }
  /// The runs that count toward a trial's result: all but the first, which has selection bias; the
  /// first if there is no other.
  std::span<const Run> runs_without_selection_bias(const ChangeSet& set) const;
  Series metric_to_slo_ratios(const ChangeSet& set, double Run::* usage = &Run::usage) const;
  /// A trial's SLO usage, as the mean over runs_without_selection_bias(). Without an SLO it is the
  /// median, because a run that fails at any rate has an arbitrarily high usage.
  double typical_metric_to_slo_ratio(const ChangeSet& set, double Run::* usage = &Run::usage) const;

  /// The runs that count, with each trial as a design of a sweep.
  std::vector<RunRecord> records_of(std::span<const ChangeSet> sets) const;
  /// Sorts the change sets by their ranking. Of its finalists, that with the fewest changes is
  /// first.
  std::vector<ChangeSet> rank_best_first(const std::vector<ChangeSet>& sets) const;
  RemedyTrial summarize_trial(const ChangeSet& set) const;

 private:
  RunRecord record_of(const ChangeSet& set, const Run& run) const;
  /// The mean over runs_without_selection_bias(); 0 stands in where a run did not measure the
  /// metric.
  Estimate mean_metric(const ChangeSet& set, std::string_view metric) const;
  void run_seeds(const std::vector<ChangeSet>& sets, std::uint32_t first, std::uint32_t last);
  /// Ranks the first runs, which share their seed, and raises the usage of the trials that are
  /// ruled out.
  void penalize_flagged_trials();
};

}  // namespace shardsim
