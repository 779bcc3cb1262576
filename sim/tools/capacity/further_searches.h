#pragma once

#include "sim/tools/capacity/capacity.h"
#include "sim/tools/search/search_runner.h"

namespace shardsim {

/// Sets `one_down`, `sizes` and `costs` of `found`, for its best design. `first` is that design's
/// finished search under the first seed.
void run_further_searches(const ConfigFile& config, const CapacityOptions& options,
                          const SearchedDesign& best, const LimitSearch& first,
                          SearchRunner& runner, Capacities& found);

}  // namespace shardsim
