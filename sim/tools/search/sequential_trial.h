#pragma once

#include "sim/scenario/growth_watch.h"
#include "sim/scenario/stopping_rule.h"
#include "sim/tools/search/load_probe.h"

namespace shardsim {

/// Continues one simulation until it decides whether a rate is sustained. It judges a window that
/// opens after the warm-up, and again after errors that a design caused before it adapted.
class SequentialTrial final : public StoppingRule {
 public:
  struct Terms {
    double load{};          ///< the rate as a multiple of the bound
    bool by_quota{};        ///< a quota sets the bound
    bool errors_fail{};     ///< the usual error bound applies
    bool growth_fails{};    ///< see LoadTest::growth_fails()
    bool may_pass_early{};  ///< before the window is full
  };
  /// `plan` must outlive the trial. Its scenario is extended to the longest run that may be needed.
  SequentialTrial(LoadTestPlan& plan, const Terms& terms);

  Duration time_to_next_look(Duration now) const override;
  bool stops(const RunProgress& progress) override;

  const GrowthWatch& watch() const { return watch_; }
  bool has_skipped_cold_start() const { return opened_.requests > 0; }
  /// In the last window.
  double error_rate() const { return requests_ > 0 ? errors_ / requests_ : 0; }
  /// Whether the run looked like a pass before its window was full, which may miss infrequent
  /// errors.
  bool has_passed_early() const { return has_passed_early_; }

 private:
  bool stops_after_errors(const RunProgress& progress, double window_s);
  bool is_load_decided(double window_s);

  const LoadTestPlan& plan_;
  Terms terms_;
  GrowthWatch watch_;
  RunProgress opened_;  ///< when the window opened
  double requests_{};   ///< in the window
  double errors_{};
  bool has_passed_early_{};
};

}  // namespace shardsim
