#include "sim/tools/config/late_load_changes.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "sim/config/quantities.h"
#include "sim/tools/config/expanding_point.h"

namespace shardsim {

namespace {

Duration time_of_load_change(const JsonValue& value) {
  return parse_duration(value).value.value_or(Duration{0});
}

struct LateChange {
  std::string setting;
  std::string what;  ///< follows "ends before"
};

/// The changes that begin at or after `end`, or whose ramp outlasts it. Events have their own
/// check.
std::vector<LateChange> changes_after(Duration end, const std::vector<ResolvedValue>& values) {
  std::vector<LateChange> late;
  for (const ResolvedValue& v : values) {
    if (!v.pointer.ends_with("/at") || is_within(v.pointer, "/events")) continue;
    const Duration left = end - time_of_load_change(parse_json(v.value, v.pointer));
    const auto sibling = [&](const char* name) {
      return std::ranges::find(values, v.pointer.substr(0, v.pointer.rfind('/') + 1) + name,
                               &ResolvedValue::pointer);
    };
    if (const auto share = sibling("share");
        share != values.end() && parse_json(share->value, share->pointer).number() == 0)
      continue;
    const auto ramp = sibling("over");
    if (left <= Duration{0}) {
      late.push_back({v.pointer, "this time"});
    } else if (ramp != values.end()) {
      const Duration length = time_of_load_change(parse_json(ramp->value, ramp->pointer));
      if (length > left)
        late.push_back({ramp->pointer, "this ramp of " + text_of(length) + " does"});
    }
  }
  return late;
}

}  // namespace

std::vector<Problem> late_load_change_warnings(const Scenario& scenario,
                                               const std::vector<ResolvedValue>& values) {
  if (!scenario.challenge.on) return {};
  std::vector<LateChange> late = changes_after(scenario.duration, values);
  const auto is_late = [&](const JsonValue& step) {
    return !step.elements.empty() && time_of_load_change(step.elements[0]) >= scenario.duration;
  };
  const auto rate = std::ranges::find(values, kRateTarget, &ResolvedValue::pointer);
  if (rate != values.end() &&
      std::ranges::any_of(parse_json(rate->value, rate->pointer).elements, is_late))
    late.push_back({rate->pointer, "its last step"});
  std::vector<Problem> warnings;
  for (const auto& [setting, what] : late) {
    if (std::ranges::count(scenario.accept, setting, to_json_pointer) > 0) continue;
    warnings.push_back({Problem::Kind::warning, setting, "a challenge ends before " + what,
                        "state a shorter time, or lengthen /challenge/adapt"});
  }
  return warnings;
}

std::vector<Problem> warnings_of_changes_that_trials_miss(const ConfigFile& config) {
  constexpr Duration kNegligibleTime = std::chrono::milliseconds{10};
  std::vector<Problem> warnings;
  if (config.first->challenge.on) return warnings;
  // A sweep may add the change to its later points only.
  for (const Point* point : {&config.points.front(), &config.points.back()}) {
    const ReadReport report =
        read_scenario(point->config, config.file, config.folder, *config.registries).report;
    for (const auto& [setting, what] : changes_after(kNegligibleTime, report.values)) {
      if (std::ranges::count(warnings, setting, &Problem::setting) > 0 ||
          std::ranges::count(config.first->accept, setting, to_json_pointer) > 0)
        continue;
      warnings.push_back({Problem::Kind::warning, setting,
                          "the trials of a search may end before " + what +
                              ", so the limit may be that without the change",
                          "set it to 0s, or make the change a challenge"});
    }
  }
  return warnings;
}

}  // namespace shardsim
