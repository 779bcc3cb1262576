#include "sim/tools/config/late_load_changes.h"

#include <algorithm>
#include <string>

#include "sim/config/json_value.h"
#include "sim/config/quantities.h"
#include "sim/scenario/time_scales.h"
#include "sim/tools/config/workload_shorthands.h"

namespace shardsim {

std::vector<Problem> late_load_change_warnings(const Scenario& scenario) {
  if (!scenario.challenge.on) return {};
  std::vector<Problem> warnings;
  const auto warn = [&](const std::string& setting, const std::string& what) {
    if (std::ranges::count(scenario.accept, setting, to_json_pointer) > 0) return;
    warnings.push_back({Problem::Kind::warning, setting, "a challenge ends before " + what,
                        "state a shorter time, or lengthen /challenge/adapt"});
  };
  const TimeScales scales = time_scales_of(scenario);
  for (const TimedChange& change : scales.changes) {
    if (change.at >= scenario.duration) {
      warn(change.setting, "this time");
    } else if (change.ramp > scenario.duration - change.at) {
      warn(change.ramp_setting, "this ramp of " + text_of(change.ramp) + " does");
    }
  }
  if (!scales.rate || scales.rate->is_held_at_peak) return warnings;
  if (!scales.rate->steps.empty() && scales.rate->steps.back().at >= scenario.duration)
    warn(kRateTarget, "its last step");
  return warnings;
}

}  // namespace shardsim
