#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

// A report is one HTML file: the page built from `report/src`, with the results embedded as JSON.
// This folder builds that JSON; `report/src/figures.js` chooses the charts for it.

namespace shardsim {

struct Registries;

struct ReportData {
  std::string json;                   ///< a section for each question; see report_section()
  std::vector<std::string> left_out;  ///< the unreadable results, each with the reason
};

/// Reads result files, sweep folders, data files (see report_json()), the output of `capacity
/// --json`, and folders of these. Throws UsageError if none is readable. A sweep's SLO is shown
/// only with `registries`. `metrics` are compared besides the usual ones, and the first ranks the
/// points; users name them as in `show`.
ReportData load_report_data(const std::vector<std::string>& paths,
                            const Registries* registries = nullptr,
                            const std::vector<std::string>& metrics = {});

/// The data file that `report --data` writes, with short lines and rounded numbers for small diffs.
std::string report_json(const ReportData& data);

/// A data file for the result of a search. `summary` has a name, question and answer. It may have
/// `compared` and `ranking` as in summary.json, and the chart data `load` (`report/src/load.js`),
/// `turns` (`curves.js`) and `slowest_requests` (`waterfall.js`).
std::string format_search_report_file(nlohmann::ordered_json summary);

/// A data file for the output of `capacity --json`. `members` replace or extend its section.
std::string format_capacity_report_file(const nlohmann::ordered_json& capacity,
                                        const nlohmann::ordered_json& members);

}  // namespace shardsim
