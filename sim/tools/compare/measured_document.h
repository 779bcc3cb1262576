#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/tools/compare/compare_measured.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// Measured beside predicted values, charts of latency over load, and the commands that simulate
/// the missing loads. `data_file` is the file that --out wrote, if any.
Document measured_document(const MeasuredComparison& comparison, const std::string& data_file);

/// What `compare --json` prints: a row per statistic.
nlohmann::ordered_json measured_json(const MeasuredComparison& comparison);

/// A data file for `report`, which draws all curves in one chart.
std::string measured_report_file(const std::vector<LatencyCurves>& curves, const std::string& name);

}  // namespace shardsim
