#pragma once

#include <string>
#include <vector>

#include "sim/tools/output/explainer.h"

namespace shardsim {

/// The distinct challenges of the built-in problems that have this name, or a strength of this
/// name.
std::vector<Explanation> explain_challenges(const std::string& name, const Registries& registries);

/// The designs and challenges of a system's built-in problem, as sentences; empty if it has none.
std::string describe_problem_of(const SystemKind& system);

/// One screen with the designs, challenges and everyday settings of its problem; may be empty.
Document problem_overview(const SystemKind& system);

/// The strengths of all built-in challenges, such as "hot_reads".
std::vector<std::string> built_in_strength_names(const Registries& registries);

}  // namespace shardsim
