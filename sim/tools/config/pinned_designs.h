#pragma once

#include <vector>

#include "sim/engine/error.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

/// Prepares the named points of a sweep for `pins`, the swept settings that the command line sets.
/// A pin alters a design if it replaces a value that all points of that name have. An altered
/// design that becomes a copy of another design is removed. Any other keeps its name, and gets a
/// warning.
void apply_pins_to_named_designs(const SweepValues& pins, std::vector<SweepValues>& points,
                                 std::vector<Problem>& warnings);

/// Whether a problem is one of those warnings.
bool is_warning_about_pinned_designs(const Problem& problem);

}  // namespace shardsim
