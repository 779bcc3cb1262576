#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// A simulation for measure_demand(): an overprovisioned cluster that loses no message, and clients
/// that never time out. It gets either the workload's mix or requests of chosen classes.
class DemandRun final : private RequestLog {
 public:
  explicit DemandRun(const Scenario& scenario);
  DemandRun(const DemandRun&) = delete;
  DemandRun& operator=(const DemandRun&) = delete;
  ~DemandRun() override;

  /// Starts the workload's own requests, except those of these classes.
  void start_mix(std::span<const RareClass> omitted_classes);
  /// Continues the mix for this many requests; false once a trace has ended.
  bool send_mix(double count);
  bool has_more_requests() const;
  /// Sends requests of one class, but none after `max_events` further events, and waits for their
  /// replies. Returns their mean latency in seconds.
  double send_class(std::size_t request_class, double count, double max_events);
  void wait(Duration time) { simulation_.run_until(simulation_.now() + time); }
  /// The background work that the system has yet to do, in its own units.
  double backlog() const;
  /// Resets the counters, so earlier busy times are no baseline for later ones.
  void end_warmup();

  ResourceTimes busy_times() const { return busy_times_of(cluster_, *system_, scenario_.cluster); }
  /// The hold time of the most contended row lock since the warm-up.
  Duration hottest_lock_time() const;
  CapacityCounters capacity_counters() const;
  const Workload& workload() const { return *workload_; }
  Duration elapsed() const { return simulation_.now() - kStart; }
  double events() const { return static_cast<double>(simulation_.executed_event_count()); }
  double sent() const { return sent_; }
  double unfinished() const { return unfinished_; }
  /// The mean latency of the slowest operation so far.
  double slowest_latency_s() const;

 private:
  class RequestSource;
  struct Latencies {
    double count{};
    double sum_s{};
  };
  void offered(const Request& request) override;
  using RequestLog::finished;
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;

  const Scenario& scenario_;
  ClusterConfig cluster_config_;
  ClientConfig client_config_;
  Simulation simulation_;
  Cluster cluster_;
  Workload* workload_{};  ///< owned by source_
  std::unique_ptr<RequestSource> source_;
  std::unique_ptr<System> system_;
  std::optional<Clients> clients_;
  std::vector<Latencies> latencies_;  ///< by operation
  double sent_{};
  double unfinished_{};
  double pause_after_{};  ///< the value of sent_ at which the mix pauses
};

}  // namespace shardsim
