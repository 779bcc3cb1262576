#pragma once

#include <functional>
#include <span>
#include <vector>

#include "sim/scenario/resources.h"

namespace shardsim {

class Scenario;

/// Measures the demand of requests on the most loaded resource during a part of a run. No counter
/// may be reset, and no node resized, between begin() and peak().
class PhaseDemandMeter {
 public:
  PhaseDemandMeter(const Cluster& cluster, const System& system, const ClusterConfig& real)
      : cluster_(cluster), system_(system), real_(real) {}

  struct Peak {
    double of_machines{};   ///< which saturation caps
    double of_consumers{};  ///< which count what they are offered
  };
  void begin(Duration now);
  Peak peak(Duration now) const;

 private:
  ResourceTimes request_times() const;

  const Cluster& cluster_;
  const System& system_;
  const ClusterConfig& real_;
  Duration from_{};
  ResourceTimes before_;
};

struct PhaseTimes {
  Duration start{};
  Duration end{};
};

/// The demand on the machines in these phases, from a run with ample capacity. The list is cut
/// short if that run exceeds `max_events` or its memory. `poll` may be empty, or throw to cancel.
std::vector<double> excess_demand_of_phases(const Scenario& scenario,
                                            std::span<const PhaseTimes> phases, double max_events,
                                            const std::function<void()>& poll);

}  // namespace shardsim
