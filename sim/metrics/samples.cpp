#include "sim/metrics/samples.h"

#include <algorithm>
#include <cmath>
#include <limits>

namespace shardsim {

namespace {

/// The half-width of a 95% confidence interval, in standard errors.
constexpr double kZScore95 = 1.96;
/// Floor on the relative error of busy time. Against full runs, the error was up to 0.4% where the
/// samples alone indicated 0.15%.
constexpr double kMinBusyTimeError = 0.005;
/// The relative resolution of a histogram bucket.
constexpr double kBucketResolution = 1.0 / latency_buckets::kBucketsPerOctave;

std::uint64_t weighted_count(std::uint64_t sampled_count, double weight) {
  return static_cast<std::uint64_t>(std::llround(static_cast<double>(sampled_count) * weight));
}

}  // namespace

Samples::Counts Samples::request_counts_of(const OperationRecord& record) {
  Counts counts{.offered = static_cast<double>(record.offered),
                .failed = static_cast<double>(record.failed()),
                .latencies = {}};
  for (const Histogram::Bucket& b : record.latency.buckets()) {
    counts.latencies.emplace_back(static_cast<std::uint32_t>(latency_buckets::bucket_of(b.first)),
                                  static_cast<std::uint32_t>(b.count));
  }
  return counts;
}

void Samples::add(Recorder::Sample sample, double weight, double busy_ns,
                  std::vector<Snapshot> snapshots) {
  WeightedSample& one = samples_.emplace_back();
  one.snapshots = std::move(snapshots);
  one.weight = weight;
  one.stretch = stretch_;
  one.busy_ns = busy_ns;
  all_.in_system_ns += sample.in_system_ns * weight;
  add_weighted_sample(all_.requests, sample.requests, weight);
  for (std::size_t i = 0; i < sample.operations.size(); ++i) {
    const OperationRecord& r = sample.operations[i];
    one.operations.push_back(request_counts_of(r));
    requests_ += r.offered;

    OperationRecord& sum = all_.operations[i];
    // Only the end of the run has in-flight requests, and its sample weight is 1, so they are not
    // scaled.
    const std::uint64_t in_flight = sum.in_flight() + r.in_flight();
    sum.latency.merge(r.latency, weight);
    sum.service_time.merge(r.service_time, weight);
    sum.parts.merge(r.parts, weight);
    sum.ended[0] = sum.latency.count();
    for (std::size_t f = 1; f < kFailures; ++f) sum.ended[f] += weighted_count(r.ended[f], weight);
    sum.offered = sum.completed() + sum.failed() + in_flight;
    sum.attempts += weighted_count(r.attempts, weight);
    sum.partitions_touched += weighted_count(r.partitions_touched, weight);
    sum.failed_ns += weighted_count(r.failed_ns, weight);
    sum.open.merge(r.open);
    // The warm-up ends only once, so these are not scaled either.
    sum.completed_from_warmup += r.completed_from_warmup;
  }
}

template <class Value>
std::optional<double> Samples::standard_error(const Value& value_of_sample) const {
  double squares = 0;
  std::size_t differences = 0;
  std::size_t count = 0;
  double before = 0;
  std::optional<std::size_t> stretch;
  for (const WeightedSample& one : samples_) {
    // A fully simulated span has no sampling error.
    if (one.weight <= 1 || !one.snapshots.empty()) continue;
    const double finite_population_correction = std::sqrt(1 - 1 / one.weight);
    const double value = finite_population_correction * one.weight * value_of_sample(one);
    if (stretch == one.stretch) {
      squares += (value - before) * (value - before);
      ++differences;
    }
    before = value;
    stretch = one.stretch;
    ++count;
  }
  if (count == 0) return 0.0;
  if (differences == 0) return std::nullopt;
  return std::sqrt(squares / 2 * static_cast<double>(count) / static_cast<double>(differences));
}

template <class Value>
double Samples::variance_of_fully_simulated_spans(const Value& value_of) const {
  double all = 0;
  const WeightedSample* previous = nullptr;
  for (const WeightedSample& one : samples_) {
    // The parts of a stretch that is simulated until it is steady are its segments.
    if (previous != nullptr && previous->stretch == one.stretch && previous->weight <= 1 &&
        one.weight <= 1 && previous->snapshots.empty() && one.snapshots.empty()) {
      const double difference = value_of(one.operations) - value_of(previous->operations);
      all += difference * difference;
    }
    previous = &one;
    const std::size_t parts = one.snapshots.size() < 3 ? 0 : one.snapshots.size() - 1;
    double squares = 0;
    for (std::size_t i = 2; i <= parts; ++i) {
      const double now = value_of(one.snapshots[i]) - value_of(one.snapshots[i - 1]);
      const double before = value_of(one.snapshots[i - 1]) - value_of(one.snapshots[i - 2]);
      squares += (now - before) * (now - before);
    }
    // Each squared difference estimates twice a segment's variance, which accounts for both this
    // run and the full run.
    if (parts > 0) all += squares * static_cast<double>(parts) / static_cast<double>(parts - 1);
  }
  return all;
}

std::optional<double> Samples::percentile_error(Operations operation_range, double quantile,
                                                ErrorScope scope) const {
  Histogram all;
  std::uint64_t failed = 0;
  for (std::size_t i = operation_range.first; i < operation_range.last; ++i) {
    all.merge(all_.operations[i].latency);
    failed += all_.operations[i].failed();
  }
  const std::optional<Duration> value = all.percentile(quantile, failed);
  if (!value || *value == kForever || *value <= Duration{0}) return std::nullopt;
  const auto bucket = static_cast<std::uint32_t>(latency_buckets::bucket_of(*value));
  const auto number = static_cast<double>(all.count() + failed);
  const double part = static_cast<double>(all.count_at_most(*value)) / number;
  const auto value_of = [&](const Snapshot& operations) {
    double below = 0;
    double offered = 0;
    for (std::size_t i = operation_range.first; i < operation_range.last; ++i) {
      offered += operations[i].offered;
      for (const auto& [b, n] : operations[i].latencies) below += b <= bucket ? n : 0;
    }
    return below - part * offered;
  };
  const std::optional<double> error =
      standard_error([&](const WeightedSample& one) { return value_of(one.operations); });
  if (!error) return std::nullopt;
  // Samples may agree by coincidence, so use the binomial variance of the order statistic as a
  // floor.
  double min_variance = 0;
  for (const WeightedSample& one : samples_) {
    double offered = 0;
    for (std::size_t i = operation_range.first; i < operation_range.last; ++i)
      offered += one.operations[i].offered;
    if (one.snapshots.empty())
      min_variance += one.weight * (one.weight - 1) * offered * quantile * (1 - quantile);
  }
  const double own = scope == ErrorScope::of_all ? variance_of_fully_simulated_spans(value_of) : 0;
  const double variance = std::max(*error * *error, min_variance) + own;
  const double half_width = kZScore95 * std::sqrt(variance) / number;
  if (quantile + half_width >= 1) return std::numeric_limits<double>::infinity();
  const std::optional<Duration> upper = all.percentile(quantile + half_width, failed);
  const std::optional<Duration> lower =
      all.percentile(std::max(quantile - half_width, 0.0), failed);
  if (*upper == kForever) return std::nullopt;
  const double off = std::max(seconds(*upper - *value), seconds(*value - *lower));
  return off / seconds(*value) + kBucketResolution;
}

std::optional<double> Samples::failure_count_relative_error(Operations operation_range) const {
  double all = 0;
  for (std::size_t i = operation_range.first; i < operation_range.last; ++i) {
    all += static_cast<double>(all_.operations[i].failed());
  }
  const std::optional<double> error = standard_error([&](const WeightedSample& one) {
    double failed = 0;
    for (std::size_t i = operation_range.first; i < operation_range.last; ++i)
      failed += one.operations[i].failed;
    return failed;
  });
  if (!error || all == 0) return std::nullopt;
  return kZScore95 * *error / all;
}

std::optional<double> Samples::busy_time_relative_error() const {
  double busy = 0;
  double offered = 0;
  const auto requests_of = [](const WeightedSample& one) {
    double n = 0;
    for (const Counts& c : one.operations) n += c.offered;
    return n;
  };
  for (const WeightedSample& one : samples_) {
    busy += one.weight * one.busy_ns;
    offered += one.weight * requests_of(one);
  }
  if (!(busy > 0 && offered > 0)) return std::nullopt;
  // The request count is known, so only the work per request is uncertain (a ratio estimator).
  const std::optional<double> error = standard_error(
      [&](const WeightedSample& one) { return one.busy_ns - busy / offered * requests_of(one); });
  if (!error) return std::nullopt;
  return std::hypot(kZScore95 * *error / busy, kMinBusyTimeError);
}

}  // namespace shardsim
