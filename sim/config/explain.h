#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/fields.h"
#include "sim/config/json_value.h"

namespace shardsim {

/// A setting as `explain` and the docs show it.
struct FieldRow {
  std::string pointer;        ///< "/store/placement/virtual_nodes"; "#" is any list index
  std::string type;           ///< "duration", "whole number", "one of ring, jump" …
  std::string default_value;  ///< the default as JSON; empty if the setting has none
  /// The allowed range as text, such as "1 to 65536"; empty if unrestricted.
  std::string range;
  std::string meaning;
  /// Allowed enum values, each with its description.
  std::vector<std::pair<std::string, std::string>> options{};
  std::string alternative{};  ///< in a Fields::families() list: the kind of entry that has it
  Bytes min_plausible{};      ///< see Fields::plausible_from()
};

/// Lists every setting that `describe` declares. Settings of a Fields::keyed_family() are nested
/// under the alternative's name ("/keys/distribution/zipf/exponent"). Those of a Fields::family()
/// are siblings of the tag key ("/placement/virtual_nodes").
std::vector<FieldRow> list_all_settings(const Fields::Describe& describe);

/// The JSON pointers of all settings that `describe` declares, without duplicates.
std::vector<std::string> all_setting_pointers(const Fields::Describe& describe);

/// Whether `pointer` addresses the setting `setting_pointer` or one of its ancestors.
/// `setting_pointer` is one of all_setting_pointers(), where "#" matches any index: "/events/0/at"
/// matches "/events/#/at".
bool pointer_matches(std::string_view setting_pointer, std::string_view pointer);

/// The resolved config: every setting with its current value and unit. Parsing the result
/// reproduces the same values.
JsonValue resolved_config_json(const Fields::Describe& describe);

}  // namespace shardsim
