#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/cli/command.h"

namespace shardsim {

/// Reference results are stored results of the ready configs, so that their answers can be shown
/// without running them. `results/reference/` has a file written by report_data() for each config,
/// in the same folders as the configs. It is beside configs_folder(), in the source, or installed.
/// The script `make` in it writes these files.

/// The section of the report that the reference result of `config` contains. `config` is a path
/// below configs_folder(). Null if it has no reference result. Throws UsageError if the file is
/// something else.
nlohmann::ordered_json reference_of(const std::string& config);

/// The gallery consists of the configs in the folder `gallery/` below configs_folder(), which
/// repeat published results. The measured figures come from their reference results.

/// A published figure, with the one that shardsim measures.
struct GalleryRow {
  std::string config;  ///< the path of the config
  std::string source;
  std::string in;     ///< where the figure stands: a table, a figure or a formula of the source
  std::string what;   ///< the metric, and the point of the sweep at which it is measured
  std::string words;  ///< the same for people who don't know the metrics' names
  std::string published;
  /// The range that the config allows for the measured figure: "1.25 to 1.31".
  std::string allowed;
  std::string measured;  ///< empty where there is no reference result
};

/// All published figures in the gallery. Throws UsageError if a config can't be read.
std::vector<GalleryRow> gallery_rows(const Registries& registries);

/// Prints the gallery as a table or as JSON. Returns the exit status.
int list_gallery(const Session& session, bool json);

}  // namespace shardsim
