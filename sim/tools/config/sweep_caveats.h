#pragma once

#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Warnings about swept settings that change what another setting or a metric means.
std::vector<Problem> sweep_caveats(const ConfigFile& config);

}  // namespace shardsim
