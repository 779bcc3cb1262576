#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/scenario/registries.h"
#include "sim/tools/results/sweep_points.h"

// Short names of common settings, for --set and --over. The table is fixed, so that a new setting
// cannot change the meaning of a command line.

namespace shardsim {

struct ShortSettingName {
  std::string_view name;
  std::string_view setting;
  /// The system in which the name has this meaning. A name's first entry serves all other systems.
  std::string_view system{};
  bool has_members{};  ///< NAME.MEMBER is a short name too
};

std::span<const ShortSettingName> short_setting_names();

/// The members of a config's root, such as "seed" and "sweep". This takes milliseconds.
std::vector<std::string> top_level_names(const Registries& registries);

/// The JSON pointer that a short name stands for in a system; any other name stays as it is.
std::string full_setting_name(const std::string& name, std::string_view system);
/// The same for a name with its value: `clients` is also a section, which an object sets.
std::string full_name_for_value(const std::string& name, const JsonValue& value,
                                std::string_view system);

/// `overrides` without short names, for the system that they or `config` choose. Throws UsageError
/// if two names sweep one setting. `strengths` are the names that its challenges declare. A setting
/// in the system's own section needs no prefix.
ConfigOverrides with_full_setting_names(ConfigOverrides overrides, const JsonValue& config,
                                        const Registries& registries,
                                        std::span<const std::string> strengths);

/// The setting of an axis of the sweep's grid, given its pointer; empty for any other pointer.
std::string setting_of_grid_axis(std::string_view pointer);

}  // namespace shardsim
