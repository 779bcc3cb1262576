#pragma once

#include <cstdint>

#include "sim/scenario/run.h"
#include "tests/support/allocations.h"

namespace shardsim {

/// Counts of the allocations of a run, before and between two moments of simulated time.
struct AllocationsInRun {
  std::uint64_t before{};    ///< allocations before the first moment
  std::uint64_t between{};   ///< allocations between both moments
  std::uint64_t requests{};  ///< requests that were sent between both moments
};
inline AllocationsInRun allocations_in_run(const Scenario& scenario, Duration first,
                                           Duration second) {
  RunProgress begun;
  AllocationsInRun counted;
  RunOptions options{.measures_excess_demand = false};
  options.progress = [&](const RunProgress& p) {
    if (p.cluster == nullptr) return;  // the run with ample capacity
    if (p.simulated < first || p.simulated > second) return;
    if (begun.requests == 0) {
      begun = p;
      counted.before = allocations();
    }
    counted.requests = p.requests - begun.requests;
    counted.between = allocations() - counted.before;
  };
  run_scenario(scenario, options);
  return counted;
}

}  // namespace shardsim
