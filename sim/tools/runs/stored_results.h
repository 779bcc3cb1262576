#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/metrics/run_metrics.h"
#include "sim/tools/stats/verdicts.h"

namespace shardsim {

/// The result of a run, or the results of a sweep, read from the files that `run` wrote.
struct ReadResults {
  std::string path;  ///< the path as the user wrote it
  std::string told;  ///< the whole text of the result, or of the sweep's summary.json
  /// The JSON of a single result without its metrics, or of a sweep's summary.json.
  std::shared_ptr<const nlohmann::ordered_json> json;
  /// The metrics of a single result; a sweep has none here.
  RunMetrics metrics;
  /// The metrics of a single result are not the text that shardsim wrote.
  bool edited{};
  std::vector<std::filesystem::path> files;  ///< the result files of all runs
  /// All runs; those of a sweep have only the metrics that its summary contains.
  std::vector<JudgedRun> runs;
  std::vector<std::uint64_t> seeds;  ///< the seed of each run
};

/// Reads a result file, or the summary in the folder of a sweep. Throws UsageError if the path is
/// neither.
ReadResults read_results(const std::string& path);

/// Reads the JSON of a result file. Throws UsageError if the file is not a result.
nlohmann::ordered_json result_json(const std::filesystem::path& file);

/// Whether the folder has the summary of a sweep that has finished.
bool is_sweep_folder(const std::filesystem::path& folder);

}  // namespace shardsim
