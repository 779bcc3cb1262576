#pragma once

#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// The SLO from --slo, or else from the config; empty if neither has one. Throws UsageError
/// if a text is invalid or names an operation that the workload lacks.
std::vector<Expectation> slo_from_option_or_config(const std::vector<std::string>& given,
                                                   const ConfigFile& config);

}  // namespace shardsim
