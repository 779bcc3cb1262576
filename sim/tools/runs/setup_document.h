#pragma once

#include "sim/tools/config/config_file.h"
#include "sim/tools/output/document.h"
#include "sim/tools/runs/metric_values.h"

namespace shardsim {

/// The first lines of a command's output: what is simulated, the config's question, and `Assumed:`
/// with the defaults that decide the result. Swept settings are left out, and so are those at or
/// below a pointer in `searched`. `first_run` adds the data size and the hottest key's share; it
/// may be empty.
Document setup_document(const ConfigFile& config, const MetricValues& first_run,
                        std::vector<std::string> searched = {});

}  // namespace shardsim
