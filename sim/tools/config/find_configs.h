#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/config/program_files.h"

namespace shardsim {

/// Writes an embedded config, and the data files that it names, below the user's folder for such
/// files, and returns the path of the config there. So it is read, and its results run again, like
/// any other. The folder is `shardsim` in $XDG_CACHE_HOME or in ~/.cache, or else one for
/// temporary files. Throws UsageError if the config needs a file that was too large to embed.
std::filesystem::path unpacked(const EmbeddedFile& config);

/// Writes the data files of embedded configs where a result made from such a config looks for them,
/// if `text` is such a result.
void unpack_data_for(std::string_view text);

struct Terminal;

/// The folder of the configs that come with shardsim (ready configs). It is $SHARDSIM_CONFIGS, or
/// else `configs/` in the working directory, or else the folder that was installed with this
/// command. Empty if none of them exists; the ready configs are then those inside the program.
std::filesystem::path configs_folder();

struct ReadyConfig {
  /// The path of the file. If the config is inside the program, its path in the source; then
  /// config_meant() returns a path that can be read.
  std::string path;
  /// The name that the config gives itself, or else that of the file without its ending.
  std::string name;
  std::string question;  ///< empty where the file can't be read
};

/// All ready configs, ordered by path: those below configs_folder(), and those inside the program
/// that are not there. $SHARDSIM_CONFIGS has all of them, if it is set.
std::vector<ReadyConfig> ready_configs();

/// Finds the config file that a user means by `written`. It may be the path of a file, with or
/// without ".json", the name of a ready config ("hot_keys"), or the end of its path
/// ("gallery/copysets"). A file comes before a ready config. If `notes` is given and both exist, a
/// note there says which one was taken. Throws UsageError if several configs match. Also throws if
/// none does, and suggests the most similar name.
std::string config_meant(const std::string& written, const Terminal* notes = nullptr);

/// Whether config_meant() takes `written` for the name of a built-in scenario rather than a path.
bool names_built_in(const std::string& written);

}  // namespace shardsim
