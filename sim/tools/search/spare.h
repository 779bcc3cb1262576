#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "sim/scenario/scenario.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

/// A permanent worst-case failure that the cluster must survive: some nodes, or its largest zone.
struct Spare {
  std::uint32_t nodes{};
  bool zone{};

  bool any() const { return nodes > 0 || zone; }
};

/// Chooses the failure that makes the most requests unavailable, and then causes the highest
/// utilization: one of the zones, or greedily one of the most loaded nodes after another.
/// `run_with` must keep the metrics_of_failure_choice().
EventConfig worst_case_failure(const Spare& spare, const Scenario& scenario,
                               const std::function<MetricValues(const EventConfig&)>& run_with);
std::vector<std::string> metrics_of_failure_choice();

/// Adds such a failure at the start of a run. It is detected at once, unless the run has failures
/// of its own, which would then pass too easily.
void add_permanent_failure(const EventConfig& failure, Scenario& scenario);

}  // namespace shardsim
