#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/metrics/metric_sink.h"

namespace shardsim {

class Recorder;

/// What a run has measured from one event to the next.
struct EventMetrics {
  std::string name{};
  double at_s{};
  double errors{};
  double worst_p99_us{kUnknown};
  std::string worst_operation{};
  double demand{kUnknown};
  bool is_demand_capped{};
  std::string backlog{};  ///< its label; empty if all stay at their levels
  double peak_backlog{kUnknown};
  bool is_backlog_in_seconds{};
  double min_hit_ratio{kUnknown};
  double recovery_s{kUnknown};    ///< infinite if the run ends before
  double later_miss_s{kUnknown};  ///< since the start of the run
};

struct RunEvents {
  std::optional<EventMetrics> before{};  ///< from the warm-up to the first event
  std::vector<EventMetrics> events{};
  std::optional<double> shift_p99_s{};  ///< see p99_recovery_s(); set if the system shifts its load

  /// The event with the longest recovery, and then the worst p99. There must be one.
  const EventMetrics& worst() const;
};

/// The time from `shift` until the end of the last timeline interval whose p99 is more than twice
/// that before `shift`.
double p99_recovery_s(const Recorder& recorder, Time shift);

/// Emits the members `events` and `recovery`.
void describe_events(const RunEvents& run, MetricSink& sink);

/// Reads them from a result's metrics. It has no events if they are missing.
RunEvents events_of(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
