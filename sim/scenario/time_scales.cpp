#include "sim/scenario/time_scales.h"

#include <algorithm>

#include "sim/scenario/scenario.h"

namespace shardsim {

TimeScales time_scales_of(const Scenario& scenario) {
  if (scenario.study() != nullptr) return {};
  TimeScales scales{scenario.system_part<RunEstimates>().sample_rules(false)};
  scales.deferred_work = scales.effects_last;
  scenario.system_part<DeclaredTimeScales>().add_time_scales(scales);
  if (const auto* workload = dynamic_cast<const DeclaredTimeScales*>(&scenario.workload()))
    workload->add_time_scales(scales);
  add_time_scales_of_node(scenario.cluster.node, scales);
  return scales;
}

bool sends_batch_work(const Scenario& scenario) {
  return std::ranges::any_of(scenario.operations(), [&](const Operation& operation) {
    return operation.is_batch && scenario.workload().may_have(operation.name);
  });
}

bool is_judged_at_peak(const Scenario& scenario, const VaryingRate& rate, Duration window) {
  return rate.peak_lasts >= window && !scenario.cluster.autoscaling.on;
}

}  // namespace shardsim
