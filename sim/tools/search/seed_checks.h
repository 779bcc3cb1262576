#pragma once

#include <cstdint>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

/// Repeats the deciding cell of each recommended design under further seeds, if it is close and has
/// no check yet. A refuted design loses its headroom, so the caller must rank and check again.
SeedChecks check_close_recommendations(const ConfigFile& config, const Ranking& ranking,
                                       Trials& trials, std::uint32_t jobs);

}  // namespace shardsim
