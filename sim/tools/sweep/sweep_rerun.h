#pragma once

#include <filesystem>
#include <string>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// The config of a finished sweep, from the folder with its results. If `summary.json` has no
/// config, as in older releases, the points come from the configs in the result files.
ConfigFile config_of_sweep(const std::string& folder, ConfigOverrides overrides,
                           const Registries& registries);

/// Compares the results of a sweep in two folders. Results of another model version are expected to
/// differ: the text says so, and `same` stays true.
Comparison compare_sweeps(const ConfigFile& config, const std::filesystem::path& earlier,
                          const std::filesystem::path& now);

}  // namespace shardsim
