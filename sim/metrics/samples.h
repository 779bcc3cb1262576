#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/metrics/recorder.h"

namespace shardsim {

/// Adds up what the samples of a run have counted, each as often as it stands for, and says how far
/// the sums may be off.
///
/// Samples lie at regular distances, and the load changes with the time. So the error follows from
/// how much neighbouring samples differ, not from how much all of them do (Wolter, Introduction to
/// variance estimation, section 8.2, estimator v2). That of a percentile is the one of the part of
/// the requests below it (Woodruff, JASA 1952). All errors are half widths of 95% intervals over
/// the value. Memory grows with the samples, by some KB for each.
///
/// A long sample that stands for itself leaves out nothing, but the whole run draws other requests
/// for the same time. How much that matters follows from how much the sample's own parts differ.
class Samples {
 public:
  /// What one operation did in one sample.
  struct Counts {
    double offered{};
    double failed{};
    std::vector<std::pair<std::uint32_t, std::uint32_t>> latencies;  ///< bucket and requests
  };
  static Counts counts_of(const OperationRecord& r);
  /// What each operation had done in a sample up to some time.
  using Snapshot = std::vector<Counts>;

  explicit Samples(std::size_t operations) : all_{.operations = empty_records(operations)} {}

  /// Adds a sample whose requests each stand for `weight` requests. In it, nodes were busy for
  /// `busy_ns`. `looks` were taken at equal distances.
  void add(Recorder::Sample sample, double weight, double busy_ns,
           std::vector<Snapshot> snapshots = {});

  std::size_t count() const { return samples_.size(); }
  /// How many requests of samples were counted.
  std::uint64_t requests() const { return requests_; }
  const Recorder::Sample& all() const { return all_; }

  /// The operations with the numbers `first` to `last` - 1.
  struct Operations {
    std::size_t first{};
    std::size_t last{};
  };
  Operations every_operation() const { return {0, all_.operations.size()}; }
  /// Overloads and short peaks are simulated from their beginning to their end, but their latencies
  /// still depend on what this run has drawn. An error `of_all` includes that. One
  /// `of_time_left_out` does not: it tells whether more samples would help.
  enum class ErrorScope : bool { of_time_left_out, of_all };
  /// The error of a percentile of the latency; nullopt where samples can't tell. Infinite where so
  /// few requests were seen that slower ones may just be missing among them.
  std::optional<double> percentile_error(Operations of, double q,
                                         ErrorScope scope = ErrorScope::of_all) const;
  /// The error of the number of failed requests.
  std::optional<double> failures_error(Operations of) const;
  /// The error of the time for which nodes were busy.
  std::optional<double> busy_error() const;

  // Compatibility aliases.
  using Look = Snapshot;
  using Chance = ErrorScope;
  Operations every() const { return every_operation(); }

 private:
  struct WeightedSample {
    double weight{};
    double busy_ns{};
    Snapshot operations;
    std::vector<Snapshot> snapshots;
  };
  static std::vector<OperationRecord> empty_records(std::size_t operations) {
    return std::vector<OperationRecord>(operations);
  }
  /// The standard error of a sum over samples of weight * value_of(sample).
  template <class Value>
  std::optional<double> standard_error(const Value& value_of) const;
  /// The variance of the sum of value_of(operations) over samples that stand for themselves, here
  /// and in the whole run together.
  template <class Value>
  double variance_of_fully_simulated(const Value& value_of) const;

  std::vector<WeightedSample> samples_;
  Recorder::Sample all_;
  std::uint64_t requests_{};
};

}  // namespace shardsim
