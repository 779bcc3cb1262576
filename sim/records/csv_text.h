#pragma once

#include <string>
#include <string_view>

#include "sim/engine/alias.h"

namespace shardsim {

/// Formats text as a CSV cell, quoted if necessary. Text that a spreadsheet would evaluate as a
/// formula, such as =1+1, is escaped with a leading apostrophe.
std::string format_csv_cell(std::string_view text);

SHARDSIM_ALIAS(inline std::string csv_cell(std::string_view text), format_csv_cell(text))

}  // namespace shardsim
