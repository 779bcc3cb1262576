#include "advisor/comparison/plan_choices.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "models/table/schema_model.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

constexpr std::string_view kWrittenPlanPrefix = "written plan ";

bool affects_plan_search(std::string_view setting) {
  if (is_within(setting, kPlanSetting)) return false;
  return is_within(setting, "/table") || setting == "/system" || setting == "/product" ||
         settings_overlap(setting, "/cluster/nodes") || setting == "/cluster/shards";
}

}  // namespace

bool is_searched_plan(const Selection& point_values) {
  const std::string* name = selected_value(point_values, kPlanSetting);
  return name != nullptr && !value_text(*name).starts_with(kWrittenPlanPrefix);
}

std::vector<PlanChoice> PlanChoices::resolve(JsonValue& run_config, const Selection& values) {
  if (!has_several_tables(run_config)) return {};
  const JsonValue* plan = value_at(run_config, kPlanSetting);
  const bool is_name = plan != nullptr && plan->is_string();
  if (plan != nullptr && !is_name && !(plan->is_object() && plan->members.empty())) return {};
  const JsonValue* sql = value_at(run_config, kSqlSetting);
  if (sql == nullptr || sql->text == "by_plan") {
    set_value(run_config, kSqlSetting, JsonValue::of_string("changed"));
    plan = value_at(run_config, kPlanSetting);
  }
  Selection inputs = values;
  std::erase_if(inputs, [](const auto& value) { return !affects_plan_search(value.first); });
  const auto [entry, is_new] = searches_.try_emplace(inputs);
  if (is_new) entry->second = search(run_config);
  const std::vector<PlanChoice>& found = entry->second;
  if (!is_name) return found;

  const auto named = std::ranges::find(found, plan->text, &PlanChoice::name);
  if (named == found.end() && !found.empty()) {
    std::vector<std::string> names;
    for (const PlanChoice& choice : found) names.push_back("\"" + choice.name + "\"");
    ConfigErrors{config_.file, errors_}.add(
        *plan, kPlanSetting, "the search found no plan called " + compact_json_text(*plan),
        "one of " + join_with_commas(names) + "; /table/search/key asks for another key");
  }
  set_value(run_config, kPlanSetting,
            named == found.end() ? JsonValue::of_object() : named->setting);
  return {};
}

void PlanChoices::name_written_plan(Selection& values) {
  for (auto& [setting, json] : values) {
    if (setting != kPlanSetting || !json.starts_with('{')) continue;
    append_unique(written_plans_, json);
    const auto index = std::ranges::find(written_plans_, json) - written_plans_.begin();
    json = fmt::format("\"{}{}\"", kWrittenPlanPrefix, index + 1);
  }
}

std::vector<PlanChoice> PlanChoices::search(JsonValue run_config) const {
  if (value_at(run_config, kPlanSetting) != nullptr)
    set_value(run_config, kPlanSetting, JsonValue::of_object());
  const auto [scenario, report] =
      read_scenario(run_config, config_.file, config_.folder, *config_.registries);
  if (!report.errors.empty()) return {};
  std::vector<PlanChoice> choices;
  for (const CandidateChange& plan : scenario.system_part<SchemaModel>().plans_to_compare()) {
    const std::string* json = selected_value(plan.settings, kPlanSetting);
    if (json != nullptr) choices.push_back({plan.name, option_value(*json, "plan search")});
  }
  return choices;
}

}  // namespace shardsim
