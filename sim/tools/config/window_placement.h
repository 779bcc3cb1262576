#pragma once

#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/tools/config/config_file.h"

// Moves what a config declares into the short window of a challenge. Whatever remains outside
// makes the verdict undecided; see sim/scenario/window_coverage.h.

namespace shardsim {

/// The failover, and then time for the requests that have waited for it.
Duration time_to_recover(const Scenario& scenario);

/// Changes the times in the config of a run, and reads it again. Returns the lines that say how.
std::vector<std::string> place_window(JsonValue& run, ReadScenario& read, const ConfigFile& config);

/// Makes the trials of a trace repeat its busiest part, if that is a clear peak. A challenge's run
/// is as short as such a part already.
void hold_peak_of_trace(JsonValue& run, const Scenario& scenario);

}  // namespace shardsim
