#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "sim/cluster/request_log.h"
#include "sim/engine/time_span.h"
#include "sim/scenario/event_intervals.h"

namespace shardsim {

class WaitLog;
class Workload;

/// The requests that have ended in a span of time. In a steady state they are like those that began
/// in it, however long they take.
struct EndedRequests {
  TimeSpan span{};
  std::vector<RequestTally> by_operation{};
  /// By WaitLog::begin_of_cause(), or kNever if no fault is to blame.
  std::map<Time, double> errors_by_cause{};
  Duration longest_latency{};
  double mean_in_flight{};

  RequestTally all() const;
  double error_rate() const;
};

/// The requests of a span that a sampled run does not measure, and the sample that stands for them.
struct SkippedRequests {
  TimeSpan span{};
  const EndedRequests& sample;
  const Workload& workload;

  /// The skipped requests within `part`, as a multiple of the sample's.
  double multiple_of_sample(TimeSpan part) const;
};

/// The clients' log in a sampled run. It counts the requests that end, and passes all on: those of
/// a lead-in, which only fill the queues, to another log than the rest.
class SampleLog final : public RequestLog {
 public:
  SampleLog(RequestLog& measured, RequestLog& of_lead_ins, const WaitLog& waits,
            std::size_t operations);

  void offered(const Request& request) override;
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;

  /// It must begin now.
  void add_lead_in(TimeSpan span) { lead_ins_.push_back(span); }
  /// Returns those since the last call.
  EndedRequests take_ended_requests(Time now);
  /// Marks the requests that have begun until `now`.
  void mark_open_requests(Time now);
  bool have_marked_requests_ended() const { return marked_ == 0; }

 private:
  RequestLog& log_for(Time start) const;
  void integrate_until(Time time);

  RequestLog& measured_;
  RequestLog& of_lead_ins_;
  const WaitLog& waits_;
  std::vector<TimeSpan> lead_ins_;
  EndedRequests ended_;
  std::uint64_t in_flight_{};
  double in_flight_s_{};  ///< the integral of in_flight_ over ended_.span
  Time marked_until_{kStart};
  std::uint64_t marked_{};
};

}  // namespace shardsim
