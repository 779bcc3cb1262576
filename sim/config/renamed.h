#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"

namespace shardsim {

/// A name that users may still write, and the name that replaced it. Both are JSON pointers, and
/// everything below `before` is renamed with it. A step in angle brackets, such as <operation>,
/// stands for any step; `now` has the same ones in the same order.
struct Renamed {
  std::string before;
  std::string now;
};

/// Replaces an earlier name in the pointer by the present one; other pointers stay as they are.
std::string with_current_name(std::string pointer, std::span<const Renamed> names);

/// The settings that were renamed since a release: as_pointer() and configs know them by both
/// names. An outside program that renames a setting of its own system adds it before run_command().
std::vector<Renamed>& renamed_settings();

/// Moves each value that a config has under an earlier name to the present one. Throws UsageError
/// where the config has both.
void apply_setting_renames(JsonValue& config, const std::string& file);

// Compatibility aliases.
inline constexpr auto& with_present_name = with_current_name;
inline constexpr auto& use_present_names = apply_setting_renames;

}  // namespace shardsim
