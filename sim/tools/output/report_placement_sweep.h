#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>

#include "sim/tools/results/run_record.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// The section of a sweep of placements, with the table and the verdict of `partition`, and a point
/// for each strategy at each swept value. `results` are those of `runs`. Null for any other sweep,
/// and if its config names the metrics to show.
nlohmann::ordered_json placement_sweep_section(const nlohmann::ordered_json& summary,
                                               std::span<const RunRecord> runs,
                                               std::span<const Result> results);

}  // namespace shardsim
