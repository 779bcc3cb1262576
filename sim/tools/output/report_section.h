#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/output/ranking_summary.h"

// A section of a report answers one question. It is built from a `summary`: JSON with the members
// name, question, answer, expect, warnings, compared and ranking of a sweep's summary.json.

namespace shardsim {

/// The section as the page reads it. `charts` has the chart data of each run; only that of a
/// point's first run is used, or in a scorecard that of its worst.
nlohmann::ordered_json report_section(const nlohmann::ordered_json& summary,
                                      std::span<const RunRecord> runs,
                                      const std::vector<nlohmann::ordered_json>& charts,
                                      std::span<const Expectation> slo = {});

/// The section for the output of `capacity --json`.
nlohmann::ordered_json capacity_report_section(const nlohmann::ordered_json& capacity);

/// File names without folder and extension, or the whole paths if those names are not unique.
std::vector<std::string> unique_file_stems(const std::vector<std::string>& paths);

}  // namespace shardsim
