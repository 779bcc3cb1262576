#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {

/// The metrics of one run of a system. `own` and `rest` are the members of its own section, and of
/// the rest of the config, without braces.
inline nlohmann::json metrics_of(const std::string& system, const std::string& own,
                                 const std::string& rest) {
  const std::string text =
      fmt::format(R"({{ "system": "{0}", "{0}": {{ {1} }}, {2} }})", system, own, rest);
  return nlohmann::json::parse(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}

}  // namespace shardsim
