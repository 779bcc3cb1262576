#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/metrics/recorder.h"

namespace shardsim {

/// Combines the samples of a sampled run (the time spans that it simulates) into weighted totals,
/// and estimates their sampling error.
///
/// Samples are evenly spaced and the load varies over time, so the variance is estimated from
/// successive differences instead of the overall spread (Wolter, Introduction to variance
/// estimation, section 8.2, estimator v2). The error of a percentile is derived from the error of
/// the CDF at that percentile (Woodruff, JASA 1952). All errors are relative half-widths of 95%
/// confidence intervals. Each sample takes a few KB.
///
/// A fully simulated span (weight 1) skips no time, but a full run would draw different requests
/// for it. That variance is estimated from the differences between the span's own segments.
class Samples {
 public:
  /// The request counts of one operation in one sample.
  struct Counts {
    double offered{};
    double failed{};
    std::vector<std::pair<std::uint32_t, std::uint32_t>> latencies;  ///< sparse (bucket, count)
  };
  static Counts request_counts_of(const OperationRecord& record);
  /// The cumulative counts of every operation at some time within a sample.
  using Snapshot = std::vector<Counts>;

  explicit Samples(std::size_t operations)
      : all_{.operations = empty_operation_records(operations)} {}

  /// Adds a sample in which each request represents `weight` requests of the full run. `busy_ns` is
  /// the nodes' busy time in the sample. `snapshots` must be evenly spaced.
  void add(Recorder::Sample sample, double weight, double busy_ns,
           std::vector<Snapshot> snapshots = {});

  /// Says that the cluster or the load changes, so that later samples are not compared with earlier
  /// ones.
  void begin_stretch() { ++stretch_; }

  std::size_t count() const { return samples_.size(); }
  /// The unweighted number of requests in all samples.
  std::uint64_t unweighted_request_count() const { return requests_; }
  const Recorder::Sample& weighted_sum_of_samples() const { return all_; }

  /// A range of operation types (get, put …): the OperationId indices [first, last).
  struct Operations {
    std::size_t first{};
    std::size_t last{};
  };
  Operations all_operation_indexes() const { return {0, all_.operations.size()}; }
  /// Which sources of variance a sampling error includes. Overloads and short peaks are simulated
  /// in full, but their latencies still depend on the random draws; `of_all` includes that
  /// variance. `of_time_left_out` covers only the skipped time, so it shows whether more samples
  /// would help.
  enum class ErrorScope : bool { of_time_left_out, of_all };
  /// The relative sampling error of a latency percentile; nullopt if it cannot be estimated.
  /// Infinite if there are too few requests to bound the percentile from above.
  std::optional<double> percentile_error(Operations operation_range, double quantile,
                                         ErrorScope scope = ErrorScope::of_all) const;
  /// The relative sampling error of the number of failed requests.
  std::optional<double> failure_count_relative_error(Operations operation_range) const;
  /// The relative sampling error of the nodes' busy time.
  std::optional<double> busy_time_relative_error() const;

 private:
  struct WeightedSample {
    double weight{};
    std::size_t stretch{};
    double busy_ns{};
    Snapshot operations;
    std::vector<Snapshot> snapshots;
  };
  static std::vector<OperationRecord> empty_operation_records(std::size_t operations) {
    return std::vector<OperationRecord>(operations);
  }
  /// The standard error of a sum over samples of weight * value_of(sample).
  template <class Value>
  std::optional<double> standard_error(const Value& value_of_sample) const;
  /// The variance of the sum of value_of(operations) over the fully simulated spans, for this run
  /// and a full run combined.
  template <class Value>
  double variance_of_fully_simulated_spans(const Value& value_of) const;

  std::vector<WeightedSample> samples_;
  Recorder::Sample all_;
  std::uint64_t requests_{};
  std::size_t stretch_{};
};

}  // namespace shardsim
