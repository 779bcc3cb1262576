#pragma once

#include <cmath>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headroom.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

/// What one trial of a search has shown.
struct LoadOutcome {
  double load{};          ///< the searched value: requests/s, nodes, caches, cores or a strength
  std::string failure{};  ///< such as "the most loaded node is saturated"; empty if the run passed
  std::vector<DesignCheck> failed_checks{};
  double slo_ratio{HUGE_VAL};  ///< value / bound of the errors, or of the worst SLO part
  std::shared_ptr<const MetricValues> metrics{};  ///< null if nothing ran
  bool invalid{};                                 ///< the config is invalid at this value
  std::string burst_of{};       ///< the operation whose rare requests caused errors, if any
  std::string challenge{};      ///< empty if the config names none
  std::string brief_failure{};  ///< of the first failed check: "3% errors"
  double utilization{};         ///< of the most loaded resource
  bool is_hopeless{};           ///< it fails, and no easier value would help
  /// The fullest node's data over the space or the bound for it; 0 without one.
  double space_usage{};
  ResourceNeeds needs{};
  double top_1_share{};
  double top_10_share{};  ///< of the requests
  bool moves_data{};      ///< so its outcome on one cluster size says little about a larger one
  JoinRelief relief{};
  /// It fails by refused calls or the data that it moves or loses, and overload is not the cause.
  bool fails_at_any_load{};
  bool is_skipped{};  ///< the cluster cannot face the challenge, so `run` leaves it out
  /// A short run only estimates `failure` and `needs`; see SearchGoal::is_decided_by().
  bool is_short{};
  std::optional<ChallengeOutcome> short_cell{};  ///< if that run is a cell

  bool passes() const { return failure.empty(); }
  double demand() const { return needs.highest().demand; }
};

/// A run as the trial at this `value` of a search's axis. A cell has stored its verdict, and any
/// other run is judged against `slo`.
LoadOutcome outcome_of_run(MetricValues run, double value, std::span<const Expectation> slo = {});

}  // namespace shardsim
