#pragma once

#include <cstdint>

#include "sim/cluster/attempt.h"

namespace shardsim {

/// A finished request, in the form that the compatibility overload of RequestLog::finished() takes.
struct Completion {
  OperationId operation{};
  Failure failure{Failure::none};
  Time intended_start{};
  Time end{};
  Duration service_time{};  ///< time from sending the last attempt to its reply
  LatencyParts parts{};
  std::uint32_t partitions_touched{1};
  std::uint32_t attempts{1};
  std::uint64_t version{};
};

/// Receives the start and end of each request from the clients; implemented by the metrics
/// recorder. Costs two virtual calls per request.
class RequestLog {
 public:
  virtual ~RequestLog() = default;
  /// Records a new request from the workload, once however many attempts it takes.
  virtual void offered(const Request& request) = 0;
  /// Records a finished request. `last_attempt` is the attempt that `reply` answers, or the final
  /// failed one.
  virtual void finished(const Attempt& last_attempt, const Reply& reply, Time end) {
    const Request& r = last_attempt.request;
    finished(r, {r.operation, reply.failure, r.intended_start, end, end - last_attempt.sent,
                 LatencyParts::from_attempt(last_attempt, reply), reply.partitions_touched,
                 last_attempt.attempts, reply.version});
  }
  /// Compatibility overload for released programs. A log overrides one of the two.
  virtual void finished(const Request& /*request*/, const Completion& /*completion*/) {}
};

}  // namespace shardsim
