#pragma once

#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// Compares the metrics of a run with those of the result file from which its config came. They may
/// differ because another version of the simulated model wrote that file. In that case nothing is
/// wrong with either run, so `same` is true, and the text names both versions and the main metrics
/// that differ.
Comparison compare_with_earlier(const ConfigFile& config, const RunMetrics& metrics);

}  // namespace shardsim
