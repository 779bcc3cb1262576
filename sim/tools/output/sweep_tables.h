#pragma once

// The two CSV files of a sweep. Settings are in seconds, bytes, 1/s and bit/s, and metrics in the
// unit that ends their name. A metric has a column if the config names it, or some run has it.

#include <string>
#include <vector>

#include "sim/tools/results/run_record.h"

namespace shardsim {

struct RankedSweep;

/// main_metrics() of a run. A max throughput that was skipped, or not found, is listed too.
std::vector<std::string> listed_metrics_of(const RunRecord& run);

/// `index.csv`: a row per run with its swept values and metrics. With replications, each shown
/// metric also has its point's `mean` and the half-width of the confidence interval (`within`).
std::string index_csv(const RankedSweep& ranked);

/// `points.csv`: the columns of design_summaries_table(), and then the `mean` of each metric, with
/// `low` and `high` if it has an interval.
std::string points_csv(const RankedSweep& ranked);

}  // namespace shardsim
