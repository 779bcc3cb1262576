#pragma once

#include <cstddef>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Turns a cell into a short run, which starts inside its challenge and ends once its demand is
/// known; see docs/run_length.md. Returns false, and changes nothing, if the cell has a course of
/// its own: a trace, a closed loop, a changing rate, random faults, or times that the user states.
bool make_short_run(ConfigFile& config, std::size_t point);

}  // namespace shardsim
