#pragma once

#include <string>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/resolver.h"

// Rates that follow the cluster: the one that a problem assumes, and that of `load`. Each is one
// rate for all points, so a config is read once to derive it, and again to apply it.

namespace shardsim {

/// The share of its problem's cores that a point has, if its user has stated fewer nodes and no
/// load; otherwise 1. `expanded` is the point's config without shorthands.
double share_of_problem_cores(const StatedSettings& stated, const JsonValue& expanded);

/// From the first reading of a config. With /workload/load, it measures the demand of each design.
/// Throws UsageError if the workload has no rate to set.
DerivedLoad derive_load(const ConfigFile& config, bool keeps_problem_rate);

/// Writes the derived rate into the settings of a point.
void apply_derived_load(const DerivedLoad& load, const SettingResolver& resolver,
                        StatedSettings& stated);

/// The output line that explains a request rate which was computed rather than stated; else empty.
std::string derived_load_line(const ConfigFile& config);

}  // namespace shardsim
