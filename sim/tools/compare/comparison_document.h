#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>

#include "sim/tools/compare/comparison.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// The changed settings, the table of changes and the summary. Several results begin with a table
/// that has a column for each.
Document comparison_document(std::span<const ComparedResult> all);

/// What `compare --json` prints: an object for one result, a list for several.
nlohmann::ordered_json comparison_json(std::span<const ComparedResult> all);

}  // namespace shardsim
