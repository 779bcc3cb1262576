#include "sim/tools/fit/mean_costs.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <utility>

#include "sim/tools/fit/least_squares.h"

namespace shardsim {

namespace {

using Spans = std::vector<MeasuredSpan>;

/// The coefficients of the CPU time regression. Of collinear ones, the first is used.
enum Unknown : std::size_t {
  read_request,
  write_request,
  read_record,
  write_record,
  at_rest,  ///< the cost of waking a core, or background CPU use
  read_kib,
  write_kib,
  unknowns
};

std::vector<double> cpu_time_regression_row(const MeasuredSpan& measurement, double at_rest_per_s) {
  std::vector<double> row(unknowns);
  row[read_request] = measurement.reads.requests / measurement.seconds;
  row[write_request] = measurement.writes.requests / measurement.seconds;
  row[read_record] = (measurement.reads.records - measurement.reads.requests) / measurement.seconds;
  row[write_record] =
      (measurement.writes.records - measurement.writes.requests) / measurement.seconds;
  row[at_rest] = at_rest_per_s;
  row[read_kib] = measurement.reads.kib / measurement.seconds;
  row[write_kib] = measurement.writes.kib / measurement.seconds;
  return row;
}

std::optional<std::vector<double>> solve_jackknife_subsample(
    const Spans& spans, const std::vector<std::vector<double>>& rows,
    const std::vector<std::size_t>& columns, std::size_t without, std::size_t groups) {
  std::vector<std::vector<double>> x;
  std::vector<double> y;
  for (std::size_t i = 0; i < spans.size(); ++i) {
    if (i % groups == without) continue;
    std::vector<double>& chosen = x.emplace_back();
    for (const std::size_t c : columns) chosen.push_back(rows[i][c]);
    y.push_back(spans[i].processor_s / spans[i].seconds);
  }
  return non_negative_least_squares(x, y);
}

MeasuredWork sum_request_totals(const MeasuredWork& a, const MeasuredWork& b) {
  return {a.requests + b.requests, a.records + b.records, a.kib + b.kib, a.busy_s + b.busy_s};
}

Spans with_writes_counted_as_reads(Spans spans) {
  for (MeasuredSpan& s : spans) {
    s.reads = sum_request_totals(s.reads, s.writes);
    s.writes = {};
  }
  return spans;
}

/// Fits the mean costs to the CPU time, and returns the residual sum of squares. `wakeups_per_s`
/// has, for each span, how many times per second `costs.wake` is incurred.
double fit_mean_service_times(const Spans& spans, const std::vector<double>& wakeups_per_s,
                              CalibratedCosts& costs) {
  std::vector<std::vector<double>> rows;
  for (std::size_t i = 0; i < spans.size(); ++i)
    rows.push_back(cpu_time_regression_row(spans[i], wakeups_per_s[i]));
  const std::vector<std::size_t> columns = independent_columns(rows);
  const auto best = solve_jackknife_subsample(spans, rows, columns, spans.size(), spans.size() + 1);
  if (!best) return 0;
  const std::size_t groups = std::min<std::size_t>(spans.size(), 20);
  std::vector<std::vector<double>> estimates;
  for (std::size_t g = 0; g < groups; ++g) {
    if (auto solved = solve_jackknife_subsample(spans, rows, columns, g, groups))
      estimates.push_back(std::move(*solved));
  }
  const std::array<CostEstimate*, unknowns> targets{
      &costs.reads.request, &costs.writes.request, &costs.reads.record, &costs.writes.record,
      &costs.wake,          &costs.reads.kib,      &costs.writes.kib};
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::vector<double> values;
    for (const auto& b : estimates) values.push_back(b[i] * 1e6);
    const bool enough = spans.size() > columns.size() + 1 && values.size() > 2;
    *targets[columns[i]] = {.us = (*best)[i] * 1e6,
                            .within_us = enough ? jackknife_half_width(values) : kNotMeasured,
                            .known = true};
  }
  double squares = 0;
  for (std::size_t r = 0; r < rows.size(); ++r) {
    double rest = spans[r].processor_s / spans[r].seconds;
    for (std::size_t i = 0; i < columns.size(); ++i) rest -= rows[r][columns[i]] * (*best)[i];
    squares += rest * rest;
  }
  return squares;
}

/// As fit_mean_service_times(), but reads and writes get equal costs unless the data separates
/// them.
double fit_read_write_costs(const Spans& spans, const std::vector<double>& wakeups_per_s,
                            CalibratedCosts& costs) {
  MeasuredWork reads;
  MeasuredWork writes;
  bool timed = true;
  for (const MeasuredSpan& s : spans) {
    for (const auto& [all, work] : {std::pair{&reads, &s.reads}, {&writes, &s.writes}}) {
      timed = timed && (work->busy_s > 0 || work->requests == 0);
      *all = sum_request_totals(*all, *work);
    }
  }
  double squares = 0;
  if (timed) {
    // The CPU time beyond the reported per-operation times is the same for every request.
    Spans rest = with_writes_counted_as_reads(spans);
    for (MeasuredSpan& s : rest) {
      s.processor_s -= s.reads.busy_s;
      s.reads = {.requests = s.reads.requests, .records = s.reads.requests};
    }
    squares = fit_mean_service_times(rest, wakeups_per_s, costs);
    costs.writes = costs.reads;
    costs.reads.request.us += 1e6 * reads.busy_s / std::max(reads.requests, 1.0);
    costs.writes.request.us += 1e6 * writes.busy_s / std::max(writes.requests, 1.0);
  } else {
    squares = fit_mean_service_times(spans, wakeups_per_s, costs);
    const CostEstimate& read = costs.reads.request;
    const CostEstimate& write = costs.writes.request;
    const bool distinct =
        read.known && write.known &&
        !(std::abs(read.us - write.us) < std::hypot(read.within_us, write.within_us));
    if (reads.requests > 0 && writes.requests > 0 && !distinct) {
      costs.reads = costs.writes = {};
      costs.wake = {};
      squares = fit_mean_service_times(with_writes_counted_as_reads(spans), wakeups_per_s, costs);
      costs.writes = costs.reads;
    }
  }
  if (reads.requests == 0) costs.reads = {};
  if (writes.requests == 0) costs.writes = {};
  return squares;
}

}  // namespace

