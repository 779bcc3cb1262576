#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "sim/tools/fit/calibration_steps.h"

namespace shardsim {

namespace {

using DesignMatrix = std::span<const std::vector<double>>;

/// Solves the normal equations for the chosen columns by Gaussian elimination. Nullopt if a
/// column's squared residual against the earlier ones is below `tolerance` times its squared norm.
std::optional<std::vector<double>> least_squares(DesignMatrix x, std::span<const double> y,
                                                 const std::vector<std::size_t>& columns,
                                                 double tolerance = 1e-10) {
  const std::size_t n = columns.size();
  std::vector<std::vector<double>> a(n, std::vector<double>(n + 1));
  for (std::size_t r = 0; r < x.size(); ++r) {
    for (std::size_t i = 0; i < n; ++i) {
      for (std::size_t j = 0; j < n; ++j) a[i][j] += x[r][columns[i]] * x[r][columns[j]];
      a[i][n] += x[r][columns[i]] * y[r];
    }
  }
  for (std::size_t i = 0; i < n; ++i) {
    const double before = a[i][i];
    for (std::size_t k = 0; k < i; ++k) {
      const double factor = a[i][k] / a[k][k];
      for (std::size_t j = k; j <= n; ++j) a[i][j] -= factor * a[k][j];
    }
    if (!(a[i][i] > tolerance * before)) return {};
  }
  std::vector<double> b(n);
  for (std::size_t i = n; i-- > 0;) {
    double residual = a[i][n];
    for (std::size_t j = i + 1; j < n; ++j) residual -= a[i][j] * b[j];
    b[i] = residual / a[i][i];
  }
  return b;
}

double residual_sum_of_squares(DesignMatrix x, std::span<const double> y,
                               const std::vector<double>& b) {
  double squares = 0;
  for (std::size_t r = 0; r < x.size(); ++r) {
    double residual = y[r];
    for (std::size_t i = 0; i < b.size(); ++i) residual -= x[r][i] * b[i];
    squares += residual * residual;
  }
  return squares;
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
  // The coefficients of the regression, and their regressors. Of collinear ones, the first is used.
  const std::array targets{&costs.reads.request, &costs.writes.request, &costs.reads.record,
                           &costs.writes.record, &costs.wake,           &costs.reads.kib,
                           &costs.writes.kib};
  std::vector<std::vector<double>> x;
  std::vector<double> y;
  for (const MeasuredSpan& s : spans) {
    const auto per_s = [&s](double amount) { return amount / s.seconds; };
    x.push_back({per_s(s.reads.requests), per_s(s.writes.requests),
                 per_s(s.reads.records - s.reads.requests),
                 per_s(s.writes.records - s.writes.requests), wakeups_per_s[y.size()],
                 per_s(s.reads.kib), per_s(s.writes.kib)});
    y.push_back(per_s(s.processor_s));
  }
  const std::vector<std::size_t> columns = independent_columns(x);
  for (std::vector<double>& row : x) {
    for (std::size_t i = 0; i < columns.size(); ++i) row[i] = row[columns[i]];
    row.resize(columns.size());
  }
  const auto best = non_negative_least_squares(x, y);
  if (!best) return 0;
  std::vector<std::vector<double>> estimates_us(columns.size());  // by column and subsample
  const auto x_samples = jackknife_subsamples(x);
  const auto y_samples = jackknife_subsamples(y);
  for (std::size_t sample = 0; sample < x_samples.size(); ++sample) {
    const auto b = non_negative_least_squares(x_samples[sample], y_samples[sample]);
    for (std::size_t i = 0; b && i < columns.size(); ++i) estimates_us[i].push_back((*b)[i] * 1e6);
  }
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const bool enough = spans.size() > columns.size() + 1 && estimates_us[i].size() > 2;
    const double half_width_us = enough ? jackknife_half_width(estimates_us[i]) : kNotMeasured;
    *targets[columns[i]] = {.us = (*best)[i] * 1e6, .within_us = half_width_us, .known = true};
  }
  return residual_sum_of_squares(x, y, *best);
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
    const auto differs = [&](CostEstimate CalibratedWork::* term) {
      const CostEstimate& read = costs.reads.*term;
      const CostEstimate& write = costs.writes.*term;
      return read.known && write.known &&
             !(std::abs(read.us - write.us) < std::hypot(read.within_us, write.within_us));
    };
    const bool has_both_batches = costs.reads.record.known && costs.writes.record.known;
    const bool distinct =
        differs(&CalibratedWork::request) || has_both_batches || differs(&CalibratedWork::kib);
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

/// Only then can background work be told from the cost of requests.
bool has_operation_at_several_loads(const Spans& spans) {
  constexpr double kMinLoadRatio = 1.2;
  std::map<std::string, std::vector<double>> loads;
  for (const MeasuredSpan& s : spans) loads[s.operation].push_back(span_utilization(s, 1));
  return std::ranges::any_of(loads, [](const auto& own) {
    return std::ranges::max(own.second) >= kMinLoadRatio * std::ranges::min(own.second);
  });
}

}  // namespace

std::optional<std::vector<double>> non_negative_least_squares(DesignMatrix x,
                                                              std::span<const double> y) {
  if (x.empty()) return {};
  const std::size_t width = x[0].size();
  std::optional<std::vector<double>> best;
  double min_squares = 0;
  for (std::size_t choice = 0; choice < std::size_t{1} << width; ++choice) {
    std::vector<std::size_t> columns;
    for (std::size_t i = 0; i < width; ++i) {
      if ((choice >> i) % 2 == 1) columns.push_back(i);
    }
    const auto solved = least_squares(x, y, columns);
    if (!solved || std::ranges::any_of(*solved, [](double b) { return b < 0; })) continue;
    std::vector<double> b(width);
    for (std::size_t i = 0; i < columns.size(); ++i) b[columns[i]] = (*solved)[i];
    const double squares = residual_sum_of_squares(x, y, b);
    if (best && !(squares < min_squares)) continue;
    best = std::move(b);
    min_squares = squares;
  }
  return best;
}

std::vector<std::size_t> independent_columns(DesignMatrix x) {
  const std::vector<double> y(x.size());
  std::vector<std::size_t> found;
  for (std::size_t c = 0; !x.empty() && c < x[0].size(); ++c) {
    found.push_back(c);
    if (!least_squares(x, y, found, 0.05 * 0.05)) found.pop_back();
  }
  return found;
}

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
  if (!has_operation_at_several_loads(spans)) {
    fit_read_write_costs(spans, std::vector<double>(spans.size(), 0), costs);
    return;
  }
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
