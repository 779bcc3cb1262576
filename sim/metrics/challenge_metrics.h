#pragma once

// `metrics.challenge`, and the test of whether a design holds. Nothing here uses files, threads or
// exceptions.

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/units.h"
#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metric_unit.h"

namespace shardsim {

inline constexpr const char* kChallengeHolds = "/metrics/challenge/holds";  ///< 1 or 0
inline constexpr const char* kChallengeErrors = "/metrics/challenge/error_fraction";
inline constexpr const char* kChallengeErrorsBefore = "/metrics/challenge/error_before_fraction";
inline constexpr const char* kChallengePeak = "/metrics/challenge/peak_utilization";

inline constexpr double kMaxChallengeErrors = 0.001;
/// A join or leave may move this many times more, or less, than the ideal share of the data.
inline constexpr double kMaxMovedFactor = 2;

/// A bound of `challenge.slo`, in the unit of its metric.
struct ChallengeBound {
  std::string label{};   ///< the metric as the config names it
  std::string metric{};  ///< its JSON pointer
  Dimension dimension{};
  bool is_upper{};
  double limit{};
  double value{kUnknown};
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
  std::string overload{};       ///< "the most loaded node is saturated"; empty if nothing is
  std::string backlog{};        ///< "the index backlog grows"; empty if none does
  std::string loss{};           ///< "acknowledged writes lost: 12"; empty if no data is lost
  std::string stalled{};        ///< the cause of a migration that does not progress, or empty
  /// Shares of the stored data; unknown without a join or leave.
  double moved{kUnknown};
  double ideal_moved{kUnknown};
  std::vector<ChallengeBound> bounds{};
  std::vector<std::string> broken_limits{};  ///< see broken_limit_text()
  double refused{};  ///< the share of a schema's calls that the product refuses
};

/// Why a design does not hold, the worst first.
enum class ChallengeFailure : std::uint8_t {
  none,
  data_loss,
  errors,
  overload,
  backlog,
  stalled_migration,
  data_moved,
  bound,
  no_requests,
  limit,
  refused
};

/// The enumerator's name, as results store it.
std::string_view challenge_failure_name(ChallengeFailure failure);

struct ChallengeVerdict {
  ChallengeFailure failure{};  ///< the worst one
  std::string cell{};          ///< "30% errors"; the peak utilization, "34%", if the design holds
  /// All failures, as a clause: "30% of the requests fail, and the most loaded node is saturated".
  /// Empty if the design holds.
  std::string reason{};
  bool holds() const { return failure == ChallengeFailure::none; }
};

/// Decides whether a design holds. No other code does.
ChallengeVerdict judge_challenge(const ChallengeMetrics& run);

/// Emits the object `challenge`, with the verdict.
void describe_challenge(const ChallengeMetrics& run, MetricSink& sink);

/// What the tools show of a run's `metrics.challenge`.
struct ChallengeOutcome {
  std::string name{};
  ChallengeVerdict verdict{};
  double errors{};         ///< a share of the requests
  double errors_before{};  ///< likewise; 0 if there was no time to adapt
  double peak_utilization{};
  std::string peak_resource{};  ///< ResourceDescription::name
  std::vector<ChallengeBound>
      bounds{};         ///< those with a value; results store no label or dimension
  bool is_streaming{};  ///< a join, leave or rebuild moves data in the window
};

/// Reads a result's `metrics`; nullopt if the run had no challenge.
std::optional<ChallengeOutcome> challenge_outcome_of(const nlohmann::ordered_json& metrics);

}  // namespace shardsim
