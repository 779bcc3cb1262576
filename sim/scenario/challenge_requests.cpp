#include "sim/scenario/challenge_requests.h"

#include <algorithm>

#include "sim/cluster/attempt.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/metric_sink.h"
#include "sim/scenario/sample_log.h"

namespace shardsim {

ChallengeRequests::ChallengeRequests(RequestLog& next, std::span<const Operation> operations,
                                     Time start, Time window_start, Time window_end)
    : next_(next),
      start_(start),
      window_start_(window_start),
      window_end_(window_end),
      by_operation_(operations.size()) {
  for (std::size_t i = 0; i < operations.size(); ++i)
    by_operation_[i].is_batch = operations[i].is_batch;
}

ChallengeRequests::Count& ChallengeRequests::Count::operator+=(const Count& other) {
  started += other.started;
  open += other.open;
  failed += other.failed;
  throttled += other.throttled;
  timeouts += other.timeouts;
  return *this;
}

ChallengeRequests::Count ChallengeRequests::OfOperation::in_first(std::size_t part_count) const {
  Count sum;
  for (std::size_t i = 0; i < part_count; ++i) sum += parts[i];
  return sum;
}

void ChallengeRequests::offered(const Request& request) {
  Count& count = count_for(request.intended_start);
  OfOperation& own = by_operation_[request.operation.index()];
  ++count.started;
  ++(own.is_batch ? open_batches_ : count.open);
  if (own.is_batch && is_early(request.intended_start)) ++open_early_batches_;
  if (is_in_window(request.intended_start))
    own.parts[part_at(request.intended_start)] += {.started = 1, .open = 1};
  if (&count != &after_) next_.offered(request);
}

void ChallengeRequests::finished(const Attempt& last_attempt, const Reply& reply, Time end) {
  const Time start = last_attempt.request.intended_start;
  Count& count = count_for(start);
  OfOperation& own = by_operation_[last_attempt.request.operation.index()];
  --(own.is_batch ? open_batches_ : count.open);
  if (own.is_batch && is_early(start)) --open_early_batches_;
  const Count outcome{.failed = reply.is_success() ? 0U : 1U,
                      .throttled = reply.failure == Failure::throttled ? 1U : 0U,
                      .timeouts = reply.failure == Failure::timeout ? 1U : 0U};
  count += outcome;
  if (is_in_window(start)) {
    --(own.parts[part_at(start)] += outcome).open;
    if (reply.is_success()) own.latency.add(end - start);
  }
  if (&count != &after_) next_.finished(last_attempt, reply, end);
}

void ChallengeRequests::add(const SkippedRequests& skipped) {
  const RequestTally requests =
      skipped.sample.all().scaled(skipped.multiple_of_sample(skipped.span));
  before_ += {.started = static_cast<std::uint64_t>(requests.started()),
              .failed = static_cast<std::uint64_t>(requests.failed())};
}

std::size_t ChallengeRequests::part_at(Time time) const {
  return static_cast<std::size_t>((time - window_start_) * std::int64_t{kParts} /
                                  (window_end_ - window_start_));
}

ChallengeRequests::Count& ChallengeRequests::count_for(Time request_start) {
  if (request_start < window_start_) return request_start < start_ ? warmup_ : before_;
  return request_start < window_end_ ? parts_[part_at(request_start)] : after_;
}

ChallengeRequests::Count ChallengeRequests::sum_of_first(std::size_t part_count) const {
  Count sum;
  for (std::size_t i = 0; i < part_count; ++i) sum += parts_[i];
  return sum;
}

std::size_t ChallengeRequests::settled_parts(Time now) const {
  const std::size_t passed = part_at(std::clamp(now, window_start_, window_end_));
  std::size_t count = 0;
  while (count < passed && parts_[count].open == 0) ++count;
  return count;
}

bool ChallengeRequests::is_hopeless(Time now, double allowed_error_rate) const {
  const std::size_t count = settled_parts(now);
  const Count known = sum_of_first(count);
  // Stopping later would save little, and understate errors that begin late in the window.
  return count >= kParts / 4 && count <= kParts / 2 &&
         ratio(known.failed * count, known.started * kParts) >
             kHopelessErrorFactor * allowed_error_rate;
}

}  // namespace shardsim
