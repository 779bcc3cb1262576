#pragma once

#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// Warns of each change of the workload that is not complete when the challenge ends: a flash
/// crowd, a ramp or a step of the rate. The user does not state a challenge's length, and may
/// expect minutes.
std::vector<Problem> late_load_change_warnings(const Scenario& scenario);

}  // namespace shardsim
