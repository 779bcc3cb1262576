#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace shardsim {

struct Registries;

/// Results in the form that the page of a report reads.
struct ReportData {
  /// JSON text with a section for each question: its answer, and for each point what figures and
  /// tables show. `report/src/figures.js` explains the members.
  std::string json;
  std::vector<std::string> left_out;  ///< the results that could not be shown, each with the reason
};

/// Reads result files, folders of sweeps, files by report_file(), and folders that have these.
/// Results that can't be read are left out. Throws UsageError where none can be read. With
/// `registries`, which know the metrics, the figures of a sweep show its config's objective.
ReportData report_data(const std::vector<std::string>& paths,
                       const Registries* registries = nullptr);

/// The data as text for a file under version control: it has many short lines, and numbers have no
/// more digits than they need.
std::string report_file(const ReportData& data);

/// The same for what a search has found. `answered` has its name, question and answer. It may have
/// points in `compared`, as a sweep's summary.json does, and what `report/src/load.js` draws in
/// `load`, `curves.js` in `turns`, and `waterfall.js` in `slowest_requests`.
std::string report_file_of(nlohmann::ordered_json answered);

}  // namespace shardsim
