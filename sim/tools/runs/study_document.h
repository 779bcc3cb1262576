#pragma once

#include <string>

#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// Whether the result comes from a study and not from a simulated system.
bool is_of_study(const Result& result);

/// The summary of a study, which fits the width of the terminal. If the study compares placement
/// strategies, it shows their balance, the keys that move, their cost, bar charts and hot keys. For
/// other studies it shows the lists in the result as tables.
std::string study_text(const Result& result, const Terminal& terminal);

/// The conclusion of a study in one or two sentences. Empty if the study compares no strategies.
std::string study_conclusion(const Result& result);

}  // namespace shardsim
