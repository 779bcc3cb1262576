#include "sim/tools/config/late_load_changes.h"

#include <algorithm>
#include <string>

#include "sim/config/quantities.h"
#include "sim/tools/config/expanding_point.h"

namespace shardsim {

std::vector<Problem> late_load_change_warnings(const Scenario& scenario,
                                               const std::vector<ResolvedValue>& values) {
  std::vector<Problem> warnings;
  if (!scenario.challenge.on) return warnings;
  const auto time_in = [](const JsonValue& value) {
    return parse_duration(value).value.value_or(Duration{0});
  };
  const auto warn = [&](const std::string& setting, const std::string& what) {
    warnings.push_back({Problem::Kind::warning, setting, "a challenge ends before " + what,
                        "state a shorter time, or lengthen /challenge/adapt"});
  };
  for (const ResolvedValue& v : values) {
    if (v.pointer == kRateTarget) {
      const auto is_late = [&](const JsonValue& step) {
        return !step.elements.empty() && time_in(step.elements[0]) >= scenario.duration;
      };
      if (std::ranges::any_of(parse_json(v.value, v.pointer).elements, is_late))
        warn(v.pointer, "its last step");
    }
    // A late event is an error.
    if (!v.pointer.ends_with("/at") || is_within(v.pointer, "/events")) continue;
    const Duration left = scenario.duration - time_in(parse_json(v.value, v.pointer));
    const auto ramp = std::ranges::find(values, v.pointer.substr(0, v.pointer.rfind('/')) + "/over",
                                        &ResolvedValue::pointer);
    if (left <= Duration{0}) {
      warn(v.pointer, "this time");
    } else if (ramp != values.end()) {
      const Duration length = time_in(parse_json(ramp->value, ramp->pointer));
      if (length > left) warn(ramp->pointer, "this ramp of " + text_of(length) + " does");
    }
  }
  return warnings;
}

}  // namespace shardsim
