#pragma once

#include <vector>

#include "sim/scenario/growth_watch.h"
#include "sim/scenario/stopping_rule.h"
#include "sim/tools/search/load_probe.h"

namespace shardsim {

/// Continues one simulation until it decides whether a rate is sustained, or its budget is spent.
/// The window that it judges opens after the warm-up.
class SequentialTrial final : public StoppingRule {
 public:
  struct Terms {
    double load{};        ///< the rate as a multiple of the bound
    bool errors_fail{};   ///< the usual error bound applies
    bool growth_fails{};  ///< see LoadTest::growth_fails()
    double precision{};   ///< see LoadTest::precision
  };
  /// `plan` must outlive the trial. Its scenario gets a second budget if it has a cold start.
  SequentialTrial(LoadTestPlan& plan, const Terms& terms);

  Duration time_to_next_look(Duration now) const override;
  bool stops(const RunProgress& progress) override;

  const GrowthWatch& watch() const { return watch_; }
  double window_s() const { return tallies_.back().at_s; }
  /// After a cold start, only the second half of the window counts.
  double error_rate() const;
  bool has_cold_start() const { return plan_.has_cold_start && terms_.errors_fail; }
  /// Whether the run passed before its budget was spent, which may miss infrequent errors.
  bool has_passed_early() const { return has_passed_early_; }

 private:
  struct Tally {
    double at_s{};  ///< since the warm-up
    double requests{};
    double errors{};
  };
  Tally tally_since(double at_s) const;
  bool has_too_many_errors() const;
  bool is_load_decided();

  const LoadTestPlan& plan_;
  Terms terms_;
  double budget_s_;
  GrowthWatch watch_;
  std::vector<Tally> tallies_{1};
  bool has_passed_early_{};
};

}  // namespace shardsim
