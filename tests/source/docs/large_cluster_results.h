#pragma once

// The stored results of the design problems on 2,000 nodes; see results/2000_nodes/make.
#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "sim/config/quantities.h"
#include "tests/source/docs/pages.h"

namespace shardsim::docs {

/// The scorecard of one design.
class LargeClusterResult {
 public:
  explicit LargeClusterResult(const std::string& name) {
    const auto file = kRoot / "results/2000_nodes" / (name + ".json");
    section_ = nlohmann::json::parse(read_entire_file(file)).at("sections").at(0);
  }

  const nlohmann::json& card() const { return section_.at("scorecards").at(0); }
  const nlohmann::json& design() const { return card().at("designs").at(0); }
  std::string design_name() const { return design().at("name"); }
  std::string limiting_challenge() const { return design().at("limiting_challenge"); }
  std::string setup() const { return section_.at("setup").at("simulated"); }

  /// In ops/s and without a challenge's extra requests: "2.40M".
  std::string rate_text() const {
    const std::string before_unit = setup().substr(0, setup().find(" ops/s"));
    return before_unit.substr(before_unit.rfind(' ') + 1);
  }
  double rate() const {
    return parse_rate(JsonValue::of_string(rate_text())).value.value_or(Rate{0}).per_second;
  }

  /// The challenge, rate and cause of the result's only failed cell. The cause is the clause of the
  /// verdict that starts with ", where".
  std::string failure() const {
    const std::string verdict = card().at("verdict").at(0);
    return fmt::format(R"(fails in "{}" at {} ops/s{})", limiting_challenge(), rate_text(),
                       verdict.substr(verdict.find(", where ")));
  }

 private:
  nlohmann::json section_;
};

}  // namespace shardsim::docs
