#pragma once

#include "sim/tools/search/capacity.h"
#include "sim/tools/search/design_capacity.h"

namespace shardsim {

/// Sets `one_down`, `sizes` and `costs` of `found`, for its best design. `events` are those of the
/// main searches.
void run_further_searches(const ConfigFile& config, const CapacityOptions& options,
                          const DesignCapacity& best, double events, Capacities& found);

}  // namespace shardsim
