#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/ranking/ranking.h"

namespace shardsim {

/// The scorecards of a ranking in each format, without their verdicts. A table has a row per
/// challenge and a column per design, and each metric of `show` gets one too. CSV has one table,
/// with a row per cell. The terminal also gets selected_cell_details(), with the `featured`
/// metrics.
Document scorecard_tables(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured = {});

}  // namespace shardsim
