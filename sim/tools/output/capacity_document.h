#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/search/capacity.h"

namespace shardsim {

/// The output of `capacity`: each design's limit, details of the best design, and the ranking.
Document capacity_document(const ConfigFile& config, const Capacities& found,
                           const CapacityOptions& options);

/// The end of that document: the results of CapacityOptions::explain.
Document further_searches_document(const Capacities& found);

/// What `capacity --json` prints. `summary` is the document's summary lines.
nlohmann::ordered_json capacity_json(const ConfigFile& config, const Capacities& found,
                                     const CapacityOptions& options,
                                     const std::vector<std::string>& summary);

/// Simulates each design's latency-throughput curve, for the `load` of a report.
nlohmann::ordered_json load_curves_json(const ConfigFile& config, const Capacities& found,
                                        const CapacityOptions& options);

}  // namespace shardsim
