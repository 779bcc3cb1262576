#pragma once

#include <optional>
#include <vector>

#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/challenge_requests.h"
#include "sim/scenario/demand_estimator.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// What a run that starts inside its challenge cannot see, from the declared time scales.
struct BlindSpots {
  bool may_need_more{};  ///< some work or harm has not begun, such as a pause or a failover
  bool may_need_less{};  ///< caches are cold, or a single burst or pause fills the whole run
  bool may_spread{};     ///< the design has yet to spread its hot keys
  /// The time after which work that waits for a batch has reached its steady state.
  Duration settles_in{};
};
BlindSpots blind_spots_of(const Scenario& scenario);

/// Ends the window of a challenge with a `demand_threshold`, and limits its verdict to what is
/// certain by then. docs/method.md has the rules.
class ShortRunWatch {
 public:
  ShortRunWatch(const Scenario& scenario, bool omits_rare_requests);

  Duration time_to_next_look() const { return estimator_.time_to_next_look(); }
  /// Call it only in the window.
  void observe(const RunProgress& progress, const ChallengeRequests::Count& requests,
               bool has_growing_backlog);
  bool is_over() const { return is_over_; }
  /// Whether the design holds unless the window's open requests fail or are slow.
  bool may_hold() const;
  const std::optional<DemandEstimate>& estimate() const { return estimate_; }
  /// Drops the failures that a full run might not have, and sets Measurement::is_undecided unless
  /// the design certainly holds or fails. `quota_usage` is that of the most used quota.
  void limit_to_certain(ChallengeMetrics& run, double quota_usage) const;

 private:
  struct NodeWork {
    double served{};
    double unserved{};  ///< the jobs that are queued, or were turned away
  };
  static std::vector<NodeWork> work_by_node(const Cluster& cluster);
  bool is_overload_certain(const std::vector<NodeWork>& now) const;
  DemandInterval interval() const;

  const Scenario& scenario_;
  BlindSpots blind_;
  DemandEstimator estimator_{scenario_.cluster, scenario_.duration - scenario_.warmup};
  std::optional<DemandEstimate> estimate_;
  std::vector<NodeWork> work_at_start_;
  bool is_settled_{};
  bool is_overloaded_{};
  bool is_over_{};
};

}  // namespace shardsim
