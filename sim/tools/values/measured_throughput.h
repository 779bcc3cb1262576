#pragma once

#include <cmath>
#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "sim/scenario/demand.h"

namespace shardsim {

/// The rates of the trials that confirm a bound, as multiples of it.
inline constexpr double kConfirmBelow = 0.93;
inline constexpr double kConfirmAbove = 1.1;

/// The max throughput of a design under one seed, and what it rests on.
struct MeasuredThroughput {
  enum class Basis : std::uint8_t {
    estimate,   ///< the bound from the demand, which no run has confirmed
    confirmed,  ///< that bound, confirmed by a run on either side under the design's first seed
    searched,   ///< a rate between a passing and a failing run under this seed
  };
  double rate{NAN};  ///< in requests/s; NaN if all rates fail, or none does
  Basis basis{};
  RequestDemand demand{};
  double requests{};  ///< simulated for it
  /// The operation whose rare requests cause the errors that set the limit; usually empty.
  std::string burst_of{};
  bool omits_events{};  ///< the config has events or faults, which the measurement left out
  /// The p99 of the configured run without its events and faults; NaN unless it chooses the metric.
  double p99_us_without_events{NAN};
  /// The measurement without the events, if this one has them and started from it. Not stored.
  std::shared_ptr<const MeasuredThroughput> without_events{};
};

/// "rare, expensive post requests"
std::string rare_requests_phrase(const std::string& operation);

/// The member `max_throughput` of a result file, as JSON text. It has what rankings need.
std::string measured_throughput_json(const MeasuredThroughput& measured);
/// Reads that member from a result; null if it has none.
std::shared_ptr<const MeasuredThroughput> measured_throughput_in(
    const nlohmann::ordered_json& result);

}  // namespace shardsim
