#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run_estimate.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// The setting for the key position of inserted records. Its note is the only one that a command's
/// answer repeats, because the answer depends on that assumption.
inline constexpr std::string_view kNewKeysSetting = "/workload/keys/new_keys";

/// One sentence fragment for each operation whose latency exceeds the client timeout even without
/// queueing. It names the operation, its latency and the timeout.
std::vector<std::string> describe_operations_exceeding_timeout(const Scenario& scenario,
                                                               const Pilot& pilot);

/// The warnings and notes that users should see before they trust a scenario's results, such as
/// overloaded nodes or too few requests for a percentile. They are based on a pilot run;
/// plausibility.cpp and load_checks.h list the checks. Throws UsageError if the workload can't be
/// built or the run needs too much memory.
std::vector<Problem> scenario_warnings(const Scenario& scenario);
/// Also stores the run's estimated time and memory in `run`. Notes need PilotGoal::predict_load.
/// `decisive_metrics` are the JSON pointers that an SLO, an expectation or the ranking depends on.
std::vector<Problem> scenario_warnings(const Scenario& scenario, RunEstimate& run,
                                       PilotGoal goal = PilotGoal::predict_load,
                                       std::span<const std::string> decisive_metrics = {});

}  // namespace shardsim
