#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/runs/sweep_result.h"

// A sweep's summary.json, and reruns from it.

namespace shardsim {

struct RankedSweep;

/// Up to `max_metrics` metrics to compare points by: max throughput, then
/// `metrics_with_expectations`, the p99 of each operation and the imbalance.
std::vector<std::string> compared_metrics(std::span<const std::string> metrics_with_expectations,
                                          std::span<const RunRecord> runs,
                                          std::size_t max_metrics = 5);

/// The config's `show`, or else compared_metrics().
std::vector<std::string> shown_metrics(const ConfigFile& config, std::span<const RunRecord> runs);

/// The member `compared` of summary.json: each point's means, with confidence intervals and
/// significance letters.
nlohmann::ordered_json compared_json(std::span<const RunRecord> runs,
                                     const std::vector<std::string>& metrics, double alpha);

/// `summary.json`: the summary of each design, the config from which the sweep can run again, each
/// run with its main metrics, the comparison, the ranking, the verdicts, the warnings and the
/// answer.
std::string summary_json(const RankedSweep& ranked);

/// The config of a finished sweep, from the folder with its results.
ConfigFile load_config_of_stored_sweep(const std::string& folder, ConfigOverrides overrides,
                                       const Registries& registries);

/// The length that a finished sweep chose for its runs, and the budget that it had for them.
struct StoredRunLength {
  RunLength length{};
  double budget{};
};
/// Nullopt if the sweep ran as configured.
std::optional<StoredRunLength> run_length_of_stored_sweep(const std::string& folder);

}  // namespace shardsim
