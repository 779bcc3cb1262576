#pragma once

#include <deque>
#include <optional>

#include "sim/metrics/demand_metrics.h"
#include "sim/scenario/resources.h"

namespace shardsim {

/// The demand on one kind of resource, without streaming.
struct ResourceEstimate {
  double peak{};  ///< of the most loaded instance, without the bias of a maximum over noisy values
  double standard_error{};  ///< of that instance
  DemandInterval interval{};
  double mean{};        ///< over the instances that have work
  double min_mean{};    ///< the lower end of the mean's confidence interval
  double shrinkage{1};  ///< the share of the differences between instances that a full run has
};

struct DemandEstimate {
  PerResource<ResourceEstimate> resources{};

  ResourceKind busiest_kind() const;
  const ResourceEstimate& busiest() const { return resources[busiest_kind()]; }
  /// Replaces the peaks and the imbalance, which a short window overstates.
  void apply_to(Demand& demand) const;
};

/// Estimates the demand of a short run by batch means, with a confidence interval of three standard
/// errors. It drops the first third of the observed time, in which queues and pipelines fill.
class DemandEstimator {
 public:
  /// It predicts what a run would measure in `full_window`, which has some noise of its own.
  DemandEstimator(const ClusterConfig& real, Duration full_window)
      : real_(real), full_window_(full_window) {}

  /// The first observation starts the measurement. Later ones should follow time_to_next_look().
  void observe(const Cluster& cluster, const System& system, Duration now);
  Duration elapsed() const { return looks_.empty() ? Duration{0} : looks_.back().at - start_; }
  Duration time_to_next_look() const;
  /// Nullopt until the batches are long enough to be nearly independent.
  std::optional<DemandEstimate> estimate() const;

 private:
  struct Look {
    Duration at{};
    ResourceTimes busy_ns{};
  };
  ResourceEstimate estimate_of(ResourceKind kind) const;

  const ClusterConfig& real_;
  Duration full_window_;
  Duration start_{};
  std::deque<Look> looks_;
};

/// The events after which a short run ends, even if it is undecided.
double short_run_event_budget(const ClusterConfig& cluster);

}  // namespace shardsim
