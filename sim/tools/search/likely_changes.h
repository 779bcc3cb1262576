#pragma once

#include <string_view>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/diagnosis/bottleneck.h"

namespace shardsim {

/// Changes aimed at the bottleneck of a run of the config's first point, the most promising first.
/// They follow from the run's metrics, such as which node was slow and why requests failed. Those
/// that the system itself offers (SystemFactory::remedies()) are not among them.
std::vector<CandidateChange> likely_changes(const ConfigFile& config, const Diagnosis& diagnosis,
                                            const RunMetrics& metrics);

/// Changes that each reset one setting of the first point to its default. They cover the store, the
/// clients and the queues, but not the hardware or the data.
std::vector<CandidateChange> changes_to_defaults(const ConfigFile& config);

/// Whether a change of this setting can remove the bottleneck at all.
bool can_setting_fix_bottleneck(Bottleneck cause, std::string_view setting);

}  // namespace shardsim
