#pragma once

#include <optional>

#include "sim/cluster/declared_time_scales.h"
#include "workloads/arrivals.h"

namespace shardsim::workloads {

// Each function expects that a file of rates has been read into the steps.

/// The mean of a cycle, or the first step above 0: a run of seconds shows neither the mean of a day
/// nor how rare its peaks are.
Rate lasting_rate_of(const ArrivalsConfig& arrivals);

/// Nullopt if the rate is constant.
std::optional<VaryingRate> varying_rate_of(const ArrivalsConfig& arrivals);

/// The same arrivals, always at their highest rate.
ArrivalsConfig held_at_peak(ArrivalsConfig arrivals);

}  // namespace shardsim::workloads
