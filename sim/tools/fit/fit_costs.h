#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "sim/engine/units.h"
#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

/// A time with three significant digits, or in whole nanoseconds; valid in configs.
std::string cost_text(double service_time_us);
/// The half-width of a service time's confidence interval, or "unknown".
std::string half_width_text(double half_width_us);

/// The config of one node with these costs, under the measured mix at `rate` ops/s.
/// `measurement_files` names the measurements in a comment.
std::string one_node_config(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                            const std::string& config_name, const std::string& measurement_files);

struct SimulatedCosts {
  MeasuredLatency latency{};
  double busy{};  ///< CPU utilization
};

/// Simulates one_node_config() for up to 40,000 requests, without timeouts. `operation` selects the
/// latencies, such as "ops/get".
SimulatedCosts simulate_node_latency(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                                     const Registries& registries,
                                     const std::string& operation = "requests");

/// The user's options for a config that is calibrated to measurements of a database.
struct CostChoices {
  MeasuredFiles measured{};
  std::string config{};  ///< the path of the config
  std::uint32_t cores{1};
  std::optional<Rate> rate{};  ///< overrides the highest rate that calibration used
  bool quiet{};                ///< skip the check run of the written config
  std::string system{};        ///< whose design problem gets the costs; empty for kv_store
  OutputRules outputs{};
};

/// Calibrates request costs and writes a config of one node with them. Returns the costs with their
/// intervals, and the holdout check.
Document write_calibrated_config(const CostChoices& choices, const Registries& registries);

}  // namespace shardsim
