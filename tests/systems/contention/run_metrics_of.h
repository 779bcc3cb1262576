#pragma once

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/plausibility.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::contention_test {

/// Settings in the syntax of --set.
using Settings = std::vector<std::string>;

inline Scenario scenario_of(const std::string& config, Settings settings = {}) {
  ConfigOverrides overrides;
  overrides.set = std::move(settings);
  return config_from_text(config, "c.json", overrides, built_in()).scenario(0);
}

/// The metrics of one run, read by JSON pointer.
class Metrics {
 public:
  Metrics(const std::string& config, Settings settings) {
    const Scenario scenario = scenario_of(config, std::move(settings));
    testing::Test::RecordProperty("seed", std::to_string(scenario.seed));
    json_ = nlohmann::json::parse(run_scenario(scenario).metrics);
  }
  double operator[](const std::string& pointer) const {
    return json_.at(nlohmann::json::json_pointer{pointer}).get<double>();
  }

 private:
  nlohmann::json json_;
};

/// The text of the config's warnings about one setting; empty if there are none.
inline std::string warnings_about(const std::string& setting, const std::string& config,
                                  Settings settings) {
  std::string all;
  for (const Problem& p : scenario_warnings(scenario_of(config, std::move(settings)))) {
    if (p.kind == Problem::Kind::warning && p.setting == setting) all += p.what;
  }
  return all;
}

}  // namespace shardsim::contention_test
