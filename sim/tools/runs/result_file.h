#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/error.h"
#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/results/verdicts.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

struct MeasuredThroughput;
class ResultSummary;

/// The content of a result file. For a given config and seed, the file is bit-identical on every
/// machine, except for its member `run`.
struct Result {
  std::string name;
  std::string question;
  /// The resolved config, from which the run can be repeated; see resolved_config().
  std::string config;
  std::string config_hash;  ///< see config_hash(); 16 hexadecimal digits
  std::uint64_t seed{};
  RunMetrics metrics;
  /// Max throughput in ops/s, if additional runs measured it: under the run's own seed, then under
  /// further seeds.
  std::vector<double> max_throughputs{};
  std::vector<Verdict> expect;
  std::string answer{};                   ///< the summary text; empty for a sweep point
  std::vector<ConfigWarning> warnings{};  ///< a sweep has them in its summary instead
  double wall_s{};
  /// Wall-clock times that a lab study measured; see RunResult.
  std::vector<std::pair<std::string, double>> measured{};
  std::uint64_t events{};
  std::uint64_t requests{};
  /// The path to the config's folder; see ConfigFile::folder_from().
  std::string config_folder{};
  /// A description of the bottleneck, for callers to fill in. It is not written to the file.
  std::string held_back{};
  /// For a sampled run: the number of samples and the errors of metrics, as JSON; see RunResult.
  std::string sampling{};
  /// The latencies in consecutive parts of the run. Empty for a sampled run, whose errors are in
  /// `sampling`.
  Batches batches() const { return sampling.empty() ? metrics.batches() : Batches{}; }
  /// Tables that `--csv` writes into a folder; they are not in the result file.
  std::vector<CsvTable> tables{};
  std::string setup{};  ///< setup_json() as text; empty for a sweep point
  std::shared_ptr<const MeasuredThroughput> throughput{};  ///< see RunRecord
  std::string assessment{};                    ///< caveats_json() as text; empty for a sweep point
  std::shared_ptr<const std::string> given{};  ///< see Point::given
  std::string demand{};                        ///< see RunResult; `metrics` has it too
  /// Null for a lab study, or if summary_of() is to derive it without an SLO.
  std::shared_ptr<const ResultSummary> summary{};
};

/// The member `summary` of the result file; null for a lab study.
std::shared_ptr<const ResultSummary> summary_of(const Result& result);

/// The config of a scenario as JSON text, with a value for every setting.
std::string resolved_config(Scenario& scenario);
/// The same as a value. Messages about it name `file`.
JsonValue resolved_settings(Scenario& scenario, const std::string& file);

/// Runs a scenario. The verdicts, the answer and the warnings of the result are left empty.
Result run_point(Scenario& scenario, const RunOptions& options);
/// The same for a run that has finished.
Result result_of_run(Scenario& scenario, RunResult run);

/// The hash of everything that a result depends on: the config, the model version, and the content
/// of the files that the config names.
std::string config_hash(std::string_view resolved_config, std::string_view content_hash);

/// Writes the result into `file` and its tables into the folder `csv`. An empty path means that
/// nothing is written there. Returns the first error instead of throwing it, so that the caller can
/// still print the answer.
std::optional<RunError> write_result(const Result& result, const std::filesystem::path& file,
                                     const std::filesystem::path& csv,
                                     const OutputRules& rules = {});

/// The text of the result file: JSON, with a newline at the end.
std::string result_text(const Result& result);

/// The text of a result file with another summary. Any other text stays as it is.
std::string with_summary(std::string result, const ResultSummary& summary);

/// The JSON Schema of result files, as text. `metrics_schema` is the part for the metrics.
std::string result_schema(std::string_view metrics_schema);

/// How the metrics of a stored result compare with those of a rerun. If they differ, `text` names
/// the first metric that does, with both values.
struct Comparison {
  bool same{};
  std::string text;
};
Comparison compare_metrics(std::string_view before, std::string_view after);

/// The CPU model, cores, operating system and compiler, as JSON text. They explain a run's speed.
std::string host_machine_json();

}  // namespace shardsim
