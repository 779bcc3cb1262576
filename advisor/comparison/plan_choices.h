#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/tools/config/advisor_hooks.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

/// Whether a search found the plan of a point with these swept values.
bool is_searched_plan(const Selection& point_values);

/// The plans of the points of one config.
class PlanChoices final : public advisor::PlanExpander {
 public:
  PlanChoices(const ConfigFile& config, std::vector<Problem>& errors)
      : config_(config), errors_(errors) {}

  /// Points share a search unless their `values` differ in the schema, the product or the number of
  /// nodes. Searched plans run the changed SQL.
  std::vector<PlanChoice> resolve(JsonValue& run_config, const Selection& values) override;
  void name_written_plan(Selection& values) override;

 private:
  /// Empty if the config is invalid, which its reader reports.
  std::vector<PlanChoice> search(JsonValue run_config) const;

  const ConfigFile& config_;
  std::vector<Problem>& errors_;
  std::map<Selection, std::vector<PlanChoice>> searches_;
  std::vector<std::string> written_plans_;  ///< as JSON text
};

}  // namespace shardsim
