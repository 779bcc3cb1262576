#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/tools/output/decision.h"

// The tables of a Decision.

namespace shardsim {

/// The designs as tables list them: the best of each group first, but conditions and cluster sizes
/// in the order of the config.
std::vector<std::size_t> designs_in_display_order(const Ranking& ranking);

/// The ranked metric's heading among other `columns`, such as "keys moved (first)".
std::string ranked_metric_heading(const std::string& metric,
                                  const std::vector<std::string>& columns);

/// A metric's cell for each of Ranking::points.
std::vector<TableCell> metric_column_cells(const Ranking& ranking, const std::string& metric);

/// The columns of a comparison, the most important first: the ranked metric, `show` (or p99 and
/// errors, if the load varies), the featured ones, those that the summary cites, and without `show`
/// the expected and the headline metrics. Those after `show` come last if they are the same for all
/// designs. A metric is left out if it repeats an earlier one, or if the table of queries has it.
std::vector<std::string> comparison_metrics(const Ranking& ranking,
                                            const std::vector<std::string>& cited,
                                            const DecisionOptions& options, bool has_queries_table);

/// `verbose` adds the settings that the designs' names stand for.
DataTable designs_table(const Ranking& ranking, const DesignNames& names,
                        const std::vector<std::string>& metrics, std::size_t seeds,
                        bool verbose = false);

/// DataTable::fixed_order for rows in designs_in_display_order(): the order of the sweep.
std::vector<std::size_t> rows_in_sweep_order(const Ranking& ranking);

/// The fan-out and p99 of each query. It has no rows unless there are several queries and one
/// condition, and the designs differ in their key or `show` names these metrics of several queries.
/// Without `show`, a twofold difference in a query's fan-out suffices. The ranked metric must not
/// be one of them.
DataTable queries_table(const Ranking& ranking, const DesignNames& names,
                        const DecisionOptions& options);

/// The best design and the ranked metric under each condition; no rows for fewer than two.
DataTable conditions_table(const Ranking& ranking, const DesignNames& names);

}  // namespace shardsim
