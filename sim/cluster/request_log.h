#pragma once

#include "sim/cluster/attempt.h"

namespace shardsim {

/// Receives the start and end of each request from the clients; implemented by the metrics
/// recorder. Costs two virtual calls per request.
class RequestLog {
 public:
  virtual ~RequestLog() = default;
  /// Records a new request from the workload, once however many attempts it takes.
  virtual void offered(const Request& request) = 0;
  /// Records a finished request. `last_attempt` is the attempt that `reply` answers, or the final
  /// failed one.
  virtual void finished(const Attempt& last_attempt, const Reply& reply, Time end) = 0;
};

}  // namespace shardsim
