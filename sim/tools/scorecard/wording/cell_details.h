#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/text_grid.h"
#include "sim/tools/ranking/ranking.h"

namespace shardsim {

class Scenario;

/// The main metrics of a few selected cells of scorecards: a column per cell, and a row per metric,
/// `first_metrics` first. Empty without a selection, or if it has too many cells.
TextGrid selected_cell_details(const Ranking& ranking, std::vector<std::string> first_metrics);

/// The metrics of demand that it shows, which a sweep must keep.
std::vector<std::string> demand_detail_metrics(const Scenario& scenario);

}  // namespace shardsim
