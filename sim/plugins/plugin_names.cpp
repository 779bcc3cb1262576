#include "sim/plugins/plugin_names.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/explain.h"
#include "sim/config/nearest.h"
#include "sim/plugins/plugin.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

constexpr const char* kPlannerSetting = "/store/rebalance/planner";
constexpr const char* kStrategySetting = "/store/placement/strategy";

/// The planners and placement strategies that the config of one run names.
std::vector<StrategyChoice> strategies_named_in_config(const JsonValue& config) {
  std::vector<StrategyChoice> choices;
  const auto add = [&](PluginKind kind, const std::string& setting) {
    const JsonValue* name = value_at(config, setting);
    if (name != nullptr && name->is_string()) choices.push_back({kind, name->text, setting});
  };
  const auto add_placement = [&](const std::string& setting) {
    add(PluginKind::placement, setting);  // the short form: a name instead of the object
    add(PluginKind::placement, setting + "/strategy");
  };
  add(PluginKind::planner, kPlannerSetting);
  add_placement("/store/placement");
  const JsonValue* studied = value_at(config, "/lab/strategies");
  for (std::size_t i = 0; studied != nullptr && i < studied->elements.size(); ++i) {
    add_placement(fmt::format("/lab/strategies/{}", i));
  }
  return choices;
}

}  // namespace

std::string_view cli_option_for_plugin_kind(PluginKind kind) {
  return kind == PluginKind::planner ? "--planner" : "--placement";
}

std::vector<std::string> strategy_names(PluginKind kind, const Registries& registries) {
  std::vector<std::string> names;
  for (const FieldRow& row : list_all_settings(Scenario::all_settings(registries))) {
    if (row.pointer != (kind == PluginKind::planner ? kPlannerSetting : kStrategySetting)) continue;
    for (const auto& [name, meaning] : row.options) names.push_back(name);
  }
  return names;
}

std::vector<StrategyChoice> registered_plugins(const Registries& registries) {
  std::vector<StrategyChoice> plugins;
  for (const Plugin* planner : registries.planner_plugins)
    plugins.push_back({PluginKind::planner, planner->name, kPlannerSetting});
  for (const PlacementStrategy* strategy : registries.placements) {
    if (strategy->is_plugin())
      plugins.push_back({PluginKind::placement, std::string{strategy->name}, kStrategySetting});
  }
  return plugins;
}

bool uses_plugin(const JsonValue& config, const StrategyChoice& plugin) {
  return std::ranges::any_of(strategies_named_in_config(config), [&](const StrategyChoice& c) {
    return c.kind == plugin.kind && c.name == plugin.name;
  });
}

bool uses_any_plugin(const JsonValue& config, const Registries& registries) {
  return std::ranges::any_of(registered_plugins(registries),
                             [&](const StrategyChoice& p) { return uses_plugin(config, p); });
}

void suggest_plugin_options(std::vector<Problem>& errors, const JsonValue& config,
                            const Registries& registries, bool is_stored) {
  for (const StrategyChoice& choice : strategies_named_in_config(config)) {
    const auto error = std::ranges::find_if(
        errors, [&](const Problem& p) { return is_within(p.setting, choice.setting); });
    if (error == errors.end() || choice.name.empty()) continue;
    const std::vector<std::string> known = strategy_names(choice.kind, registries);
    const bool misspelled = !did_you_mean(choice.name, known).empty();
    if (std::ranges::contains(known, choice.name) || (misspelled && !is_stored)) continue;
    (error->instead.empty() ? error->what : error->instead) +=
        fmt::format("{} plug-in needs {} {}=COMMAND", misspelled ? " A" : "; a",
                    cli_option_for_plugin_kind(choice.kind), choice.name);
  }
}

}  // namespace shardsim
