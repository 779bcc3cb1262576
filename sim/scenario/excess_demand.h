#pragma once
// The demand of an overloaded run: the same requests, rate, seed and faults on machines with ample
// capacity. Nothing queues there, so no request is rejected or retried because of the overload.

#include <functional>
#include <optional>

#include "sim/metrics/demand_metrics.h"

namespace shardsim {

class Scenario;

struct OverloadedRun {
  double events{};
  bool is_sampled{};
  bool is_throttled{};           ///< by a quota, which ample machines do not lift
  std::function<void()> poll{};  ///< called now and then; it may throw to cancel the measurement
};

/// Measures it in the scenario's window, without the demand on space. The run ends early once its
/// events reach a budget that follows from those of the overloaded run. Nullopt if it then misses a
/// change of the load or the cluster, or if it needs too much memory.
std::optional<Demand> measure_excess_demand(const Scenario& scenario,
                                            const OverloadedRun& overloaded);

}  // namespace shardsim
