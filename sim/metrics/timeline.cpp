#include "sim/metrics/timeline.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/engine/check.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

Timeline::Timeline(std::size_t operations, Duration interval, std::size_t max_rows)
    : operations_(operations),
      interval_(interval),
      max_rows_(max_rows),
      cells_(max_rows * operations),
      latencies_(max_rows * operations * kBuckets),
      utilizations_(max_rows),
      failed_by_cause_(max_rows) {
  SHARDSIM_CHECK(interval > 0ns && max_rows >= 2,
                 "a timeline has at least 2 rows and a positive interval");
}

Timeline::Cell& Timeline::Cell::operator+=(const Cell& other) {
  offered += other.offered;
  completed += other.completed;
  failed += other.failed;
  ended += other.ended;
  return *this;
}

Time Timeline::next_interval_boundary(Time now) const {
  return kStart + ((now - kStart) / interval_ + 1) * interval_;
}

std::size_t Timeline::select_row_for_time(Time t) {
  SHARDSIM_CHECK(t >= kStart, "event times are not before the start of the run");
  auto row = static_cast<std::size_t>((t - kStart) / interval_);
  while (row >= max_rows_) {
    merge_row_pairs();
    row = static_cast<std::size_t>((t - kStart) / interval_);
  }
  row_ = row;
  row_first_ = kStart + interval_ * static_cast<std::int64_t>(row);
  row_end_ = row_first_ + interval_;
  used_ = std::max(used_, row + 1);
  return row;
}

// Merges rows in pairs: rows 2i and 2i + 1 become row i, and the interval doubles.
void Timeline::merge_row_pairs() {
  const auto cells = [&](std::size_t row) { return row * operations_; };
  for (std::size_t row = 0; row < max_rows_; ++row) {
    const std::size_t to = row / 2;
    for (std::size_t o = 0; o < operations_; ++o) {
      const Cell from = std::exchange(cells_[cells(row) + o], {});
      cells_[cells(to) + o] += from;
    }
    for (std::size_t b = 0; b < operations_ * kBuckets; ++b) {
      const std::uint32_t n = std::exchange(latencies_[cells(row) * kBuckets + b], 0u);
      latencies_[cells(to) * kBuckets + b] += n;
    }
    const RowUtilization from = std::exchange(utilizations_[row], {});
    RowUtilization& u = utilizations_[to];
    u.largest = std::max(u.largest, from.largest);
    u.mean_times_ns += from.mean_times_ns;
    u.ns += from.ns;
    u.moved += from.moved;
    u.cache.reads += from.cache.reads;
    u.cache.hits += from.cache.hits;
    const std::uint64_t failed = std::exchange(failed_by_cause_[row], 0);
    failed_by_cause_[to] += failed;
  }
  interval_ *= 2;
  used_ = (used_ + 1) / 2;
  row_first_ = row_end_ = Time{};  // invalidate the cached row
}

void Timeline::record_utilization(Time from, Time to, double max_utilization,
                                  double mean_utilization) {
  if (to <= from) return;
  RowUtilization& u = utilizations_[row_for_time(from)];
  u.largest = std::max(u.largest, max_utilization);
  u.mean_times_ns += mean_utilization * static_cast<double>((to - from).count());
  u.ns += (to - from).count();
}

void Timeline::extrapolate(const SimulatedPartOf& simulated_share_between) {
  std::vector<double> offered(operations_);
  double all = 0;
  for (std::size_t i = 0; i < used_ * operations_; ++i) {
    offered[i % operations_] += static_cast<double>(cells_[i].offered);
    all += static_cast<double>(cells_[i].offered);
  }
  if (all == 0) return;
  for (std::size_t row = 0; row < used_; ++row) {
    const Time from = kStart + interval_ * static_cast<std::int64_t>(row);
    const SimulatedPart part = simulated_share_between(from, from + interval_);
    for (std::size_t o = 0; o < operations_; ++o) {
      Cell& c = cells_[row * operations_ + o];
      const std::uint64_t more_in_flight = c.offered - c.ended;
      const std::uint64_t unfinished = c.unfinished();
      const double skipped = part.times > 0
                                 ? static_cast<double>(c.offered) * std::max(part.times - 1, 0.0)
                                 : part.requests * offered[o] / all;
      c.completed +=
          static_cast<std::uint64_t>(std::llround(skipped * (1 - part.skipped_error_rate)));
      c.failed += static_cast<std::uint64_t>(std::llround(skipped * part.skipped_error_rate));
      c.offered = c.completed + c.failed + unfinished;
      c.ended = c.offered - more_in_flight;
    }
  }
  scale_causes_to_failures();
}

