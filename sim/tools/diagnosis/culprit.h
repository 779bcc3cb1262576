#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/diagnosis/bottleneck.h"

namespace shardsim {

/// How a run went, as far as a change of a setting should improve it.
struct Trouble {
  double slowest_us{};  ///< the mean latency of the slowest 1% of the completed requests
  double failed{};      ///< the share of the requests that failed
};

/// The setting that causes what has held a run back: another value removes it.
struct Culprit {
  std::string pointer;  ///< "/store/replication/read_from"
  std::string now;      ///< its value as JSON; empty if the config has none
  std::string instead;  ///< the value to try, as JSON
  Selection with;       ///< further settings that have to change with it, such as quorums
  std::string price;    ///< what that costs; see Remedy::price
  // What short runs, which differ only in this setting, have shown.
  Trouble before;
  Trouble after;
};

/// Finds the setting that has caused `why` in a run of this point. Candidates follow from the cause
/// and from what the run has measured, and the settings that the config has changed from their
/// defaults are among them. Each is changed in a short run, and the one that helps most is
/// returned. Nullopt if none takes away a fifth of the trouble. At most `most_runs` are tried.
std::optional<Culprit> culprit_of(const ConfigFile& config, std::size_t point, const Diagnosis& why,
                                  const RunMetrics& metrics, std::size_t most_runs);

}  // namespace shardsim
