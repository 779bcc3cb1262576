#include "sim/scenario/window_coverage.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "sim/config/quantities.h"
#include "sim/metrics/design_checks.h"
#include "sim/scenario/scenario.h"
#include "sim/scenario/time_scales.h"

namespace shardsim {

namespace {

double unit_count_of(const ClusterConfig& cluster, FaultScope scope) {
  if (scope == FaultScope::node) return cluster.nodes;
  const TopologyConfig& topology = cluster.topology;
  if (scope == FaultScope::region) return topology.regions;
  return 1.0 * topology.regions * topology.zones * (scope == FaultScope::rack ? topology.racks : 1);
}

double failures_per_s(const Scenario& scenario, const FaultConfig& fault) {
  return unit_count_of(scenario.cluster, fault.of) /
         (seconds(fault.mtbf.value()) + seconds(fault.mttr.value()));
}

}  // namespace

bool covers_background_work(const Scenario& scenario, const TimeScales& scales) {
  return scales.batch_period() <= scenario.duration - scenario.warmup &&
         scales.backlog_delay <= scenario.duration;
}

double mean_failed_units(const Scenario& scenario, const FaultConfig& fault) {
  return failures_per_s(scenario, fault) * seconds(fault.mttr.value());
}

bool misses_random_fault(const Scenario& scenario, const FaultConfig& fault) {
  return scenario.events.empty() && mean_failed_units(scenario, fault) > kUsualFailures &&
         failures_per_s(scenario, fault) * seconds(scenario.duration) < 1;
}

std::string what_window_misses(const Scenario& scenario) {
  const TimeScales scales = time_scales_of(scenario);
  for (const TimedChange& change : scales.changes) {
    if (change.at >= scenario.duration)
      return fmt::format("the change at {} ({})", text_of(change.at), change.setting);
    if (change.ramp > scenario.duration - change.at)
      return fmt::format("the end of a ramp of {} ({})", text_of(change.ramp), change.ramp_setting);
  }
  if (scales.has_changing_rate()) {
    const auto peak = std::ranges::max_element(scales.rate->steps, {}, &RateStep::rate);
    if (peak != scales.rate->steps.end() && peak->at >= scenario.duration)
      return fmt::format("the peak at {} (/workload/arrivals/rate)", text_of(peak->at));
  }
  if (!covers_background_work(scenario, scales))
    return fmt::format("the background work that is batched for {} (/{})",
                       text_of(scales.backlog_delay), scenario.system().name);
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    if (misses_random_fault(scenario, scenario.faults[i]))
      return fmt::format("the random faults (/faults/{})", i);
  }
  return {};
}

}  // namespace shardsim
