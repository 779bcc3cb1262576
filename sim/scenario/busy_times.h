#pragma once

#include <optional>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/units.h"
#include "sim/scenario/load_curve.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

/// How much work a request makes for each node, by the samples up to now. Later samples count more,
/// since popularity may change. O(nodes) for each call.
class NodeWork {
 public:
  /// What a node did in a sample: the time for which its servers were busy, over their number.
  using Busy = std::vector<double>;
  /// Adds a sample that had so many requests.
  void add(const Busy& busy_ns, double requests);
  /// Forgets all samples, since nodes have joined, left or become larger.
  void reset() { *this = {}; }

  /// The mean busy time of a node for each request, in nanoseconds; 0 while nothing is known.
  double mean_ns() const;
  /// The busy time of the busiest node over the mean.
  double max_over_mean() const;
  /// The rate at which the busiest node has no time left; infinite while nothing is known.
  double max_throughput() const;

  // Compatibility aliases.
  void begin_anew() { reset(); }
  double carried_per_s() const { return max_throughput(); }

 private:
  double max_busy_ns() const;
  Busy busy_ns_;
  double requests_{};
};

/// Foresees the times that a run in samples simulates from their beginning to their end: overloads,
/// in which more requests come than the busiest node can serve, and short peaks, in which it is
/// nearly full. Both follow from when requests are expected, and from the work that they made in
/// the samples up to now.
class OverloadPredictor {
 public:
  /// A node that is busy for more of its time has no room for chance, so its queue grows.
  static constexpr double kSaturated = 0.98;

  OverloadPredictor(const SamplePlan& plan, const Workload& workload, Duration run,
                    bool autoscaling)
      : plan_(plan), workload_(workload), autoscaling_(autoscaling), curve_(workload, run) {}

  /// Adds what nodes did in a sample. Returns the usual work for a request over that in the sample:
  /// an autoscaler would follow the chance of single samples. 1 without an autoscaler.
  double add_sample(const NodeWork::Busy& busy_ns, double requests);
  /// Forgets what each node does for a request.
  void reset_work() { work_.reset(); }
  /// Forgets the next overload too, since nodes or data have changed.
  void reset();
  const NodeWork& work() const { return work_; }

  /// Finds the next overload or peak. `events_left`: how many events the run may still take.
  void find_next(Time now, double events_per_request, double events_left);
  /// The next one, or the present one.
  const std::optional<Overload>& next() const { return next_; }
  bool next_is_peak() const { return next_ && is_peak_; }
  /// Whether it is so near that its queues begin to fill.
  bool next_begins(Time now) const { return next_ && now >= next_->from - lead_at(next_->from); }
  /// Counts the requests of a peak that is over.
  void record_peak(double requests) { in_peaks_ += requests; }
  /// Whether the next one has begun, if the busiest node was busy for this part of the time. Before
  /// its expected end, only a clear difference shows that there is none.
  bool is_ongoing(double max_utilization) const;

  /// How many requests are expected from one time to another.
  double requests_in(Time from, Time to) const;
  /// For how long requests come before a sample, so that queues are as long as if they had come
  /// all the time.
  Duration lead_at(Time t) const;

  // Compatibility aliases.
  static constexpr auto kFull = kSaturated;
  void begin_anew() { reset(); }
  double learn(const NodeWork::Busy& busy, double requests) { return add_sample(busy, requests); }
  void forget() { reset_work(); }
  void had_peak(double requests) { record_peak(requests); }
  bool lasts(double max_utilization) const { return is_ongoing(max_utilization); }

 private:
  const SamplePlan& plan_;
  const Workload& workload_;
  bool autoscaling_;
  LoadCurve curve_;
  NodeWork work_;
  NodeWork all_work_;  ///< the same of all nodes together, while no data moves
  std::optional<Overload> next_{};
  bool is_peak_{};     ///< whether that is a short peak, which nodes can carry
  double in_peaks_{};  ///< the requests of all peaks up to now
};

// Compatibility aliases.
using BusyTimes = OverloadPredictor;

}  // namespace shardsim
