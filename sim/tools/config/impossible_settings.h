#pragma once

#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// Errors for settings that the simulator could run, although no real cluster has them, or only
/// with a meaning that the user can hardly intend. `config` is the expanded config of `scenario`,
/// which is valid.
std::vector<Problem> impossible_setting_errors(const JsonValue& config, const Scenario& scenario,
                                               const std::string& file);

}  // namespace shardsim
