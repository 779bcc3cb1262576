#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/system_parts.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A change of the workload that begins at a stated time, such as a flash crowd.
struct TimedChange {
  std::string setting{};  ///< the JSON pointer of `at`
  Duration at{};
  std::optional<Duration> lasts{};  ///< 0 for a single moment, such as a post; nullopt if endless
  std::string ramp_setting{};       ///< empty if it has no ramp
  Duration ramp{};
  std::string name{};  ///< in the table of events
};

/// An arrival rate that follows a cycle, bursts or steps.
struct VaryingRate {
  Rate usual{};  ///< the mean of a cycle or of bursts, or the first step above 0
  Rate peak{};
  Duration peak_lasts{};  ///< the longest time at the peak; for a cycle, that above the mean
  Duration period{};      ///< 0 for steps
  std::vector<RateStep> steps{};
  bool is_held_at_peak{};  ///< by /workload/at_peak
};

/// What takes time in a run. Each component declares its own, and the tools derive from them how
/// short a run may be. SampleRules has the system's period and its time to adapt.
struct TimeScales : SampleRules {
  std::vector<TimedChange> changes{};
  std::optional<VaryingRate> rate{};
  bool drifts{};      ///< the popular keys change all the time
  bool has_stalls{};  ///< nodes pause, compact or take snapshots now and then
  /// How long the work of a request may wait before it begins; by default `effects_last`.
  Duration deferred_work{};

  /// When the last of `changes` is complete.
  Duration last_change() const {
    Duration last{};
    for (const TimedChange& change : changes)
      last = std::max(last, change.at + std::min(change.ramp, Duration::max() - change.at));
    return last;
  }
  /// The time after which batched background work repeats; 0 without any.
  Duration batch_period() const { return rhythm > Duration{0} ? rhythm : backlog_delay; }
  bool has_changing_rate() const { return rate && !rate->is_held_at_peak; }
};

/// An optional part of a SystemModel or a WorkloadFactory; see system_parts.h.
class DeclaredTimeScales {
 public:
  virtual ~DeclaredTimeScales() = default;
  virtual void add_time_scales(TimeScales& /*scales*/) const {}
};

/// Defined beside the node's settings.
void add_time_scales_of_node(const NodeConfig& node, TimeScales& scales);

}  // namespace shardsim