double jackknife_half_width(const std::vector<double>& estimates) {
  const auto n = static_cast<double>(estimates.size());
  double mean = 0;
  for (const double o : estimates) mean += o / n;
  double squares = 0;
  for (const double o : estimates) squares += (o - mean) * (o - mean);
  return 2 * std::sqrt(squares * (n - 1) / n);
}

double erlang_wait_probability(double load, std::uint32_t cores) {
  if (load >= cores) return 1;
  double blocked = 1;
  for (std::uint32_t c = 1; c <= cores; ++c) blocked = load * blocked / (c + load * blocked);
  return blocked / (1 - load / cores * (1 - blocked));
}

void calibrate_mean_costs(const Spans& spans, std::uint32_t cores, CalibratedCosts& costs) {
  std::vector<double> wakes;
  for (const MeasuredSpan& s : spans) {
    wakes.push_back(s.rate() * (1 - erlang_wait_probability(s.processor_s / s.seconds, cores)));
  }
  CalibratedCosts with_wake = costs;
  const double wake_residual = fit_read_write_costs(spans, wakes, with_wake);
  const double background_residual =
      fit_read_write_costs(spans, std::vector<double>(spans.size(), 1), costs);
  costs.background = std::exchange(costs.wake, {}).us * 1e-6;
  double cheapest_us = INFINITY;
  for (const CostEstimate& request : {with_wake.reads.request, with_wake.writes.request}) {
    if (request.known) cheapest_us = std::min(cheapest_us, request.us);
  }
  if (with_wake.wake.us > cheapest_us / 20 && with_wake.wake.us <= cheapest_us &&
      wake_residual < 4 * background_residual + 1e-12) {
    costs = with_wake;
  }
}

}  // namespace shardsim
