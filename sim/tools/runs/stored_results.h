#pragma once

#include <filesystem>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/run_record.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// A result file, or the summary of a sweep, in the current format.
struct StoredResults {
  std::string path;  ///< the file or folder, as given on the command line
  std::string text;  ///< the whole result file, or the sweep's summary.json
  /// `text` parsed, without the metrics of a single result.
  std::shared_ptr<const nlohmann::ordered_json> json;
  RunMetrics metrics{};  ///< the metrics of a single result; empty for a sweep
  bool edited{};         ///< the metrics do not match the result's `metrics_hash`
  /// The runs of a sweep have only the metrics that its summary lists. RunRecord::file is a path.
  std::vector<RunRecord> runs{};
};

/// Reads a result file or the folder of a sweep. Throws UsageError if the path is neither.
StoredResults load_results(const std::string& path);

/// Reads the JSON of a result file. Throws UsageError if the file is not a result.
nlohmann::ordered_json result_json(const std::filesystem::path& file);

/// A member of a result file, byte for byte. Empty if the file is missing or is not a result.
std::string read_result_file_json_member(const std::filesystem::path& file, std::string_view name);

/// The run in a result file of an earlier sweep. It has the status `not_run` if the file is
/// truncated or was edited. Throws UsageError if its format is later. `extra_metrics`: see
/// MetricValues.
RunRecord load_cached_run(const std::filesystem::path& file,
                          std::span<const std::string> extra_metrics);

/// Whether the folder has the summary of a finished sweep.
bool is_sweep_folder(const std::filesystem::path& folder);

/// Compares the metrics of a rerun with those of the result file that its config came from. A
/// difference between model versions is no error: `same` is then true, and the text names both
/// versions and the main metrics that differ.
Comparison compare_with_stored_result(const ConfigFile& config, const RunMetrics& metrics);

}  // namespace shardsim
