#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// The scorecards of a ranking for the terminal, without their verdicts. Designs are rows, from the
/// simplest on. A few selected cells get comparison_of_cells(), with the `featured` metrics.
Document scorecard_screen(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured);

/// What the cells of that screen omit or assume: work of streaming, and the speed of moves.
Document scorecard_notes(const Ranking& ranking);

}  // namespace shardsim
