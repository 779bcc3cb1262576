#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/text_grid.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

class Scenario;
class ScorecardText;

/// Its text for the terminal, with a mark unless it has headroom, and any resource but the CPU.
GridCell marked_cell(const ScorecardText& text, const ScorecardCell& cell);

/// The tables that compare the few cells of a selection or a sweep: the outcome, imbalance, p99,
/// errors and moves of each; further metrics, `featured` first; and the work of each operation.
/// Empty for a whole scorecard, and for too many cells.
std::vector<TextGrid> comparison_of_cells(const Ranking& ranking,
                                          const std::vector<std::string>& featured);

}  // namespace shardsim
