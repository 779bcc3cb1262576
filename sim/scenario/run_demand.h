#pragma once
// The demand that a result states: the run's own utilization or, if it was overloaded or its rate
// varies, the work of a second run with ample capacity.

#include <vector>

#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/node_hotspots.h"
#include "sim/scenario/phase_demand.h"

namespace shardsim {

class DemandMeter;
class Scenario;
struct MetricsInput;
struct FinishedRun;
struct RunResult;

/// Whether a run shows no more than 100% of a resource. Consumers and quotas count what they are
/// offered.
bool is_capped_by_capacity(const ResourceDescription& r);

/// Some work counts when it is queued, and so can exceed the capacity.
void cap_at_capacity(Demand& demand);

/// The demand that a run has served.
struct ServedDemand {
  Demand demand{};
  bool is_overloaded{};       ///< its machines have served less than the load needs
  bool leaves_work_undone{};  ///< over 0.1% of the requests fail, or of the jobs are turned away
  bool is_open_loop{};        ///< closed-loop clients ask for no more than is served
  bool is_throttled{};        ///< by a quota
  bool coalesces{};
  double window_s{};
  double offered_per_s{};  ///< in the unit of the stated rate
  NodeHotspots hotspots{};
  std::vector<PhaseDemand> phases{};  ///< between the events of an open loop without a challenge
};

ServedDemand served_demand(const Scenario& scenario, const MetricsInput& input,
                           const DemandMeter& meter);

/// Sets `result.demand`, and puts the nodes' mean demand into `hotspot` of its metrics. Without
/// `run`, an overloaded run gives a lower bound.
void add_demand_to_result(const Scenario& scenario, ServedDemand served, const FinishedRun* run,
                          RunResult& result);

}  // namespace shardsim
