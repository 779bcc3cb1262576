#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/output/document.h"

// The gallery is the built-in scenarios in `gallery/`, which reproduce published results. Its
// measured values come from reference results: stored reports of the built-in scenarios, which
// `results/reference/make` writes into folders that mirror `configs/`.

namespace shardsim {

/// The report section in the reference result of `built_in_config_path`, a path below
/// configs_folder(). Null if there is none. Throws UsageError if the file is not a reference
/// result.
nlohmann::ordered_json reference_result(const std::string& built_in_config_path);

/// A published value, with the one that shardsim measures.
struct GalleryRow {
  std::string config;  ///< the path of the config
  std::string source;
  std::string in;     ///< the table, figure or formula of the source
  std::string what;   ///< the metric's path, and the point of the sweep
  std::string words;  ///< like `what`, with the metric's description for its path
  std::string published;
  std::string allowed;   ///< the bounds of the expectation: "1.25 to 1.31"
  std::string measured;  ///< the simulated value; empty without a reference result
};

/// A row per published value in the gallery. Throws UsageError if a config is unreadable.
std::vector<GalleryRow> published_value_rows(const Registries& registries);

Document published_results_document(const std::vector<GalleryRow>& rows);
nlohmann::ordered_json published_results_json(const std::vector<GalleryRow>& rows);

}  // namespace shardsim
