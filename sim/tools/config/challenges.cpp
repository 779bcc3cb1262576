#include "sim/tools/config/challenges.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

namespace {

constexpr const char* kStoredChallengeChanges = "/challenge/changes";

/// Why a challenge cannot set a setting; empty if it can.
std::string why_no_challenge_sets(const std::string& setting, const SettingRoles& roles) {
  if (setting == kPointName || setting == kChallengeName) return "its key is its name";
  if (setting == "/challenge") return R"(give its members, such as "window")";
  if (setting == "/duration" || setting == "/warmup")
    return R"(its "at", "adapt" and "window" decide the length of the run)";
  if (setting == "/accept" || is_within(setting, "/challenge") || roles.is_condition(setting))
    return {};
  return "it changes only the workload, events and faults; set this in the config or in a design";
}

}  // namespace

std::vector<NamedChallenge> read_challenges(const JsonValue& challenges, const JsonValue& config,
                                            const KnownSettings& known, const SettingRoles& roles,
                                            const ConfigErrors& errors) {
  if (const JsonValue* system = config.find("system"); system && system->text == kLab.name)
    errors.add(challenges, "/challenges", "a study of the lab has no requests or events",
               "remove them");
  if (const JsonValue* name = value_at(config, kChallengeName)) {
    errors.add(*name, std::string{kChallengeName}, "each of /challenges has its own name",
               "--challenge selects one");
  }
  std::vector<NamedChallenge> all{{.name = std::string{kNormalChallenge}}};
  for (const auto& [name, object] : named_objects_of(&challenges, "/challenges", errors)) {
    NamedChallenge& challenge = name == all[0].name ? all[0] : all.emplace_back();
    challenge.name = name;
    const std::string at = "/challenges/" + escape_pointer_segment(name);
    SweepValues values;
    replace_setting_values(values, settings_of_challenge(object, config, known));
    drop_sections_already_on(values, config);
    challenge.strength = take_declared_strength(values, at, errors);
    for (const auto& [setting, value] : values) {
      if (!known.check(setting, value, at, errors)) continue;
      if (std::string why = why_no_challenge_sets(setting, roles); !why.empty()) {
        errors.add(value, at, "a challenge cannot set " + setting, std::move(why));
        continue;
      }
      (is_within(setting, "/challenge") ? challenge.section : challenge.changes)
          .emplace_back(setting, value);
    }
  }
  return all;
}

JsonValue value_after_change(const JsonValue& config, const std::string& setting,
                             JsonValue change) {
  const JsonValue* own = value_at(config, setting);
  if (own != nullptr && setting == kRateFactorSetting && own->is_number() && change.is_number())
    change.text = fmt::format("{}", own->number() * change.number());
  // The steps of a rate are one value.
  if (own == nullptr || !change.is_array() || setting == kRateTarget) return change;
  if (!own->is_array()) return *own;  // the reader reports it
  change.elements.insert(change.elements.begin(), own->elements.begin(), own->elements.end());
  return change;
}

void write_challenge_section(JsonValue& config, const NamedChallenge& challenge,
                             const JsonValue* slo) {
  const JsonValue* section = config.find("challenge");
  if (section != nullptr && !section->is_object()) return;  // the reader reports it
  SweepValues values = challenge.section;
  if (slo != nullptr) {
    JsonValue bounds = *slo;
    if (slo->is_string()) bounds = {.kind = JsonValue::Kind::array, .elements = {*slo}};
    bounds.copy_location_from(*slo);
    values.emplace(values.begin(), "/challenge/slo", std::move(bounds));
  }
  for (const auto& [setting, value] : values) {
    const JsonValue* own = value_at(config, setting);
    if (own == nullptr || !is_from_option(*own) || own->is_array())
      set_value(config, setting, value_after_change(config, setting, value));
  }
  if (!challenge.name.empty())
    set_value(config, kChallengeName, JsonValue::of_string(challenge.name));
}

void keep_normal_history(JsonValue& changed, const JsonValue& normal) {
  constexpr const char* kNormalWorkload = "/workload/history/normal";
  const auto differs = [&](const char* setting) {
    const auto text_in = [&](const JsonValue& config) {
      const JsonValue* value = value_at(config, setting);
      return value == nullptr ? "" : compact_json_text(*value);
    };
    return text_in(changed) != text_in(normal);
  };
  if (std::ranges::none_of(std::array{"/workload/arrivals", kMixTarget, kDistributionTarget},
                           differs) ||
      value_at(changed, "/workload/trace") != nullptr ||
      value_at(changed, kNormalWorkload) != nullptr)
    return;
  const JsonValue* section = normal.find("workload");
  JsonValue lasting = section != nullptr ? *section : JsonValue::of_object();
  for (const char* setting : {"/extra", "/keys/flash", "/history"})
    take_setting_from_config(lasting, setting);
  set_origin(lasting, "");
  set_value(changed, kNormalWorkload, std::move(lasting));
}

void store_challenge_changes(JsonValue& given, const NamedChallenge& challenge) {
  if (value_at(given, kChallengeName) == nullptr) return;
  JsonValue changes{.kind = JsonValue::Kind::object, .members = challenge.changes};
  set_origin(changes, "");
  set_value(given, kStoredChallengeChanges, std::move(changes));
}

std::optional<NamedChallenge> take_stored_challenge(JsonValue& config) {
  std::optional<JsonValue> changes = take_setting_from_config(config, kStoredChallengeChanges);
  if (!changes) return {};
  return NamedChallenge{.changes = std::move(changes->members)};
}

}  // namespace shardsim
