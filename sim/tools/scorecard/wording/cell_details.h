#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/text_grid.h"
#include "sim/tools/ranking/ranking.h"

namespace shardsim {

/// The main metrics of a few selected cells of scorecards: a column per cell, and a row per metric,
/// `first_metrics` first. Empty without a selection, or if it has too many cells.
TextGrid selected_cell_details(const Ranking& ranking, std::vector<std::string> first_metrics);

}  // namespace shardsim
