#pragma once

#include "sim/tools/capacity/capacity.h"
#include "sim/tools/capacity/design_capacity.h"

namespace shardsim {

/// Runs this many tasks in parallel, and gives each its index.
using RunTasks =
    std::function<void(std::size_t, const std::function<void(std::size_t, const RunOptions&)>&)>;

/// Sets `one_down`, `sizes` and `costs` of `found`, for its best design. `events` are those of the
/// main searches.
void run_further_searches(const ConfigFile& config, const CapacityOptions& options,
                          const DesignCapacity& best, double events, Capacities& found,
                          const RunTasks& run_tasks);

}  // namespace shardsim
