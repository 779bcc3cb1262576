#pragma once

#include <utility>

#include "sim/scenario/scenario.h"

namespace shardsim {

/// Shortens the runs of a config and of its variants to one length, so that they are comparable.
/// The first quarter of a shortened run is warm-up. Runs with events or faults keep their length,
/// because those have fixed times.
class ShortRun {
 public:
  /// Each run takes up to `takes_s` of CPU time, but simulates at least a second, so that requests
  /// can reach their timeout.
  ShortRun(const Scenario& scenario, double takes_s);

  Scenario shorten(Scenario scenario) const;
  Scenario of(Scenario scenario) const { return shorten(std::move(scenario)); }  ///< released name
  double takes_s() const { return part_ * whole_s_; }

 private:
  double whole_s_;
  double part_{1};
};

}  // namespace shardsim
