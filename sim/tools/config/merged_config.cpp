#include "sim/tools/config/merged_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/renamed.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/idle_nulls.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/stored_origins.h"

namespace shardsim {

namespace {

bool merges_by_member(std::string_view setting, const JsonValue& value) {
  return value.is_object() && setting != kMixTarget && setting != kOperationRatesSetting &&
         setting != kMitigationListSetting && !setting.ends_with("/distribution") &&
         setting != "/workload/scan_length" && !parse_durations(value).value &&
         !parse_sizes(value).value;
}

std::string pointer_of_member(std::string_view object, const std::string& key) {
  return fmt::format("{}/{}", object, escape_pointer_segment(key));
}

void add_nested_values(const std::string& setting, const JsonValue& value, SweepValues& values) {
  if (value.members.empty() || !merges_by_member(setting, value)) {
    values.emplace_back(to_json_pointer(setting), value);
    return;
  }
  for (const auto& [key, member] : value.members)
    add_nested_values(pointer_of_member(setting, key), member, values);
}

class ConfigMerger {
 public:
  ConfigMerger(JsonValue& config, const KnownSettings& known, OverriddenValues& overridden)
      : config_(config), known_(known), overridden_(overridden) {}

  /// The parent of `setting` must be an object in the config.
  void merge(const std::string& setting, const JsonValue& value) {
    const std::string parent = setting.substr(0, setting.rfind('/'));
    if (value.is_null()) {
      take_setting_from_config(config_, setting);
    } else if (value.is_object() && (parent == "/designs" || parent == "/challenges")) {
      merge_design_or_challenge(setting, value);
    } else if (merges_by_member(setting, value)) {
      merge_object(setting, value);
    } else {
      write_long_form(config_, setting);
      record_overridden_values(config_, setting, value, overridden_,
                               [&] { set_keeping_other_members(config_, setting, value); });
    }
  }

 private:
  void merge_object(const std::string& setting, const JsonValue& value) {
    write_long_form(config_, setting);
    if (setting == kConsistencySetting) write_both_consistency_levels(config_);
    for (const auto& member : value.members)
      known_.hints().expand_shorthand_settings(config_, pointer_of_member(setting, member.first));
    JsonValue object = JsonValue::of_object_at(value);
    if (const JsonValue* inherited = value_at(config_, setting)) {
      if (value.members.empty()) return;
      object.members = inherited->members;
    }
    set_value(config_, setting, std::move(object));
    for (const auto& [key, member] : value.members) merge(pointer_of_member(setting, key), member);
  }

  /// The two configs may name one setting in different ways.
  void merge_design_or_challenge(const std::string& setting, const JsonValue& value) {
    JsonValue merged = JsonValue::of_object_at(value);
    for (const JsonValue* part : {value_at(config_, setting), &value}) {
      if (part == nullptr) continue;
      replace_setting_values(merged.members, is_within(setting, "/designs")
                                                 ? settings_of_design(*part, config_)
                                                 : settings_of_challenge(*part, config_, known_));
    }
    set_value(config_, setting, std::move(merged));
  }

