#pragma once

#include <cmath>
#include <memory>
#include <optional>
#include <string>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headroom.h"
#include "sim/tools/values/metric_values.h"

namespace shardsim {

/// What one trial of a search has shown.
struct LoadOutcome {
  double load{};          ///< the searched value: requests/s, nodes, caches, cores or a strength
  std::string failure{};  ///< such as "the most loaded node is saturated"; empty if the run passed
  double slo_ratio{HUGE_VAL};                     ///< value / bound of the worst SLO part
  std::shared_ptr<const MetricValues> metrics{};  ///< null if nothing ran
  bool invalid{};                                 ///< the config is invalid at this value
  /// The saturated resource or quota of the whole cluster, if the run fails and there is one.
  std::optional<BusiestPart> cluster_wide{};
  std::string burst_of{};   ///< the operation whose rare requests caused errors, if any
  bool is_early{};          ///< the run passed before its budget was spent
  std::string challenge{};  ///< empty without one
  double utilization{};     ///< of the most loaded resource; only in a challenge
  bool is_hopeless{};       ///< it fails, and no easier value would help
  /// The fullest node's data over the space or the bound for it; 0 without one.
  double space_usage{};
  ResourceNeeds needs{};
  double top_1_share{};
  double top_10_share{};  ///< of the requests
  bool moves_data{};      ///< so its outcome on one cluster size says little about a larger one
  bool is_skipped{};      ///< the cluster cannot face the challenge, so `run` leaves it out

  /// A short run only estimates `failure` and `needs`; see SearchGoal::is_decided_by().
  bool is_short() const {
    return metrics && metrics->challenge() != nullptr && metrics->challenge()->short_run;
  }
  bool passes() const { return failure.empty(); }
  double demand() const { return needs.highest().demand; }
};

}  // namespace shardsim
