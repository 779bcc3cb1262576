#pragma once

#include <cstddef>

#include "sim/tools/config/config_file.h"
#include "sim/tools/values/metric_values.h"

// Short runs for the cells that are far from deciding. docs/challenges.md has the rules.

namespace shardsim {

/// Divides the times of a point by its cores per node, and by at most eight, so that each node
/// still gets about the requests of a full run on one core. Returns false, and changes nothing,
/// if the point must keep its length.
bool shorten_for_screening(ConfigFile& config, std::size_t point);

/// Whether a short run needs no full one: it holds far from the `headroom` and from every bound,
/// or its overload is certain and its design needs no time to adapt.
bool is_screening_conclusive(const Scenario& cell, const MetricValues& run, double headroom);

/// The weaker rule of `capacity --quick`, which needs no margin on either side of the `headroom`.
bool does_screening_give_estimate(const Scenario& cell, const MetricValues& run, double headroom);

}  // namespace shardsim
