#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "sim/records/names.h"
#include "sim/tools/fit/calibration_steps.h"

namespace shardsim {

namespace {

/// The time of a seek and of a row, by least squares of the relative errors, so that long scans do
/// not decide the cost of short ones. If all have one length, a seek costs as much as a get.
std::vector<double> fit_seek_and_row_us(const Spans& scans, std::uint32_t cores,
                                        const CalibratedCosts& costs) {
  constexpr double kMinUs = 0.001;
  const auto rows = [](const MeasuredSpan& s) { return s.reads.records / s.reads.requests; };
  const auto cost_us = [&](const MeasuredSpan& s) {
    const double busy_us =
        1e6 * (s.processor_s - costs.background * s.seconds) - costs.reads.kib.us * s.reads.kib;
    const double wake_us =
        costs.wake.us * (1 - erlang_wait_probability(s.processor_s / s.seconds, cores));
    return std::max(busy_us / s.reads.requests - wake_us, kMinUs);
  };
  std::vector<std::vector<double>> x;
  for (const MeasuredSpan& s : scans) x.push_back({1 / cost_us(s), rows(s) / cost_us(s)});
  if (independent_columns(x).size() == 2)
    return non_negative_least_squares(x, std::vector<double>(x.size(), 1)).value();
  const double total_us = span_median(scans, cost_us);
  const double length = span_median(scans, rows);
  if (length <= 1 || !costs.reads.request.known) return {total_us, 0};
  const double seek_us = std::min(total_us, costs.reads.request.us);
  return {seek_us, (total_us - seek_us) / length};
}

}  // namespace

bool is_scan_span(const MeasuredSpan& span) {
  return span.reads.requests > 0 && span.writes.requests == 0 &&
         std::ranges::any_of(split_into_words(span.operation), [](const std::string& word) {
           return word == "list" || word.ends_with("scan") ||
                  word.find("range") != std::string::npos;
         });
}

void calibrate_scans(const Spans& scans, std::uint32_t cores, CalibratedCosts& costs) {
  constexpr std::size_t kMinSpansForInterval = 4;
  const std::array targets{&costs.scan, &costs.scan_row};
  for (std::size_t i = 0; i < targets.size(); ++i) {
    *targets[i] = {.us = fit_seek_and_row_us(scans, cores, costs)[i],
                   .within_us = kNotMeasured,
                   .known = true};
    if (scans.size() < kMinSpansForInterval) continue;
    std::vector<double> estimates;
    for (const Spans& rest : jackknife_subsamples(scans))
      estimates.push_back(fit_seek_and_row_us(rest, cores, costs)[i]);
    targets[i]->within_us = jackknife_half_width(estimates);
  }
}

}  // namespace shardsim
