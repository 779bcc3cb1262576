#include "sim/tools/results/selection.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/json_value.h"
#include "sim/config/parse_double.h"

namespace shardsim {

namespace {

std::string setting_name(std::string_view pointer) {
  if (pointer == kChallengeName) return "challenge";
  return std::string{pointer.substr(pointer.rfind('/') + 1)};
}

std::string json_value_text(const JsonValue& value) {
  if (!value.is_array() && !value.is_object()) return value.text;
  std::string text;
  for (const JsonValue& v : value.elements)
    text += (text.empty() ? "" : " + ") + json_value_text(v);
  for (const auto& [name, member] : value.members) {
    // A first member such as "kind": "front_cache" is clear without its name.
    const bool kind = text.empty() && member.is_string();
    text += (text.empty() ? "" : ", ") + (kind ? "" : name + " ") + json_value_text(member);
  }
  std::ranges::replace(text, '_', ' ');
  return text.empty() && value.is_array() ? "none" : text;
}

}  // namespace

const std::string* selected_value(const Selection& selection, std::string_view setting_pointer) {
  const auto found = std::ranges::find(selection, setting_pointer, &Selection::value_type::first);
  return found == selection.end() ? nullptr : &found->second;
}

bool same_value(std::string_view json_a, std::string_view json_b) {
  if (json_a == json_b) return true;
  const std::optional<double> number = text_as_number<double>(json_a);
  return number && number == text_as_number<double>(json_b);
}

bool selection_matches_sweep_point(const Selection& selection, const Selection& point_values) {
  return std::ranges::all_of(selection, [&](const auto& wanted) {
    const std::string* value = selected_value(point_values, wanted.first);
    return value != nullptr && same_value(*value, wanted.second);
  });
}

nlohmann::ordered_json selection_json(const Selection& selection) {
  nlohmann::ordered_json values = nlohmann::ordered_json::object();
  for (const auto& [setting, value] : selection) {
    values[setting] = nlohmann::ordered_json::parse(value, nullptr, false);
  }
  return values;
}

std::string join_with_commas(const std::vector<std::string>& items) {
  return fmt::format("{}", fmt::join(items, ", "));
}

std::string join_with_and(const std::vector<std::string>& items) {
  if (items.size() < 2) return join_with_commas(items);
  return fmt::format("{} and {}", fmt::join(items.begin(), items.end() - 1, ", "), items.back());
}

std::string value_text(std::string_view json) {
  if (json.starts_with('"') && json.find('\\') != json.npos) return parse_json(json, "value").text;
  if (json.size() >= 2 && json.front() == '"') return std::string{json.substr(1, json.size() - 2)};
  const bool composed = json.starts_with('[') || json.starts_with('{');
  return composed ? json_value_text(parse_json(json, "value")) : std::string{json};
}

std::string setting_value_label(std::string_view setting, std::string_view json) {
  if (!json.starts_with('[') || setting.ends_with("/mitigations")) return value_text(json);
  std::string names;
  for (const JsonValue& item : parse_json(json, "value").elements) {
    if (!item.is_string()) return value_text(json);
    names += (names.empty() ? "" : " + ") + item.text;
  }
  return names.empty() ? "none" : names;
}

std::string selection_text(const Selection& selection) {
  if (const std::string* name = selected_value(selection, kPointName)) return value_text(*name);
  std::string text;
  for (const auto& [pointer, value] : selection) {
    if (!text.empty()) text += ", ";
    const bool word = value.size() > 1 && value[0] == '"' && !(value[1] >= '0' && value[1] <= '9');
    if (!word) text += setting_name(pointer) + " ";
    text += setting_value_label(pointer, value);
  }
  return text;
}

std::string prefix_label_with_preposition(const std::string& sweep_point_label) {
  return sweep_point_label.starts_with("at ") ? sweep_point_label : "with " + sweep_point_label;
}

std::string full_selection_text(const Selection& selection) {
  std::string text;
  for (const auto& [pointer, value] : selection) {
    text += (text.empty() ? "" : ", ") + setting_name(pointer) + " " +
            setting_value_label(pointer, value);
  }
  return text;
}

}  // namespace shardsim
