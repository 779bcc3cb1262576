#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "sim/scenario/rare_requests.h"

// Normal load includes rare, expensive requests, which a short window would lack by chance.

namespace shardsim {

struct WindowRareRequests {
  std::vector<RareClass> classes{};    ///< empty if the window can leave them to chance
  std::optional<std::size_t> burst{};  ///< an index into `classes`

  /// Refers to this object.
  RareRequests placed() const { return {classes, burst ? &classes[*burst] : nullptr}; }
};

/// A cell without faults or added requests tests the most expensive class that matters. A class
/// matters if it and the more expensive ones keep the cluster busy for 1% of the time, which shows
/// in the p99. It also matters if they fail more requests than the usual bound on errors allows.
WindowRareRequests rare_requests_of_window(const Scenario& scenario, const Workload& workload);

}  // namespace shardsim
