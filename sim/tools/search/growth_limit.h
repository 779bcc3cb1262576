#pragma once

#include <cstdint>
#include <optional>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

/// Repeats the recommended design's challenges without events on ten times the nodes, at today's
/// load. A demand that this hardly lowers gives the limit. Nullopt if no limit is near, on a large
/// cluster, and unless is_whole_scorecard().
std::optional<GrowthLimit> find_growth_limit(const ConfigFile& config, const Ranking& ranking,
                                             Trials& trials, std::uint32_t jobs);

}  // namespace shardsim
