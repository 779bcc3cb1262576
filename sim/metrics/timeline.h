#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "sim/cluster/counters.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

/// The factor that scales a time range's request counts from a sampled run up to the full run.
struct SimulatedPart {
  double times{};     ///< total / simulated requests; 0 if nothing was simulated
  double requests{};  ///< expected total number of requests
  double skipped_error_rate{};
};
using SimulatedPartOf = std::function<SimulatedPart(Time from, Time to)>;

/// Time series of request counts, latencies, utilization and data moved, with one row per interval.
/// When a run outgrows `max_rows`, adjacent rows are merged and the interval doubles, with the same
/// result as recording at the wider interval from the start.
///
/// Each row has a coarse latency histogram per operation: 16 buckets per octave, with 32-bit
/// counts. Merging rows adds their histograms and loses no accuracy. Percentiles are interpolated
/// linearly within a bucket, so the relative error is at most 1/16, reached if all latencies are
/// equal. All memory is allocated at construction: 2.4 KiB × rows × operations. A request and
/// its outcome count in the row of its intended start.
class Timeline {
 public:
  Timeline(std::size_t operations, Duration interval, std::size_t max_rows = 400);

  void record_offered(OperationId operation, Time intended_start) {
    ++cell(row_for_time(intended_start), operation).offered;
  }
  /// Counts a completed request. `latency_bucket` is latency_buckets::bucket_of() its latency.
  void record_completed(OperationId operation, Time intended_start, Time end,
                        std::size_t latency_bucket) {
    const std::size_t i = record_end(operation, intended_start, end);
    ++cells_[i].completed;
    ++latencies_[i * kBuckets + latency_bucket / kMerged];
  }
  /// Also counts the failure at the time when its cause began.
  void record_failed(OperationId operation, Time intended_start, Time end, Time cause_began) {
    ++cells_[record_end(operation, intended_start, end)].failed;
    ++failed_by_cause_[existing_row_for_time(cause_began)];
  }
  /// Adds no more rows. Requests that end later still count at their start.
  void close() { is_closed_ = true; }
  void forget_unfinished_requests() { open_.clear(); }
  /// Records requests that started at `start` and are still in flight at the end of the run, `age`
  /// later.
  void record_unfinished_requests(OperationId operation, Time start, Duration age,
                                  std::uint64_t requests) {
    open_.push_back({start, operation, latency_buckets::bucket_of(age) / kMerged, requests});
  }
  /// Records the maximum and mean CPU utilization across nodes for [from, to), which must lie
  /// within one row.
  void record_utilization(Time from, Time to, double max_utilization, double mean_utilization);
  void record_moved_data(Time at, Bytes size) { utilizations_[row_for_time(at)].moved += size; }
  void record_cache_reads(Time at, const CacheReads& reads);

  /// Adds the requests that a sampled run has skipped. A row that was skipped entirely gets the
  /// expected counts and no latencies. In-flight counts are preserved.
  void extrapolate(const SimulatedPartOf& simulated_share_between);

  Duration interval_duration() const { return interval_; }
  /// The number of timeline rows (intervals), up to the last one with data.
  std::size_t interval_count() const { return used_; }
  std::size_t operation_count() const { return operations_; }
  /// The end of the timeline interval that contains `now`. record_utilization() must be called next
  /// at that time.
  Time next_interval_boundary(Time now) const;

  struct Cell {
    std::uint64_t offered{};
    std::uint64_t completed{};
    std::uint64_t failed{};
    std::uint64_t ended{};  ///< in this row, whenever they started

    std::uint64_t unfinished() const { return offered - completed - failed; }
    Cell& operator+=(const Cell& other);
  };
  const Cell& at(std::size_t row, OperationId operation) const {
    return cells_[row * operations_ + operation.index()];
  }
  std::uint64_t failed_by_cause(std::size_t row) const { return failed_by_cause_[row]; }
  /// A latency percentile of the requests that started in rows [first_row, end_row). Failed
  /// requests count as infinitely slow, and the result is kForever if the rank falls among them. So
  /// do requests that were still in flight at the end of the run, and older than every completed
  /// latency. Returns nullopt if there are no such requests.
  std::optional<Duration> percentile(std::size_t first_row, std::size_t end_row,
                                     OperationId operation, double quantile) const;
  /// A latency percentile over the requests of all operations in rows [first_row, end_row).
  std::optional<Duration> percentile(std::size_t first_row, std::size_t end_row,
                                     double quantile) const;
  /// The percentile of one row that results store: infinite only by failed requests, and unknown
  /// if it depends on unfinished ones. Without an `operation`, it is that of all.
  double settled_percentile_us(std::size_t row, std::optional<OperationId> operation,
                               double quantile) const;
  /// The sum of a row's cells, or the cell of `operation`.
  Cell sum_at(std::size_t row, std::optional<OperationId> operation) const;
  /// The maximum CPU utilization of any node in this row; nullopt if none was recorded.
  std::optional<double> max_node_utilization(std::size_t row) const;
  /// The time-weighted mean CPU utilization of all nodes in this row.
  std::optional<double> mean_node_utilization(std::size_t row) const;
  Bytes moved_data(std::size_t row) const { return utilizations_[row].moved; }
  /// The hit ratio of the front caches; nullopt if they had no reads in this row.
  std::optional<double> hit_ratio(std::size_t row) const;

 private:
  static constexpr std::size_t kMerged = 8;
  static constexpr std::size_t kBuckets = latency_buckets::kCount / kMerged;
  struct RowUtilization {
    double largest{};
    double mean_times_ns{};
    std::int64_t ns{};
    Bytes moved{};
    CacheReads cache{};
  };

  std::size_t row_for_time(Time t) {
    if (t >= row_first_ && t < row_end_) [[likely]]
      return row_;
    return select_row_for_time(t);
  }
  std::size_t select_row_for_time(Time t);
  std::size_t existing_row_for_time(Time t) const {
    if (t >= row_first_ && t < row_end_) [[likely]]
      return row_;
    return std::min(static_cast<std::size_t>((t - kStart) / interval_), used_ - 1);
  }
  /// Returns the index of the cell in which the request started.
  std::size_t record_end(OperationId operation, Time intended_start, Time end) {
    if (!is_closed_) ++cell(row_for_time(end), operation).ended;
    return existing_row_for_time(intended_start) * operations_ + operation.index();
  }
  void merge_row_pairs();
  void scale_causes_to_failures();
  Cell& cell(std::size_t row, OperationId operation) {
    return cells_[row * operations_ + operation.index()];
  }
  std::optional<Duration> percentile(std::size_t first_row, std::size_t end_row,
                                     std::size_t first_op, std::size_t last_op,
                                     double quantile) const;

  std::size_t operations_;
  Duration interval_;
  std::size_t max_rows_;
  std::size_t used_{};
  bool is_closed_{};
  // Cache of the last event's row and its time range; the next event usually hits it.
  Time row_first_{};
  Time row_end_{};
  std::size_t row_{};
  std::vector<Cell> cells_;                   ///< request counts, by row and operation
  std::vector<std::uint32_t> latencies_;      ///< counts of latencies, by row, operation and bucket
  std::vector<RowUtilization> utilizations_;  ///< CPU utilization and data moved, by row
  std::vector<std::uint64_t> failed_by_cause_;  ///< by row
  struct Open {
    Time start{};
    OperationId operation{};
    std::size_t bucket{};  ///< latency bucket of the requests' age at the end
    std::uint64_t requests{};
  };
  std::vector<Open> open_;  ///< requests in flight at the end of the run
};

}  // namespace shardsim
