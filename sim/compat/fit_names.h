#pragma once

#include <algorithm>

#include "sim/engine/alias.h"
#include "sim/tools/fit/calibration_steps.h"
#include "sim/tools/fit/fit_costs.h"
#include "sim/tools/fit/fit_workload.h"

// Released names of sim/tools/fit; see cmake/moved_headers.cmake.

namespace shardsim {

using LearntCost SHARDSIM_ALIAS_OF(CostEstimate);
using LearntWork SHARDSIM_ALIAS_OF(CalibratedWork);
using LearntLog SHARDSIM_ALIAS_OF(CalibratedLog);
using LearntPauses SHARDSIM_ALIAS_OF(CalibratedPauses);
using LearntMix SHARDSIM_ALIAS_OF(MeasuredMix);
using LearntCosts SHARDSIM_ALIAS_OF(CalibratedCosts);
using HeldOut SHARDSIM_ALIAS_OF(HoldoutCheck);
inline constexpr auto& learn_costs SHARDSIM_ALIAS_OF(calibrate_costs);
inline constexpr auto& within_text SHARDSIM_ALIAS_OF(half_width_text);
inline constexpr auto& learn_means SHARDSIM_ALIAS_OF(calibrate_mean_costs);
inline constexpr auto& share_that_waits SHARDSIM_ALIAS_OF(erlang_wait_probability);
inline constexpr auto& jackknife_within SHARDSIM_ALIAS_OF(jackknife_half_width);
inline constexpr void (&learn_spread)(const std::vector<MeasuredLoad>&, std::uint32_t,
                                      const Registries&, bool, CalibratedCosts&,
                                      CalibratedWork&) = calibrate_service_time_cv;
inline constexpr void (&learn_log)(const std::vector<MeasuredLoad>&, std::uint32_t,
                                   const Registries&, CalibratedCosts&) = calibrate_write_ahead_log;
inline constexpr auto& log_by_wait SHARDSIM_ALIAS_OF(fit_write_ahead_log_to_wait);
inline constexpr auto& assumed_mix SHARDSIM_ALIAS_OF(describe_assumed_operation_mix);
inline const SystemKind* system_meant(const FileProfile& profile, const std::string& /*file*/,
                                      const Registries& registries) {
  const auto found = std::ranges::find(registries.systems, profile.system, &SystemKind::name);
  return found == registries.systems.end() ? nullptr : *found;
}
inline constexpr auto& with_pauses SHARDSIM_ALIAS_OF(add_pause_delays);
inline constexpr auto& cost_config SHARDSIM_ALIAS_OF(one_node_config);
inline SimulatedCosts simulate_costs(const CalibratedCosts& costs, std::uint32_t cores, double rate,
                                     const Registries& registries,
                                     const std::string& operation = "requests") {
  return simulate_node_latency(costs, cores, rate, registries, operation);
}

}  // namespace shardsim
