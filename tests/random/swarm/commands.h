#pragma once

#include <cstddef>
#include <cstdint>

namespace shardsim::swarm {

/// Runs every analysis command on the random config of each seed, each in its own process, and
/// prints what fails. An abort, an unexpected exception or an undocumented exit status is a
/// failure; a refusal with a message is not. Returns the exit status.
int drive_commands(std::uint64_t first_seed, std::uint64_t seeds, std::size_t jobs);

}  // namespace shardsim::swarm
