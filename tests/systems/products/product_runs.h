#pragma once

#include <string>
#include <utility>

#include "sim/engine/error.h"
#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::products_test {

using contention_test::Metrics;
using contention_test::scenario_of;
using contention_test::Settings;
using contention_test::warnings_about;

/// The errors of a config; empty if it is valid.
inline std::string errors_of(const std::string& config, Settings settings = {}) {
  try {
    scenario_of(config, std::move(settings));
  } catch (const UsageError& e) {
    return e.what();
  }
  return "";
}

inline bool contains(const std::string& text, const std::string& part) {
  return text.contains(part);
}

}  // namespace shardsim::products_test
