#include "sim/tools/fit/calibration_warnings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>

#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

constexpr double kMaxHoldoutError = 0.2;
constexpr double kMaxBackgroundShare = 0.2;

/// The p99 is not judged, since it differs by about 1.4x between repeats (docs/reality.md).
std::vector<std::string> missed_holdouts(const CalibratedCosts& costs) {
  std::vector<std::string> missed;
  for (const HoldoutCheck& h : costs.held_out) {
    std::vector<std::string> errors;
    const auto judge = [&](const char* quantity, double measured, double predicted) {
      const double error = predicted / measured - 1;
      if (!(measured > 0 && std::abs(error) > kMaxHoldoutError)) return;
      errors.push_back(std::isinf(error) ? "overload"
                                         : fmt::format("{} {:+.0f}%", quantity, 100 * error));
    };
    judge("CPU", h.busy, h.busy_predicted);
    judge("p50", h.p50_us, h.p50_predicted_us);
    if (errors.empty()) continue;
    missed.push_back(fmt::format("{} at {} ({})", h.operation.empty() ? "all" : h.operation,
                                 format_rate(h.rate), fmt::join(errors, ", ")));
  }
  return missed;
}

}  // namespace

std::vector<std::string> calibration_warnings(const CalibratedCosts& costs,
                                              const MeasuredSystem& system) {
  std::vector<std::string> warnings;
  if (const std::vector<std::string> missed = missed_holdouts(costs); !missed.empty()) {
    warnings.push_back(fmt::format(
        "{} of {} missed by over {:.0f}%: {}. Expect such errors in runs with these operations. "
        "Check their kinds and record counts, and measure again on an idle machine.",
        missed.size(), format_counted_noun(static_cast<double>(costs.held_out.size()), "holdout"),
        100 * kMaxHoldoutError, fmt::join(missed, ", ")));
  }
  if (costs.background_share > kMaxBackgroundShare) {
    warnings.push_back(fmt::format(
        "{:.0f}% of the measured CPU time was left out as background work, so the costs may be too "
        "low. Unless the idle server uses {} of a core, that time belongs to requests: give "
        "operations of different cost separate runs of fit, or measure at higher loads.",
        100 * costs.background_share, format_percent(costs.background)));
  }
  if (costs.rows_include_seeks) {
    warnings.push_back(fmt::format(
        "Seeks grow with the {0}s in all measured scans, so further seeks have no cost of their "
        "own, and long scans may cost too much. Also measure a scan of many {0}s with one seek.",
        system.unit.name));
  }
  const bool has_write_batches =
      costs.mix.multi_put > 0 || (costs.mix.put > 0 && system.unit.size_in_value.count > 0);
  if (system.is_chosen && has_write_batches && !costs.writes.record.known) {
    warnings.push_back(fmt::format(
        "The cost per {0} is unknown, so a write of any size costs as much as the measured ones. "
        "Measure the CPU time of writes with few and with many {0}s.",
        system.unit.name));
  }
  return warnings;
}

}  // namespace shardsim
