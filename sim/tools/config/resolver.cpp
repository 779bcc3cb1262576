#include "sim/tools/config/resolver.h"

#include <algorithm>
#include <utility>

#include "sim/config/renamed.h"
#include "sim/config/value_origin.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/idle_nulls.h"
#include "sim/tools/config/load_forms.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/config/supplied_settings.h"

namespace shardsim {

void SettingResolver::set(StatedSettings& settings, const std::string& pointer,
                          const JsonValue& value, const std::string& section_for_errors) const {
  JsonValue& config = settings.config;
  try {
    if (const std::string axis = setting_of_grid_axis(pointer); !axis.empty()) {
      for (auto& [form, values] : take_other_forms_of_grid_axis(config, axis))
        settings.overridden.push_back({form, std::move(values), axis, value});
    }
    for (const char* setting : {kNodeServiceSetting, kNodeDiskSetting, kMitigationListSetting}) {
      if (is_within(pointer, setting)) write_long_form(config, setting);
    }
    if (!is_within(pointer, kDistributionTarget))
      known_.hints().expand_shorthand_settings(config, pointer);
    write_other_operations(config, pointer, origin_of(value), config_);
    record_overridden_values(config, pointer, value, settings.overridden, [&] {
      known_.set(config, pointer, value);
      apply_setting_renames(config, config_.file);
    });
  } catch (const UsageError& e) {
    errors_.add(value, section_for_errors, e.what());
  }
}

StatedSettings SettingResolver::merge(JsonValue config, const SweepValues& options,
                                      std::vector<Problem>& warnings) {
  StatedSettings merged;
  merged.config =
      merge_extended_configs(std::move(config), known_, errors_, merged.overridden, warnings);
  for (const auto& option : options) {
    const auto& [pointer, value] = option;
    if (is_load_setting(pointer)) {
      load_options_.push_back(option);
      continue;
    }
    std::erase_if(load_options_, [&](const auto& v) { return is_within(v.first, option.first); });
    warn_of_idle_null_option(merged.config, pointer, value, warnings);
    set(merged, value.is_null() ? pointer : pointer_as_written(merged.config, pointer), value);
  }
  drop_null_designs_and_challenges(merged.config);
  return merged;
}

void SettingResolver::apply_sweep_point(StatedSettings& settings, const SweepValues& swept,
                                        const SweepValues& pins,
                                        const SweepValues& alternative) const {
  SweepValues load = load_options_;
  for (const auto& [pointer, value] : swept) {
    if (is_setting_of_challenges(pointer)) continue;
    JsonValue own = with_value_source(value, ValueSource::sweep);
    if (is_load_setting(pointer)) {
      load.emplace_back(pointer, std::move(own));
    } else {
      set(settings, pointer, own, "/sweep");
    }
  }
  for (const auto& pin : pins) {
    if (is_load_setting(pin.first) || is_setting_of_challenges(pin.first)) continue;
    set(settings, pin.first, pin.second);
    std::erase_if(load, [&](const auto& v) {
      return is_within(v.first, pin.first) && !is_from_option(v.second);
    });
  }
  std::ranges::stable_sort(load, {}, [](const auto& v) { return origin_of(v.second); });
  for (const auto& [pointer, value] : load)
    set(settings, pointer, value, value.source == ValueSource::sweep ? "/sweep" : "");
  for (const auto& [pointer, value] : alternative)
    set(settings, pointer, with_value_source(value, ValueSource::sweep), "/sweep");
}

void SettingResolver::apply_trial(StatedSettings& settings, const SweepValues& trial) const {
  for (auto [pointer, value] : trial) {
    if (pointer == kRateTarget) value = rate_before_factor(value, settings.config);
    set(settings, pointer, with_value_source(std::move(value), ValueSource::search));
  }
}

void SettingResolver::apply_challenge(StatedSettings& settings,
                                      const NamedChallenge& challenge) const {
  SweepValues changes = challenge.changes;
  std::ranges::stable_sort(changes, {}, [](const auto& v) { return is_load_setting(v.first); });
  for (auto& [setting, change] : changes) {
    known_.respell(change, setting);
    scale_rate_with_devices(settings.config, setting, change, config_);
    const JsonValue value = value_after_change(settings.config, setting, change);
    const std::size_t earlier = settings.overridden.size();
    set(settings, setting, with_value_source(value, ValueSource::challenge));
    const bool includes_earlier_value = compact_json_text(value) != compact_json_text(change);
    if (includes_earlier_value) settings.overridden.resize(earlier);
  }
}

JsonValue SettingResolver::expand(StatedSettings& settings) const {
  JsonValue expanded = settings.config;
  yield_to_supplied_settings(expanded, config_, settings.overridden);
  for (const std::string& lost :
       expand_shorthands(expanded, config_, errors_.list, settings.overridden))
    take_setting_from_config(settings.config, lost);
  if (value_at(settings.config, kDataSizeSetting) == nullptr)
    take_setting_from_config(settings.config, kDataSizeReplicasSetting);
  return expanded;
}

}  // namespace shardsim
