// Registers the advisor at link time: it defines what the headers named advisor_hooks.h declare.
// These are the only symbols that the simulator takes from the advisor.
#include <nlohmann/json.hpp>

#include "advisor/comparison/compared_plans.h"
#include "advisor/comparison/plan_changes.h"
#include "advisor/comparison/plan_choices.h"
#include "advisor/comparison/plan_document.h"
#include "advisor/comparison/ranked_plans.h"
#include "advisor/export/plan_export.h"
#include "advisor/plan/plan_tables.h"
#include "advisor/plan_search/plan_search.h"
#include "advisor/sql/fit_inputs.h"
#include "advisor/today/scaling_options.h"
#include "models/table/advisor_hooks.h"
#include "sim/tools/config/advisor_hooks.h"
#include "sim/tools/fit/advisor_hooks.h"
#include "sim/tools/output/advisor_hooks.h"

namespace shardsim::advisor {

SchemaPlan best_plan(const Schema& schema, const PlanTarget& target) {
  return search_schema_plans(schema, target).front().plan;
}

std::vector<CandidateChange> other_plans(const Schema& schema, const PlanTarget& target) {
  std::vector<CandidateChange> changes;
  for (const NamedPlan& found : search_schema_plans(schema, target)) {
    if (found.plan == schema.configured_plan()) continue;
    changes.push_back({found.name, {{kPlanSetting, plan_setting_json(schema, found.plan)}}});
  }
  return changes;
}

std::unique_ptr<PlanExpander> make_plan_expander(const ConfigFile& config,
                                                 std::vector<Problem>& errors) {
  return std::make_unique<PlanChoices>(config, errors);
}

Document plans_table(const RankedSweep& ranked, Verbosity level) {
  return sharding_plans_document(ranked, level);
}

Document plan_sections(const RankedSweep& ranked, Verbosity level) {
  const std::optional<ChosenPlan> chosen = choose_plan(ranked);
  if (!chosen) return {};
  Document doc = level == Verbosity::quiet ? Document{} : plan_changes_document(ranked, level);
  return doc.append(plan_document(*chosen, level));
}

Document plan_sections(const Scenario& scenario, Verbosity level) {
  std::optional<ShardingPlan> plan = sharding_plan_of(scenario);
  return plan ? plan_document({.plan = std::move(*plan)}, level) : Document{};
}

nlohmann::ordered_json plan_summary(const RankedSweep& ranked) { return sharding_json(ranked); }

nlohmann::ordered_json plan_summary(const Scenario& scenario) { return sharding_json(scenario); }

nlohmann::ordered_json report_tables(const nlohmann::ordered_json& sharding) {
  return plan_tables_json(sharding);
}

nlohmann::ordered_json compare_with_today(const RankedSweep& ranked,
                                          const std::filesystem::path& folder,
                                          const nlohmann::ordered_json& stored, bool may_measure) {
  const std::string id = scaling_options_id(ranked);
  if (id.empty()) return nullptr;
  if (stored.is_object() && stored.contains("id") && stored["id"] == id) return stored;
  if (!may_measure) return nullptr;
  nlohmann::ordered_json today =
      scaling_options_json(measure_scaling_options(ranked, folder.string()));
  today["id"] = id;
  return today;
}

Document today_section(const nlohmann::ordered_json& today, Verbosity level) {
  return scaling_options_document(today, level);
}

bool export_plan(const Terminal& terminal, const RankedSweep& ranked, std::string_view format) {
  const std::optional<ChosenPlan> chosen = choose_plan(ranked);
  if (chosen) print_plan_in_format(terminal, ranked.config, *chosen, format);
  return chosen.has_value();
}

bool export_plan(const Terminal& terminal, const ConfigFile& config, std::string_view format) {
  std::optional<ShardingPlan> plan = sharding_plan_of(*config.first);
  if (!plan) return false;
  print_plan_in_format(terminal, config, {.plan = std::move(*plan)}, format);
  return true;
}

bool fit_inputs(const FitRequest& request, const Terminal& terminal, const Registries& registries) {
  return sql::fit_sql_inputs(request, terminal, registries);
}

}  // namespace shardsim::advisor
