#pragma once

#include <string>

#include "sim/cluster/request_log.h"

namespace shardsim {

class Clients;
class Cluster;
class Simulation;
class System;
class Workload;

/// The components of a run that an observer may access.
struct RunParts {
  Simulation& simulation;
  Cluster& cluster;
  System& system;
  Clients& clients;
  const Workload& workload;
};

/// Observes a run: it is notified of each request and sees the cluster before and after the run.
/// Used by tests and request tracing. A read-only observer does not change the result.
class RunObserver : public RequestLog {
 public:
  void offered(const Request& /*request*/) override {}
  void finished(const Attempt& /*last_attempt*/, const Reply& /*reply*/, Time /*end*/) override {}
  /// Called when the system has started, before the first client and the first event.
  virtual void begun(RunParts run) { static_cast<void>(run); }
  /// Called after the run, when the metrics are final. Later activity is not counted, so the
  /// observer may repair the cluster and keep simulating to see how pending requests end.
  virtual void ended(RunParts run, const std::string& metrics) {
    static_cast<void>(run);
    static_cast<void>(metrics);
  }
};

}  // namespace shardsim
