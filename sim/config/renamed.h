#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"

namespace shardsim {

/// A deprecated name (`before`) and its replacement (`now`). Both are JSON pointers, and the rename
/// applies to the whole subtree. A segment in angle brackets, such as <operation>, is a wildcard;
/// `now` has the same wildcards in the same order.
struct Renamed {
  std::string before;
  std::string now;
};

/// Maps a pointer with a deprecated name to its current name; returns other pointers unchanged.
std::string replace_deprecated_name(std::string pointer, std::span<const Renamed> renames);

/// The settings renamed since a release; to_json_pointer() and configs accept both names. An
/// embedding program adds its own renames before calling run_command().
std::vector<Renamed>& renamed_settings();

/// A value of a choice that has another spelling now. `setting` covers its whole subtree.
struct RenamedValue {
  std::string_view setting;
  std::string_view before;
  std::string_view now;
};
inline constexpr std::array<RenamedValue, 3> kRenamedValues{{{"/orders", "later", "async"},
                                                             {"/video", "later", "async"},
                                                             {"/table/indexes", "later", "async"}}};

/// Results keep the released spelling of respelled settings and values, in their resolved config
/// and in the names of their columns, since users' scripts read these.
std::string stored_setting_name(std::string pointer);
void apply_stored_spellings(JsonValue& resolved_config);

/// Moves each value set under a deprecated name to the current name. Throws UsageError if the
/// config sets both.
void apply_setting_renames(JsonValue& config, const std::string& file);

}  // namespace shardsim
