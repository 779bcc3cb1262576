#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"

namespace shardsim {

/// Writes the atlas: an HTML page for each folder of built-in scenarios, with their reference
/// results, and index.html. Returns the scenarios without a reference result. Throws UsageError if
/// none has one, and RunError as report_page() does.
std::vector<std::string> write_atlas(const std::filesystem::path& folder,
                                     const Registries& registries);

}  // namespace shardsim
