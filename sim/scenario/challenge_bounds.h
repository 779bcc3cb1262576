#pragma once

#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/metric_names.h"

namespace shardsim {

class Scenario;

/// The valid bounds of `challenge.slo`, without values. Each other one adds to `errors`.
std::vector<MeasuredBound> read_challenge_bounds(const Scenario& scenario,
                                                 std::vector<Problem>& errors);

/// The bounds of the run's SLO on latency percentiles and error rates, which any span of its
/// requests can be judged by.
std::vector<MeasuredBound> read_request_bounds(const Scenario& scenario);

/// A bound on a metric with this declaration. Messages call it `label`, unless it is a lag or a
/// move.
MeasuredBound bound_on(const std::string& metric, const MetricName& declared, std::string label,
                       bool is_upper, double limit);

}  // namespace shardsim
