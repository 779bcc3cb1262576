#pragma once

#include <cmath>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/search/load_probe.h"
#include "sim/tools/search/spare.h"

namespace shardsim {

struct LoadOutcome {
  double load{};          ///< requests/s, or the number of nodes in a search for the cluster size
  std::string failure{};  ///< such as "the most loaded node is saturated"; empty if the run passed
  double slo_ratio{HUGE_VAL};                     ///< value / bound of the worst SLO part
  std::shared_ptr<const MetricValues> metrics{};  ///< null if nothing ran
  bool invalid{};                                 ///< the config is invalid with so few nodes
  /// The saturated resource or quota of the whole cluster, if the run fails and there is one.
  std::optional<BusiestPart> cluster_wide{};
  std::string burst_of{};   ///< the operation whose rare requests caused errors, if any
  bool is_early{};          ///< the run passed before its budget was spent
  std::string challenge{};  ///< empty without one, and then the following are unset
  double utilization{};     ///< of the most loaded resource
  bool is_hopeless{};       ///< it fails, and a lighter load would not help
  /// The fullest node's data over the space or the bound for it; 0 without one. Only in a search
  /// for the size.
  double space_usage{};
  bool is_screened{};  ///< see RunRecord
  bool passes() const { return failure.empty(); }
};

/// Whether two cluster sizes differ enough to show if more nodes help. A load that spreads then
/// falls by a third, which is well above the luck of a placement.
inline bool is_much_larger(const LoadOutcome& larger, const LoadOutcome& smaller) {
  constexpr double kMinRatio = 1.5;
  return larger.load > kMinRatio * smaller.load;
}

/// More nodes have helped if a usage falls below this share of its earlier value. Another placement
/// alone can change it by less.
inline constexpr double kRelievedShare = 0.9;

/// Whether many more nodes have hardly relieved the fullest one, as when a single key outgrows it.
inline bool does_data_stay_on_one_node(const LoadOutcome& larger, const LoadOutcome& smaller) {
  return is_much_larger(larger, smaller) &&
         larger.space_usage > kRelievedShare * smaller.space_usage && smaller.space_usage > 1;
}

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
