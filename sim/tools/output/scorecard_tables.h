#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/document.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// The scorecards of a ranking in each format, without their verdicts. The terminal gets
/// scorecard_screen(). In Markdown and LaTeX, a table has a row per challenge and a column per
/// design, and each metric of `show` gets one too.
Document scorecard_tables(const Ranking& ranking, Verbosity level,
                          const std::vector<std::string>& featured = {});

}  // namespace shardsim
