#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/scenario/registries.h"

// Configs refer to a plug-in only by its name, as they do to built-in planners and strategies.

namespace shardsim {

enum class PluginKind : std::uint8_t { planner, placement };

/// The option that adds a plug-in: "--planner" or "--placement".
std::string_view cli_option_for_plugin_kind(PluginKind kind);

/// The names of all planners, or of all placement strategies, including plug-ins.
std::vector<std::string> strategy_names(PluginKind kind, const Registries& registries);

/// A planner or placement strategy, and the setting that chooses it.
struct StrategyChoice {
  PluginKind kind{};
  std::string name{};
  std::string setting{};  ///< a JSON pointer
};

/// The registered plug-ins, each with the setting that would choose it.
std::vector<StrategyChoice> registered_plugins(const Registries& registries);

/// Whether the config of one run names this plug-in, or any registered one.
bool uses_plugin(const JsonValue& config, const StrategyChoice& plugin);
bool uses_any_plugin(const JsonValue& config, const Registries& registries);

/// Adds the option that would supply it to each error about an unknown planner or strategy. A name
/// that looks misspelled gets it only in the config of a stored result (`is_stored`).
void suggest_plugin_options(std::vector<Problem>& errors, const JsonValue& config,
                            const Registries& registries, bool is_stored);

}  // namespace shardsim
