#pragma once

#include <string>

#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/metric_values.h"

namespace shardsim {

/// The character for a utilization from 0 to 1: a block of that height, or a digit without UTF-8.
std::string_view utilization_mark(double utilization, bool utf8);

/// One such character per node. Of more than 24 nodes, each shows the max of several.
std::string utilization_sparkline(const MetricValues& metrics, bool utf8);

/// A bar per node, or bars for quantiles if there are more than 20 nodes.
std::string utilization_chart(const MetricValues& metrics, const Terminal& terminal);

}  // namespace shardsim
