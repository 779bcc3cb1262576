#pragma once

#include "sim/tools/output/document.h"
#include "sim/tools/results/ranking.h"

namespace shardsim {

/// What the terminal prints of a sweep besides its Decision: the events by designs, the end state,
/// and the notes on its values.
Document sweep_findings(const Ranking& ranking, Verbosity level = Verbosity::normal);

}  // namespace shardsim
