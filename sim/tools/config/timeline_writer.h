#pragma once

#include <span>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/timeline.h"

namespace shardsim {

/// Writes a timeline into the config of one run, which has no shorthands: as events, extra
/// requests, flash crowds and steps of the rate, with their names. Unless the config states a
/// duration, the run ends once the last event has settled. `strengths` are those that the config
/// states.
void write_timeline(JsonValue& run, std::span<const TimelineEntry> entries,
                    std::span<const NamedChallenge> challenges, const JsonValue& strengths,
                    ConfigFile& config, const ConfigErrors& errors);

}  // namespace shardsim
