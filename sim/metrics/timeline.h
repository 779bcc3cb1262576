#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/engine/units.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

/// What was simulated of some time, in a run that leaves out time.
struct SimulatedPart {
  double times{};     ///< how many times as many requests came; 0 where nothing was simulated
  double requests{};  ///< the expected number of all requests
};
using SimulatedPartOf = std::function<SimulatedPart(Time from, Time to)>;

/// Counts what happened in each interval of a run, with a row for each interval. When a run needs
/// more than `most_rows` rows, they are merged in pairs and the interval doubles. The result is the
/// same as if the interval had been that wide from the start.
///
/// Each row has a coarse histogram for each operation: 16 buckets for each doubling of the latency,
/// with counts of 32 bits. Histograms of merged rows add up, so percentiles stay as good as those
/// of single rows. They are interpolated as if latencies were spread evenly over a bucket. So they
/// are at most 1/16 off, which happens if all latencies are equal. All memory is allocated at
/// construction: 2.4 KiB × rows × operations. An offered request belongs to the row of its intended
/// start, and a request that ends to the row of its end.
class Timeline {
 public:
  Timeline(std::size_t operations, Duration interval, std::size_t max_rows = 400);

  void offered(OperationId operation, Time intended_start) {
    ++cell(row_of(intended_start), operation).offered;
  }
  /// Counts a completed request. `bucket` is the one of its latency (see latency_buckets::of).
  void completed(OperationId operation, Time end, std::size_t bucket) {
    const std::size_t i = row_of(end) * operations_ + operation.index();
    ++cells_[i].completed;
    ++latencies_[i * kBuckets + bucket / kMerged];
  }
  void failed(OperationId operation, Time end) { ++cell(row_of(end), operation).failed; }
  /// Notes requests that began at `start` and still wait when the run ends, `age` later.
  void add_in_flight(OperationId operation, Time start, Duration age, std::uint64_t requests) {
    open_.push_back({start, operation, latency_buckets::of(age) / kMerged, requests});
  }
  /// Adds the largest and the mean utilisation of all nodes over the time [from, to), which must
  /// lie within one row.
  void utilisation(Time from, Time to, double largest, double mean);

  /// Completes the counts of a run that leaves out time. A row of which nothing was simulated gets
  /// the expected requests, and has no latencies. Requests in flight stay as many.
  void extrapolate(const SimulatedPartOf& part_of);

  Duration interval() const { return interval_; }
  /// How many rows there are, up to the last one that was written to.
  std::size_t rows() const { return used_; }
  std::size_t operations() const { return operations_; }
  /// The end of the row in which `now` lies. utilisation() must be called next at that time.
  Time next_boundary(Time now) const;

  struct Cell {
    std::uint64_t offered{};
    std::uint64_t completed{};
    std::uint64_t failed{};
  };
  const Cell& at(std::size_t row, OperationId operation) const {
    return cells_[row * operations_ + operation.index()];
  }
  /// A latency percentile of the requests that ended in rows [first, last). Failed requests count
  /// as infinitely slow, so the result is kForever if it falls on one of them. So do requests that
  /// began in these rows and still waited when the run ended, if they had waited for longer than
  /// any completed one took. nullopt if there are no requests of either kind.
  std::optional<Duration> percentile(std::size_t first, std::size_t last, OperationId operation,
                                     double q) const;
  /// The percentile over the requests of all operations.
  std::optional<Duration> percentile(std::size_t first, std::size_t last, double q) const;
  /// The largest utilisation of any node that was reported for this row; nullopt if none was.
  std::optional<double> largest_utilisation(std::size_t row) const;
  /// The mean utilisation of all nodes in this row, in which longer spans of time count more.
  std::optional<double> mean_utilisation(std::size_t row) const;

  // Compatibility aliases.
  void complete(const SimulatedPartOf& part_of) { extrapolate(part_of); }
  void still_open(OperationId operation, Time start, Duration age, std::uint64_t requests) {
    add_in_flight(operation, start, age, requests);
  }

 private:
  static constexpr std::size_t kMerged = 8;
  static constexpr std::size_t kBuckets = latency_buckets::kCount / kMerged;
  struct RowUtilization {
    double largest{};
    double mean_times_ns{};
    std::int64_t ns{};
  };

  std::size_t row_of(Time t) {
    if (t >= row_first_ && t < row_end_) [[likely]]
      return row_;
    return seek(t);
  }
  std::size_t seek(Time t);
  void halve();
  Cell& cell(std::size_t row, OperationId operation) {
    return cells_[row * operations_ + operation.index()];
  }
  std::optional<Duration> percentile(std::size_t first, std::size_t last, std::size_t first_op,
                                     std::size_t last_op, double q) const;

  std::size_t operations_;
  Duration interval_;
  std::size_t max_rows_;
  std::size_t used_{};
  // The row of the last event, and the time that it covers. The next event is mostly in the same
  // one.
  Time row_first_{};
  Time row_end_{};
  std::size_t row_{};
  std::vector<Cell> cells_;                   ///< what happened, by row and then by operation
  std::vector<std::uint32_t> latencies_;      ///< counts of latencies, by row, operation and bucket
  std::vector<RowUtilization> utilizations_;  ///< the utilisation of nodes in each row
  struct Open {
    Time start{};
    OperationId operation{};
    std::size_t bucket{};  ///< of the age
    std::uint64_t requests{};
  };
  std::vector<Open> open_;  ///< the requests that still waited when the run ended
};

}  // namespace shardsim
