#pragma once

#include <span>
#include <string>

#include "sim/config/json_value.h"

namespace shardsim {

/// An alias or a removed name (`before`), and its target (`now`). Both are JSON pointers, and the
/// rename applies to the whole subtree. A segment in angle brackets, such as <operation>, is a
/// wildcard; `now` has the same wildcards in the same order.
struct Renamed {
  std::string before;
  std::string now;
};

/// Maps a pointer with one of these names to its target; returns other pointers unchanged.
std::string replace_deprecated_name(std::string pointer, std::span<const Renamed> renames);

/// The aliases of settings; to_json_pointer() and configs accept both names.
std::span<const Renamed> renamed_settings();

/// Moves each value set under an alias to its target. Throws UsageError if the
/// config sets both.
void apply_setting_renames(JsonValue& config, const std::string& file);

}  // namespace shardsim
