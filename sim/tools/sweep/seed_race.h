#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "sim/tools/results/point_runs.h"
#include "sim/tools/sweep/short_run_error.h"

// The decisions of a sweep at an interim look: which points get more seeds, and whether its runs
// must be longer. `runs` is in the order of ConfigFile::points, and a run that was skipped has the
// status not_run.

namespace shardsim {

/// For each point, whether more seeds could still change its rank, its SLO check or an expectation
/// that selects it. A design that is significantly behind the leader needs none (successive
/// elimination); a later look includes it again if the leader has fallen back.
std::vector<bool> undecided_points(const ConfigFile& config, std::span<const RunRecord> runs,
                                   double alpha);

/// Whether longer runs would narrow the undecided designs' intervals more than further seeds: their
/// bias exceeds the rest of the half-width or, if `can_add_seeds` is false, most of their variance
/// arises within a run.
bool needs_longer_runs(const ConfigFile& config, std::span<const RunRecord> runs, double alpha,
                       std::span<const ShortRunError> errors, bool can_add_seeds);

/// The predicted load imbalances of each point, for RunRecord::predicted_imbalance. Points whose
/// first predictions agree have the same placement and keys, and share the others.
std::vector<std::vector<double>> predict_imbalances_of_points(const ConfigFile& config,
                                                              std::uint32_t jobs);

}  // namespace shardsim
