#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"

// Builds and formats the configs that `fit` writes, which people read and edit.

namespace shardsim {

using JsonMembers = std::vector<JsonValue::Member>;

/// An object of the members that are not null.
JsonValue json_object(JsonMembers members);
JsonValue json_list(std::vector<JsonValue> elements = {});
JsonValue json_string(std::string text);
JsonValue json_names(const std::vector<std::string>& names);
JsonValue json_number(double number);
JsonValue with_comment(JsonValue value, std::string comment);

double round_significant(double number, int digits);

/// JSON with comments. A value takes one line if it fits 100 columns and has no comment inside.
std::string format_config(const JsonValue& config);

}  // namespace shardsim
