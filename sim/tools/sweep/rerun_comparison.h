#pragma once

#include <filesystem>

#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// Compares each result of a stored sweep with its rerun, and names those that have none. Results
/// of another model version are expected to differ: the text says so, and `same` stays true. It is
/// false if nothing could be compared.
Comparison compare_sweep_folders(const std::filesystem::path& earlier,
                                 const std::filesystem::path& now);

}  // namespace shardsim
