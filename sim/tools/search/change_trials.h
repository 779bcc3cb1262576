#pragma once

#include <cmath>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "sim/tools/runs/runner.h"
#include "sim/tools/search/advise.h"
#include "sim/tools/search/candidate_changes.h"

namespace shardsim {

/// Minimum relative reduction in SLO usage (metric / bound) that justifies a config change.
inline constexpr double kMinChangeGain = 0.02;

/// The logarithm of an SLO usage (metric / bound). Some trials miss the objective by a factor of a
/// thousand, which on a linear scale would hide the differences between the others.
double log_slo_usage(double usage);

/// Adds max throughput to the run of a stationary config that could not extrapolate it.
void probe_max_throughput(const ConfigFile& config, RunRecord& run);

/// Runs and ranks the trials of advise_on(). The first run of a trial guides the search; its runs
/// under further seeds decide the final comparison.
struct ChangeTrials {
  struct Run {
    const MetricValues* metrics{};  ///< the run's metrics, owned by the Runner
    double usage{};
    std::size_t worst_part{};  ///< index of the SLO condition with the highest usage
  };

  const CandidateChanges& changes;
  const Advice& advice;
  const AdviseOptions& options;
  const ShortRun& length;
  Runner& runner;
  std::map<ChangeSet, std::vector<Run>> runs{};
  std::set<ChangeSet> tried{};       ///< those in `runs`, and those that are invalid or failed
  double min_first_usage{HUGE_VAL};  ///< first-run SLO usage of the best trial reported so far
  bool budget_spent{};

  /// Runs each untried set of changes once. Omits the last ones if they exceed the budget.
  void run_untried_sets(std::span<const ChangeSet> sets);
  /// Runs the sets under the first `seeds` further seeds. Returns false if the search was stopped,
  /// or, without running any, if the budget has no room for all.
  bool run_with_more_seeds(const std::vector<ChangeSet>& sets, std::uint32_t seeds);

  double first_run_slo_usage(const ChangeSet& set) const { return runs.at(set).front().usage; }
  /// The runs that count toward a trial's result: all but the first, which has selection bias; the
  /// first if there is no other.
  std::span<const Run> unbiased_runs(const ChangeSet& set) const;
  /// A trial's SLO usage, as the mean over unbiased_runs(). Without an SLO it is the median,
  /// because a run that fails at any rate has an arbitrarily high usage.
  double typical_slo_usage(const ChangeSet& set) const;
  /// Sorts the change sets by SLO usage, the best first. Without an SLO, ties are broken by p99 and
  /// then by fewer changes.
  std::vector<ChangeSet> rank_best_first(std::vector<ChangeSet> sets) const;
  RemedyTrial summarize_trial(const ChangeSet& set) const;

 private:
  /// The mean over unbiased_runs(); 0 stands in where a run did not measure the metric.
  Estimate mean_metric(const ChangeSet& set, std::string_view metric) const;
  void run_seeds(const std::vector<ChangeSet>& sets, std::uint32_t first, std::uint32_t last);
};

}  // namespace shardsim
