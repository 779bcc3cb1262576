#pragma once

// The summary of each point of a ranking, for summary.json, points.csv and `--format csv`.

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// The config's first run of each point of a ranking of `runs`.
std::vector<const Point*> config_points_of(const ConfigFile& config,
                                           std::span<const RunRecord> runs, const Ranking& ranking);

/// A point's value of a setting in CSV: a number in the base unit, or words.
std::string csv_setting_value(const ConfigFile& config, const Point& point,
                              const std::string& setting);

/// The member `summary` of summary.json. A lab study has no fields of ResultSummary.
nlohmann::ordered_json design_summaries_json(const ConfigFile& config, const Ranking& ranking);

/// A row for each point of a ranking of `runs`: its design, challenge, swept settings, seeds and
/// rank, its summary, the `further` metrics, its flag and outcome, and then the intervals.
DataTable design_summaries_table(const ConfigFile& config, std::span<const RunRecord> runs,
                                 const Ranking& ranking, std::span<const std::string> further);

}  // namespace shardsim
