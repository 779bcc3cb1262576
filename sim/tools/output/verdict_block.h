#pragma once

#include <string>

#include "sim/tools/output/document.h"

namespace shardsim {

/// Adds a line that supports a verdict, and that --quiet prints too. "Label: text" is aligned with
/// its neighbors if the label is short.
void add_supporting_line(Document& doc, const std::string& line);

/// Where a line ends in a command to copy; npos if it does not.
std::size_t start_of_final_command(const std::string& line);

}  // namespace shardsim
