#pragma once
// The demand that a result states: the run's own utilization or, if it was overloaded, the work of
// a second run with ample capacity.

#include <string>

#include "sim/metrics/demand_metrics.h"

namespace shardsim {

class ChallengeWatch;
class DemandMeter;
class Scenario;
struct MetricsInput;
struct OverloadedRun;

/// The demand that a run has served.
struct ServedDemand {
  Demand demand{};
  bool is_overloaded{};  ///< its machines have served less than the load needs
  bool is_open_loop{};   ///< closed-loop clients ask for no more than is served
  bool is_throttled{};   ///< by a quota
  bool coalesces{};
};

ServedDemand served_demand(const Scenario& scenario, const MetricsInput& input,
                           const DemandMeter& meter);

/// Adds what a challenge has seen after its window. Its verdict decides on overload.
void add_challenge_to_demand(const ChallengeWatch& challenge, ServedDemand& served);

/// RunResult::demand. Without `run`, an overloaded run gives a lower bound.
std::string demand_json(const Scenario& scenario, ServedDemand served, const OverloadedRun* run);

}  // namespace shardsim
