#pragma once

#include <string>
#include <vector>

#include "sim/tools/search/capacity.h"

namespace shardsim {

/// The lines that follow a recommended size: the space that it leaves, what the search has not
/// checked, and how accurate the costs are that decide it.
std::vector<std::string> size_caveats(const ConfigFile& config, const SustainedLoad& design);

}  // namespace shardsim
