#pragma once

#include <cstdint>
#include <optional>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

/// Runs a few further cells to find the strengths, cores and write batches with which the simplest
/// rival suffices. Without such a rival, it raises the first workload challenge of the recommended
/// design. Nullopt for a selection, for several scorecards, and if nothing helps.
std::optional<BreakingPoint> find_breaking_point(const ConfigFile& config, const Ranking& ranking,
                                                 Trials& trials, std::uint32_t jobs);

/// Whether the ranking is one scorecard with all its cells, whose verdict gets further runs.
bool is_whole_scorecard(const ConfigFile& config, const Ranking& ranking);

}  // namespace shardsim
