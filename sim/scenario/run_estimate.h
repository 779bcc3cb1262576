#pragma once

#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/pilot.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// The CPU time of a simulated event on a typical machine.
inline constexpr double kReferenceSecondsPerEvent = 140e-9;

/// A run's time and memory, estimated from a pilot run to within a factor of two.
struct RunEstimate {
  Pilot pilot{};
  double requests{};
  double events{};
  FullRunCost whole{};           ///< events and requests of the run without sampling
  std::string why_whole{};       ///< why a long run is not sampled; see SamplePlan
  PredictedOverload overload{};  ///< overloads that a sampled run simulates in full
  double takes_s{};              ///< CPU time on this host under its current load
  double reference_s{};          ///< CPU time on a reference machine; deterministic
  /// Memory use by component, excluding the fixed 11 MB of every run.
  std::vector<MemoryUse> memory{};
  double memory_bytes{};      ///< total memory of the run
  double mean_utilisation{};  ///< mean offered CPU utilization of the nodes
  double fixed_s{};           ///< the part of `takes_s` that a shorter run takes too
};
/// Extrapolates a pilot run to the cost of the full run without sampling.
FullRunCost full_run_cost(const Scenario& scenario, const Pilot& pilot);
/// Estimates a run's cost. Throws UsageError, before allocating for the run, if it would need more
/// than twice the available memory; the message names the setting that needs the most.
RunEstimate estimate_run_cost(const Scenario& scenario);
/// Estimates a run's cost with a workload from build_scenario_workload(). Consumes its first
/// requests.
RunEstimate estimate_run_cost(const Scenario& scenario, Workload& workload,
                              PilotGoal goal = PilotGoal::predict_load);

struct RunOptions;
/// The fixed CPU time of a run's setup and reporting, measured with a 1 ms run.
double run_overhead_s(Scenario scenario, const RunOptions& options);

/// The error message for a run that ran out of memory. It names the component with the largest
/// estimated use. If that use is small, it blames the backlog of waiting requests instead.
std::string out_of_memory_message(const Scenario& scenario, const Workload& workload);

}  // namespace shardsim
