#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "sim/tools/search/axis_outcomes.h"
#include "sim/tools/search/load_outcome.h"
#include "sim/tools/search/searched_design.h"
#include "sim/tools/search/spare.h"
#include "sim/tools/search/trial_plan.h"

namespace shardsim {

/// What the trials of one search have in common.
struct TrialTerms {
  std::span<const Expectation> slo{};  ///< a cell has that of its config
  Spare spare{};                       ///< fails at the start of the first challenge
  std::vector<DesignCheck> waived{};   ///< a trial passes in spite of these
  RunOptions options{};
  /// Gets each trial that has run, and its seed; may be empty.
  std::function<void(const LoadOutcome&, std::uint32_t seed)> finished{};
};

/// How much a trial measures.
struct TrialEffort {
  bool may_be_short{};
  bool counts_errors{};          ///< see TrialShape
  bool measures_overload{true};  ///< its size; otherwise the demand of an overload is a lower bound
  const RequestDemand* demand{};  ///< sets its length; null for the design's rough one
  /// May amend a finished trial by what the search knows; may be empty.
  std::function<void(LoadOutcome&)> review{};
};

/// Runs and judges the trials of one design. Not thread-safe.
class DesignTrials {
 public:
  /// `design` must outlive it.
  DesignTrials(const SearchedDesign& design, TrialTerms terms)
      : design_(design), terms_(std::move(terms)) {}

  const SearchedDesign& design() const { return design_; }
  const TrialTerms& terms() const { return terms_; }
  /// The outcome's `load` is the point's rate. Throws UsageError if the config is invalid there.
  LoadOutcome run(TrialPoint point, const TrialEffort& effort);
  /// The trial of a search over rates, on these nodes or the configured ones.
  LoadOutcome at_rate(const TrialRequest& request, std::uint32_t nodes, TrialEffort effort);
  /// The trials of a search over cluster sizes, at this rate and count of caches, or the configured
  /// ones. They refer to this object.
  AxisOutcomes over_nodes(double rate, std::uint32_t caches = 0);

  double requests() const { return requests_; }  ///< simulated so far
  double events() const { return events_; }

 private:
  /// A run with one request of a rare class.
  struct BurstRun {
    double error_rate{};
    double window_s{};
    double recovery_s{};  ///< as predicted
    bool ends_overloaded{};
    bool collapses{};  ///< it does so although it had the time to recover
  };

  /// An invalid config is a failure, unless the first trial or the configured size has it.
  LoadOutcome run_or_invalid(const TrialPoint& point, const TrialEffort& effort, double value);
  TrialPlan plan(const TrialPoint& point, const RequestDemand& demand,
                 const TrialShape& shape) const;
  double max_errors_in(const Scenario& trial, const TrialPoint& point, double load) const;
  LoadOutcome run_as_stated(const TrialPoint& point, const TrialEffort& effort);
  LoadOutcome run_planned(const TrialPoint& point, const TrialEffort& effort);
  BurstRun run_burst(const TrialPoint& point, const RequestDemand& demand, const RareClass& burst);
  bool collapses_at_lower_rate(TrialPoint point, const RequestDemand& demand,
                               const RareClass& burst, double window_s);
  void add_errors_of_bursts(const TrialPoint& point, const RequestDemand& demand, double measured_s,
                            LoadOutcome& outcome);
  MetricValues measure(const Scenario& scenario, RunOptions options, bool measures_overload);
  LoadOutcome judged(MetricValues run, double rate) const;
  bool is_waived(DesignCheck check) const;
  /// Chooses the failure by running a probe with each candidate.
  void add_spare_failure(const TrialPoint& point, Scenario& scenario,
                         const std::function<Scenario()>& make_probe, const RunOptions& options);
  void add_spare_failure(const TrialPoint& point, TrialPlan& planned);

  const SearchedDesign& design_;
  TrialTerms terms_;
  /// The worst-case failure, by cluster size and seed.
  std::map<std::pair<std::uint32_t, std::uint32_t>, EventConfig> failures_;
  double requests_{};
  double events_{};
};

}  // namespace shardsim
