#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/tools/config/challenges.h"

namespace shardsim {

std::string how_to_leave_out(const std::string& challenge);

/// Makes the errors that a challenge causes name it, and say how to leave it out. Those of its
/// point begin at index `first`. `selected` are the challenges that run.
void name_challenge_in_errors(std::vector<Problem>& errors, std::size_t first,
                              const NamedChallenge& challenge,
                              const std::vector<NamedChallenge>& selected);

/// Why a change can't be applied, without the location and the suggested fix of its errors.
std::string reason_of_first_problem(const std::vector<Problem>& problems);

}  // namespace shardsim
