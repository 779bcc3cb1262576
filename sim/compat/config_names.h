#pragma once

#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/shown_metric.h"

// Released names of sim/tools/config; see cmake/moved_headers.cmake.

namespace shardsim {

using ReadyConfig = BuiltInScenario;
inline constexpr auto& ready_configs = built_in_scenarios;
inline constexpr auto& unpacked = unpack_scenario_to_cache_folder;
inline std::string config_meant(const std::string& written, const Terminal* notes = nullptr) {
  return resolve_config_path(written, notes);
}
inline constexpr auto& unpack_data_for = unpack_data_files_for_rerun;
inline constexpr auto& shown_metric = column_metric;

}  // namespace shardsim
