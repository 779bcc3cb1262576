#pragma once

#include <vector>

#include "sim/cluster/declared_time_scales.h"
#include "sim/config/json_value.h"

namespace shardsim {

/// Fits the timed changes of a workload into a trial, which is shorter than the configured run. It
/// skips the time before the first change and all ramps, and keeps the time between changes.
class TrialChanges {
 public:
  TrialChanges() = default;
  /// Those that begin after `run_length` are no part of the run.
  TrialChanges(std::vector<TimedChange> changes, Duration run_length);

  /// Whether the first change is too short to count as the workload's state.
  bool begins_briefly() const;
  /// Whether a warm-up would hide half of some change, if the first began with it.
  bool would_pass_during(Duration warmup) const;
  /// Lets the first change begin at `start`.
  void shift(JsonValue& config, Duration start) const;
  /// What a trial needs on top of its length to reach the last change, and to give that as much
  /// time as the earlier ones.
  Duration extra_time() const;

 private:
  std::vector<TimedChange> changes_;  ///< by their start
  Duration run_length_{};
};

}  // namespace shardsim
