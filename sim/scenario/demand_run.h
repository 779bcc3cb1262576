#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/incidents.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/scenario/rare_requests.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

/// The simulation behind every measurement of demand: a cluster that gets either the workload's mix
/// or requests of chosen classes.
class DemandRun final : private RequestLog {
 public:
  /// An overprovisioned cluster without events, faults or lost messages, and clients that never
  /// time out. A generated workload is aged, held at its peak, and does not end.
  explicit DemandRun(const Scenario& scenario);
  /// The start of the scenario's own run, on this cluster. It supports only the whole mix. With
  /// `events`, which must outlive it, the run has those and the scenario's faults.
  DemandRun(const Scenario& scenario, Workload& workload, ClusterConfig cluster,
            const ClientConfig& clients, const std::vector<EventConfig>* events = nullptr);
  DemandRun(const DemandRun&) = delete;
  DemandRun& operator=(const DemandRun&) = delete;
  ~DemandRun() override;

  /// Starts the workload's own requests, except those of these classes.
  void start_mix(std::span<const RareClass> omitted_classes);
  /// Continues the mix for this many requests; false once a trace has ended.
  bool send_mix(double count);
  /// Continues the mix until this time since the start, or its end.
  void send_mix_until(Duration time);
  /// Sends nothing until then, while events go on.
  void skip_mix_until(Duration time);
  bool has_more_requests() const;
  /// When the mix ends at the latest; nullopt if it does not.
  std::optional<Duration> length() const;
  /// Sends requests of one class, but none after `max_events` further events, and waits for their
  /// replies. Returns their mean latency in seconds.
  double send_class(std::size_t request_class, double count, double max_events);
  void wait(Duration time) { simulation_.run_until(simulation_.now() + time); }
  /// The background work that the system has yet to do, in its own units.
  double backlog() const;
  /// Resets the counters, so earlier busy times are no baseline for later ones.
  void end_warmup();

  ResourceTimes busy_times() const { return busy_times_of(cluster_, *system_, scenario_.cluster); }
  double jobs() const;  ///< started on all nodes
  bool has_load_aware_routing() const { return system_->watches_nodes(); }
  SystemReport system_report() const;
  const Cluster& cluster() const { return cluster_; }
  const System& system() const { return *system_; }
  /// By node; only in a run with events.
  const std::vector<Time>& join_times() const { return join_times_; }
  const Workload& workload() const { return *workload_; }
  Duration elapsed() const { return simulation_.now() - kStart; }
  double events() const { return static_cast<double>(simulation_.executed_event_count()); }
  double cpu_s() const { return cpu_s_; }  ///< the host's CPU time in send_mix()
  double sent() const { return sent_; }
  double unfinished() const { return unfinished_; }
  /// The requests of an operation so far.
  struct Outcomes {
    double offered{};
    double ended{};
    double timeouts{};
    double errors{};  ///< of the requests that have started since end_warmup()
    double successes{};
    double success_latency_s{};   ///< summed
    double partitions_touched{};  ///< likewise
    double mean_latency_s() const { return successes > 0 ? success_latency_s / successes : 0; }
  };
  std::span<const Outcomes> outcomes() const { return outcomes_; }
  /// The mean latency of the slowest operation so far.
  double slowest_latency_s() const;

 private:
  class RequestSource;
  void start_system(Workload& requests);
  void offered(const Request& request) override;
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override;

  const Scenario& scenario_;
  ClusterConfig cluster_config_;
  ClientConfig client_config_;
  Simulation simulation_;
  Cluster cluster_;
  Workload* workload_{};
  std::unique_ptr<RequestSource> source_;  ///< owns workload_; null if the caller does
  Time end_;
  Time warmup_end_{kStart};
  std::unique_ptr<System> system_;
  const std::vector<EventConfig>* events_{};
  std::optional<Incidents> incidents_;
  std::vector<Time> join_times_;
  std::optional<Clients> clients_;
  std::vector<Outcomes> outcomes_;  ///< by operation
  double cpu_s_{};
  double sent_{};
  double unfinished_{};
  double pause_after_{};  ///< the value of sent_ at which the mix pauses
};

}  // namespace shardsim
