#include "sim/tools/config/derived_load.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/value_origin.h"
#include "sim/scenario/demand.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/load_forms.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

bool is_of_problem(const JsonValue* value) {
  return value != nullptr && origin_of(*value).source == ValueSource::problem;
}

double count_in(const JsonValue* value) {
  return value == nullptr ? NAN : static_cast<double>(parse_count(*value).value.value_or(0));
}

/// The count that the problem gives a setting, even if the user has replaced it; NaN without one.
double count_of_problem(const StatedSettings& stated, std::string_view setting) {
  for (const OverriddenValue& lost : stated.overridden) {
    if (lost.setting == setting && is_of_problem(&lost.value)) return count_in(&lost.value);
  }
  const JsonValue* value = value_at(stated.config, setting);
  return is_of_problem(value) ? count_in(value) : NAN;
}

/// The rate at which the CPUs of a point's nodes would be fully utilized on average.
double rate_at_full_load(const ConfigFile& config, std::size_t point) {
  Scenario scenario = config.scenario(point);
  if (config.points[point].closed_loop ||
      scenario.workload().configured_rate(scenario.duration).per_second == 0)
    throw UsageError(kLoadSetting, "a closed loop, a trace or a file of rates has no rate to set",
                     "remove it");
  scenario.challenge.on = false;
  return 1 / measure_demand(scenario, kCoarsePrecision).resources[ResourceKind::cpu].mean_s /
         scenario.workload().requests_per_arrival();
}

void scale_load_of_problem(JsonValue& config, double factor) {
  if (const JsonValue* devices = value_at(config, kDevicesSetting); is_of_problem(devices)) {
    const double count = std::ceil(count_in(devices) * factor);
    set_value(
        config, kDevicesSetting,
        with_source_location_of(JsonValue::of_number(fmt::format("{:.0f}", count)), *devices));
  }
  for (const auto& [setting, rate] : leaf_values_at(config, kOperationRatesSetting)) {
    if (is_of_problem(&rate)) set_value(config, setting, scaled_rate_value(rate, factor));
  }
}

}  // namespace

double share_of_problem_cores(const StatedSettings& stated, const JsonValue& expanded) {
  constexpr const char* kNodes = "/cluster/nodes";
  constexpr const char* kCores = "/cluster/node/servers";
  const JsonValue* nodes = value_at(expanded, kNodes);
  if (is_of_problem(nodes) || !is_of_problem(value_at(expanded, kRateTarget)) ||
      value_at(stated.config, kLoadSetting) != nullptr)
    return 1;
  const double share = count_in(nodes) * count_in(value_at(expanded, kCores)) /
                       (count_of_problem(stated, kNodes) * count_of_problem(stated, kCores));
  return share > 0 && share < 1 ? share : 1;
}

DerivedLoad derive_load(const ConfigFile& config, bool keeps_problem_rate) {
  DerivedLoad load;
  if (!keeps_problem_rate) load.problem_rate_factor = config.resolution->min_share_of_problem_cores;
  if (!config.resolution->states_load || config.points.empty()) return load;
  const double fewest_cores = std::ranges::min(config.points, {}, &Point::cores).cores;
  for (std::size_t i = 0; i < config.runs(); i += runs_per_design(config)) {
    if (config.points[i].cores == fewest_cores)
      load.full_load_per_s = std::max(load.full_load_per_s, rate_at_full_load(config, i));
  }
  if (!std::isfinite(load.full_load_per_s))
    throw UsageError(kLoadSetting, "the requests take no CPU time", "state a rate");
  return load;
}

void apply_derived_load(const DerivedLoad& load, const SettingResolver& resolver,
                        StatedSettings& stated) {
  if (load.problem_rate_factor != 1) scale_load_of_problem(stated.config, load.problem_rate_factor);
  if (load.full_load_per_s == 0) return;
  const std::optional<JsonValue> share = take_setting_from_config(stated.config, kLoadSetting);
  if (!share) return;
  for (const char* form : {kRateTarget, kOperationRatesSetting}) {
    const JsonValue* rate = value_at(stated.config, form);
    if (rate == nullptr || origin_of(*rate) <= origin_of(*share)) continue;
    stated.overridden.push_back({kLoadSetting, *share, form, *rate});
    return;
  }
  const double per_s = parse_real(*share).value.value_or(0) * load.full_load_per_s;
  resolver.set(stated, kRateTarget,
               with_source_location_of(JsonValue::of_number(fmt::format("{:.3g}", per_s)), *share));
}

std::string derived_load_line(const ConfigFile& config) {
  const DerivedLoad& load = config.derived_load;
  if (load.full_load_per_s > 0) {
    return fmt::format("Load: 100% is {}, which takes all CPU time of the most efficient design",
                       format_rate(load.full_load_per_s));
  }
  if (load.problem_rate_factor == 1 || config.points.empty()) return {};
  return fmt::format(
      "Rate: {} of the system's default, for the smaller cluster (--set rate=N states yours)",
      readable_percent(load.problem_rate_factor));
}

}  // namespace shardsim
