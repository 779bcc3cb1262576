#pragma once

#include "sim/metrics/headroom.h"
#include "sim/scenario/resources.h"

namespace shardsim {

/// The demand of requests on the most loaded resource from one event to the next.
struct PhaseDemand {
  Duration start{};
  Duration end{};
  double rate_per_s{};  ///< of all requests
  ResourceNeed peak{};
  bool is_capped{};
};

/// Measures the demand of requests on the most loaded resource during a part of a run. No counter
/// may be reset, and no node resized, between begin() and peak().
class PhaseDemandMeter {
 public:
  PhaseDemandMeter(const Cluster& cluster, const System& system, const ClusterConfig& real)
      : cluster_(cluster), system_(system), real_(real) {}

  struct Peak {
    ResourceNeed of_machines{};   ///< which saturation caps
    ResourceNeed of_consumers{};  ///< which count what they are offered
  };
  void begin(Duration now);
  /// The demand on each instance of each resource since begin().
  ResourceTimes demands(Duration now) const;
  Peak peak(Duration now) const;

 private:
  ResourceTimes request_times() const;

  const Cluster& cluster_;
  const System& system_;
  const ClusterConfig& real_;
  Duration from_{};
  ResourceTimes before_;
};

}  // namespace shardsim
