#pragma once

#include <filesystem>
#include <string>

#include "sim/config/json_value.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

/// Replaces a name or path in `extends` by that config, recursively, so that `config` needs no
/// other config file. The values keep their source locations, and their relative paths then start
/// from the folder of `file`. Throws UsageError for a cycle, or a config that is unknown or
/// unreadable.
void inline_extended_files(JsonValue& config, const std::string& file);

/// Puts `folder` before the relative paths of the input files that a config names.
void rebase_config_paths(JsonValue& config, const std::filesystem::path& folder);

/// Makes the paths in options absolute that name a file from the current folder, but none from the
/// config's.
void locate_files_of_options(ConfigOverrides& options, const std::string& config_folder);

}  // namespace shardsim
