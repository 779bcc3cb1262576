#include "sim/config/value_origin.h"

#include <algorithm>
#include <tuple>

namespace shardsim {

namespace {

ValueOrigin own_origin_of(const JsonValue& value) {
  if (is_from_option(value)) return {std::max(value.source, ValueSource::command_line)};
  if (value.is_assumed && value.source == ValueSource::file) return {ValueSource::problem};
  return {value.source, value.layer};
}

void append_leaf_values(const JsonValue& value, const std::string& pointer,
                        std::vector<JsonValue::Member>& leaves) {
  if (value.members.empty()) leaves.emplace_back(pointer, value);
  for (const auto& [name, member] : value.members)
    append_leaf_values(member, pointer + "/" + escape_pointer_segment(name), leaves);
}

}  // namespace

const JsonValue& deciding_part_of(const JsonValue& value) {
  const auto rank = [](const JsonValue& v) { return std::pair{own_origin_of(v), !v.is_assumed}; };
  const JsonValue* deciding = value.members.empty() ? &value : nullptr;
  const auto consider = [&](const JsonValue& inner) {
    const JsonValue& part = deciding_part_of(inner);
    if (deciding == nullptr || rank(part) > rank(*deciding)) deciding = &part;
  };
  for (const JsonValue& element : value.elements) consider(element);
  for (const auto& member : value.members) consider(member.second);
  return *deciding;
}

ValueOrigin origin_of(const JsonValue& value) { return own_origin_of(deciding_part_of(value)); }

bool is_written_after(const JsonValue& value, const JsonValue& other) {
  const auto order = [](const JsonValue& v) {
    return std::tuple{is_from_option(v), !v.is_assumed, v.layer};
  };
  return order(value) > order(other);
}

JsonValue with_value_source(JsonValue value, ValueSource source) {
  for_each_json_value(value, [source](JsonValue& part) { part.source = source; });
  return value;
}

std::vector<JsonValue::Member> leaf_values_at(const JsonValue& config, const std::string& pointer) {
  std::vector<JsonValue::Member> leaves;
  if (const JsonValue* value = value_at(config, pointer))
    append_leaf_values(*value, pointer, leaves);
  return leaves;
}

}  // namespace shardsim
