#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"

namespace shardsim {

/// The sources of a setting's value, in ascending precedence.
enum class ValueSource : std::int8_t {
  problem = -2,  ///< an assumption of a built-in design problem
  supplied,      ///< by a product, preset, profile, trace or data file
  file,
  sweep,  ///< or a design
  command_line,
  search,  ///< the load or cluster size of a trial
  challenge
};

/// Of two values for one quantity, that with the greater origin wins.
struct ValueOrigin {
  ValueSource source{};
  int layer{};  ///< see JsonValue::layer
  auto operator<=>(const ValueOrigin&) const = default;
};

/// The part of a value with the greatest origin. An object with members only holds its parts.
const JsonValue& deciding_part_of(const JsonValue& value);
ValueOrigin origin_of(const JsonValue& value);

// Where a value was written, which may differ from its source: an option can change a challenge.

inline bool is_from_option(const JsonValue& value) { return !value.origin.empty(); }
/// Whether it is from a built-in problem or an extended config.
inline bool is_inherited(const JsonValue& value) {
  return !is_from_option(value) && (value.is_assumed || value.layer < 0);
}
/// Whether `value` was written on top of `other`: a config on what it extends, an option on both.
bool is_written_after(const JsonValue& value, const JsonValue& other);

/// Calls `visit` for `value` and everything inside it.
void for_each_json_value(JsonValue& value, const auto& visit) {
  visit(value);
  for (JsonValue& element : value.elements) for_each_json_value(element, visit);
  for (auto& member : value.members) for_each_json_value(member.second, visit);
}

JsonValue with_value_source(JsonValue value, ValueSource source);

/// The values at or below `pointer` that have no members, by their pointers. A list is one value.
std::vector<JsonValue::Member> leaf_values_at(const JsonValue& config,
                                              const std::string& pointer = {});

}  // namespace shardsim
