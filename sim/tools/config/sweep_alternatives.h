#pragma once

#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/top_settings.h"

// The alternatives of a sweep: the values of its `also`, and the plug-ins of the command line.

namespace shardsim {

/// Adds the plug-ins that nothing names to `alternatives`, and returns whether there were any.
/// ConfigFile::set records them, so that a rerun of the sweep asks for them.
bool add_unused_plugins_to_sweep(const JsonValue& root,
                                 const std::vector<SweepValues>& combinations,
                                 SweepValues& alternatives, ConfigFile& config,
                                 const ConfigErrors& errors);

/// Labels the combinations that do not sweep the setting of an alternative with the config's own
/// value of it, or with the default.
void label_points_with_unswept_values(const JsonValue& root, const SweepValues& alternatives,
                                      std::vector<SweepValues>& combinations,
                                      const ConfigFile& config);

/// A planner that is never called would look like one that makes no moves.
void warn_of_idle_planner_plugins(ConfigFile& config);

}  // namespace shardsim
