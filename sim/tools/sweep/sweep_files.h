#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/stats/verdicts.h"
#include "sim/tools/sweep/run_sweep.h"

namespace shardsim {

/// The runs that finished, in the form in which judge() takes them.
std::vector<JudgedRun> judged_runs(const ConfigFile& config,
                                   const std::vector<PointOutcome>& outcomes);

/// The metrics by which points are compared, `most` at most. The load that they carry comes first,
/// then the metrics of the expectations, the p99 latencies and the balance of the nodes.
std::vector<std::string> compared_metrics(std::span<const Expectation> expectations,
                                          std::span<const JudgedRun> runs, std::size_t most = 5);

/// The metrics that tables have as columns: those that the config names in `show`, or else
/// compared_metrics().
std::vector<std::string> shown_metrics(const ConfigFile& config, std::span<const JudgedRun> runs);

/// The member `compared` of summary.json: the metrics of each point, with confidence intervals and
/// with letters that tell which points differ (see letters_of()).
nlohmann::ordered_json compared_json(std::span<const JudgedRun> runs,
                                     const std::vector<std::string>& metrics, double false_alarm);

/// The answer to the config's question, in one or a few sentences.
std::string sweep_answer(const ConfigFile& config, const SweepOutcome& sweep);

/// The text of `summary.json`. It has the config, from which the sweep can run again, every run
/// with its file, its swept values and its main metrics, then the comparison of the points, the
/// verdicts, the doubtful settings and the answer.
std::string sweep_json(const ConfigFile& config, const SweepOutcome& sweep,
                       const std::vector<Doubt>& doubts);

/// The text of `index.csv`. Each run has a row with its swept values and its main metrics, whose
/// columns have their dotted names. If points ran more than once, there are also columns for the
/// `mean` of each shown metric and its uncertainty (`within`). All quantities are plain numbers.
/// Settings are in seconds, bytes, 1/s and bit/s, and metrics in the unit with which their name
/// ends.
std::string index_csv(const ConfigFile& config, const SweepOutcome& sweep);

/// The most important metrics of a run, which tables of many runs show.
std::vector<std::string> main_metrics(const Numbers& numbers);

}  // namespace shardsim
