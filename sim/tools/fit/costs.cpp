#include "sim/tools/fit/costs.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "sim/engine/error.h"
#include "sim/metrics/utilization_levels.h"
#include "sim/tools/fit/calibration_steps.h"
#include "sim/tools/fit/fit_costs.h"

namespace shardsim {

namespace {

constexpr double kMaxSteadyLoad = 0.7;  ///< above it, latencies vary too much between runs

bool has_latency_quantiles(const MeasuredSpan& span) {
  return !std::isnan(span.latency.p50) && !std::isnan(span.latency.p99);
}

double mean_cpu_time_us(const CalibratedCosts& costs, const MeasuredSpan& span) {
  return (costs.reads.mean_us(span.reads) * span.reads.requests +
          costs.writes.mean_us(span.writes) * span.writes.requests) /
         span.requests();
}

MeasuredLoad merge_into_load_level(const Spans& spans, const CalibratedCosts& costs) {
  MeasuredLoad load{
      .rate = span_median(spans, &MeasuredSpan::rate),
      .mean_us =
          span_median(spans, [&](const MeasuredSpan& s) { return mean_cpu_time_us(costs, s); }),
      .p50_us = span_median(spans, [](const MeasuredSpan& s) { return s.latency.p50; })};
  for (const MeasuredSpan& s : spans) load.latencies.push_back(s.latency);
  return load;
}

/// The three highest load levels in descending order; each one costs several simulations.
std::vector<MeasuredLoad> highest_measured_load_levels(Spans spans, const CalibratedCosts& costs) {
  std::vector<MeasuredLoad> loads;
  while (!spans.empty() && loads.size() < 3) {
    const Spans top = highest_load_spans(spans);
    loads.push_back(merge_into_load_level(top, costs));
    const double min_load = std::ranges::min(top, {}, &MeasuredSpan::rate).rate();
    std::erase_if(spans, [&](const MeasuredSpan& s) { return s.rate() >= min_load; });
  }
  return loads;
}

/// The read-only or write-only spans that have the fewest records per request.
Spans read_only_or_write_only_spans(const Spans& spans, MeasuredWork MeasuredSpan::* work) {
  Spans found;
  double min_records = INFINITY;
  for (const MeasuredSpan& s : spans) {
    const MeasuredWork& w = s.*work;
    if (!has_latency_quantiles(s) || w.requests < 0.99 * s.requests()) continue;
    min_records = std::min(min_records, w.records / w.requests);
    found.push_back(s);
  }
  std::erase_if(found, [&](const MeasuredSpan& s) {
    return (s.*work).records > 1.5 * min_records * (s.*work).requests;
  });
  return found;
}

/// Whether writes have a non-CPU delay beyond that of reads. A difference below a quarter of the
/// write latency may be noise.
bool has_write_ahead_log_delay(const Spans& reads, const Spans& writes,
                               const CalibratedCosts& costs) {
  if (reads.empty() || writes.empty()) return false;
  const double min_us = merge_into_load_level(highest_load_spans(writes), costs).p50_us / 4;
  // The non-CPU part of the p50 includes queueing.
  const auto non_cpu_us = [&](const auto& s) { return s.latency.p50 - mean_cpu_time_us(costs, s); };
  return costs.writes.way_us - costs.reads.way_us > min_us &&
         span_median(writes, non_cpu_us) - span_median(reads, non_cpu_us) > min_us;
}

/// Calibrates the log from spans that mix reads and writes: the log wait is the extra non-CPU
/// latency of writes. If there is one, the spans are left with the latencies of their reads.
CalibratedLog extract_write_ahead_log_wait(Spans& spans, const CalibratedCosts& costs) {
  std::vector<double> more_us;
  std::vector<double> writes_us;
  std::vector<double> rates;
  for (const MeasuredSpan& s : spans) {
    if (std::isnan(s.write_latency.p50)) continue;
    more_us.push_back(s.write_latency.p50 - costs.writes.mean_us(s.writes) -
                      (s.read_latency.p50 - costs.reads.mean_us(s.reads)));
    writes_us.push_back(s.write_latency.p50);
    rates.push_back(s.writes.requests / s.seconds);
  }
  if (more_us.size() < spans.size() || !(median_value(more_us) > median_value(writes_us) / 4))
    return {};
  for (MeasuredSpan& s : spans) s.latency = s.read_latency;
  const double within_us =
      more_us.size() > 2 ? jackknife_half_width(more_us) / static_cast<double>(more_us.size() - 1)
                         : kNotMeasured;
  return fit_write_ahead_log_to_wait(median_value(rates), median_value(more_us), within_us);
}

void calibrate_latency_distribution(const Spans& spans, std::uint32_t cores,
                                    CalibratedCosts& costs) {
  // Pauses affect reads and writes alike. Reads show them better, since they wait for no disk.
  const auto calibrate = [&](const Spans& from, CalibratedWork& work) {
    if (from.empty()) return;
    calibrate_service_time_cv(highest_measured_load_levels(from, costs), cores, !costs.reads.has_cv,
                              costs, work);
  };
  // The calibrated cv is that of whole requests. Per-record and per-KiB costs are constant, so the
  // per-request cost gets all of the variance.
  const auto scale_cv_to_request = [&](const Spans& from, CalibratedWork& work) {
    if (from.empty() || !(work.request.us > 0)) return;
    work.cv *= merge_into_load_level(highest_load_spans(from), costs).mean_us / work.request.us;
  };
  const Spans reads = read_only_or_write_only_spans(spans, &MeasuredSpan::reads);
  const Spans writes = read_only_or_write_only_spans(spans, &MeasuredSpan::writes);
  calibrate(reads, costs.reads);
  calibrate(writes, costs.writes);
  if (has_write_ahead_log_delay(reads, writes, costs)) {
    calibrate_write_ahead_log(highest_measured_load_levels(writes, costs), cores, costs);
  }
  scale_cv_to_request(reads, costs.reads);
  scale_cv_to_request(writes, costs.writes);
  if (costs.reads.has_cv || costs.writes.has_cv) return;
  Spans mixed = spans;
  std::erase_if(mixed, std::not_fn(has_latency_quantiles));
  if (!mixed.empty()) costs.log = extract_write_ahead_log_wait(mixed, costs);
  calibrate(mixed, costs.reads);
  costs.writes.cv = costs.reads.cv;
  costs.writes.way_us = costs.reads.way_us;
  costs.writes.has_cv = costs.reads.has_cv;
}

/// The mean queueing delay: exact for exponential costs (Erlang C), and for any distribution on one
/// core (Pollaczek-Khinchine).
double mean_queueing_delay_us(double rate, std::uint32_t cores, double mean_us, double cv) {
  const double load = rate * mean_us * 1e-6;
  if (load >= cores) return INFINITY;
  return erlang_wait_probability(load, cores) * mean_us / (cores - load) * (1 + cv * cv) / 2;
}

double fit_service_time_to_latency_us(const Spans& spans, std::uint32_t cores, double cv) {
  const double max_rate = max_span_rate(spans);
  double best = 0;
  double min_squares = INFINITY;
  constexpr int kSteps = 1000;
  for (int i = 1; i < kSteps; ++i) {
    const double mean_us = 1e6 * cores / max_rate * i / kSteps;
    double round_trip = 0;
    std::vector<double> rest;
    for (const MeasuredSpan& s : spans) {
      rest.push_back(s.latency.mean - mean_us -
                     mean_queueing_delay_us(s.rate(), cores, mean_us, cv));
      round_trip += rest.back() / static_cast<double>(spans.size());
    }
    round_trip = std::max(round_trip, 0.0);
    double squares = 0;
    for (std::size_t k = 0; k < rest.size(); ++k) {
      const double off = (rest[k] - round_trip) / spans[k].latency.mean;
      squares += off * off;
    }
    if (squares < min_squares) {
      min_squares = squares;
      best = mean_us;
    }
  }
  return best;
}

bool is_multi_key(const MeasuredWork& work) { return work.records > 1.5 * work.requests; }

/// Sets the keys per multi-key request. A config has one count for reads and writes, so it is the
/// mean weighted by the cost per record.
void set_keys_per_request(const Spans& spans, const CalibratedCosts& costs, MeasuredMix& mix) {
  double requests = 0;
  double further = 0;
  double min_records = INFINITY;
  double max_records = 0;
  const auto add = [&](const MeasuredWork& work, const CalibratedWork& calibrated) {
    if (!is_multi_key(work)) return;
    const double weight = calibrated.record.us + 1e-6;  // the record cost may be unknown
    requests += weight * work.requests;
    further += weight * (work.records - work.requests);
    min_records = std::min(min_records, work.records / work.requests);
    max_records = std::max(max_records, work.records / work.requests);
  };
  for (const MeasuredSpan& s : spans) {
    add(s.reads, costs.reads);
    add(s.writes, costs.writes);
  }
  if (requests > 0) mix.keys = std::round(1 + further / requests);
  mix.keys_differ = max_records > 1.2 * min_records;
}

/// Sets the mix, the rate and the record size. Operations may have been measured separately, each
/// at its own loads, so the rate of the mix is derived from CPU time.
void derive_operation_mix_and_rate(const Spans& spans, CalibratedCosts& costs) {
  MeasuredMix& mix = costs.mix;
  double requests = 0;
  double records = 0;
  double kib = 0;
  double work_us = 0;
  double max_us = 0;
  for (const MeasuredSpan& s : spans) {
    (is_multi_key(s.reads) ? mix.multi_get : mix.get) += s.reads.requests;
    (is_multi_key(s.writes) ? mix.multi_put : mix.put) += s.writes.requests;
    requests += s.requests();
    records += s.reads.records + s.writes.records;
    kib += s.reads.kib + s.writes.kib;
    work_us += mean_cpu_time_us(costs, s) * s.requests();
    max_us = std::max(max_us, mean_cpu_time_us(costs, s) * s.rate());
  }
  set_keys_per_request(spans, costs, mix);
  costs.spans = spans.size();
  costs.rate = work_us > 0 ? max_us / work_us * requests : highest_load_spans(spans)[0].rate();
  costs.record_kib = kib / records;
}

/// The predicted CPU utilization. It is a fixed point, since busier cores are woken less often.
double predicted_utilization(const CalibratedCosts& costs, const MeasuredLoad& at,
                             std::uint32_t cores) {
  double load = 0;
  for (int i = 0; i < 20; ++i) {
    const double us = at.mean_us + costs.wake.us * (1 - erlang_wait_probability(load, cores));
    load = at.rate * us * 1e-6 + costs.background;
  }
  return load / cores;
}

/// Compares held-out measurements with a simulation of the calibrated node at their load.
HoldoutCheck validate_on_holdout(Spans spans, CalibratedCosts costs, std::uint32_t cores,
                                 const Registries& registries) {
  const bool reads = costs.log.flush.known && !std::isnan(spans[0].read_latency.p50);
  for (MeasuredSpan& s : spans) s.latency = reads ? s.read_latency : s.latency;
  costs.mix = {};
  derive_operation_mix_and_rate(spans, costs);
  const MeasuredLoad target = merge_into_load_level(spans, costs);
  const bool known = !std::isnan(target.p50_us) && (costs.reads.has_cv || costs.writes.has_cv);
  const CalibratedPauses pauses = std::exchange(costs.pauses, {});
  SimulatedCosts run =
      simulate_node_latency(costs, cores, target.rate, registries, reads ? "ops/get" : "requests");
  run.latency = add_pause_delays(run.latency, target.rate * target.mean_us * 1e-6 / cores, pauses);
  const auto latency = [&](double us) {
    return !known ? kNotMeasured : run.busy + pauses.share >= kUnstableUtilization ? INFINITY : us;
  };
  return {
      .operation = reads ? "reads" : spans[0].operation,
      .rate = spans[0].access == Access::read_and_write && spans[0].reads.requests > 0
                  ? target.rate / 2
                  : target.rate,
      .busy = span_median(spans, [&](const MeasuredSpan& s) { return span_utilization(s, cores); }),
      .busy_predicted = predicted_utilization(costs, target, cores),
      .p50_us = target.p50_us,
      .p50_predicted_us = latency(run.latency.p50),
      .p99_us = span_median(spans, [](const MeasuredSpan& s) { return s.latency.p99; }),
      .p99_predicted_us = latency(run.latency.p99)};
}

/// Only the CPU time of scans is calibrated, so their latencies are not predicted.
HoldoutCheck validate_scans_on_holdout(const Spans& scans, const CalibratedCosts& costs,
                                       std::uint32_t cores) {
  const MeasuredLoad target{.rate = span_median(scans, &MeasuredSpan::rate),
                            .mean_us = span_median(scans, [&](const MeasuredSpan& s) {
                              return mean_scan_time_us(costs, s);
                            })};
  return {
      .operation = scans[0].operation,
      .rate = target.rate,
      .busy = span_median(scans, [&](const MeasuredSpan& s) { return span_utilization(s, cores); }),
      .busy_predicted = predicted_utilization(costs, target, cores),
      .p50_us = kNotMeasured,
      .p50_predicted_us = kNotMeasured,
      .p99_us = kNotMeasured,
      .p99_predicted_us = kNotMeasured};
}

/// The measurements at a CPU utilization low enough for stable latencies; all if none is.
Spans steady_load_spans(const Spans& spans, const CalibratedCosts& costs, std::uint32_t cores) {
  Spans calm = spans;
  std::erase_if(calm, [&](const MeasuredSpan& s) {
    return s.rate() * mean_cpu_time_us(costs, s) * 1e-6 > kMaxSteadyLoad * cores;
  });
  return calm.empty() ? spans : calm;
}

CalibratedCosts calibrate_from_latency(const Spans& measured, std::uint32_t cores) {
  Spans spans = measured;
  CalibratedCosts costs{.by_latency = true};
  costs.log = extract_write_ahead_log_wait(spans, costs);
  CalibratedWork& work = costs.reads;
  for (int i = 0; i < 2; ++i) {
    work.request = {.us = fit_service_time_to_latency_us(spans, cores, work.cv),
                    .within_us = kNotMeasured,
                    .known = true};
    costs.writes.request = work.request;
    Spans calm = steady_load_spans(spans, costs, cores);
    std::erase_if(calm, std::not_fn(has_latency_quantiles));
    if (calm.empty()) break;
    calibrate_service_time_cv(highest_measured_load_levels(calm, costs), cores, true, costs, work);
  }
  std::vector<double> others;
  for (const Spans& rest : jackknife_subsamples(spans))
    others.push_back(fit_service_time_to_latency_us(rest, cores, work.cv));
  if (others.size() > 3) work.request.within_us = jackknife_half_width(others);
  costs.writes = work;
  derive_operation_mix_and_rate(spans, costs);
  costs.reads.request.known = costs.mix.get + costs.mix.multi_get > 0;
  costs.writes.request.known = costs.mix.put + costs.mix.multi_put > 0;
  costs.most_busy = costs.rate * work.request.us * 1e-6 / cores;
  return costs;
}

CalibratedCosts calibrate_from_cpu_time(const Spans& spans, std::uint32_t cores) {
  CalibratedCosts costs{.least_busy = 1};
  calibrate_mean_costs(spans, cores, costs);
  calibrate_latency_distribution(steady_load_spans(spans, costs, cores), cores, costs);
  derive_operation_mix_and_rate(spans, costs);
  double mean_cores = 0;
  for (const MeasuredSpan& s : spans) {
    mean_cores += span_utilization(s, 1) / static_cast<double>(spans.size());
    costs.least_busy = std::min(costs.least_busy, span_utilization(s, cores));
    costs.most_busy = std::max(costs.most_busy, span_utilization(s, cores));
  }
  if (mean_cores > 0) costs.background_share = costs.background / mean_cores;
  return costs;
}

}  // namespace

double CalibratedWork::mean_us(const MeasuredWork& work) const {
  if (!(work.requests > 0)) return 0;
  return request.us + record.us * (work.records / work.requests - 1) +
         kib.us * work.kib / work.requests;
}

CalibratedCosts calibrate_costs(const Spans& all, std::uint32_t cores, const std::string& file,
                                const Registries& registries) {
  Spans spans = all;
  std::erase_if(spans, [](const MeasuredSpan& s) { return std::isnan(s.processor_s); });
  const bool by_latency = spans.empty();
  spans = by_latency ? spans_with_latencies(all, file) : spans_at_typical_load(spans, cores, file);
  const auto calibrate = by_latency ? calibrate_from_latency : calibrate_from_cpu_time;
  const std::size_t used = spans.size();
  Spans scans = by_latency ? Spans{} : spans;
  std::erase_if(scans, std::not_fn(is_scan_span));
  // If there is nothing else, scans stand for the other requests too.
  const bool are_scans_apart = !scans.empty() && scans.size() < used;
  if (are_scans_apart) std::erase_if(spans, is_scan_span);
  Spans lower = spans;
  const std::vector<Spans> highest = hold_out_highest_loads(lower);
  CalibratedCosts costs = calibrate(spans, cores);
  costs.all = all.size();
  costs.spans = used;
  if (!scans.empty()) calibrate_scans(scans, cores, costs);
  if (by_latency && costs.most_busy < kMinCalibrationLoad) {
    throw UsageError(file +
                     ": latency hardly rises with load, so service time can't be separated from "
                     "network time; measure up to a higher load, or add the server's CPU time");
  }
  CalibratedCosts without = highest.empty() ? costs : calibrate(lower, cores);
  for (const Spans& s : highest)
    costs.held_out.push_back(validate_on_holdout(s, without, cores, registries));
  if (!are_scans_apart) return costs;
  const std::vector<Spans> highest_scans = hold_out_highest_loads(scans);
  calibrate_scans(scans, cores, without);
  for (const Spans& s : highest_scans)
    costs.held_out.push_back(validate_scans_on_holdout(s, without, cores));
  return costs;
}

}  // namespace shardsim
