#pragma once

#include <string>
#include <string_view>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/top_settings.h"

// Readers of the TopSettings that do not depend on the points.

namespace shardsim {

/// The text of the setting `at`.
std::string read_string_setting(const JsonValue& value, std::string_view at,
                                const ConfigErrors& errors);

/// Reads `source`, `objective`, `matters` and `replications`.
void read_plain_top_settings(const TopSettings& top, ConfigFile& config,
                             const ConfigErrors& errors);

/// Reads `expect`, `show` and `rank_by`. Only the points tell whether their metrics exist.
void read_metric_top_settings(const TopSettings& top, ConfigFile& config,
                              const ConfigErrors& errors);

}  // namespace shardsim
