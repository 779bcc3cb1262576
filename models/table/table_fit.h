#pragma once

#include "sim/cluster/system_fit.h"

namespace shardsim {

/// The table that a log's columns describe, with comments on what the log can't tell. The sweep
/// compares the candidate keys that the product can express or, if there is only one and it has a
/// large tenant, the ways to isolate that.
SystemFit fit_table(const FitInput& input);

}  // namespace shardsim
