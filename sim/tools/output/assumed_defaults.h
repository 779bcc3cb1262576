#pragma once

#include <vector>

#include "sim/tools/output/assumptions.h"
#include "sim/tools/output/setup_settings.h"

namespace shardsim {

/// The defaults that the result rests on. The demand of `run` shows which of them matter.
std::vector<Assumption> assumed_defaults(const SetupSettings& setup, const MetricValues& run);

}  // namespace shardsim
