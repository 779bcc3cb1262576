#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/engine/units.h"
#include "sim/scenario/planned_changes.h"

namespace shardsim {

class Scenario;
class Workload;
struct NodeConfig;
struct SampleRules;

/// A sample: a time span that a sampled run simulates in detail.
struct PlannedSample {
  Time from{};
  Time to{};
  /// End of the period that the sample represents. The period starts at the previous sample's
  /// `stands_until`.
  Time stands_until{};
};

/// The schedule of a sampled run. It simulates each change until the cluster is steady, and then
/// only samples until the next one. A cell has no samples, and skips only before its window.
struct SamplePlan {
  static constexpr Duration kMaxLead{10'000'000'000};

  std::vector<PlannedChange> changes{};  ///< empty for a full run
  std::vector<PlannedSample> samples{};  ///< in time order
  Time end{};
  /// Why the run is not sampled although it exceeds its threshold.
  std::string why_whole{};
  /// Lead-in: unmeasured load before each sample, so that queues reach steady state.
  Duration lead{};
  /// The same before a change, whose retries and hedges spend the credit of earlier requests.
  Duration lead_of_change{};
  Duration length{};     ///< of a sample
  Duration settling{};   ///< the first window after a change, which stands for no skipped time
  Duration window{};     ///< each further one; see SteadyStateTest
  Duration rhythm{};     ///< see SampleRules
  Duration service{};    ///< mean service time of a request at a node
  Duration widest{};     ///< the longest interval between sample starts
  double most_events{};  ///< total event budget of all sampling passes
  /// Whether exceeding the event budget is an error, which it is if the user set the budget. With
  /// the default budget the run just takes longer.
  bool may_fail{};
  bool is_single_pass{};  ///< a plan for /sample_above gets no further samples for precision
  /// Without events, such a plan puts one sample in each interval of the timeline. This is the
  /// length of those intervals, a multiple of /metrics/interval; 0 in other plans.
  Duration interval{};
  bool is_constant_between_changes{};
  bool may_skip_failures{};
  bool may_skip_overload{};  ///< if a lead-in can bring it about again
  bool is_of_cell{};

  bool is_sampled() const { return !changes.empty(); }
  /// Rounds up to whole periods of the `rhythm`.
  Duration whole_periods(Duration time) const {
    return rhythm == Duration{0} ? time : (time + rhythm - Duration{1}) / rhythm * rhythm;
  }
};

/// The events and requests of a run without sampling.
struct FullRunCost {
  double events{};
  double requests{};
  double carried_per_s{};  ///< max throughput: the rate that saturates the most loaded node
};

/// The system's sampling constraints, plus those of the workload, the storage and the clients.
SampleRules sample_rules(const Scenario& scenario, const Workload& workload);

bool has_constant_rate(const Scenario& scenario, const Workload& workload);

/// Whether any short span of a run is like any other: the cluster is in a steady state, the request
/// rate is constant, and nothing needs every request.
bool is_time_invariant(const Scenario& scenario, const Workload& workload);

/// How long queues and background work take to reach their steady state, unless nodes are nearly
/// saturated.
Duration relaxation_time(const Scenario& scenario, const SampleRules& rules);

/// When the system has adapted to the load; 0 if that takes longer than both the run and 2 s.
Duration time_to_adapt(const Scenario& scenario, const SampleRules& rules);

/// Draws and discards requests if later ones depend on them, as reads of recent orders do. Leaves
/// traces alone, and workloads that insert keys, whose key space has room only for the run's own.
void age_workload(const Scenario& scenario, Workload& workload);

/// Estimated number of events in a plan's changes and samples, including their lead-ins.
double estimated_events_in_samples(const Workload& workload, const FullRunCost& full_cost,
                                   const SamplePlan& plan);
/// Estimates the share of a full run's events that this plan simulates. `overload_requests` is the
/// number of requests in overloads, which are simulated in full.
double simulated_fraction_of_full_run(const Workload& workload, const FullRunCost& full_cost,
                                      const SamplePlan& plan, double overload_requests);

/// Minimum number of samples in a sampled run; fewer give no reliable error estimate.
inline constexpr std::size_t kMinPlannedSamples = 20;
/// The number of samples in the first pass of a sampled run.
inline constexpr std::size_t kFirstPassSamples = 100;

/// The number of events above which a run is sampled if possible; infinite for a challenge.
double sampling_threshold(const Scenario& scenario);

/// Plans the changes and about `sample_count` samples, or fewer if the event budget (/detail or
/// /sample_above) requires it. Samples are denser where the load changes. Throws UsageError if an
/// explicit budget is too small or cannot be met.
SamplePlan plan_samples(const Scenario& scenario, const Workload& workload,
                        const FullRunCost& full_cost, std::size_t sample_count);

/// The number of samples for the next pass, after a pass whose largest relative error was
/// `max_relative_error`. Returns 0 if the error is small enough, or if another pass could not have
/// many more samples. `budget_in_passes` is the remaining event budget as a multiple of this pass's
/// events.
std::size_t sample_count_for_rerun(const SamplePlan& plan, double max_relative_error,
                                   double budget_in_passes);

}  // namespace shardsim
