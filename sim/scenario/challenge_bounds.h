#pragma once

#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/metric_path.h"

namespace shardsim {

class Scenario;

/// The valid bounds of `challenge.slo`, without values. Each other one adds to `errors`.
std::vector<MeasuredBound> read_challenge_bounds(const Scenario& scenario,
                                                 std::vector<Problem>& errors);

/// Gives each bound its value, and drops those on operations, lags and moves that the run lacks.
void measure_challenge_bounds(std::vector<MeasuredBound>& bounds, const Numbers& metrics);

}  // namespace shardsim
