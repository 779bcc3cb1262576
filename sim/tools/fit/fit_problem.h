#pragma once

#include <string>

#include "sim/config/config_writer.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// Writes NAME.problem.json beside a fitted config: the system's design problem with these
/// settings. Returns the command that runs it, or nothing if the system has no problem.
Document write_fitted_problem(const std::string& config, const std::string& system,
                              JsonMembers settings);

}  // namespace shardsim
