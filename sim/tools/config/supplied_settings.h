#pragma once

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/overridden_values.h"

// What a product, preset, profile, trace or data file supplies is a default, which any value in a
// config would override. To rank above a built-in problem, it removes that problem's values.

namespace shardsim {

/// Whether the config names a preset or a profile of the workload.
bool names_workload_preset(const JsonValue& config);

/// Removes the assumptions for which the config of one run, with its shorthands, names a supplier.
/// Appends them to `overridden`, as well as the conflicts of suppliers with stated values.
void yield_to_supplied_settings(JsonValue& config, const ConfigFile& source,
                                OverriddenValues& overridden);

}  // namespace shardsim
