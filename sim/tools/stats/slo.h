#pragma once

#include <string>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/expectations.h"

namespace shardsim {

// An objective is a list of bounds that a system must keep to. Each is an Expectation with a single
// bound; see read_objective().

/// The share of requests that may fail if the objective does not say.
inline constexpr double kUsualFailures = 0.001;

/// How much of its bound a run uses for one part of the objective: 1 at the bound, and more beyond
/// it. If the latency is infinite or the run lacks the metric, the result is 20. It is more if over
/// 2% of the requests failed, so that fewer failures are better even then.
double limit_used(const Expectation& part, const Numbers& numbers);

/// The value of a run that a part of the objective bounds. This may also be the share of failed
/// requests (kFailedShare), which results do not have as a metric.
double measured(const Expectation& part, const Numbers& numbers);

/// The bound as a part of a sentence: "the p99 latency of get is at most 20.0ms".
std::string objective_text(const Expectation& part);
/// What happens if the bound is exceeded, as a part of a sentence: "the p99 latency of get reaches
/// 20.0ms".
std::string breach_text(const Expectation& part);

/// The objective that the user gives with --objective, or else that of the config; empty if neither
/// has one. Throws UsageError if a text can't be read, or names an operation that the workload does
/// not have.
std::vector<Expectation> chosen_objective(const std::vector<std::string>& given,
                                          const ConfigFile& config);

}  // namespace shardsim
