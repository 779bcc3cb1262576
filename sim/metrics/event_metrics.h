#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/resource_kinds.h"

namespace shardsim {

/// What a run has measured from one event to the next.
struct EventMetrics {
  std::string name{};
  double at_s{};
  double errors{};
  double worst_p99_us{kUnknown};
  std::string worst_operation{};
  double demand{kUnknown};
  ResourceKind resource{};  ///< which has that demand
  bool is_demand_capped{};
  std::string backlog{};  ///< its label; empty if all stay at their levels
  double peak_backlog{kUnknown};
  bool is_backlog_in_seconds{};
  std::vector<double> backlog_times_s{};  ///< since the start of the run
  std::vector<double> backlog_levels{};
  double min_hit_ratio{kUnknown};
  /// The requests that the SLO applies to: those up to five seconds after the recovery.
  double judged_s{kUnknown};
  Numbers judged_values{};        ///< the error rate and the SLO's request metrics, by JSON pointer
  double recovery_s{kUnknown};    ///< infinite if the run ends before
  double later_miss_s{kUnknown};  ///< since the start of the run
};

/// The steady stretches that a sampled run has not simulated.
struct SkippedTime {
  std::vector<double> from_s{};
  std::vector<double> to_s{};
  double share{};  ///< of the run's time
};

struct RunEvents {
  std::optional<EventMetrics> before{};  ///< from the warm-up to the first event
  std::vector<EventMetrics> events{};
  std::optional<double> shift_at_s{};  ///< see SystemReport::load_shift
  SkippedTime skipped{};
  bool is_cut_short{};  ///< whether an overload before the first event has ended the run

  /// The event with the longest recovery, and then the worst p99. There must be one.
  const EventMetrics& worst() const;
};

/// Emits the members `events` and `recovery`.
void describe_events(const RunEvents& run, MetricSink& sink);

/// Reads them from a result's metrics. It has no events if they are missing.
RunEvents events_of(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
