#pragma once

// `metrics.challenge`, with the verdict of the checks. Nothing here uses files, threads or
// exceptions.

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/join_relief.h"
#include "sim/engine/units.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

inline constexpr const char* kChallengeHolds = "/metrics/challenge/holds";  ///< 1 or 0
inline constexpr const char* kChallengeErrorsBefore = "/metrics/challenge/error_before_fraction";
inline constexpr const char* kRateLimitedShare = "/metrics/challenge/rate_limited_fraction";
inline constexpr const char* kOtherErrorShare = "/metrics/challenge/other_error_fraction";
inline constexpr const char* kChallengePeak = "/metrics/challenge/peak_utilization";
inline constexpr const char* kScatterUtilization = "/metrics/challenge/scatter_utilization";
inline constexpr const char* kFullestNodeBytes = "/metrics/challenge/fullest_node_bytes";

/// The window's requests of one batch operation, which the run follows beyond the window.
struct BatchWork {
  std::string operation{};
  std::uint64_t requests{};
  std::uint64_t completed{};
  double max_us{kUnknown};
};

/// What a run has measured under a challenge. Requests count by their start.
struct ChallengeMetrics {
  std::string name{};
  Duration start{};
  Duration window_start{};
  Duration window_end{};
  Duration extra_time{};            ///< simulated after the window
  std::uint64_t requests_before{};  ///< from `start` to `window_start`
  std::uint64_t errors_before{};
  std::uint64_t requests{};
  std::uint64_t errors{};
  double peak_utilization{};
  std::string peak_resource{};  ///< ResourceDescription::name
  Measurement seen{};
  Goal goal{};
  std::vector<BatchWork> batches{};
  double fullest_node_bytes{kUnknown};
  double scatter_utilization{};
  JoinRelief relief{};  ///< the least of any join
  /// The operation of the rare, expensive request with which the window begins; usually empty.
  std::string rare_request{};
  /// Of a short run: the demand that a full run may have, without that on space.
  std::optional<DemandInterval> short_run{};
};

struct ChallengeVerdict {
  DesignCheck failure{};       ///< the worst one
  std::string brief_reason{};  ///< of that one: "30% errors"
  /// All failures, as a clause: "30% of the requests fail, and the most loaded node is saturated".
  /// Empty if the design holds.
  std::string reason{};
  std::vector<DesignCheck> failures{};  ///< all, the worst first
  bool holds() const { return failure == DesignCheck::none; }
};

/// Emits the object `challenge`, with the verdict.
void describe_challenge(const ChallengeMetrics& run, MetricSink& sink);

/// What the tools show of a run's `metrics.challenge`.
struct ChallengeOutcome {
  std::string name{};
  ChallengeVerdict verdict{};
  double errors{};         ///< a share of the requests
  double errors_before{};  ///< likewise; 0 if there was no time to adapt
  double peak_utilization{};
  std::string peak_resource{};          ///< ResourceDescription::name
  std::vector<MeasuredBound> bounds{};  ///< those with a value; results store no label or dimension
  bool is_streaming{};                  ///< a join, leave or rebuild moves data in the window
  double space_utilization{};
  std::string space{};  ///< LimitKind::space; empty if it is unlimited

  bool moves_too_much{};
  JoinRelief relief{};
  std::optional<DemandInterval> short_run{};  ///< see ChallengeMetrics

  bool is_undecided() const { return verdict.failure == DesignCheck::undecided; }
  /// False for a short run that leaves open whether the design holds within this demand.
  bool decides(double max_demand) const {
    if (!short_run || short_run->min > max_demand || space_utilization > max_demand) return true;
    return !is_undecided() && (!verdict.holds() || short_run->max <= max_demand);
  }
  /// Whether it fails by refused calls or the data that it moves or loses, and overload is not the
  /// cause.
  bool fails_at_any_load() const {
    const DesignCheck failure = verdict.failure;
    return moves_too_much || failure == DesignCheck::data_moved ||
           failure == DesignCheck::refused ||
           (failure == DesignCheck::data_loss && peak_utilization < kLimitingUtilization);
  }
  /// Whether overload has ended the run at once. Such a run fails that check in spite of its
  /// errors, which otherwise come first, or has not even reached its window.
  bool is_overload_certain() const {
    return verdict.failure == DesignCheck::overload &&
           (errors > kHopelessErrorFactor * kUsualFailures || peak_resource.empty());
  }
};

/// Reads a result's `metrics`; nullopt if the run had no challenge.
std::optional<ChallengeOutcome> challenge_outcome_of(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
