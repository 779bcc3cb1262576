#pragma once

#include <optional>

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
  /// `plan` must outlive the trial.
  SequentialTrial(const LoadTestPlan& plan, const Terms& terms)
      : plan_(plan), terms_(terms), watch_(plan.scenario, plan.ramp) {}

  Duration time_to_next_look(Duration now) const override;
  bool stops(const RunProgress& progress) override;

  const GrowthWatch& watch() const { return watch_; }
  double window_s() const { return window_s_; }
  /// Whether the run passed before its budget was spent, which may miss infrequent errors.
  bool has_passed_early() const { return has_passed_early_; }
  /// Why the run was stopped as overloaded; usually empty.
  const std::optional<Saturation>& certain_overload() const { return certain_overload_; }

 private:
  bool is_load_decided(bool has_errors);

  const LoadTestPlan& plan_;
  Terms terms_;
  GrowthWatch watch_;
  double window_s_{};
  bool has_passed_early_{};
  std::optional<Saturation> certain_overload_;
};

}  // namespace shardsim
