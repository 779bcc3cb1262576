#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "sim/metrics/metric_sink.h"
#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/bottleneck.h"

namespace shardsim {

/// The metrics of a run that a change of a setting should improve.
struct Symptoms {
  double slowest_us{};  ///< the mean latency of the slowest 1% of the completed requests
  double failed{};      ///< the error rate
  double consumer{};    ///< the utilization of the most loaded log consumer; 0 without a log
  double recovery_s{kUnknown};  ///< the longest; unknown without events

  /// Whether errors matter more than latency.
  bool has_high_error_rate() const { return failed > 0.01; }
};

/// The setting that causes a run's bottleneck, and a value that removes it.
struct Culprit {
  std::string pointer;  ///< JSON pointer of the setting: "/store/replication/read_from"
  std::string now;      ///< the setting's current value as JSON; empty if the config has none
  std::string instead;  ///< the value to try, as JSON
  Selection with;       ///< further settings that have to change with it, such as quorums
  std::string price;    ///< drawback of the change; see CandidateChange::price
  // The symptoms without and with the change, measured in otherwise identical short runs.
  Symptoms before;
  Symptoms after;
  // `now` and `instead` for display: a plan by its name, other values as JSON.
  std::string now_label{};
  std::string instead_label{};
};

/// Tries up to `max_runs` candidate changes against the bottleneck of this point, each in a short
/// run, and returns the one that helps most. The candidates include resetting settings to their
/// defaults. Nullopt if none reduces the symptom by a fifth.
std::optional<Culprit> find_culprit_setting(const ConfigFile& config, std::size_t point,
                                            const Diagnosis& diagnosis, const RunMetrics& metrics,
                                            std::size_t max_runs);

}  // namespace shardsim
