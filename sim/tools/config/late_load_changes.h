#pragma once

#include <vector>

#include "sim/config/reader.h"
#include "sim/engine/error.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Warns of each change of the workload that is not complete when the challenge ends: a flash
/// crowd, a ramp or a step of the rate. The user does not state a challenge's length, and may
/// expect minutes.
std::vector<Problem> late_load_change_warnings(const Scenario& scenario,
                                               const std::vector<ResolvedValue>& values);

/// Warns of each flash crowd or ramp that a search may miss, because its trials are shorter than
/// the configured run. Empty for a config with challenges.
std::vector<Problem> warnings_of_changes_that_trials_miss(const ConfigFile& config);

}  // namespace shardsim
