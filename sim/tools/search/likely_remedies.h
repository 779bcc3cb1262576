#pragma once

#include <string_view>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/diagnosis/bottleneck.h"

namespace shardsim {

/// Changes of settings against what has held back a run of the config's first point, the most
/// likely first. They follow from what the run has measured: which node was slow, why requests
/// failed, how long they took. Those that the system itself offers (SystemFactory::remedies()) are
/// not among them.
std::vector<Remedy> likely_remedies(const ConfigFile& config, const Diagnosis& why,
                                    const RunMetrics& metrics);

/// Settings that the first point has changed from their defaults, each back at its default. These
/// are settings of the store, the clients and the queues, not of the machines or the data.
std::vector<Remedy> usual_values(const ConfigFile& config);

/// Whether a change of this setting can remove the cause at all.
bool may_remove(Bottleneck cause, std::string_view setting);

}  // namespace shardsim
