#pragma once

#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/pilot.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// How much time and memory a run takes, to within a factor of two, from a pilot run.
struct RunEstimate {
  Pilot pilot{};
  double requests{};
  double events{};
  FullRunCost whole{};           ///< the same of a run that leaves out nothing
  std::string why_whole{};       ///< why a long run leaves out nothing; see SamplePlan
  PredictedOverload overload{};  ///< of a run in samples, which simulates it from beginning to end
  double takes_s{};              ///< processor time on this machine, as it is now
  double reference_s{};          ///< the same on a usual machine: for one scenario always the same
  /// The parts of the run that take memory, without the 11 MB that every run takes.
  std::vector<MemoryUse> memory{};
  double memory_bytes{};      ///< all memory that the run takes
  double mean_utilisation{};  ///< see Pilot::mean_busy()
};
/// What a run takes that leaves out nothing.
FullRunCost full_run_cost(const Scenario& scenario, const Pilot& pilot);
/// Throws UsageError if the run would need more than twice the memory that is left, before it needs
/// any. The message names the setting that takes the most memory.
RunEstimate estimate(const Scenario& scenario);
/// The same for a workload that was already built by workload_of(). Its first requests are used up.
RunEstimate estimate(const Scenario& scenario, Workload& workload);

struct RunOptions;
/// The processor time that a run takes to begin and to end, whatever its length. It finds that by a
/// run of a millisecond.
double run_overhead_s(Scenario scenario, const RunOptions& options);

/// The message for a run that ran out of memory. It names the part that was expected to need the
/// most. If that is little, waiting requests must have filled the memory, and the message says so.
std::string out_of_memory_message(const Scenario& scenario, const Workload& workload);

// Compatibility aliases.
inline constexpr auto& whole_run = full_run_cost;
inline constexpr auto& empty_run_s = run_overhead_s;
inline constexpr auto& out_of_memory = out_of_memory_message;

}  // namespace shardsim
