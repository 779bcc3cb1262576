#pragma once

#include "sim/tools/search/sizing.h"

namespace shardsim {

/// Completes a size from the trials of its search: its machines, its price, and what limits it.
/// `sized` has its nodes and zones.
void describe_size(const SizingProblem& problem, const Bracket& found, const AxisOutcomes& trials,
                   SizedCluster& sized);

}  // namespace shardsim
