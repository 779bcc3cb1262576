#include "sim/tools/runs/refuted_warnings.h"

#include <algorithm>

#include "sim/tools/config/config_file.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

std::vector<ConfigWarning> without_refuted_warnings(std::vector<ConfigWarning> warnings,
                                                    std::span<const RunRecord> runs) {
  std::erase_if(warnings, [&](const ConfigWarning& warning) {
    if (warning.predicts != Problem::Prediction::lasting_overload) return false;
    const auto run = std::ranges::find(runs, warning.point, &RunRecord::point);
    if (run == runs.end() || !run->has_metrics()) return false;
    const MetricValues& metrics = run->metrics;
    if (!(metrics[kErrorRate] <= kUsualFailures)) return false;
    if (run->throughput) return metrics[kOfferedRate] < run->throughput->rate;
    // A saturated node may keep up, as with coalescing. The run's summary says what is known.
    constexpr double kClearlyUnsaturated = 0.93;
    return busiest_part(metrics).busy < kClearlyUnsaturated ||
           (runs.size() == 1 && metrics[kMaxCpu] > kSaturated);
  });
  return warnings;
}

std::vector<ConfigWarning> warnings_after_runs(const ConfigFile& config,
                                               std::vector<ConfigWarning> warnings,
                                               std::span<const RunRecord> runs) {
  warnings = without_refuted_warnings(std::move(warnings), runs);
  for (const RunRecord& run : runs) {
    if (run.is_screened) continue;  // it would warn of its own cold caches and few requests
    for (const Problem& own : run.metrics.warnings()) {
      const auto is_same = [&](const Problem& p) {
        return p.setting == own.setting && p.what == own.what;
      };
      if (std::ranges::none_of(warnings, is_same) &&
          !std::ranges::contains(config.first->accept, own.setting, to_json_pointer))
        warnings.push_back({own, run.point});
    }
  }
  return warnings;
}

}  // namespace shardsim
