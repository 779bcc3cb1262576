#pragma once

#include <string>
#include <vector>

#include "sim/tools/fit/costs.h"
#include "sim/tools/fit/measured_system.h"

namespace shardsim {

/// The reasons to distrust calibrated costs, each with what to measure instead.
std::vector<std::string> calibration_warnings(const CalibratedCosts& costs,
                                              const MeasuredSystem& system);

}  // namespace shardsim
