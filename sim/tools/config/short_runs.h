#pragma once

#include <cstddef>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// Turns a cell into a short run, which starts inside its challenge and ends once its demand is
/// known; see docs/method.md. Returns false, and changes nothing, if the cell has a course of
/// its own: a trace, a closed loop, a changing rate, random faults, or times that the user states.
bool make_short_run(ConfigFile& config, std::size_t point);

/// The part of a run that remains if the part `wanted` is asked for. That is at least a second, so
/// that requests can reach their timeout. A run whose events, faults or challenge have fixed times
/// keeps its length.
double shortest_part_of_run(const Scenario& scenario, double wanted);
/// That part of the run, of which the first quarter is warm-up. Runs that are compared need the
/// same part.
Scenario shortened_to(double part, Scenario scenario);

}  // namespace shardsim
