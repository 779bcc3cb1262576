#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run_estimate.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// The setting of the one note that an answer repeats, because the answer assumes it: where the
/// keys of inserted records lie.
inline constexpr std::string_view kNewKeysSetting = "/workload/keys/new_keys";

/// Names the operations whose work takes longer than clients wait, as parts of sentences: "across
/// takes about 9.3s even if nothing waits, and clients give up after 1.0s".
std::vector<std::string> too_slow_for_clients(const Scenario& scenario, const Pilot& pilot);

/// The warnings and notes that users should know before they trust the answer of a scenario. A
/// pilot run finds them: whether nodes are overloaded, for example, or whether percentiles have too
/// few samples. The list of checks is in plausibility.cpp. Throws UsageError if the workload can't
/// be built or the run needs too much memory.
std::vector<Problem> scenario_warnings(const Scenario& scenario);
/// The same, and gives what the run was found to take.
std::vector<Problem> scenario_warnings(const Scenario& scenario, RunEstimate& run);

// Compatibility aliases.
inline std::vector<Problem> doubts_about(const Scenario& s) { return scenario_warnings(s); }
inline std::vector<Problem> doubts_about(const Scenario& s, RunEstimate& run) {
  return scenario_warnings(s, run);
}

}  // namespace shardsim
