#pragma once

#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/search/load_outcome.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/search/spare.h"

namespace shardsim {

/// Decides by a run whether a design sustains a rate under one seed: it meets the SLO, or else the
/// error bound, and no queue or backlog grows.
struct LoadTest {
  const LoadProbe* probe{};
  std::uint32_t seed{};  ///< the replication number
  std::span<const Expectation> slo{};
  Spare spare{};  ///< with a spare and no SLO, the config's own events and faults are dropped
  /// The standard error of the load at which a run without errors or growth passes early. With 0,
  /// or with an SLO, a pass takes the whole budget.
  double precision{kDemandPrecision};
  /// A pass will be repeated with the whole budget before it is a result. A design that ramps then
  /// needs only kCoarsePrecision, and need not cover a cache's TTL.
  bool is_provisional{};
  bool is_control{};  ///< runs keep their length, but lack the config's events and faults

  struct Down {
    std::vector<std::uint32_t> nodes{};
    std::string zone{};
  };
  std::map<std::uint32_t, Down> down{};  ///< the worst-case failure for each cluster size so far
  std::optional<double> unavoidable{};   ///< the error rate that events cause even at low load
  double requests{};                     ///< simulated so far
  double events{};

  /// `demand` sets the run's budget. Throws UsageError if the config is invalid.
  LoadOutcome run(double rate, std::uint32_t nodes, const RequestDemand& demand,
                  const RunOptions& options);
  /// Measures `unavoidable` once; 0 if the runs have no events.
  double errors_at_low_load(const RunOptions& options);
  /// False for an SLO that bounds no latency.
  bool growth_fails() const;
  /// The estimated CPU time of a run that measures the load to kDemandPrecision, on a reference
  /// machine.
  double cpu_s_of_run(double rate, const RequestDemand& demand) const;
};

}  // namespace shardsim
