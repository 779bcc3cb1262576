#include "sim/tools/output/stated_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/value_origin.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/supplied_settings.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_labels.h"

namespace shardsim {

namespace {

/// The listed settings besides those with short names.
constexpr std::array kFurtherListedSettings{"data_size",
                                            "consistency",
                                            "store.replication.read_quorum",
                                            "store.replication.write_quorum",
                                            "workload.preset",
                                            "workload.profile",

                                            "store.rebalance.receive_throttle",
                                            "cluster.failure_detection"};

/// Devices and rates still give the key count and the mix under another rate.
bool is_still_partly_in_effect(const OverriddenValue& lost) {
  return lost.target == kRateTarget || lost.target == kMixTarget ||
         is_within(lost.winning_setting, kOperationRatesSetting);
}

/// The first point's settings, without the values that others replace.
JsonValue settings_in_effect(const ConfigFile& config) {
  StatedSettings settings = config.resolution->first;
  yield_to_supplied_settings(settings.config, config, settings.overridden);
  for (const OverriddenValue& lost : settings.overridden) {
    const bool is_shorthand =
        std::ranges::any_of(shorthands_for(lost.target),
                            [&](const std::string& form) { return is_within(lost.setting, form); });
    if (lost.target.empty() ? lost.is_against_precedence
                            : is_shorthand && !is_still_partly_in_effect(lost))
      take_setting_from_config(settings.config, lost.setting);
  }
  for (const Problem& unused : config.without_effect) {
    if (is_within(unused.setting, "/workload") &&
        value_at(settings.config, "/workload/trace") != nullptr)
      take_setting_from_config(settings.config, unused.setting);
  }
  return std::move(settings.config);
}

/// Leaves one form of the load: the total, unless the user has given an operation's rate.
void simplify_load(JsonValue& settings, bool is_rate_swept) {
  take_setting_from_config(settings, kMixTarget);  // the header shows its percentages
  const JsonValue* rates = value_at(settings, kOperationRatesSetting);
  if (rates == nullptr) return;
  if (value_at(settings, kRateTarget) == nullptr && !is_rate_swept) {
    if (!deciding_part_of(*rates).is_assumed) return;
    Rate total{0};
    for (const auto& [name, rate] : rates->members)
      total.per_second += parse_rate(rate).value.value_or(Rate{0}).per_second;
    const JsonValue rate = with_source_location_of(JsonValue::of_string(text_of(total)), *rates);
    if (value_at(settings, "/workload/arrivals") == nullptr) set_value(settings, kRateTarget, rate);
  }
  take_setting_from_config(settings, kOperationRatesSetting);
}

/// Takes the setting out of `settings`, so that no other name lists it again.
void list_values_named(const std::string& name, JsonValue& settings,
                       const std::function<bool(std::string_view)>& is_swept,
                       StatedValues& values) {
  const JsonValue* system = settings.find("system");
  const std::string setting =
      to_json_pointer(full_setting_name(name, system == nullptr ? "" : system->text));
  for (const auto& [pointer, value] : leaf_values_at(settings, setting)) {
    if (value.text.empty() || value.text == kSameAsThrottle || is_swept(pointer)) continue;
    std::string member = pointer.substr(setting.size());
    std::ranges::replace(member, '/', '.');
    const bool is_computed =
        value.is_assumed && value.is_number() && setting == kOperationRatesSetting;
    append_unique(value.is_assumed ? values.assumed : values.given,
                  fmt::format("{}{}={}", name, member,
                              is_computed ? fmt::format("{:.7g}", value.number()) : value.text));
  }
  take_setting_from_config(settings, setting);
}

/// Leaves out lists and top-level settings: the title has the events, the system and the product.
void list_other_options(const JsonValue& settings,
                        const std::function<bool(std::string_view)>& is_swept,
                        StatedValues& values) {
  for (const auto& [pointer, value] : leaf_values_at(settings)) {
    if (!is_from_option(value) || value.is_assumed || value.text.empty() || is_swept(pointer) ||
        pointer.rfind('/') == 0)
      continue;
    std::string name = pointer.substr(1);
    std::ranges::replace(name, '/', '.');
    values.given.push_back(name + "=" + value.text);
  }
}

}  // namespace

bool is_shown_in_title(std::string_view assignment) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"nodes", "cores", "replicas", "rate", "consistency.reads", "consistency.writes"});
  return std::ranges::contains(kNames, assignment.substr(0, assignment.find('=')));
}

StatedValues stated_values_of(const ConfigFile& config,
                              const std::function<bool(std::string_view)>& is_swept) {
  StatedValues values;
  if (!config.resolution) return values;
  JsonValue settings = settings_in_effect(config);
  values.has_given_mix = names_workload_preset(settings) &&
                         value_at(settings, kMixTarget) == nullptr &&
                         value_at(settings, kOperationRatesSetting) == nullptr;
  const bool lists_each_rate = !config.challenges.empty() &&
                               value_at(settings, kRateTarget) == nullptr && !is_swept(kRateTarget);
  for (const char* form : {kMixTarget, kOperationRatesSetting}) {
    const JsonValue* mix = value_at(settings, form);
    if (mix == nullptr) continue;
    // A mix with inherited rates counts as assumed, unless only the mix shows the user's rates.
    if (lists_each_rate && std::string_view{form} == kOperationRatesSetting &&
        std::ranges::any_of(mix->members, [](const auto& m) { return m.second.is_assumed; }))
      continue;
    values.has_given_mix |= !deciding_part_of(*mix).is_assumed;
    values.has_mix_from_option |= is_from_option(deciding_part_of(*mix));
  }
  if (const JsonValue* shards = value_at(settings, kShardCountSetting))
    values.shards = shards->text;
  if (config.challenges.empty()) return values;
  values.rate_replaces_devices =
      value_at(settings, kDevicesSetting) != nullptr && value_at(settings, kRateTarget) != nullptr;
  simplify_load(settings, is_swept(kRateTarget));
  if (const JsonValue* disk = value_at(settings, "/cluster/node/disk");
      disk != nullptr && disk->is_string()) {
    const JsonValue size = *disk;
    take_setting_from_config(settings, "/cluster/node/disk");
    set_value(settings, "/cluster/node/disk/size", size);
  }
  for (const ShortSettingName& entry : short_setting_names())
    list_values_named(std::string{entry.name}, settings, is_swept, values);
  for (const char* name : kFurtherListedSettings)
    list_values_named(name, settings, is_swept, values);
  if (const std::string file{traits_of_system(config.first->system().name).data_file};
      !file.empty())
    list_values_named(dotted_name(file + "/file"), settings, is_swept, values);
  list_other_options(settings, is_swept, values);
  return values;
}

}  // namespace shardsim
