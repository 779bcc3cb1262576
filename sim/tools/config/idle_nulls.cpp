#include "sim/tools/config/idle_nulls.h"

#include <algorithm>
#include <utility>

#include "sim/config/value_origin.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/point_selection.h"

namespace shardsim {

namespace {

Problem idle_null_warning(const std::string& setting, const std::string& why, std::string place) {
  return {Problem::Kind::warning, setting, "null removes nothing: " + why, "", std::move(place)};
}

/// Empty unless `pointer` names a design or a challenge that `config` lacks.
std::string unknown_entry_text(const JsonValue& config, const std::string& pointer) {
  const std::string list = pointer.substr(0, pointer.rfind('/'));
  if ((list != "/designs" && list != "/challenges") || value_at(config, pointer) != nullptr)
    return {};
  std::vector<std::string> names;
  if (const JsonValue* entries = value_at(config, list)) {
    for (const auto& entry : entries->members) names.push_back(entry.first);
  }
  return unknown_selection_text(
      list == "/designs" ? "design" : "challenge",
      JsonValue::of_string(unescape_pointer_segment(pointer.substr(list.size() + 1))), names);
}

/// The nulls of the design or challenge at `entry` that its inherited version has no value for.
SweepValues idle_nulls_of_entry(const JsonValue& config, const JsonValue* base,
                                const std::string& entry, const KnownSettings& known) {
  const auto members_in = [&](const JsonValue* whole) {
    const JsonValue* object = whole == nullptr ? nullptr : value_at(*whole, entry);
    if (object == nullptr) return SweepValues{};
    return is_within(entry, "/designs") ? settings_of_design(*object, config)
                                        : settings_of_challenge(*object, config, known);
  };
  SweepValues own = members_in(&config);
  const SweepValues inherited = members_in(base);
  std::erase_if(own, [&](const auto& v) {
    return !v.second.is_null() || std::ranges::any_of(inherited, [&](const auto& other) {
      return settings_overlap(v.first, other.first);
    });
  });
  return own;
}

void warn_of_idle_nulls_in_entries(const JsonValue& config, const JsonValue* base,
                                   const std::string& list, const KnownSettings& known,
                                   const std::string& file, std::vector<Problem>& warnings) {
  const JsonValue* entries = value_at(config, list);
  if (entries == nullptr) return;
  for (const auto& member : entries->members) {
    const std::string entry = list + "/" + escape_pointer_segment(member.first);
    for (const auto& [setting, null] : idle_nulls_of_entry(config, base, entry, known)) {
      std::string why;
      if (!known.has(setting)) {
        why = "there is no setting " + setting + known.hint(setting);
      } else if (value_at(config, setting) != nullptr ||
                 (base != nullptr && value_at(*base, setting) != nullptr)) {
        why = "the config's " + setting + " still applies; give the value that you want here";
      }
      if (!why.empty())
        warnings.push_back(idle_null_warning(entry, why, value_origin_text(null, file)));
    }
  }
}

}  // namespace

void warn_of_idle_nulls(const JsonValue& config, const JsonValue* base, const KnownSettings& known,
                        const std::string& file, std::vector<Problem>& warnings) {
  for (const char* list : {"/designs", "/challenges"})
    warn_of_idle_nulls_in_entries(config, base, list, known, file, warnings);
  if (base == nullptr) return;
  for (const auto& [pointer, value] : leaf_values_at(config)) {
    if (!value.is_null() || value_at(*base, pointer) != nullptr) continue;
    const std::string section = pointer.substr(1, pointer.find('/', 1) - 1);
    std::string why = unknown_entry_text(*base, pointer);
    if (!std::ranges::contains(names_of_fields<TopSettings>(), section) && !known.has(pointer))
      why = "there is no such setting" + known.hint(pointer);
    if (!why.empty())
      warnings.push_back(idle_null_warning(pointer, why, value_origin_text(value, file)));
  }
}

void warn_of_idle_null_option(const JsonValue& config, const std::string& pointer,
                              const JsonValue& value, std::vector<Problem>& warnings) {
  if (!value.is_null()) return;
  if (const std::string why = unknown_entry_text(config, pointer); !why.empty())
    warnings.push_back(idle_null_warning(pointer, why, value.origin));
}

}  // namespace shardsim
