#pragma once

#include <string>
#include <vector>

#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/point_runs.h"

namespace shardsim {

/// The paths of the value and the limit of each of kLimitKinds.
std::vector<std::string> limit_metrics();

/// One text for each limit that the mean over a point's runs breaks, in the order of kLimitKinds,
/// such as "largest partition 8.94 GiB > 10x the recommended 100 MB".
std::vector<std::string> describe_broken_limits(const PointRuns& point);
/// The largest factor by which the point exceeds a limit; 1 if it breaks none.
double worst_limit_excess(const PointRuns& point);

/// The share of a schema's calls that the product refuses; limit_metrics() includes it.
double refused_share(const PointRuns& point);

}  // namespace shardsim
