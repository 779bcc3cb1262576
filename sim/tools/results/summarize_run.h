#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "sim/tools/results/expectations.h"
#include "sim/tools/results/result_summary.h"
#include "sim/tools/results/run_record.h"

namespace shardsim {

/// The summary of a run that still has all its metrics; null for a lab study. `config` is the text
/// of its resolved config, and `slo` that of a run without a challenge.
std::shared_ptr<const ResultSummary> summarize_run(const RunRecord& run, std::string_view config,
                                                   std::span<const Expectation> slo);

}  // namespace shardsim
