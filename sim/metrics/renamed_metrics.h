#pragma once

#include <string>
#include <vector>

#include "sim/config/renamed.h"
#include "sim/metrics/metric_path.h"

namespace shardsim {

/// The metrics that were renamed since a release, without "/metrics". metric_pointer() accepts both
/// names. A program that adds a system of its own to shardsim, and renames a metric of it, adds
/// that here before it calls run_command().
std::vector<Renamed>& renamed_metrics();

/// Replaces an earlier name in a metric's pointer by the present one. The pointer may begin with
/// "/metrics" or leave that out.
std::string current_metric_name(std::string pointer);

/// Gives the metrics of a result file their present names, whichever version of shardsim wrote the
/// file.
Numbers with_current_metric_names(Numbers numbers);

// Compatibility aliases.
inline constexpr auto& present_metric = current_metric_name;
inline constexpr auto& with_present_names = with_current_metric_names;

}  // namespace shardsim
