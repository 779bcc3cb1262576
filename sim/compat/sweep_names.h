#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/sweep/shared_sweep.h"

// Released names of sim/tools/sweep; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& ranks_started SHARDSIM_ALIAS_OF(mpi_task_count);
inline constexpr auto& this_rank SHARDSIM_ALIAS_OF(mpi_task_index);

}  // namespace shardsim
