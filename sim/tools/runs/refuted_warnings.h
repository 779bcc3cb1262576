#pragma once

#include <span>
#include <vector>

#include "sim/tools/config/warnings.h"
#include "sim/tools/results/run_record.h"

namespace shardsim {

/// Drops each prediction of overload that the first run of its point refutes: the run is within the
/// error bound, and either has idle time everywhere or is below its measured max throughput. A
/// single run whose saturated node causes no errors leaves the question to `capacity`.
std::vector<ConfigWarning> without_refuted_warnings(std::vector<ConfigWarning> warnings,
                                                    std::span<const RunRecord> runs);

/// The warnings about a config once it has run: without_refuted_warnings(), and then each distinct
/// one of the runs' own, except those about settings that `accept` names.
std::vector<ConfigWarning> warnings_after_runs(const ConfigFile& config,
                                               std::vector<ConfigWarning> warnings,
                                               std::span<const RunRecord> runs);

}  // namespace shardsim
