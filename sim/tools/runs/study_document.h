#pragma once

#include "sim/tools/output/document.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// Whether the result comes from a study rather than a simulated system.
bool is_of_study(const Result& result);

/// The tables of a study. For placement strategies they show the balance, the keys that move, the
/// cost and the hot keys; for other studies, the lists in the result.
Document study_document(const Result& result);

/// The summary lines of a study; none unless it compares placement strategies.
Document study_summary(const Result& result);

}  // namespace shardsim
