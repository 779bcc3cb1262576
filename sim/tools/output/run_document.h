#pragma once

#include <span>
#include <string>

#include "sim/config/readable.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/document.h"
#include "sim/tools/results/bottleneck.h"
#include "sim/tools/results/metric_values.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// The first lines of a command's output: what is simulated, the config's question, and `Assumed:`
/// with the defaults that decide the result. Swept settings are left out, and so are those at or
/// below a pointer in `searched`. `first_run` adds the data size and the hottest key's share; it
/// may be empty. The demand of `deciding_run`, or else of the first, shows which defaults matter.
Document scenario_setup_summary(const ConfigFile& config, const MetricValues& first_run,
                                std::vector<std::string> searched = {},
                                const MetricValues* deciding_run = nullptr);

/// The same for reports, as {"simulated", "assumed", "assumptions", "given"}. Null for a lab study.
nlohmann::ordered_json setup_json(const ConfigFile& config, const MetricValues& first_run,
                                  std::vector<std::string> searched = {},
                                  const MetricValues* deciding_run = nullptr);

struct RunDocumentOptions {
  Diagnosis bottleneck{};
  std::string capacity{};  ///< the command that measures max throughput
  bool utf8{};
  bool misses_slo{};
  SizeUnits size_units{};
  std::span<const Expectation> slo{};
};

/// The measurements of a single run: the table of operations, then labeled values for CPU,
/// imbalance, disk, errors, rebalancing, background work and any bottleneck. Charts are verbose.
Document run_document(const Result& result, const RunDocumentOptions& options);

/// The last lines for a single run: its headline metrics, the SLO and the expectations.
Document run_summary(const Result& result, std::span<const Expectation> slo,
                     Verbosity level = Verbosity::quiet);

/// Everything that --quiet prints of a run, as the `answer` of its result.
std::string run_summary_text(const Result& result, std::span<const Expectation> slo = {});

// Parts that sweeps have too.

/// The warnings, the files that were read, and `files`, which says where the results are.
Document warnings_and_files_document(std::span<const ConfigWarning> warnings,
                                     const Document& files);
/// A summary line for all expectations that passed, and one for each failure. --verbose lists all.
Document verdicts_document(std::span<const Verdict> verdicts);
/// Notes on a trace whose times are rounded or that has unreadable rows.
Document trace_quality_notes(double timestamp_resolution_s, double unreadable_rows);

// Lab studies (study_document.cpp, placement_setup.cpp and placement_summary.cpp).

/// Whether the result comes from a lab study rather than a simulated system.
bool is_study_result(const Result& result);

/// The first lines of `partition`: what was studied, and `Assumed:` with the defaults that decide
/// the result. `config` must be a single run of the study `placements`.
Document placement_study_header(const ConfigFile& config, const Result& result);

/// One table for a sweep of the study `placements`. `results` has each of ConfigFile::points.
/// A verdict follows.
Document placement_sweep_document(const ConfigFile& config, const std::vector<Result>& results);

/// The tables of a lab study. For placement strategies they show the balance, the keys that move,
/// the cost and the hot keys; for other studies, the lists in the result.
Document study_document(const Result& result);

/// The summary lines of a lab study; none unless it compares placement strategies.
/// Above the quiet `level`, the tables have the values, so only their cause remains.
Document study_summary(const Result& result, Verbosity level = Verbosity::quiet);

/// The sentence that study_summary() ends with; empty unless the study compares placements.
std::string placement_verdict(const Result& result);

/// The metrics as JSON text. Wall-clock times differ between runs, so they are in the member `run`.
std::string study_json(const Result& result);

/// The cores that the routers of `run` need at `rate` and at `max_throughput`, each of which may be
/// NaN. Empty without routers.
std::string describe_router_cores(const MetricValues& run, double rate, double max_throughput);

}  // namespace shardsim
