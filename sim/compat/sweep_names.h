#pragma once

#include "sim/tools/sweep/shared_sweep.h"

// Released names of sim/tools/sweep; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& ranks_started = mpi_task_count;
inline constexpr auto& this_rank = mpi_task_index;

}  // namespace shardsim
