#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/result_file.h"
#include "sim/tools/sweep/sweep_document.h"

namespace shardsim {

/// The summary of a run, which fits the width of the terminal. It shows the latency of each
/// operation, how balanced the nodes are, bars of their load, the hottest nodes, moved data,
/// failures, verdicts and doubts. The last line is the answer in one sentence. `where` says where
/// the result file is.
std::string summary_of_run(const Result& result, const std::string& where,
                           const Terminal& terminal);

/// The summary of a sweep: a table with a row for each point, then the verdicts, the doubts and the
/// answer.
std::string summary_of_sweep(const FinishedSweep& sweep, const std::string& where,
                             const Terminal& terminal);

/// These return only the tables, for pasting elsewhere: the latencies of a run, or the points of a
/// sweep.
std::string table_of_run(const Result& result, const Terminal& terminal);
std::string table_of_sweep(const FinishedSweep& sweep, const Terminal& terminal);

/// The answer to the config's question. If there are no verdicts, it says what the metrics show
/// about latency and balance.
std::string result_answer(const Result& result);
/// The answer, followed by what it assumes of new records, if the run inserts any.
std::string with_assumption(const std::string& answer, std::span<const Doubt> doubts);

}  // namespace shardsim
