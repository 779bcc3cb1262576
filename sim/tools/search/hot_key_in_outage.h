#pragma once

#include <optional>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

/// Runs the recommended design's deciding hot key with the events of the config's outage. Of the
/// challenges that make keys hotter, that is the hottest one that rules out a simpler design, or
/// else the hottest. Nullopt unless a whole scorecard has both kinds of challenge.
std::optional<HotKeyInOutage> test_hot_key_in_outage(const ConfigFile& config,
                                                     const Ranking& ranking, Trials& trials);

}  // namespace shardsim
