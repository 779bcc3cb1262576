#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/tools/fit/calibration_steps.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

constexpr double kMaxCalibrationLoad = 0.9;   ///< above it, batching makes requests cheaper
constexpr double kMaxPredictableLoad = 0.85;  ///< above it, latencies are unpredictable
constexpr double kSameLoad = 0.85;            ///< rates within this factor are one load level

std::string format_whole_percent(double fraction) { return fmt::format("{:.0f}%", 100 * fraction); }

constexpr const char* kMeasuringAdvice =
    "measure at 20%, 40% and 60% of the server's max throughput";

[[noreturn]] void throw_single_load_level(const std::string& file, const std::string& load) {
  throw UsageError(
      fmt::format("{}: all measurements have about the same load, {}, so request costs can't be "
                  "separated from background work; {}",
                  file, load, kMeasuringAdvice));
}

void validate_measured_cpu_utilization(const Spans& spans, std::uint32_t cores,
                                       const std::string& file) {
  const auto utilization = [&](const MeasuredSpan& s) { return span_utilization(s, cores); };
  const double min_load = utilization(std::ranges::min(spans, {}, utilization));
  const double max_load = utilization(std::ranges::max(spans, {}, utilization));
  if (max_load > 1.1) {
    throw UsageError(
        fmt::format("{}: the CPU time amounts to {:.1f} cores, but --cores says {}; give the "
                    "number of cores that the server may use",
                    file, max_load * cores, cores));
  }
  if (min_load > kMaxPredictableLoad) {
    throw UsageError(fmt::format(
        "{}: all measurements are above 85% CPU utilization ({} to {}), where "
        "latencies are unpredictable; {}",
        file, format_whole_percent(min_load), format_whole_percent(max_load), kMeasuringAdvice));
  }
  if (max_load < kMinCalibrationLoad) {
    throw UsageError(
        fmt::format("{}: CPU utilization is at most {}, and a request costs up to twice as much on "
                    "an idle server as under load; {}{}",
                    file, format_whole_percent(max_load), kMeasuringAdvice,
                    cores > 1 ? fmt::format(", or give fewer --cores than {}", cores) : ""));
  }
  if (max_load >= 1.2 * min_load) return;
  const std::string typical = format_whole_percent(span_median(spans, utilization));
  throw_single_load_level(file, typical + " CPU utilization");
}

}  // namespace

double span_utilization(const MeasuredSpan& measurement, std::uint32_t cores) {
  return measurement.processor_s / measurement.seconds / cores;
}

double median_value(std::vector<double> values) {
  if (values.empty()) return kNotMeasured;
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

double max_span_rate(const Spans& spans) {
  return spans.empty() ? 0 : std::ranges::max(spans, {}, &MeasuredSpan::rate).rate();
}

Spans highest_load_spans(Spans spans) {
  const double min_rate = kSameLoad * max_span_rate(spans);
  std::erase_if(spans, [&](const MeasuredSpan& s) { return !(s.rate() >= min_rate); });
  return spans;
}

Spans spans_at_typical_load(const Spans& spans, std::uint32_t cores, const std::string& file) {
  validate_measured_cpu_utilization(spans, cores, file);
  std::map<std::string, double> max_load;
  for (const MeasuredSpan& s : spans) {
    double& busy = max_load[s.operation];
    busy = std::max(busy, span_utilization(s, cores));
  }
  Spans found;
  for (const MeasuredSpan& s : spans) {
    const double busy = span_utilization(s, cores);
    const double min_load = std::min(kMinCalibrationLoad, max_load[s.operation] / 2);
    if (busy >= min_load && busy <= kMaxCalibrationLoad) found.push_back(s);
  }
  if (found.empty()) {
    throw UsageError(fmt::format(
        "{}: no measurement has a CPU utilization of {} to {}, where costs are typical; {}", file,
        format_whole_percent(kMinCalibrationLoad), format_whole_percent(kMaxCalibrationLoad),
        kMeasuringAdvice));
  }
  return found;
}

std::vector<Spans> hold_out_highest_loads(Spans& spans) {
  std::map<std::string, Spans> by_operation;
  for (const MeasuredSpan& s : spans) {
    const double records = (s.reads.records + s.writes.records) / s.requests();
    by_operation[fmt::format("{}/{:.1f}/{:.1f}", s.operation, records, s.seeks / s.requests())]
        .push_back(s);
  }
  std::vector<Spans> taken;
  spans.clear();
  for (const auto& [name, all] : by_operation) {
    const double min_rate = kSameLoad * max_span_rate(all);
    Spans lower = all;
    std::erase_if(lower, [&](const MeasuredSpan& s) { return s.rate() >= min_rate; });
    const bool two = highest_load_spans(lower).size() < lower.size();
    if (two) taken.push_back(highest_load_spans(all));
    std::ranges::copy(two ? lower : all, std::back_inserter(spans));
  }
  return taken;
}

Spans spans_with_latencies(Spans spans, const std::string& file) {
  std::erase_if(spans, [](const MeasuredSpan& s) { return std::isnan(s.latency.mean); });
  if (spans.empty()) {
    throw UsageError(
        fmt::format("{}: without CPU time, calibration needs the mean latency at several loads; "
                    "add a column such as mean_us, or the server's CPU time in seconds (cpu_s)",
                    file));
  }
  if (span_median(spans, [](const MeasuredSpan& s) { return s.latency.p50; }) == 0) {
    throw UsageError(
        fmt::format("{}: more than half of the latencies are 0, so their unit is too coarse; write "
                    "them in microseconds",
                    file));
  }
  // Intervals with a load change represent neither load; they are kept only if most have one.
  if (2 * std::ranges::count(spans, true, &MeasuredSpan::steady) > std::ssize(spans)) {
    std::erase_if(spans, [](const MeasuredSpan& s) { return !s.steady; });
  }
  if (spans.size() == 1) {
    throw UsageError(
        fmt::format("{}: there is only one measurement, of {} requests, but calibration needs "
                    "several loads; {}, with at least 2,000 requests each",
                    file, readable_count(spans[0].requests()), kMeasuringAdvice));
  }
  if (highest_load_spans(spans).size() == spans.size())
    throw_single_load_level(file, format_rate(spans[0].rate()));
  return spans;
}

}  // namespace shardsim
