#pragma once

#include <string>
#include <string_view>

namespace shardsim {

/// Formats text as a CSV cell, quoted if necessary. Text that a spreadsheet would evaluate as a
/// formula, such as =1+1, is escaped with a leading apostrophe.
std::string format_csv_cell(std::string_view text);

}  // namespace shardsim
