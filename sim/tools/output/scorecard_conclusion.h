#pragma once

#include <string>

#include "sim/tools/output/sweep_document.h"

namespace shardsim {

/// The verdicts of a sweep with challenges, and what to try next. `answer` is the config's own, and
/// `capacity` the command for the same problem; both may be empty.
Document scorecard_conclusion(const RankedSweep& ranked, const std::string& answer,
                              const std::string& capacity, Verbosity level);

}  // namespace shardsim
