#pragma once

#include <string>

#include "sim/tools/cli/command.h"

namespace shardsim {

/// Whether a file has something other than JSON, such as a table of measurements. False for what is
/// no file.
bool may_be_measured(const std::string& path);

/// Compares the runs of a result, or of a sweep's folder, with what was measured at a running
/// database. Each measurement is compared with the run whose load is closest. Measurements whose
/// load changes with time are compared with the timeline, if there is one run. `out` names a file
/// for `report`; it may be empty.
void compare_with_measured(const Session& session, const std::string& result,
                           const std::string& measured, bool json, const std::string& out = {});

}  // namespace shardsim