  JsonValue& config_;
  const KnownSettings& known_;
  OverriddenValues& overridden_;
};

}  // namespace

void drop_uninherited_settings(JsonValue& config) {
  for (const char* setting : {"/$schema", "/name", "/question", "/answer", "/expect", "/source"})
    take_setting_from_config(config, setting);
}

JsonValue merge_extended_configs(JsonValue config, const KnownSettings& known,
                                 const ConfigErrors& errors, OverriddenValues& overridden,
                                 std::vector<Problem>& warnings) {
  std::optional<JsonValue> base = take_setting_from_config(config, "/extends");
  apply_setting_renames(config, errors.file);
  restore_stored_origins(config, errors);
  known.respell(config, "");
  if (!base) {
    warn_of_idle_nulls(config, nullptr, known, errors.file, warnings);
    return config;
  }
  if (!base->is_object()) {
    errors.add(*base, "/extends", compact_json_text(*base) + " names no config",
               R"(give one built-in scenario or path, such as "kv_store" or "base.json")");
    return config;
  }
  const auto own_file = std::make_shared<const std::string>(errors.file);
  for_each_json_value(*base, [&](JsonValue& value) {
    --value.layer;
    if (!value.file) value.file = own_file;
  });
  drop_uninherited_settings(*base);
  JsonValue merged = merge_extended_configs(std::move(*base), known, errors, overridden, warnings);
  warn_of_idle_nulls(config, &merged, known, errors.file, warnings);
  merged.copy_location_from(config);
  // The section has the defaults of the challenges; alone, it would make each run a challenge.
  if (const JsonValue* challenges = config.find("challenges"); challenges && challenges->is_null())
    take_setting_from_config(merged, "/challenge");
  ConfigMerger merger{merged, known, overridden};
  // Short names depend on the system.
  if (const JsonValue* system = config.find("system")) merger.merge("/system", *system);
  for (const auto& [key, value] : config.members) merger.merge(pointer_of_member("", key), value);
  return merged;
}

void drop_null_designs_and_challenges(JsonValue& config) {
  for (const std::string_view setting : {"/designs", "/design", "/challenges"}) {
    const JsonValue* value = value_at(config, setting);
    if (value == nullptr || !value->is_null()) continue;
    take_setting_from_config(config, setting);
    if (setting == "/challenges") take_setting_from_config(config, "/challenge");
  }
}

void replace_setting_value(SweepValues& values, const std::string& setting,
                           const JsonValue& value) {
  std::erase_if(values, [&](const auto& earlier) {
    return is_within(earlier.first, setting) && (earlier.first != setting || value.is_null());
  });
  for (auto& [pointer, earlier] : values) {
    if (pointer == setting) {
      earlier = value;
      return;
    }
    if (value.is_null() && is_within(setting, pointer))
      take_setting_from_config(earlier, setting.substr(pointer.size()));
  }
  if (!value.is_null()) values.emplace_back(setting, value);
}

void replace_setting_values(SweepValues& values, const SweepValues& changes) {
  for (const auto& [setting, value] : changes) replace_setting_value(values, setting, value);
}

SweepValues settings_of_design(const JsonValue& design, const JsonValue& config) {
  SweepValues values;
  const JsonValue* system = config.find("system");
  for (const auto& [key, value] : design.members) {
    const std::string setting =
        to_json_pointer(full_name_for_value(key, value, system == nullptr ? "" : system->text));
    if (setting == pointer_of_member("", key)) {
      add_nested_values(setting, value, values);
    } else {
      values.emplace_back(setting, value);
    }
  }
  return values;
}

SweepValues settings_of_challenge(JsonValue challenge, const JsonValue& config,
                                  const KnownSettings& known) {
  for (auto& member : challenge.members) {
    std::string in_section = pointer_of_member("/challenge", member.first);
    if (known.has(in_section)) member.first = std::move(in_section);
  }
  return settings_of_design(challenge, config);
}

std::string pointer_as_written(const JsonValue& config, const std::string& pointer) {
  if (!pointer.starts_with("/designs/") && !pointer.starts_with("/challenges/")) return pointer;
  const std::string entry = pointer.substr(0, pointer.find('/', pointer.find('/', 1) + 1));
  const JsonValue* written = value_at(config, entry);
  if (written == nullptr || entry == pointer) return pointer;
  const std::string system = config.find("system") == nullptr ? "" : config.find("system")->text;
  const auto full_name = [&](const std::string& name) {
    return to_json_pointer(full_setting_name(name, system));
  };
  const std::string inner = full_name(pointer.substr(entry.size()));
  for (const auto& [key, value] : written->members) {
    if (!value.is_array() && !value.is_object()) continue;
    const std::string own = full_name(key);
    for (const std::string& setting : {inner, "/challenge" + inner}) {
      if (setting != own && is_within(setting, own) && own != pointer_of_member("", key))
        return pointer_of_member(entry, key) + setting.substr(own.size());
    }
  }
  return pointer;
}

void drop_sections_already_on(SweepValues& values, const JsonValue& config) {
  std::erase_if(values, [&](const auto& v) {
    return v.second.is_object() && v.second.members.empty() && value_at(config, v.first) != nullptr;
  });
}

SweepValues named_objects_of(const JsonValue* all, std::string_view setting,
                             const ConfigErrors& errors) {
  if (all == nullptr) return {};
  if (!all->is_object()) {
    errors.add(*all, std::string{setting}, fmt::format("{} is not an object", json_type_name(*all)),
               R"(give names with their settings: { "NAME": { … } })");
  }
  SweepValues objects;
  for (const auto& [name, value] : all->members) {
    if (name.empty()) {
      errors.add(value, std::string{setting}, "a name is empty");
    } else if (value.is_object()) {
      objects.emplace_back(name, value);
    } else if (!value.is_null()) {
      errors.add(value, pointer_of_member(setting, name),
                 fmt::format("{} is not an object of settings {{ … }}", json_type_name(value)));
    }
  }
  return objects;
}

}  // namespace shardsim
