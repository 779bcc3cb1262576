#pragma once

#include <string>

#include "sim/records/file_profile.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// The statistics of a data file as labeled values. `utf8` allows block characters.
Document file_facts_document(const FileProfile& facts, const std::string& file, bool utf8);

/// Says how many line items were merged into orders, and by which column.
std::string merged_rows_text(const FileProfile& facts);

}  // namespace shardsim
