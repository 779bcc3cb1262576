#include "sim/tools/config/load_forms.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <initializer_list>
#include <optional>
#include <utility>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/supplied_settings.h"

namespace shardsim {

namespace {

struct ResolvedLoad {
  JsonValue mix{};
  std::optional<Rate> rate{};  ///< before `rate_factor`; nullopt unless it is constant
};

ResolvedLoad resolved_load_of(JsonValue config, const ConfigFile& source) {
  take_setting_from_config(config, kRateFactorSetting);
  std::vector<Problem> errors;  // the expansion of each point reports these
  OverriddenValues overridden;
  expand_shorthands(config, source, errors, overridden);
  const ExpandingPoint point{config, config, source, errors, overridden};
  return {point.resolved(kMixTarget), parse_rate(point.resolved(kRateTarget)).value};
}

/// An unset setting gives nullopt, which compares lower than every origin.
std::optional<ValueOrigin> origin_of_setting(const JsonValue& config, std::string_view setting) {
  const JsonValue* value = value_at(config, setting);
  return value == nullptr ? std::nullopt : std::optional{origin_of(*value)};
}

/// Values that nobody has stated, with the precedence of the operation that keeps them.
JsonValue as_kept_values(JsonValue values, ValueOrigin origin) {
  return with_source_location_of(
      std::move(values), {.layer = origin.layer, .source = origin.source, .is_assumed = true});
}

void write_other_shares(JsonValue& config, ValueOrigin origin, const ConfigFile& source) {
  const auto rates = origin_of_setting(config, kOperationRatesSetting);
  const auto mix = origin_of_setting(config, kMixTarget);
  if (rates ? mix >= rates : mix || !names_workload_preset(config)) return;
  if (JsonValue shares = resolved_load_of(config, source).mix; shares.is_object())
    set_value(config, kMixTarget, as_kept_values(std::move(shares), origin));
}

void write_other_rates(JsonValue& config, std::string_view pointer, ValueOrigin origin,
                       const ConfigFile& source) {
  const auto rates = origin_of_setting(config, kOperationRatesSetting);
  const auto total = origin_of_setting(config, kRateTarget);
  const auto mix = origin_of_setting(config, kMixTarget);
  const bool rates_decide = rates >= total && rates >= mix;
  // The expansion settles other forms from the same source.
  if (rates && (rates_decide || total >= origin || mix >= origin)) return;
  auto [members, rate] = resolved_load_of(config, source);
  if (!members.is_object()) return;
  if (!rate) {
    throw UsageError(
        fmt::format("{}: the other operations have no constant rate to keep; give all rates in {}",
                    pointer, kOperationRatesSetting));
  }
  double shares = 0;
  for (const auto& [name, share] : members.members) shares += share.number();
  if (shares == 0) return;
  for (auto& [name, share] : members.members)
    share.text = fmt::format("{}", rate->per_second * share.number() / shares);
  const auto devices = origin_of_setting(config, kDevicesSetting);
  if (devices > total || devices >= origin) take_setting_from_config(members, "/write");
  if (total < origin) take_setting_from_config(config, kRateTarget);
  take_setting_from_config(config, kMixTarget);
  set_value(config, kOperationRatesSetting, as_kept_values(std::move(members), origin));
}

}  // namespace

bool is_load_setting(std::string_view pointer) {
  return is_within(pointer, kRateTarget) || is_within(pointer, kMixTarget) ||
         is_within(pointer, kOperationRatesSetting);
}

bool states_own_load(const SweepValues& changes) {
  return std::ranges::any_of(changes, [](const auto& change) {
    return change.first == kDevicesSetting ||
           (is_load_setting(change.first) && !is_within(change.first, kMixTarget));
  });
}

JsonValue scaled_rate_value(const JsonValue& rate, double factor) {
  if (const std::optional<Rate> constant = parse_rate(rate).value) {
    return with_source_location_of(
        JsonValue::of_number(fmt::format("{}", constant->per_second * factor)), rate);
  }
  RateSteps steps = parse_rate_steps(rate).value.value_or(RateSteps{});
  for (RateStep& step : steps.steps) step.rate.per_second *= factor;
  return steps.steps.empty() ? rate : with_source_location_of(json_of(steps), rate);
}

JsonValue rate_before_factor(const JsonValue& total, const JsonValue& config) {
  const JsonValue* factor = value_at(config, kRateFactorSetting);
  if (factor == nullptr) return total;
  return scaled_rate_value(total, 1 / parse_real(*factor).value.value_or(1));
}

void write_other_operations(JsonValue& config, std::string_view pointer, ValueOrigin origin,
                            const ConfigFile& source) {
  const std::string_view form = pointer.substr(0, pointer.rfind('/'));
  if (form != kMixTarget && form != kOperationRatesSetting) return;
  // A preset's operations are kept, rather than those that the problem assumes.
  JsonValue yielded = config;
  OverriddenValues ignored;
  yield_to_supplied_settings(yielded, source, ignored);
  if (JsonValue* workload = yielded.find("workload"))
    *config.find("workload") = std::move(*workload);
  if (form == kMixTarget) return write_other_shares(config, origin, source);
  write_other_rates(config, pointer, origin, source);
}

void scale_rate_with_devices(JsonValue& config, const std::string& setting, const JsonValue& change,
                             const ConfigFile& source) {
  if (setting != kIntervalSetting && setting != kWriteDevicesSetting) return;
  const auto devices = origin_of_setting(config, kDevicesSetting);
  if (!devices) return;
  const JsonValue unscaled = config;
  // Scales a rate by the effect that the change has in the absence of the `replacing` settings.
  const auto scale = [&](std::string_view rate, std::initializer_list<const char*> replacing) {
    if (origin_of_setting(config, rate) < devices) return;
    const auto total_of = [&](JsonValue settings) {
      for (const char* pointer : replacing) take_setting_from_config(settings, pointer);
      return resolved_load_of(std::move(settings), source).rate.value_or(Rate{0}).per_second;
    };
    JsonValue changed = config;
    set_value(changed, setting, change);
    const double before = total_of(unscaled);
    const double after = total_of(std::move(changed));
    if (before > 0 && after > 0)
      set_value(config, rate, scaled_rate_value(*value_at(config, rate), after / before));
  };
  scale("/workload/rates/write", {kRateTarget, kOperationRatesSetting});
  scale(kRateTarget, {kRateTarget});
}

}  // namespace shardsim
