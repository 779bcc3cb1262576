#pragma once
// The demand that a result states: the run's own utilization or, if it was overloaded or its rate
// varies, the work of a second run with ample capacity.

#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/node_hotspots.h"

namespace shardsim {

class ChallengeWatch;
class DemandMeter;
class Scenario;
struct Measurement;
struct MetricsInput;
struct FinishedRun;
struct RunResult;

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
};

ServedDemand served_demand(const Scenario& scenario, const MetricsInput& input,
                           const DemandMeter& meter);

/// Adds what a challenge has seen after its window. Its verdict decides on overload.
void add_challenge_to_demand(const ChallengeWatch& challenge, ServedDemand& served);

/// A node that is never idle may keep up, so a run of a stated length is overloaded only if it has
/// errors or growth too. If it `can_judge_growth` not, its utilization decides what it has `seen`.
void add_window_to_demand(bool can_judge_growth, Measurement& seen, ServedDemand& served);

/// Sets `result.demand`, and puts the nodes' mean demand into `hotspot` of its metrics. Without
/// `run`, an overloaded run gives a lower bound.
void add_demand_to_result(const Scenario& scenario, ServedDemand served, const FinishedRun* run,
                          RunResult& result);

}  // namespace shardsim
