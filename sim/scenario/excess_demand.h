#pragma once
// The demand that a run's utilization does not show: the same requests, seed and faults on machines
// with ample capacity, at the highest rate. Nothing queues there, so no request is rejected or
// retried because of an overload.

#include <functional>
#include <optional>
#include <span>

#include "sim/metrics/demand_metrics.h"
#include "sim/scenario/phase_demand.h"

namespace shardsim {

class Scenario;

struct FinishedRun {
  double events{};
  double requests{};  ///< simulated in those events
  bool is_sampled{};
  bool is_throttled{};  ///< by a quota, which ample machines do not lift
  double window_s{};
  // Those of its SamplePlan.
  Duration settling{};
  Duration steady_window{};
  std::function<void()> poll{};  ///< called now and then; it may throw to cancel the measurement
};

/// Measures it in the scenario's window, without the demand on space. The run ends early once its
/// events reach a budget that follows from those of the finished run. Nullopt if it then misses a
/// change of the load or the cluster, or if it needs too much memory. `has_kept_up` says that the
/// finished run was not overloaded, so that only its peak is in question.
std::optional<Demand> measure_excess_demand(const Scenario& scenario, const FinishedRun& finished,
                                            bool has_kept_up);

/// Measures the demand on the machines in those `phases` in which it is capped. They stay so if the
/// run exceeds its events or its memory before their end.
void measure_excess_demand_of_phases(const Scenario& scenario, const FinishedRun& finished,
                                     std::span<PhaseDemand> phases);

}  // namespace shardsim
