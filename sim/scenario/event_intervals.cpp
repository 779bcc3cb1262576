#include "sim/scenario/event_intervals.h"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "sim/cluster/wait_log.h"
#include "sim/metrics/metric_sink.h"
#include "sim/scenario/sample_log.h"

namespace shardsim {

namespace {

constexpr Duration kFirstEventInterval = std::chrono::milliseconds{50};
constexpr std::int64_t kIntervalsPerElapsedTime = 20;

}  // namespace

void RequestTally::complete_open(Duration age) {
  const std::uint64_t open = started_ - failed_ - completed_;
  latencies_[bucket_of(age)] += open;
  completed_ += open;
}

RequestTally& RequestTally::operator+=(const RequestTally& other) {
  if (other.started_ == 0) return *this;
  started_ += other.started_;
  failed_ += other.failed_;
  completed_ += other.completed_;
  for (std::size_t i = 0; i < latencies_.size(); ++i) latencies_[i] += other.latencies_[i];
  return *this;
}

RequestTally RequestTally::scaled(double factor) const {
  const auto scale = [factor](std::uint64_t count) {
    return static_cast<std::uint64_t>(std::llround(factor * static_cast<double>(count)));
  };
  RequestTally tally;
  tally.failed_ = scale(failed_);
  // Rounding each bucket by itself would lose a thin tail.
  std::uint64_t slower = 0;
  for (std::size_t i = latencies_.size(); i-- > 0;) {
    slower += latencies_[i];
    tally.latencies_[i] = scale(slower) - tally.completed_;
    tally.completed_ = scale(slower);
  }
  tally.started_ = tally.failed_ + tally.completed_;
  return tally;
}

double RequestTally::percentile_us(double quantile, double min_requests) const {
  const std::uint64_t ended = completed_ + failed_;
  if (ended == 0) return kUnknown;
  const std::uint64_t all = std::max(ended, static_cast<std::uint64_t>(min_requests));
  const std::uint64_t slower = all - percentile_rank(quantile, all);
  if (slower >= ended) return 0;
  std::uint64_t rank = ended - slower;
  for (std::size_t i = 0; i < latencies_.size(); rank -= latencies_[i++]) {
    if (rank > latencies_[i]) continue;
    const double low = microseconds(latency_buckets::min_latency_of(i * kMerged));
    const double high = microseconds(latency_buckets::min_latency_of((i + 1) * kMerged));
    return low +
           (high - low) * (static_cast<double>(rank) - 0.5) / static_cast<double>(latencies_[i]);
  }
  return kInfinite;
}

EventIntervals::EventIntervals(RequestLog& next, const WaitLog& waits, std::size_t operations,
                               std::span<const Duration> starts, Duration end)
    : next_(next), waits_(waits), operations_(operations), caused_errors_(starts.size()) {
  for (std::size_t phase = 0; phase < starts.size(); ++phase) {
    const Duration phase_end = phase + 1 < starts.size() ? starts[phase + 1] : end;
    for (Duration start = starts[phase]; start < phase_end; start = intervals_.back().end) {
      const Duration length =
          kFirstEventInterval *
          std::max<std::int64_t>(
              1, (start - starts[phase]) / kIntervalsPerElapsedTime / kFirstEventInterval);
      intervals_.push_back({start, std::min(start + length, phase_end), phase});
    }
  }
  tallies_.resize(intervals_.size() * operations);
}

std::optional<std::size_t> EventIntervals::interval_at(Time time) {
  const Duration at = time - kStart;
  if (at >= intervals_[recent_].start && at < intervals_[recent_].end) [[likely]]
    return recent_;
  if (at < intervals_.front().start || at >= intervals_.back().end) return {};
  recent_ = static_cast<std::size_t>(std::ranges::upper_bound(intervals_, at, {}, &Interval::end) -
                                     intervals_.begin());
  return recent_;
}

void EventIntervals::offered(const Request& request) {
  next_.offered(request);
  if (const auto interval = interval_at(request.intended_start))
    tallies_[*interval * operations_ + request.operation.index()].start();
}

void EventIntervals::finished(const Attempt& last_attempt, const Reply& reply, Time end) {
  next_.finished(last_attempt, reply, end);
  const Time start = last_attempt.request.intended_start;
  std::optional<std::size_t> interval = interval_at(start);
  if (!interval) return;
  const auto tally = [&]() -> RequestTally& {
    return tallies_[*interval * operations_ + last_attempt.request.operation.index()];
  };
  // An event hits the requests that are in flight when it begins.
  if (const auto hit = interval_at(std::min(end, start + kFirstEventInterval));
      hit && intervals_[*hit].phase != intervals_[*interval].phase) {
    tally().forget_start();
    interval = hit;
    tally().start();
  }
  if (reply.is_success()) return tally().complete(end - start);
  tally().fail();
  const Time cause = waits_.begin_of_cause(last_attempt, reply.failure);
  ++caused_errors_[intervals_[cause == start ? *interval : interval_at(cause).value_or(*interval)]
                       .phase];
}

void EventIntervals::add(const SkippedRequests& skipped) {
  const auto index_of = [this](auto interval) {
    return static_cast<std::size_t>(interval - intervals_.begin());
  };
  const auto first_that_ends_after = [&](Time time) {
    return index_of(std::ranges::upper_bound(intervals_, time - kStart, {}, &Interval::end));
  };
  const TimeSpan sample = skipped.sample.span;
  for (std::size_t i = first_that_ends_after(skipped.span.from);
       i < intervals_.size() && kStart + intervals_[i].start < skipped.span.to; ++i) {
    intervals_[i].first_of_sample =
        index_of(std::ranges::lower_bound(intervals_, sample.from - kStart, {}, &Interval::start));
    intervals_[i].end_of_sample = first_that_ends_after(sample.to);
    const double factor =
        skipped.multiple_of_sample({kStart + intervals_[i].start, kStart + intervals_[i].end});
    for (std::size_t op = 0; op < operations_; ++op)
      tallies_[i * operations_ + op] += skipped.sample.by_operation[op].scaled(factor);
    for (const auto& [cause, errors] : skipped.sample.errors_by_cause)
      caused_errors_[intervals_[interval_at(cause).value_or(i)].phase] += factor * errors;
  }
}

}  // namespace shardsim
