#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/cluster/request_log.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

class WaitLog;
struct SkippedRequests;

/// Requests with their outcomes. Latencies have 16 buckets per octave.
class RequestTally {
 public:
  void start() { ++started_; }
  void forget_start() { --started_; }
  void fail() { ++failed_; }
  void complete(Duration latency) { ++completed_, ++latencies_[bucket_of(latency)]; }
  /// Counts the requests in flight as if they completed at this age.
  void complete_open(Duration age);
  RequestTally& operator+=(const RequestTally& other);
  /// `factor` times the requests that have ended, with the same percentiles.
  RequestTally scaled(double factor) const;

  double started() const { return static_cast<double>(started_); }
  double failed() const { return static_cast<double>(failed_); }
  double open() const { return static_cast<double>(started_ - failed_ - completed_); }
  /// Failed requests are infinitely slow. With fewer than `min_requests`, instant ones make up the
  /// difference, so that a single request is no tail. NaN without requests.
  double percentile_us(double quantile, double min_requests = 0) const;

 private:
  static constexpr std::size_t kMerged = 8;
  static std::size_t bucket_of(Duration latency) {
    return latency_buckets::bucket_of(latency) / kMerged;
  }

  std::uint64_t started_{};
  std::uint64_t failed_{};
  std::uint64_t completed_{};
  std::array<std::uint64_t, latency_buckets::kCount / kMerged> latencies_{};
};

/// Counts a run's requests by their start, in intervals that begin anew at each event: 50 ms at
/// first, and later 5% of the time since the event. So they depend on neither `metrics.interval`
/// nor the run's length. A *phase* lasts from one event to the next.
class EventIntervals final : public RequestLog {
 public:
  struct Interval {
    Duration start{};
    Duration end{};
    std::size_t phase{};
    /// If it was skipped, the intervals that lie within the sample that stands for it.
    std::size_t first_of_sample{};
    std::size_t end_of_sample{};
  };

  /// `starts` are those of the phases, in order. All requests are passed on to `next`.
  EventIntervals(RequestLog& next, const WaitLog& waits, std::size_t operations,
                 std::span<const Duration> starts, Duration end);

  void offered(const Request& request) override;
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;
  void add(const SkippedRequests& skipped);

  const std::vector<Interval>& intervals() const { return intervals_; }
  /// By operation.
  std::span<const RequestTally> requests_in(std::size_t interval) const {
    return std::span{tallies_}.subspan(interval * operations_, operations_);
  }
  /// The errors whose cause began in the phase; see WaitLog::begin_of_cause().
  double errors_caused_in(std::size_t phase) const { return caused_errors_[phase]; }

 private:
  std::optional<std::size_t> interval_at(Time time);

  RequestLog& next_;
  const WaitLog& waits_;
  std::size_t operations_;
  std::vector<Interval> intervals_;
  std::vector<RequestTally> tallies_;
  std::vector<double> caused_errors_;
  std::size_t recent_{};  ///< the interval that was found last
};

}  // namespace shardsim
