#pragma once

#include <string>

#include "sim/scenario/file_facts.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// What is in a user's file, on one screen.
std::string fit_summary(const FileFacts& facts, const std::string& file, const Terminal& terminal);

/// Says how many line items were merged into orders, and by which column.
std::string merged_rows_text(const FileFacts& facts);

}  // namespace shardsim
