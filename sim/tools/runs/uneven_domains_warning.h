#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/results/point_runs.h"

// The output for the metrics of describe_uneven_domains().

namespace shardsim {

/// The metrics that the functions below read.
std::vector<std::string> uneven_domain_metrics();

/// "uneven zones of 1 to 2 nodes"; empty unless uneven domains cause the run's imbalance.
std::string uneven_domains_phrase(const MetricValues& run);

/// The warning about uneven domains in `runs`, which lists the first few cluster sizes. None if the
/// config accepts /cluster/topology.
std::optional<Problem> uneven_domains_warning(const ConfigFile& config,
                                              std::span<const RunRecord> runs);

}  // namespace shardsim
