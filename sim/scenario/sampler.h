#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/incidents.h"
#include "sim/engine/process.h"
#include "sim/metrics/samples.h"
#include "sim/scenario/busy_times.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

class Clients;
class Cluster;
class System;
class Workload;

/// Lets clients send requests in the samples of a run only. It is always in one of four states, one
/// after the other:
///
///   state      clients send  requests count     it ends when
///   resting    no            -                  requests must come for the next sample
///   leading    yes           no                 queues are as long as if they had always come
///   sampling   yes           yes                its time is over, and settled() says that nothing
///                                               waits that a later sample would have to know of
///   draining   no            of the sample      all of them have ended
///
/// The simulated clock goes on all the time, and so does what does not come from requests: moves,
/// the balancer, the autoscaler. While resting, they see counters that grow as they did in the last
/// sample, with the load that the workload has at that time (SkippedLoad).
///
/// Some samples are not planned, since only the run itself shows that they are needed. When nodes
/// join or leave, or data has moved, a sample begins at once, and others follow at distances that
/// grow. And when more requests come than the busiest node can serve, a sample begins and lasts
/// until that is over (BusyTimes).
class Sampler {
 public:
  struct Parts {
    Simulation& simulation;
    Cluster& cluster;
    Workload& workload;
    System& system;
    Clients& clients;
    Recorder& recorder;
    const Incidents& incidents;
  };
  Sampler(const SamplePlan& plan, const Parts& parts);
  Sampler(const Sampler&) = delete;
  Sampler& operator=(const Sampler&) = delete;
  Simulation& simulation() { return parts_.simulation; }

  void start();
  /// Called when the warm-up has ended, and all counters have begun anew.
  void measurement_begins();
  /// Ends the last sample when the run ends, before Recorder::finish().
  void end();
  /// Lets the recorder have what all samples stand for, after Recorder::finish().
  void report();

  const Samples& samples() const { return samples_; }
  /// The largest error of what runs are about: the median and the 99th percentile of all requests,
  /// and of each operation that has a twentieth of them.
  double worst_error() const;
  /// The errors and what they are based on, as JSON.
  std::string json() const;

 private:
  enum class State : std::uint8_t { resting, leading, sampling, draining };

  /// A sample: the present one, or the next one while resting.
  struct Sample {
    TimeSpan span{};
    Time stands_until{kNever};  ///< what the plan says; kNever: it was not planned
    bool overloaded{};          ///< whether it is of an overload or a peak
    bool whole{};               ///< whether it had all of that, so that it stands for itself
    /// In an overload: what was counted, each time when the sample was prolonged.
    std::vector<Samples::Look> looks{};
    double busy_before_ns{};  ///< for how long all nodes had been busy when it began
    double busy_ns{};         ///< for how long they were in it
    NodeWork::Busy busy_at_begin{};
    std::uint64_t ended{};   ///< its requests that had ended when settled() last asked
    std::uint64_t failed{};  ///< and those of them that had failed
  };
  /// A sample whose requests were taken. It is not known yet for which time it stands.
  struct FinishedSample {
    Recorder::Sample counted{};
    Sample sample{};
  };

  // Functions that decide when clients send requests.
  void enter(State next);
  Process send_in_samples();
  /// Leaves out time until `begin`; false if a sample is needed earlier.
  Task<bool> rest_until(Time begin);
  /// Simulates a sample after its lead; false if the run ends before.
  Task<bool> simulate(PlannedSample planned, Duration lead);
  void send_until(Time end);
  /// Notes all counters when like_ begins.
  void begin_reference_window();
  /// Remembers what the present sample has counted up to now.
  void snapshot_counts();
  /// Whether a sample may end: nothing waits that a later sample would have to know of.
  bool settled();
  /// Whether a node had no time left lately.
  bool overload_ongoing() const;
  /// For which part of the time since `from` the busiest node was busy.
  double max_utilization_since(Time from, const NodeWork::Busy& before) const;

  // Functions that find out what the plan could not know.
  /// When the next sample must begin so that it ends as nodes join that are starting now; kNever
  /// where none is, or no time is left for it. An autoscaler starts nodes because the load has
  /// risen, so requests are slowest just before these join.
  Time sample_start_before_join() const;
  /// Finds out whether nodes or data have changed since the last call.
  void detect_cluster_changes();
  /// Learns from the last part of a sample what requests cost, and plans what follows from that.
  void update_predictions();

  // Functions that watch how many events the run takes.
  /// How many events each request has taken up to now.
  double events_per_request() const;
  double events_left() const;
  /// Throws RunError if the overload that begins now takes more events than are left.
  void check_overload() const;
  [[noreturn]] void throw_budget_exhausted() const;

  // Functions for what samples stand for.
  std::vector<LoadCounters> counters();
  std::vector<LoadCounters> node_counters();
  void extrapolate_counters();
  /// By member that is up: for how long its servers were busy, over their number; or its disk, if
  /// that was longer.
  NodeWork::Busy member_busy_ns() const;
  double busy_ns() const;
  /// How many times as many requests as in the last span of time that was simulated would have come
  /// since.
  double skipped_load_factor() const;
  void take_sample();
  /// Lets the last sample stand for the time up to here.
  void weight_last_sample(Time until);
  SimulatedPart simulated_part(Time from, Time to) const;

  const SamplePlan& plan_;
  Parts parts_;
  Time measured_from_;
  Time end_;
  Duration step_{};  ///< while resting, counters are brought up to date so often
  State state_{State::resting};
  Sample sample_{};
  SkippedLoad load_{};
  SkippedLoad node_load_{};
  TimeSpan reference_{};  ///< the end of the last sample, whose load goes on while resting
  NodeWork::Busy busy_at_reference_{};  ///< when like_ began
  double work_correction_{1};           ///< the usual work for a request over that in like_
  std::optional<FinishedSample> last_{};
  Time represented_until_{};  ///< up to here, earlier samples stand for the time
  Samples samples_;
  std::vector<TimeSpan> sent_{};  ///< when clients sent requests
  OverloadPredictor predictor_;
  Time changed_{kStart};            ///< when nodes or data changed last
  bool moving_{};                   ///< whether data moved when this was last looked at
  Time next_after_change_{kNever};  ///< when the next sample is due because of that
};

}  // namespace shardsim
