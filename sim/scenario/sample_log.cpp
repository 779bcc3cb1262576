#include "sim/scenario/sample_log.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/wait_log.h"
#include "sim/cluster/workload.h"

namespace shardsim {

RequestTally EndedRequests::all() const {
  RequestTally sum;
  for (const RequestTally& tally : by_operation) sum += tally;
  return sum;
}

double EndedRequests::error_rate() const {
  const RequestTally sum = all();
  return sum.failed() / std::max(sum.started(), 1.0);
}

double SkippedRequests::multiple_of_sample(TimeSpan part) const {
  const auto expected_between = [this](Time from, Time to) {
    return to > from ? workload.expected_until(to) - workload.expected_until(from) : 0;
  };
  const double in_sample = expected_between(sample.span.from, sample.span.to);
  if (in_sample <= 0) return 0;
  return expected_between(std::max(span.from, part.from), std::min(span.to, part.to)) / in_sample;
}

SampleLog::SampleLog(RequestLog& measured, RequestLog& of_lead_ins, const WaitLog& waits,
                     std::size_t operations)
    : measured_(measured),
      of_lead_ins_(of_lead_ins),
      waits_(waits),
      ended_{.by_operation = std::vector<RequestTally>(operations)} {}

RequestLog& SampleLog::log_for(Time start) const {
  if (lead_ins_.empty() || start >= lead_ins_.back().to) [[likely]]
    return measured_;
  return std::ranges::upper_bound(lead_ins_, start, {}, &TimeSpan::to)->from <= start ? of_lead_ins_
                                                                                      : measured_;
}

void SampleLog::integrate_until(Time time) {
  if (time <= ended_.span.to) return;
  in_flight_s_ += static_cast<double>(in_flight_) * seconds(time - ended_.span.to);
  ended_.span.to = time;
}

void SampleLog::offered(const Request& request) {
  log_for(request.intended_start).offered(request);
  integrate_until(request.intended_start);
  ++in_flight_;
  if (request.intended_start <= marked_until_) ++marked_;
}

void SampleLog::finished(const Attempt& last_attempt, const Reply& reply, Time end) {
  const Time start = last_attempt.request.intended_start;
  log_for(start).finished(last_attempt, reply, end);
  integrate_until(end);
  --in_flight_;
  if (start <= marked_until_) --marked_;
  ended_.longest_latency = std::max(ended_.longest_latency, end - start);
  RequestTally& tally = ended_.by_operation[last_attempt.request.operation.index()];
  tally.start();
  if (reply.is_success()) return tally.complete(end - start);
  tally.fail();
  const Time cause = waits_.begin_of_cause(last_attempt, reply.failure);
  ++ended_.errors_by_cause[cause < start ? cause : kNever];
}

EndedRequests SampleLog::take_ended_requests(Time now) {
  integrate_until(now);
  if (now > ended_.span.from)
    ended_.mean_in_flight = in_flight_s_ / seconds(now - ended_.span.from);
  in_flight_s_ = 0;
  std::vector<RequestTally> none(ended_.by_operation.size());
  return std::exchange(ended_, {.span = {now, now}, .by_operation = std::move(none)});
}

void SampleLog::mark_open_requests(Time now) {
  marked_until_ = now;
  marked_ = in_flight_;
}

}  // namespace shardsim
