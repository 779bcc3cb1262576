#pragma once

#include <string>

#include "sim/scenario/registries.h"
#include "sim/tools/output/document.h"

// Built-in scenarios are grouped by their folder, which is named after their system.

namespace shardsim {

/// What the scenarios of a folder simulate; empty for a folder of the user's.
std::string scenario_folder_description(const std::string& folder, const Registries& registries);

/// The output of a bare `list`: each scenario's name for `run` and its question, by folder.
Document scenario_list_document(const Registries& registries, const Terminal& terminal);

}  // namespace shardsim
