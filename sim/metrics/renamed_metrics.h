#pragma once

#include <string>
#include <vector>

#include "sim/config/renamed.h"
#include "sim/metrics/metric_path.h"

namespace shardsim {

/// The metrics renamed since a release, without the "/metrics" prefix; metric_pointer() accepts
/// both names. An embedding program adds its own renames before calling run_command().
std::vector<Renamed>& renamed_metrics();

/// Maps a deprecated metric pointer to its current name. The "/metrics" prefix is optional.
std::string current_metric_name(std::string pointer);

/// Maps the metrics of a result file from any shardsim version to their current names.
Numbers with_current_metric_names(Numbers numbers);

}  // namespace shardsim
