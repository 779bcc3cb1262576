#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"

namespace shardsim {

/// A time with three significant digits, or in whole nanoseconds; valid in configs.
std::string cost_text(double us);
/// The half-width of a service time's confidence interval, or "unknown".
std::string half_width_text(double half_width_us);

/// The config of one node with these costs, under the measured mix at `rate` ops/s. `files` names
/// the measurements in a comment.
std::string cost_config(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                        const std::string& name, const std::string& files);

struct SimulatedCosts {
  MeasuredLatency latency{};
  double busy{};  ///< CPU utilization
};

/// Simulates cost_config() for up to 40,000 requests, without timeouts. `operation` selects the
/// latencies, such as "ops/get".
SimulatedCosts simulate_costs(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                              const Registries& registries,
                              const std::string& operation = "requests");

}  // namespace shardsim
