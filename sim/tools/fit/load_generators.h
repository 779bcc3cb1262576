#pragma once

#include <string>
#include <vector>

#include "sim/records/line_reader.h"
#include "sim/tools/fit/measured_table.h"

// Readers for the summaries of load generators, whose rows are parts of one load.

namespace shardsim {

/// Reads Locust's _stats.csv: one span for each run, from its row Aggregated.
std::vector<MeasuredSpan> read_locust_stats(MeasuredTable& table, const MeasuredFiles& options,
                                            MeasurementNotes& notes);
/// Reads Locust's _stats_history.csv: spans of ten seconds, from the differences of its totals.
std::vector<MeasuredSpan> read_locust_history(MeasuredTable& table, const MeasuredFiles& options);

/// Reads concatenated YCSB reports into one measurement per operation type and run.
std::vector<MeasuredSpan> read_ycsb_reports(LineReader& lines, MeasurementNotes& notes);
/// Whether an operation is named as YCSB prints it: [READ].
bool is_ycsb_operation(const std::string& operation);
/// Merges consecutive spans of different YCSB operations and equal length, which are one run.
std::vector<MeasuredSpan> merge_ycsb_operations(const std::vector<MeasuredSpan>& spans);

}  // namespace shardsim
