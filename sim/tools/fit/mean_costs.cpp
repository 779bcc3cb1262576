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

/// The unknowns, in the order in which they are taken where the measurements can't tell them apart.
enum Unknown : std::size_t {
  read_request,
  write_request,
  read_record,
  write_record,
  at_rest,  ///< waking a core, or what keeps it busy at any load
  read_kib,
  write_kib,
  unknowns
};

std::vector<double> row_of(const MeasuredSpan& s, double at_rest_per_s) {
  std::vector<double> row(unknowns);
  row[read_request] = s.reads.requests / s.seconds;
  row[write_request] = s.writes.requests / s.seconds;
  row[read_record] = (s.reads.records - s.reads.requests) / s.seconds;
  row[write_record] = (s.writes.records - s.writes.requests) / s.seconds;
  row[at_rest] = at_rest_per_s;
  row[read_kib] = s.reads.kib / s.seconds;
  row[write_kib] = s.writes.kib / s.seconds;
  return row;
}

std::optional<std::vector<double>> solve(const Spans& spans,
                                         const std::vector<std::vector<double>>& rows,
                                         const std::vector<std::size_t>& columns,
                                         std::size_t without, std::size_t groups) {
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

MeasuredWork sum(const MeasuredWork& a, const MeasuredWork& b) {
  return {a.requests + b.requests, a.records + b.records, a.kib + b.kib, a.busy_s + b.busy_s};
}

/// The spans as if all requests were reads.
Spans alike(Spans spans) {
  for (MeasuredSpan& s : spans) {
    s.reads = sum(s.reads, s.writes);
    s.writes = {};
  }
  return spans;
}

/// Finds the mean costs that explain the processor time best, and returns the squares of what they
/// leave unexplained. `wakes` has, for each span, how often in a second `costs.wake` is spent.
double solve_means(const Spans& spans, const std::vector<double>& wakes, LearntCosts& costs) {
  std::vector<std::vector<double>> rows;
  for (std::size_t i = 0; i < spans.size(); ++i) rows.push_back(row_of(spans[i], wakes[i]));
  const std::vector<std::size_t> columns = independent_columns(rows);
  const auto best = solve(spans, rows, columns, spans.size(), spans.size() + 1);
  if (!best) return 0;
  const std::size_t groups = std::min<std::size_t>(spans.size(), 20);
  std::vector<std::vector<double>> others;
  for (std::size_t g = 0; g < groups; ++g) {
    if (auto solved = solve(spans, rows, columns, g, groups)) others.push_back(std::move(*solved));
  }
  const std::array<LearntCost*, unknowns> places{
      &costs.reads.request, &costs.writes.request, &costs.reads.record, &costs.writes.record,
      &costs.wake,          &costs.reads.kib,      &costs.writes.kib};
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::vector<double> its;
    for (const auto& b : others) its.push_back(b[i] * 1e6);
    const bool enough = spans.size() > columns.size() + 1 && its.size() > 2;
    *places[columns[i]] = {.us = (*best)[i] * 1e6,
                           .within_us = enough ? jackknife_within(its) : kNotMeasured,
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

/// The same for reads and writes, which cost the same unless something tells them apart.
double learn_with(const Spans& spans, const std::vector<double>& wakes, LearntCosts& costs) {
  MeasuredWork reads;
  MeasuredWork writes;
  bool timed = true;
  for (const MeasuredSpan& s : spans) {
    for (const auto& [all, work] : {std::pair{&reads, &s.reads}, {&writes, &s.writes}}) {
      timed = timed && (work->busy_s > 0 || work->requests == 0);
      *all = sum(*all, *work);
    }
  }
  double squares = 0;
  if (timed) {
    // What the server does beside the requests' own work is the same for each of them.
    Spans rest = alike(spans);
    for (MeasuredSpan& s : rest) {
      s.processor_s -= s.reads.busy_s;
      s.reads = {.requests = s.reads.requests, .records = s.reads.requests};
    }
    squares = solve_means(rest, wakes, costs);
    costs.writes = costs.reads;
    costs.reads.request.us += 1e6 * reads.busy_s / std::max(reads.requests, 1.0);
    costs.writes.request.us += 1e6 * writes.busy_s / std::max(writes.requests, 1.0);
  } else {
    squares = solve_means(spans, wakes, costs);
    const LearntCost& read = costs.reads.request;
    const LearntCost& write = costs.writes.request;
    const bool apart =
        read.known && write.known &&
        !(std::abs(read.us - write.us) < std::hypot(read.within_us, write.within_us));
    if (reads.requests > 0 && writes.requests > 0 && !apart) {
      costs.reads = costs.writes = {};
      costs.wake = {};
      squares = solve_means(alike(spans), wakes, costs);
      costs.writes = costs.reads;
    }
  }
  if (reads.requests == 0) costs.reads = {};
  if (writes.requests == 0) costs.writes = {};
  return squares;
}

}  // namespace

double jackknife_within(const std::vector<double>& others) {
  const auto n = static_cast<double>(others.size());
  double mean = 0;
  for (const double o : others) mean += o / n;
  double squares = 0;
  for (const double o : others) squares += (o - mean) * (o - mean);
  return 2 * std::sqrt(squares * (n - 1) / n);
}

double share_that_waits(double load, std::uint32_t cores) {
  if (load >= cores) return 1;
  double blocked = 1;
  for (std::uint32_t c = 1; c <= cores; ++c) blocked = load * blocked / (c + load * blocked);
  return blocked / (1 - load / cores * (1 - blocked));
}

void learn_means(const Spans& spans, std::uint32_t cores, LearntCosts& costs) {
  std::vector<double> wakes;
  for (const MeasuredSpan& s : spans) {
    wakes.push_back(s.rate() * (1 - share_that_waits(s.processor_s / s.seconds, cores)));
  }
  LearntCosts woken = costs;
  const double left_by_waking = learn_with(spans, wakes, woken);
  const double left = learn_with(spans, std::vector<double>(spans.size(), 1), costs);
  costs.background = std::exchange(costs.wake, {}).us * 1e-6;
  double cheapest_us = INFINITY;
  for (const LearntCost& request : {woken.reads.request, woken.writes.request}) {
    if (request.known) cheapest_us = std::min(cheapest_us, request.us);
  }
  if (woken.wake.us > cheapest_us / 20 && woken.wake.us <= cheapest_us &&
      left_by_waking < 4 * left + 1e-12) {
    costs = woken;
  }
}

}  // namespace shardsim
