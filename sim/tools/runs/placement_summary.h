#pragma once

#include <span>
#include <string>

#include "sim/tools/runs/placement_results.h"

namespace shardsim {

/// placement_verdict() with the means over the seeds of one config. There must be at least one.
std::string placement_verdict_over_seeds(std::span<const PlacementResults> seeds);

}  // namespace shardsim
