#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <vector>

#include "sim/records/names.h"
#include "sim/tools/fit/calibration_steps.h"

namespace shardsim {

namespace {

double rows_per_scan(const MeasuredSpan& s) { return s.reads.records / s.reads.requests; }

double further_seeks_per_scan(const MeasuredSpan& s) {
  return s.seeks > s.reads.requests ? s.seeks / s.reads.requests - 1 : 0;
}

struct ScanTimes {
  double seek_us{};
  double row_us{};
  double further_seek_us{kNotMeasured};  ///< NaN unless the seeks vary independently of the rows
};

/// By least squares of the relative errors, so that long scans do not decide the cost of short
/// ones. If all have one length, the first seek costs as much as a get.
ScanTimes fit_scan_times(const Spans& scans, std::uint32_t cores, const CalibratedCosts& costs) {
  constexpr double kMinUs = 0.001;
  const auto cost_us = [&](const MeasuredSpan& s) {
    const double busy_us =
        1e6 * (s.processor_s - costs.background * s.seconds) - costs.reads.kib.us * s.reads.kib;
    const double wake_us =
        costs.wake.us * (1 - erlang_wait_probability(s.processor_s / s.seconds, cores));
    return std::max(busy_us / s.reads.requests - wake_us, kMinUs);
  };
  std::vector<std::vector<double>> x;
  for (const MeasuredSpan& s : scans) {
    const double us = cost_us(s);
    x.push_back({1 / us, rows_per_scan(s) / us, further_seeks_per_scan(s) / us});
  }
  const std::vector<std::size_t> columns = independent_columns(x);
  ScanTimes times{.seek_us = span_median(scans, cost_us), .row_us = kNotMeasured};
  if (columns.size() > 1) {
    for (std::vector<double>& row : x) {
      for (std::size_t i = 0; i < columns.size(); ++i) row[i] = row[columns[i]];
      row.resize(columns.size());
    }
    const std::vector<double> best =
        non_negative_least_squares(x, std::vector<double>(x.size(), 1)).value();
    const std::array targets{&times.seek_us, &times.row_us, &times.further_seek_us};
    for (std::size_t i = 0; i < columns.size(); ++i) *targets[columns[i]] = best[i];
  }
  if (!std::isnan(times.row_us)) return times;
  const double total_us = times.seek_us;
  const double length = span_median(scans, rows_per_scan);
  times.row_us = 0;
  if (length > 1 && costs.reads.request.known) {
    times.seek_us = std::min(total_us, costs.reads.request.us);
    times.row_us = (total_us - times.seek_us) / length;
  }
  return times;
}

}  // namespace

bool is_scan_span(const MeasuredSpan& span) {
  if (!(span.reads.requests > 0) || span.writes.requests > 0) return false;
  if (span.access) return span.access == Access::scan;
  return std::ranges::any_of(split_into_words(span.operation), [](const std::string& word) {
    return word == "list" || word.ends_with("scan") || word.contains("range");
  });
}

void calibrate_scans(const Spans& scans, std::uint32_t cores, CalibratedCosts& costs) {
  constexpr std::size_t kMinSpansForInterval = 4;
  const auto estimate = [&](double ScanTimes::* time) -> CostEstimate {
    const double us = fit_scan_times(scans, cores, costs).*time;
    if (std::isnan(us)) return {};
    if (scans.size() < kMinSpansForInterval) return {us, kNotMeasured, true};
    std::vector<double> estimates;
    for (const Spans& rest : jackknife_subsamples(scans))
      estimates.push_back(fit_scan_times(rest, cores, costs).*time);
    return {us, jackknife_half_width(estimates), true};
  };
  costs.scan = estimate(&ScanTimes::seek_us);
  costs.scan_row = estimate(&ScanTimes::row_us);
  costs.further_seek = estimate(&ScanTimes::further_seek_us);
  costs.rows_include_seeks =
      !costs.further_seek.known &&
      std::ranges::any_of(scans, [](const auto& s) { return further_seeks_per_scan(s) > 0; });
}

double mean_scan_time_us(const CalibratedCosts& costs, const MeasuredSpan& scans) {
  return costs.scan.us + costs.scan_row.us * rows_per_scan(scans) +
         costs.further_seek.us * further_seeks_per_scan(scans) +
         costs.reads.kib.us * scans.reads.kib / scans.reads.requests;
}

}  // namespace shardsim
