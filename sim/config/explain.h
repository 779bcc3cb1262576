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
  std::string pointer;        ///< "/store/placement/virtual_nodes"; "#" stands for a list's index
  std::string type;           ///< "duration", "whole number", "one of ring, jump" …
  std::string default_value;  ///< the default as JSON; empty if the setting has none
  /// The allowed values in words, such as "1 to 65536"; empty if any is allowed.
  std::string range;
  std::string meaning;
  std::vector<std::pair<std::string, std::string>>
      options{};  ///< the words that the setting takes, with their meanings
};

/// Lists every setting that `describe` names. Where one of several alternatives can be chosen, such
/// as a distribution, the settings of each stand below its name:
/// "/keys/distribution/zipf/exponent". If the config names the choice under a key of its own, they
/// stand beside that key: "/placement/virtual_nodes".
std::vector<FieldRow> field_rows(const Fields::Describe& describe);

/// The JSON pointers of all settings that `describe` names, each of them once.
std::vector<std::string> all_pointers(const Fields::Describe& describe);

/// True where `pointer`, a place in a config, is the setting `known`, or contains it, or lies
/// within it. `known` is one of all_pointers(), so "/events/0/at" matches "/events/#/at".
bool pointer_matches(std::string_view known, std::string_view pointer);

/// The complete config: every setting with the value that the described structs have now, and with
/// its unit. A reader of this config gets the same values again.
JsonValue resolved(const Fields::Describe& describe);

}  // namespace shardsim
