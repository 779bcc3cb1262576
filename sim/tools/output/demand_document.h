#pragma once

#include <string>

#include "sim/config/readable.h"
#include "sim/tools/output/document.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

/// "3.79x", or "1.86x (capped)" for a saturated run whose demand is unknown.
std::string imbalance_text(const MetricValues& run);

/// The demand of a single run: each operation's work, each cost's share and the data added per day.
/// Unless the run is overloaded, most of it is verbose. Empty for a result without demand.
Document demand_document(const MetricValues& run, SizeUnits units = {});

}  // namespace shardsim
