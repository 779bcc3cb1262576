#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/fit/costs.h"
#include "sim/tools/fit/measurements.h"

namespace shardsim {

using Spans = std::vector<MeasuredSpan>;

// Choosing the measurements (span_selection.cpp). Functions that take `file` throw UsageError,
// saying what to measure, if the measurements are unsuitable.

/// Below this CPU utilization, a request costs much more than under load.
inline constexpr double kMinCalibrationLoad = 0.2;

double span_utilization(const MeasuredSpan& measurement, std::uint32_t cores);

/// The median; NaN if there are no values.
double median_value(std::vector<double> values);
/// The median of `value(span)`, ignoring NaN.
template <class Value>
double span_median(const Spans& spans, const Value& value) {
  std::vector<double> all;
  for (const MeasuredSpan& s : spans) {
    if (const double v = std::invoke(value, s); !std::isnan(v)) all.push_back(v);
  }
  return median_value(std::move(all));
}

double max_span_rate(const Spans& spans);
/// The measurement intervals whose request rate is within 15% of the highest.
Spans highest_load_spans(Spans spans);

/// The spans in which the server is neither nearly idle nor nearly saturated. Disk-bound operations
/// never load the CPU much, so their highest loads count too.
Spans spans_at_typical_load(const Spans& spans, std::uint32_t cores, const std::string& file);

/// The measurements for calibration without CPU time: mean latencies at several steady loads.
Spans spans_with_latencies(Spans spans, const std::string& file);

/// Removes and returns the highest load level of each operation that has at least two others.
std::vector<Spans> hold_out_highest_loads(Spans& spans);

// Mean service times, by regression on CPU time (mean_costs.cpp).

/// The b >= 0 that minimizes |y - x b|^2; nullopt if `x` has no rows. `x` may have at most ten
/// columns.
///
/// Solves the normal equations for every subset of columns and takes the best non-negative
/// solution, which is exact and fast for so few unknowns.
std::optional<std::vector<double>> non_negative_least_squares(
    std::span<const std::vector<double>> x, std::span<const double> y);

/// The columns of `x` that are linearly independent of the earlier ones: the residual of each is at
/// least 5% of its norm.
std::vector<std::size_t> independent_columns(std::span<const std::vector<double>> x);

/// Fits the mean costs to the CPU time by non-negative least squares, with jackknife intervals.
/// Reads and writes are separated by the server's own per-operation times if it reports them, and
/// get equal costs if nothing separates them.
///
/// Requests cost more at low loads. This is modeled as the cost of waking a core if that comes to
/// between 5% and 100% of a request's cost. Otherwise, or if it halves the residual, it is modeled
/// as constant background CPU use.
void calibrate_mean_costs(const Spans& spans, std::uint32_t cores, CalibratedCosts& costs);

/// Erlang C: the probability that a request finds all cores busy, for Poisson arrivals that keep
/// `load` cores busy on average.
double erlang_wait_probability(double load, std::uint32_t cores);

/// The samples of a grouped jackknife: each lacks one of at most 20 interleaved groups of `items`.
template <class Item>
std::vector<std::vector<Item>> jackknife_subsamples(const std::vector<Item>& items) {
  std::vector<std::vector<Item>> samples(std::min<std::size_t>(items.size(), 20));
  for (std::size_t group = 0; group < samples.size(); ++group) {
    for (std::size_t i = 0; i < items.size(); ++i) {
      if (i % samples.size() != group) samples[group].push_back(items[i]);
    }
  }
  return samples;
}

/// Twice the jackknife standard error, given the leave-one-out estimates.
double jackknife_half_width(const std::vector<double>& estimates);

// The queue of one node (node_queue.cpp).

/// One node under Poisson arrivals of one request type, with gamma service times.
struct NodeQueue {
  double rate{};  ///< requests/s
  std::uint32_t cores{1};
  double mean_us{};
  double cv{1};
  double wake_us{};   ///< extra service time of a request that finds a core idle
  double flush_us{};  ///< flush time of a log with group commit; 0 if requests wait for none
};

/// The latencies of 40,000 requests, by the recursion of Kiefer and Wolfowitz (1955). They equal
/// those of simulate_node_latency() up to sampling error, at a tenth of the cost; a calibration
/// needs up to 60 such runs.
MeasuredLatency node_queue_latency(const NodeQueue& node);

// Variability, pauses and the write-ahead log, from latencies (latency_fit.cpp).

/// The measurements at one load level.
struct MeasuredLoad {
  double rate{};
  double mean_us{};  ///< mean CPU time per request, without waking a core
  double p50_us{};   ///< the median of the measured p50 latencies
  std::vector<MeasuredLatency> latencies{};
};

/// Calibrates the cv of `work`, a member of `costs`, so that simulated latencies best match all
/// measured ones, and its round-trip time so that the p50 matches at the first load. With
/// `find_pauses` it also calibrates the pauses; otherwise it uses those of `costs`.
///
/// The cv is at most 1, as for exponential costs; longer tails are attributed to pauses.
void calibrate_service_time_cv(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
                               bool find_pauses, CalibratedCosts& costs, CalibratedWork& work);

/// Calibrates the write-ahead log, assuming that writes have the round-trip time of reads: the
/// flush time matches the p50, and stalls explain what variability and pauses leave of the p99.
/// Requires calibrate_service_time_cv() for both reads and writes.
void calibrate_write_ahead_log(const std::vector<MeasuredLoad>& loads, std::uint32_t cores,
                               CalibratedCosts& costs);

/// Adds the effect of pauses to the latencies of a run without pauses, at CPU utilization
/// `utilization`.
MeasuredLatency add_pause_delays(const MeasuredLatency& pause_free_latency, double utilization,
                                 const CalibratedPauses& pauses);

/// The write-ahead log parameters that cause this mean write wait under Poisson arrivals.
CalibratedLog fit_write_ahead_log_to_wait(double writes_per_s, double waited_us,
                                          double half_width_us);

// Scans (scan_costs.cpp).

/// Whether the operation is a scan of the modeled system, or else is named like one, such as "list"
/// or "LRANGE".
bool is_scan_span(const MeasuredSpan& span);

/// Sets the costs of a seek, a row and a further seek. The other members of `costs` must be
/// calibrated.
void calibrate_scans(const Spans& scans, std::uint32_t cores, CalibratedCosts& costs);

/// The mean CPU time of the span's scans at these costs, without waking a core.
double mean_scan_time_us(const CalibratedCosts& costs, const MeasuredSpan& scans);

}  // namespace shardsim
