#pragma once

#include <string>

#include "sim/config/config_writer.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// Whether `extends` in `extending_file` finds the system's built-in design problem by its name.
bool has_design_problem(const std::string& system, const std::string& extending_file);

/// NAME.problem.json for the config NAME.json.
std::string fitted_problem_path(const std::string& config);

/// Writes NAME.problem.json beside a fitted config: the system's design problem with these
/// settings. Returns the command that runs it, or nothing if the system has no problem.
Document write_fitted_problem(const std::string& config, const std::string& system,
                              JsonMembers settings);

}  // namespace shardsim