void Timeline::scale_causes_to_failures() {
  double failed = 0;
  double simulated = 0;
  for (const Cell& c : cells_) failed += static_cast<double>(c.failed);
  for (const std::uint64_t n : failed_by_cause_) simulated += static_cast<double>(n);
  if (simulated == 0) return;
  for (std::uint64_t& n : failed_by_cause_)
    n = static_cast<std::uint64_t>(std::llround(static_cast<double>(n) * failed / simulated));
}

Timeline::Cell Timeline::sum_at(std::size_t row, std::optional<OperationId> operation) const {
  if (operation) return at(row, *operation);
  Cell sum;
  for (std::size_t o = 0; o < operations_; ++o) sum += cells_[row * operations_ + o];
  return sum;
}

double Timeline::settled_percentile_us(std::size_t row, std::optional<OperationId> operation,
                                       double quantile) const {
  const std::optional<Duration> latency = operation ? percentile(row, row + 1, *operation, quantile)
                                                    : percentile(row, row + 1, quantile);
  const Cell sum = sum_at(row, operation);
  if (sum.offered > 0 && percentile_rank(quantile, sum.offered) > sum.offered - sum.failed)
    return kInfinite;
  return latency == kForever ? kUnknown : microseconds(latency);
}

void Timeline::record_cache_reads(Time at, const CacheReads& reads) {
  CacheReads& sum = utilizations_[row_for_time(at)].cache;
  sum.reads += reads.reads;
  sum.hits += reads.hits;
}

std::optional<double> Timeline::hit_ratio(std::size_t row) const {
  const CacheReads& cache = utilizations_[row].cache;
  if (cache.reads == 0) return {};
  return static_cast<double>(cache.hits) / static_cast<double>(cache.reads);
}

std::optional<double> Timeline::max_node_utilization(std::size_t row) const {
  if (utilizations_[row].ns == 0) return std::nullopt;
  return utilizations_[row].largest;
}

std::optional<double> Timeline::mean_node_utilization(std::size_t row) const {
  const RowUtilization& u = utilizations_[row];
  if (u.ns == 0) return std::nullopt;
  return u.mean_times_ns / static_cast<double>(u.ns);
}

std::optional<Duration> Timeline::percentile(std::size_t first_row, std::size_t end_row,
                                             OperationId operation, double quantile) const {
  return percentile(first_row, end_row, operation.index(), operation.index() + 1, quantile);
}

std::optional<Duration> Timeline::percentile(std::size_t first_row, std::size_t end_row,
                                             double quantile) const {
  return percentile(first_row, end_row, 0, operations_, quantile);
}

std::optional<Duration> Timeline::percentile(std::size_t first_row, std::size_t end_row,
                                             std::size_t first_op, std::size_t last_op,
                                             double quantile) const {
  std::vector<std::uint64_t> counts(kBuckets);
  std::uint64_t all_completed = 0;
  std::uint64_t completed = 0;  // completed requests with a recorded latency
  std::uint64_t failed = 0;
  for (std::size_t row = first_row; row < std::min(end_row, used_); ++row) {
    for (std::size_t o = first_op; o < last_op; ++o) {
      const std::size_t i = row * operations_ + o;
      failed += cells_[i].failed;
      all_completed += cells_[i].completed;
      if (cells_[i].completed == 0) continue;
      for (std::size_t b = 0; b < kBuckets; ++b) {
        counts[b] += latencies_[i * kBuckets + b];
        completed += latencies_[i * kBuckets + b];
      }
    }
  }
  // In a sampled run the counts are extrapolated but the latencies are not, so scale the failures
  // down to match.
  if (completed < all_completed) failed = failed * completed / all_completed;
  const auto longest =
      std::ranges::find_if(counts.rbegin(), counts.rend(), [](std::uint64_t n) { return n > 0; });
  const auto buckets = static_cast<std::size_t>(counts.rend() - longest);
  for (const Open& o : open_) {
    const auto row = static_cast<std::size_t>((o.start - kStart) / interval_);
    const bool counts_here = row >= first_row && row < end_row && o.operation.index() >= first_op &&
                             o.operation.index() < last_op;
    if (counts_here && o.bucket >= buckets) failed += o.requests;
  }
  if (completed + failed == 0) return std::nullopt;
  const std::uint64_t rank = percentile_rank(quantile, completed + failed);
  if (rank > completed) return kForever;
  std::uint64_t seen = 0;
  std::size_t b = 0;
  while (seen + counts[b] < rank) seen += counts[b++];
  // Interpolate linearly within the bucket.
  const Duration low = latency_buckets::min_latency_of(b * kMerged);
  const Duration width = latency_buckets::min_latency_of((b + 1) * kMerged) - low;
  const double part = (static_cast<double>(rank - seen) - 0.5) / static_cast<double>(counts[b]);
  return low + Duration{static_cast<std::int64_t>(part * static_cast<double>(width.count()))};
}

}  // namespace shardsim
