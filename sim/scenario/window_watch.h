#pragma once

#include <optional>

#include "sim/metrics/design_checks.h"
#include "sim/scenario/growth_watch.h"

namespace shardsim {

struct SystemReport;

/// When a trial of a search may end before its duration, since it has failed for certain.
struct EarlyFailure {
  double max_errors{};         ///< of the whole window
  Duration min_growth_time{};  ///< in the window, before a growing queue counts
  double min_growth{};         ///< of that queue, as a share of its node's work
};

/// Measures what judge() needs of a run of a stated length, beyond its ordinary metrics.
class WindowWatch {
 public:
  /// `early` may be null.
  WindowWatch(const Scenario& scenario, const EarlyFailure* early);

  /// The time since the start at which observe() is due, unless the run ends before.
  Duration next_look() const { return next_look_; }
  /// A sampled run is not observed, since its queues are empty between samples.
  void observe(const RunProgress& progress);
  bool has_failed_early() const { return has_failed_early_; }
  /// Whether it has looked often enough to tell a growing queue from a busy node.
  bool can_judge_growth() const { return growth_.can_judge(); }
  /// The overload, the backlog and the migrations.
  Measurement measured(const SystemReport& report) const;

 private:
  const Scenario& scenario_;
  const EarlyFailure* early_;
  GrowthWatch growth_;
  Duration next_look_;
  std::optional<Saturation> certain_overload_;
  bool has_failed_early_{};
};

/// Sets the data that a run's joins and leaves move, and the migration that has stalled.
void measure_migrations(const Scenario& scenario, const SystemReport& report, Measurement& run);

}  // namespace shardsim
