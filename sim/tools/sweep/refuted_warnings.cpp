#include "sim/tools/sweep/refuted_warnings.h"

#include <algorithm>

#include "sim/scenario/load_checks.h"
#include "sim/tools/search/limit_search.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

std::vector<ConfigWarning> without_refuted_warnings(std::vector<ConfigWarning> warnings,
                                                    std::span<const RunRecord> runs) {
  std::erase_if(warnings, [&](const ConfigWarning& warning) {
    if (!predicts_lasting_overload(warning)) return false;
    const auto run = std::ranges::find(runs, warning.point, &RunRecord::point);
    if (run == runs.end() || !run->has_metrics()) return false;
    const MetricValues& metrics = run->metrics;
    return metrics[kErrorRate] <= kUsualFailures &&
           (run->throughput ? metrics[kOfferedRate] < run->throughput->rate
                            : busiest_part(metrics).busy < kConfirmBelow);
  });
  return warnings;
}

}  // namespace shardsim
