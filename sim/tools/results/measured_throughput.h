#pragma once

#include <cmath>
#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "sim/scenario/demand.h"

namespace shardsim {

/// The highest multiple of the bound that a long run sustains: two standard errors below it.
inline constexpr double kJustBelowBound = 1 - 2 * kDemandPrecision;
/// A trial at this multiple of that rate must fail. Between the two, no affordable trial can tell a
/// slight overload from chance.
inline constexpr double kConfirmAbove = 1.1;

/// The max throughput of a design under one seed, and what it rests on.
struct MeasuredThroughput {
  enum class Basis : std::uint8_t {
    estimate,   ///< just below the bound from the demand, which no run has confirmed
    confirmed,  ///< that rate, confirmed by a run on either side under the design's first seed
    searched,   ///< the passing end of a bracket under this seed
  };
  double rate{NAN};  ///< in the unit of the stated rate; NaN if all rates fail, or none does
  Basis basis{};
  RequestDemand demand{};
  double requests{};          ///< simulated for it
  double requests_per_op{1};  ///< below 1 if writes are batched; `demand` is per request
  /// The operation whose rare requests cause the errors that set the limit; usually empty.
  std::string burst_of{};
  bool omits_events{};  ///< the config has events or faults, which the measurement left out
  /// The p99 of the configured run without its events and faults; NaN unless it chooses the metric.
  double p99_us_without_events{NAN};
  /// Full trials have contradicted short ones, so later seeds need full ones too. Not stored.
  bool needs_full_trials{};
};

/// "rare, expensive post requests"
std::string rare_requests_phrase(const std::string& operation);

/// The member `max_throughput` of a result file, as JSON text. It has what rankings need.
std::string measured_throughput_json(const MeasuredThroughput& measured);
/// Reads that member from a result; null if it has none.
std::shared_ptr<const MeasuredThroughput> measured_throughput_in(
    const nlohmann::ordered_json& result);

}  // namespace shardsim
