#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/assessment.h"

namespace shardsim {

/// The estimated cost of running all points of a config once, as many at a time as there are cores.
struct ConfigCost {
  double wall_s{};
  std::size_t cores{1};
  double events{};
  double memory_bytes{};
};

/// What `check` finds in a config without running it.
struct ConfigCheck {
  std::string file;
  std::vector<ConfigWarning> findings{};  ///< errors, warnings and notes
  std::size_t runs{};
  /// How often `run` repeats those runs; it adds seeds until the result is settled.
  std::uint32_t min_passes{1};
  std::uint32_t max_passes{1};
  std::optional<ConfigCost> cost{ConfigCost{}};  ///< run time and memory; nullopt for a study
  std::vector<std::string> not_checked{};        ///< parts of the config that only a run evaluates
  Assessment assessment{};                       ///< without runs, so without designs

  /// The number of findings of a severity. All but errors and warnings count as notes.
  std::size_t count(Problem::Kind kind) const;
};

/// Fills in the findings and estimates of a loaded config, which gets the sampling that `run` would
/// choose. Throws like config_warnings().
void check_config(ConfigFile& config, ConfigCheck& check);

/// The severity of a problem as text: "error", "warning" or "note".
std::string_view severity_name(const Problem& problem);
/// The text of a finding, with the point of the sweep at which it was found.
std::string format_warning_with_sweep_point(const ConfigWarning& finding);

/// The counts and estimates, and what was not checked.
Document check_document(const ConfigCheck& check);
nlohmann::ordered_json check_json(const ConfigCheck& check);

}  // namespace shardsim
