#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/program_files.h"

namespace shardsim {

/// Writes an embedded config and its data files to a cache folder, and returns the config's path,
/// so that it is read and rerun like any file. The folder is `shardsim` in $XDG_CACHE_HOME,
/// ~/.cache or the temporary folder. Throws UsageError if a data file was too large to embed.
std::filesystem::path unpack_scenario_to_cache_folder(const EmbeddedFile& config);

/// If `result_json_text` is the result of an embedded config, restores the data files that a rerun
/// needs.
void unpack_data_files_for_rerun(std::string_view result_json_text);

/// The folder of the built-in scenarios: $SHARDSIM_CONFIGS, or else `configs/` in the working
/// directory, or else the installed folder. Empty if none exists; the embedded configs remain.
std::filesystem::path configs_folder();

/// A config that ships with shardsim.
struct BuiltInScenario {
  /// For an embedded config, its path in the source tree; see resolve_config_path().
  std::string path;
  std::string name;      ///< the config's `name`, or else the stem of its file name
  std::string question;  ///< empty if the file cannot be parsed
  std::string answer{};
  std::string source{};
};

/// The configs below configs_folder() and, unless $SHARDSIM_CONFIGS is set, the embedded ones,
/// ordered by path.
std::vector<BuiltInScenario> built_in_scenarios();

/// The readable path for a config argument: a file, with or without ".json", or else a built-in
/// scenario's name ("hot_keys") or path suffix ("gallery/copysets"). If a file shadows a built-in
/// scenario, `note` says so. Throws UsageError if the name is ambiguous or misspelled.
std::string resolve_config_path(const std::string& name_or_path, std::string* note = nullptr);

/// The readable path of the built-in scenario that `extends` names; empty if there is none.
/// `extending_file` never matches, so that it can extend its namesake.
std::string built_in_config_to_extend(const std::string& name, const std::string& extending_file);

/// Whether this is a built-in design problem, unchanged and in the folder of its name. A copy is
/// the user's own config.
bool is_built_in_config_of_problem(const std::string& path, std::string_view text);

/// Whether resolve_config_path() takes `name_or_path` for the name of a built-in scenario rather
/// than a path.
bool is_built_in_scenario_name(const std::string& name_or_path);

}  // namespace shardsim
