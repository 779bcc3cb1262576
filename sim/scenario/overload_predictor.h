#pragma once

#include <optional>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/units.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

/// Busy time per request for each node, as an exponentially weighted average over the samples so
/// far. Recent samples weigh more, because key popularity may change. Each call is O(nodes).
class NodeWork {
 public:
  /// Per node: its busy time in a sample divided by its number of cores, in nanoseconds.
  using Busy = std::vector<double>;
  /// Adds a sample whose `requests` caused the busy times `busy_ns`.
  void add(const Busy& busy_ns, double requests);
  /// Discards all samples. Call it after nodes have joined, left or been resized.
  void reset() { *this = {}; }

  /// Busy time per request, averaged over the nodes, in nanoseconds; 0 without samples.
  double mean_busy_ns_per_request() const;
  /// Load imbalance: busy time of the most loaded node over the mean.
  double load_imbalance() const;
  /// Max throughput: the request rate that saturates the most loaded node. Infinite without
  /// samples.
  double max_throughput() const;
  /// The request rate that saturates this node. Infinite if it has no samples or no work.
  double max_throughput_of(std::size_t node) const;

 private:
  double max_busy_ns() const;
  Busy busy_ns_;
  double requests_{};
};

/// Predicts the periods that a sampled run must simulate in full: overloads, in which the request
/// rate exceeds the max throughput, and short peaks, in which the most loaded node is nearly
/// saturated. Predictions combine the workload's expected arrival rate with the per-request work
/// measured in the samples so far.
class OverloadPredictor {
 public:
  OverloadPredictor(const SamplePlan& plan, const Workload& workload, Duration run,
                    bool autoscaling)
      : plan_(plan), workload_(workload), autoscaling_(autoscaling), curve_(workload, run) {}

  /// Adds the nodes' busy times of one sample. Returns the average work per request divided by this
  /// sample's, a correction that keeps the autoscaler from following sampling noise. Returns 1
  /// without an autoscaler.
  double add_sample(const NodeWork::Busy& busy_ns, double requests);
  /// Discards the per-node work estimates.
  void reset_work_estimates() { work_.reset(); }
  /// Discards the work estimates and the predicted overload, after a membership or placement
  /// change.
  void reset();
  const NodeWork& work_per_request() const { return work_; }

  /// Predicts the next overload or peak. `events_left` is the run's remaining event budget.
  void predict_next_overload(Time now, double events_per_request, double events_left);
  /// The upcoming or ongoing overload or peak, if any.
  const std::optional<Overload>& next_overload() const { return next_; }
  bool next_overload_is_rate_peak() const { return next_ && is_peak_; }
  /// Whether the lead-in of the predicted overload or peak has started.
  bool has_overload_warmup_started(Time now) const {
    return next_ && now >= next_->from - queue_warmup_duration_at(next_->from);
  }
  /// Charges the requests of a finished peak to the event budget for peaks.
  void count_requests_of_rate_peak(double requests) { in_peaks_ += requests; }
  /// Whether the measured utilization of the most loaded node confirms the predicted overload or
  /// peak. Before the predicted end, only a clearly lower utilization refutes the prediction.
  bool is_overload_ongoing(double max_utilization) const;

  /// Expected number of requests between two times.
  double expected_requests_between(Time from, Time to) const;
  /// Length of the lead-in of a sample at time `t`: how long clients must send requests beforehand
  /// for queues to reach steady state.
  Duration queue_warmup_duration_at(Time t) const;

 private:
  const SamplePlan& plan_;
  const Workload& workload_;
  bool autoscaling_;
  LoadCurve curve_;
  NodeWork work_;
  NodeWork all_work_;  ///< work summed over all nodes, measured while no data moves
  std::optional<Overload> next_{};
  bool is_peak_{};     ///< whether next_ is a short peak below saturation
  double in_peaks_{};  ///< total requests of the peaks so far
};

}  // namespace shardsim
