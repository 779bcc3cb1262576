#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// Runs a system once and returns its metrics. `own` holds the JSON members of the system's config
/// section and `rest` the other top-level members, both without braces.
inline nlohmann::json metrics_of(const std::string& system, const std::string& own,
                                 const std::string& rest) {
  const std::string text =
      fmt::format(R"({{ "system": "{0}", "{0}": {{ {1} }}, {2} }})", system, own, rest);
  return nlohmann::json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}

}  // namespace shardsim
