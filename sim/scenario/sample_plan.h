#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/engine/units.h"

namespace shardsim {

class Scenario;
class Workload;
struct SampleRules;

/// A sample: a span of time that a run simulates in detail.
struct PlannedSample {
  Time from{};
  Time to{};
  /// It stands for the time up to here, from where the sample before it ends to do so.
  Time stands_until{};
};

/// The samples of a run that leaves out the time between them.
struct SamplePlan {
  static constexpr Duration kMaxLead{10'000'000'000};

  std::vector<PlannedSample> samples{};  ///< in order; none: the run simulates everything
  /// Why a run that takes more events than usual simulates everything.
  std::string why_whole{};
  Duration lead{};  ///< for how long requests come before a sample, so that its start is forgotten
  Duration length{};     ///< of a sample without events
  Duration service{};    ///< of a request at a node, on average
  Duration widest{};     ///< the longest time from one sample to the next
  double most_events{};  ///< that all passes may take together
  /// Whether the run ends with an error where it needs more, since the user has set the number. By
  /// default it takes longer.
  bool may_fail{};

  // Compatibility aliases.
  static constexpr auto kLongestLead = kMaxLead;
};

/// How many events and requests a run would have if it simulated everything.
struct FullRunCost {
  double events{};
  double requests{};
  double carried_per_s{};  ///< the rate of requests at which the busiest node has no time left
};

/// The rules of the scenario's system, with what else of the scenario needs every request.
SampleRules sample_rules(const Scenario& e, const Workload& workload);

/// About how many events the samples of a plan take.
double events_in_samples(const Workload& workload, const FullRunCost& whole,
                         const SamplePlan& plan);
/// Estimates the share of a whole run's events that a run with this plan simulates, if overloads
/// have so many requests.
double simulated_event_share(const Workload& workload, const FullRunCost& whole,
                             const SamplePlan& plan, double in_overloads);

/// With fewer samples nothing would be sure.
inline constexpr std::size_t kMinPlannedSamples = 20;
/// How many samples the first pass of a run has.
inline constexpr std::size_t kFirstPassSamples = 100;

/// Plans about `samples` samples, or fewer where /detail allows no more. They are closer to each
/// other where the load changes. Events and faults are within samples, until they are over. Throws
/// UsageError where the config asks for a number of events that is too small, or that can't be
/// kept.
SamplePlan plan_samples(const Scenario& e, const Workload& workload, const FullRunCost& whole,
                        std::size_t samples);

/// How many samples the next pass needs after one whose largest error was `error`; 0 where it is
/// small enough, or where another pass could not have many more. `affordable`: how many times the
/// events of this pass are left.
std::size_t samples_needed(const SamplePlan& plan, double error, double affordable);

// Compatibility aliases.
using WholeRun = FullRunCost;
inline constexpr auto& part_in_detail = simulated_event_share;
inline constexpr auto kFewestSamples = kMinPlannedSamples;
inline constexpr auto kUsualSamples = kFirstPassSamples;

}  // namespace shardsim
