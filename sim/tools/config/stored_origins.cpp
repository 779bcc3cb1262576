#include "sim/tools/config/stored_origins.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/config/value_origin.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

/// Appends a group of pointers. The rate follows alone, since it scales the rates beside it.
void append_precedence_group(std::vector<JsonValue> pointers, std::vector<JsonValue>& groups) {
  const bool has_rate =
      std::erase_if(pointers, [](const JsonValue& p) { return p.text == kRateTarget; }) > 0;
  if (!pointers.empty()) groups.push_back(JsonValue::of_array(std::move(pointers)));
  if (has_rate) groups.push_back(JsonValue::of_array({JsonValue::of_string(kRateTarget)}));
}

JsonValue origins_object(std::vector<JsonValue> assumed, std::vector<JsonValue> groups) {
  JsonValue origins = JsonValue::of_object();
  if (!assumed.empty())
    origins.members.emplace_back("assumed", JsonValue::of_array(std::move(assumed)));
  if (!groups.empty())
    origins.members.emplace_back("precedence", JsonValue::of_array(std::move(groups)));
  return origins;
}

bool is_list_of_pointers(const JsonValue& list) {
  return list.is_array() && std::ranges::all_of(list.elements, [](const JsonValue& p) {
           return p.is_string() && (p.text.empty() || p.text.starts_with('/'));
         });
}

void for_each_listed_value(JsonValue& config, const JsonValue& pointers, const auto& visit) {
  for (const JsonValue& pointer : pointers.elements) {
    if (const JsonValue* value = value_at(config, pointer.text))
      for_each_json_value(const_cast<JsonValue&>(*value), visit);
  }
}

}  // namespace

void mark_all_settings_as_assumed(JsonValue& config) {
  set_value(config, kOriginsSetting, origins_object({JsonValue::of_string("")}, {}));
}

void mark_setting_as_stated(JsonValue& config, std::string_view setting) {
  JsonValue* assumed = config.find("origins")->find("assumed");
  if (assumed == nullptr) return;
  std::erase_if(assumed->elements,
                [&](const JsonValue& p) { return settings_overlap(p.text, setting); });
}

JsonValue origins_to_store(const JsonValue& config) {
  std::vector<JsonValue> assumed;
  std::map<ValueOrigin, std::vector<JsonValue>> by_origin;
  for (const auto& [pointer, value] : leaf_values_at(config)) {
    if (pointer == kPointName || is_within(pointer, "/challenge")) continue;
    if (deciding_part_of(value).is_assumed) assumed.push_back(JsonValue::of_string(pointer));
    by_origin[origin_of(value)].push_back(JsonValue::of_string(pointer));
  }
  by_origin.erase({ValueSource::problem});
  if (!by_origin.empty() && by_origin.begin()->first.source == ValueSource::file)
    by_origin.erase(by_origin.begin());
  std::vector<JsonValue> groups;
  for (auto& [origin, pointers] : by_origin) append_precedence_group(std::move(pointers), groups);
  return origins_object(std::move(assumed), std::move(groups));
}

void restore_stored_origins(JsonValue& config, const ConfigErrors& errors) {
  const std::optional<JsonValue> origins = take_setting_from_config(config, kOriginsSetting);
  if (!origins) return;
  bool is_valid = origins->is_object();
  for (const auto& [name, list] : origins->members) {
    if (name == "assumed" && is_list_of_pointers(list)) {
      for_each_listed_value(config, list, [](JsonValue& value) { value.is_assumed = true; });
    } else if (name == "precedence" && list.is_array() &&
               std::ranges::all_of(list.elements, is_list_of_pointers)) {
      int layer = -static_cast<int>(list.elements.size());
      for (const JsonValue& group : list.elements) {
        for_each_listed_value(config, group, [layer](JsonValue& value) {
          value.source = ValueSource::sweep;
          value.layer = layer;
        });
        ++layer;
      }
    } else {
      is_valid = false;
    }
  }
  if (!is_valid) errors.add(*origins, kOriginsSetting, "is not as shardsim writes it", "remove it");
}

}  // namespace shardsim
