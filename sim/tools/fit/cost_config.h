#pragma once

#include <cstdint>
#include <string>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"

namespace shardsim {

/// A time for people and for configs: with three digits, and in whole nanoseconds.
std::string cost_text(double us);
/// The ± of a cost, or "unknown".
std::string within_text(double within_us);

/// Writes a config of one node with these costs, which gets so many of the measured requests a
/// second. `files` are those from which the costs were learnt.
std::string cost_config(const LearntCosts& costs, std::uint32_t cores, double rate,
                        const std::string& name, const std::string& files);

/// What the simulator makes of a config.
struct SimulatedCosts {
  MeasuredLatency latency{};
  double busy{};  ///< the part of the cores' time
};

/// Runs that config for up to 40,000 requests, without time-outs. The latencies are those of an
/// operation, such as "ops/get".
SimulatedCosts simulate_costs(const LearntCosts& costs, std::uint32_t cores, double rate,
                              const Registries& registries,
                              const std::string& operation = "requests");

}  // namespace shardsim
