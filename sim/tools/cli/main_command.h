#pragma once

#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// Parses the command line, runs the command, and prints each error as "shardsim: error: …".
/// Returns the exit status: 0 success, 1 the run failed, 2 bad usage or config, 3 an expectation
/// or --fail-if failed, 4 --fail-if is undecided. Ctrl-C ends the process with 130.
///
/// Under `mpirun` or `srun` each task runs its own command; tasks with the same sweep share it.
int run_command(int argc, char** argv, const Registries& registries);

/// Overload for tests, with streams that the caller provides. `arguments` must not contain the
/// name of the program.
int run_command(std::vector<std::string> arguments, const Registries& registries,
                const Terminal& terminal);

}  // namespace shardsim
