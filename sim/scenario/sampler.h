#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/incidents.h"
#include "sim/engine/process.h"
#include "sim/metrics/event_metrics.h"
#include "sim/metrics/samples.h"
#include "sim/scenario/extrapolated_load.h"
#include "sim/scenario/overload_predictor.h"
#include "sim/scenario/sample_log.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/steady_state.h"

namespace shardsim {

class Clients;
class Cluster;
class System;
class Workload;

/// Drives a sampled run: clients send requests only in short samples, whose results are weighted to
/// represent the whole run. The sampler cycles through four states:
///
///   state      clients send  requests measured  ends when
///   resting    no            -                  the next sample's lead-in is due
///   leading    yes           no                 queues have reached steady state
///   sampling   yes           yes                the sample's time is over and there is no
///                                               backlog that would affect a later sample
///   draining   no            the sample's       all requests in flight have finished
///
/// The simulated clock keeps running, and so does background activity: data migration, the balancer
/// and the autoscaler. While resting, these see load counters extrapolated from the last sample and
/// scaled to the workload's current rate (ExtrapolatedLoad).
///
/// From shortly before each planned change, every request is simulated and counts once, until a
/// window passes the SteadyStateTest. That window is the first sample of the stretch.
///
/// Unplanned samples are added as the run needs them. After a membership change or a migration, a
/// sample starts immediately, and more follow at growing intervals. When the request rate exceeds
/// the max throughput, a sample covers the whole overload (OverloadPredictor).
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
    SampleLog& log;
    Time end_of_load;
    std::function<CacheReads()> cache_reads;  ///< those simulated since the start
    std::function<void(const SkippedRequests&)> add_skipped;
  };
  Sampler(const SamplePlan& plan, const Parts& parts);
  Sampler(const Sampler&) = delete;
  Sampler& operator=(const Sampler&) = delete;
  Simulation& simulation() { return parts_.simulation; }

  void start();
  /// Call it when the warm-up ends, before the counters are reset.
  void save_warmup_counters();
  /// Accounts for the time that was skipped until now.
  void catch_up();
  bool has_skipped() const { return !skips_.empty(); }
  bool is_measuring() const { return state_ == State::sampling; }
  /// Whether all time until now has a sample that stands for it.
  bool can_end_run() const;
  /// The reads of the front caches since the start, as in a full run.
  CacheReads estimated_cache_reads() const;

  /// Ends the last sample when the run ends, before Recorder::finish_recording().
  void end_last_sample();
  /// Passes the weighted totals of all samples to the recorder. Call it after
  /// Recorder::finish_recording().
  void report_weighted_totals();
  SkippedTime skipped_time() const;

  const Samples& samples() const { return samples_; }
  /// The largest relative sampling error of p50 and p99 latency, over all requests together and
  /// over each operation with more than 5% of the requests.
  double max_relative_error() const;
  /// The sampling errors per metric and the sample size, as JSON.
  std::string sampling_errors_json() const;

 private:
  enum class State : std::uint8_t { resting, leading, sampling, draining };

  /// The current sample, or the next one while resting.
  struct Sample {
    TimeSpan span{};
    Time stands_until{kNever};  ///< end of the represented period; kNever if unplanned
    bool overloaded{};          ///< whether the sample covers an overload or a rate peak
    bool whole{};               ///< whether it spans the whole overload, so is not scaled up
    bool is_of_change{};        ///< each of its requests counts once
    /// In an overload: a snapshot of the request counts at each extension of the sample.
    std::vector<Samples::Snapshot> looks{};
    double busy_before_ns{};  ///< total busy time of all nodes at the sample's start
    double busy_ns{};         ///< total busy time of all nodes in the sample
    NodeWork::Busy busy_at_begin{};
    std::uint64_t ended{};   ///< finished requests at the last can_end_sample() call
    std::uint64_t failed{};  ///< failed requests at the last can_end_sample() call
  };
  /// A finished sample that has no weight yet, because the period it represents is still open.
  struct FinishedSample {
    Recorder::Sample counted{};
    Sample sample{};
  };

  struct Skip {
    TimeSpan span{};  ///< until the next measured request
    double error_rate{};
  };

  // Scheduling of samples.
  void enter_state(State next);
  Process run_sample_schedule();
  /// Skips time until `begin`. Returns false if a change or an unplanned sample is due earlier.
  Task<bool> skip_time_until(Time begin);
  /// Simulates a lead-in and then the sample. Returns false if the run ends first.
  Task<bool> simulate_sample(PlannedSample planned, Duration lead_in);
  Duration lead_in_at(Time time) const;
  void send_requests_until(Time end);
  void begin_lead_in(Time measured_from, Time end_of_load);
  void begin_measuring();
  /// Makes the reference window that ends now stand for the time until the next sample.
  void end_reference_window(EndedRequests requests);
  /// Snapshots all load counters at the start of the reference window.
  void snapshot_counters_for_extrapolation();
  /// Appends the current request counts to the sample's snapshots.
  void snapshot_operation_counters();
  /// Whether the sample may end: no recovery, overload, failures or backlog would carry over into a
  /// later sample.
  bool can_end_sample();
  /// Whether the overload continues, judged by the recent utilization of the most loaded node.
  bool is_overload_ongoing() const;
  /// Utilization of the most loaded node since `from`, when the busy times were `busy_ns_at_start`.
  double max_utilization_since(Time from, const NodeWork::Busy& busy_ns_at_start) const;

  // Changes; in sampler_changes.cpp.
  /// From when the next change is measured, and when its lead-in begins; kNever if there is none.
  Time start_of_next_change() const;
  Time lead_in_of_next_change() const;
  /// Whether the requests of a sample that ends then have ended before that lead-in.
  bool fits_before_next_change(Time end) const;
  /// Simulates the next changes until the cluster is steady. Returns false if it stays in them to
  /// the end of the run.
  Task<bool> simulate_changes();
  /// Returns false if the next change, or the end, comes before anything could be skipped.
  Task<bool> simulate_until_steady(Time changed_at, bool may_skip_overload);
  /// Counts the requests that have ended in the current sample once.
  void count_ended_requests_once();

  // Unplanned samples.
  /// Start time for a sample that ends just as the currently booting nodes join; kNever if none is
  /// booting or it is too late. An autoscaler starts nodes because the load has risen, so latency
  /// peaks just before they join.
  Time sample_start_before_next_node_join() const;
  /// Schedules a sample if membership or migration state has changed since the last call.
  void detect_cluster_changes();
  /// Updates the work per request from the reference window, then predicts the next overload and
  /// schedules the next follow-up sample.
  void update_overload_predictions();

  // Event budget.
  /// Mean number of simulator events per request so far.
  double events_per_request() const;
  double remaining_event_budget() const;
  /// Throws RunError if the current overload would exceed the remaining event budget.
  void check_overload_fits_budget() const;
  [[noreturn]] void throw_budget_exhausted() const;

  // Extrapolation and weighting of samples.
  void extrapolate_counters();
  /// The busy time of everything that can saturate. Per live member, that is its busy time per
  /// core, or its disk's per queue slot if higher. With contention, each core or the hottest row
  /// lock has an entry too.
  NodeWork::Busy busy_ns_per_resource() const;
  double total_node_busy_ns() const;
  /// Expected requests since the end of the reference window, divided by those within it.
  double skipped_to_sampled_request_ratio() const;
  /// Requests that are still in flight count in the next sample.
  void close_sample();
  /// Records the last sample, weighted to represent the time up to `represented_until`.
  void weight_last_sample(Time represented_until);
  SimulatedPart simulated_request_share_between(Time from, Time to) const;

  const SamplePlan& plan_;
  Parts parts_;
  Time measured_from_;
  Time end_;
  Duration step_{};  ///< interval between counter updates while resting
  State state_{State::resting};
  Sample sample_{};
  ExtrapolatedLoad load_{parts_.cluster, parts_.clients};
  /// Reference window: the last sample's final stretch, whose load is extrapolated while resting.
  TimeSpan reference_{};
  Duration router_warmup_busy_{};       ///< keeps the routers' busy time monotonic across its reset
  NodeWork::Busy busy_at_reference_{};  ///< busy times at the start of reference_
  double work_correction_{1};           ///< average work per request over that in reference_
  std::optional<FinishedSample> last_{};
  Time represented_until_{};  ///< end of the time that recorded samples represent
  Samples samples_;
  std::vector<TimeSpan> sent_{};  ///< time spans in which clients sent requests
  OverloadPredictor predictor_;
  Time changed_{kStart};            ///< time of the last membership or migration change
  bool moving_{};                   ///< whether data was migrating at the last check
  Time next_after_change_{kNever};  ///< when the next follow-up sample is due

  std::size_t next_change_{};  ///< index into the plan's
  SteadyStateTest steady_state_;
  EndedRequests reference_requests_{};
  double steady_error_rate_{};
  /// In a steady overload, the time in which it came about; 0 in any other state.
  Duration time_to_overload_{};
  std::vector<Skip> skips_{};
  // The estimated cache reads, and the simulated ones, when measuring last began or ended.
  CacheReads cache_estimated_{};
  CacheReads cache_simulated_{};
  CacheReads cache_in_reference_{};  ///< until that window ends, those before it
};

}  // namespace shardsim
