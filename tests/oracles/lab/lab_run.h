#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"
#include "tests/support/kept_key_names.h"

namespace shardsim {

/// Runs the untimed experiment that a config's `lab` section describes, and returns its metrics as
/// JSON text.
inline std::string lab_text(const std::string& section, std::uint64_t seed = 1,
                            std::size_t threads = 1) {
  const std::string config =
      R"({"system": "lab", "seed": )" + std::to_string(seed) + R"(, "lab": )" + section + "}";
  Registries registries = built_in();
  registries.key_names = kept_key_names();
  const ConfigFile file = config_from_text(config, "c.json", {}, registries);
  RunOptions options;
  options.threads = threads;
  return run_scenario(file.scenario(0), options).metrics;
}

inline nlohmann::json lab_metrics(const std::string& section, std::uint64_t seed = 1) {
  return nlohmann::json::parse(lab_text(section, seed));
}

}  // namespace shardsim
