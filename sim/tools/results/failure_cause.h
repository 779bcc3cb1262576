#pragma once

#include <string>

#include "sim/tools/results/scorecard.h"

namespace shardsim {

/// The cell with one cause as its reason. Errors and latency are symptoms of an overload.
ScorecardCell with_cause_as_reason(ScorecardCell cell);

/// One cause of a failed cell.
std::string cause_of_failure(ScorecardCell cell);

}  // namespace shardsim
