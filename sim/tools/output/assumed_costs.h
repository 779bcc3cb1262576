#pragma once

#include <vector>

#include "sim/tools/output/assumptions.h"
#include "sim/tools/output/setup_settings.h"

namespace shardsim {

/// The service times that the user has not stated. Those with a large share of the CPU time in
/// `run` are decisive, and show that share.
std::vector<Assumption> assumed_costs(const SetupSettings& setup, const MetricValues& run);

}  // namespace shardsim
