#include "sim/scenario/pilot.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <numeric>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/system.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/resources.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

// With fewer requests, the measured utilization of a node would be too noisy.
constexpr double kMinPilotRequests = 5000;
constexpr double kMinPilotRequestsPerNode = 500;
constexpr Duration kMinPilotDuration = 100ms;
// Minimum duration for systems that adapt to requests once a second, as hot-key detection does.
constexpr Duration kMinAdaptivePilotDuration = 2s;
constexpr double kPilotConvergence = 0.03;
constexpr double kMaxPilotEvents = 1.5e6;  // about 0.2 s of CPU time
// A step of the pilot normally doubles the number of events. If it multiplies them by this factor,
// the load has surged. Counts below kMinSurgeEvents are too small to matter.
constexpr double kSurgeFactor = 3;
constexpr double kMinSurgeEvents = 1e5;
constexpr double kPilotSaturation = 0.97;
// Safety factor on the pilot's event estimate: early requests may need fewer events than later
// ones.
constexpr double kPilotSafetyFactor = 10;
// Standard errors by which the max utilization must be below 1 to rule out saturation.
constexpr double kSaturationMarginErrors = 3;
// Below this utilization a warning quotes the value, so it must be measured accurately.
constexpr double kNearlyIdle = 0.05;
constexpr Duration kUnloadedPilotTimeout = std::chrono::hours{1};

/// Whether there are more closed-loop clients than queue slots in the cluster. The excess clients
/// are rejected and retry at a rate that depends on the queues, so the pilot needs the real
/// capacity.
bool can_clients_overflow_queues(const Scenario& scenario, const Workload& workload) {
  return workload.closed_loop_clients() >
         std::uint64_t{scenario.cluster.nodes} * scenario.cluster.node.queue;
}

class PilotRequestLog final : public RequestLog {
 public:
  PilotRequestLog(Simulation& of, std::size_t operations)
      : simulation(of), ended(operations), late(operations), took_s(operations) {}
  void offered(const Request& /*request*/) override {
    ++sent;
    if (static_cast<double>(simulation.executed_event_count()) > max_events) simulation.stop();
  }
  void finished(const Attempt& last_attempt, const Reply& reply, Time end) override {
    const std::size_t operation = last_attempt.request.operation.value;
    ++ended[operation];
    late[operation] += reply.failure == Failure::timeout ? 1 : 0;
    took_s[operation] += seconds(end - last_attempt.request.intended_start);
  }
  Simulation& simulation;
  double max_events{HUGE_VAL};  ///< the first request beyond this event count stops the pilot
  double sent{};
  std::vector<double> ended;
  std::vector<double> late;
  std::vector<double> took_s;
};

/// Cumulative counters of the pilot run at one time.
struct PilotSnapshot {
  Time at{};
  double requests{};
  double events{};
  ResourceTimes busy{};
  double jobs{};                                 ///< jobs started on all nodes
  std::shared_ptr<const LockHoldTimes> locks{};  ///< null without row locks
};

NodeWork node_work_between(const NodeWork::Busy& busy_ns_before,
                           const NodeWork::Busy& busy_ns_after, double requests) {
  NodeWork::Busy busy = busy_ns_after;
  for (std::size_t i = 0; i < busy_ns_before.size(); ++i) busy[i] -= busy_ns_before[i];
  NodeWork work;
  work.add(busy, requests);
  return work;
}

class PilotRun {
 public:
  /// With `real_capacity`, nodes are not overprovisioned. `timeout` replaces the clients' timeout.
  PilotRun(const Scenario& scenario, Workload& workload, bool real_capacity, Duration timeout)
      : scenario_(scenario),
        workload_(workload),
        real_capacity_(real_capacity),
        cluster_config_(real_capacity_ ? scenario.cluster
                                       : overprovisioned_cluster_config(scenario.cluster)),
        cluster_(simulation_, cluster_config_),
        log_(simulation_, scenario.operations().size()),
        system_(scenario.system_model().build(
            {simulation_, cluster_, workload, scenario.seed, true,
             [&scenario] { return build_scenario_workload(scenario); }})),
        clients_(simulation_, *system_, workload, pilot_client_config(scenario.clients, timeout),
                 scenario.seed, log_) {}

  /// Runs the pilot; stops early if the full run clearly needs fewer than `event_threshold` events.
  Pilot run(double event_threshold, PilotGoal goal = PilotGoal::predict_load) {
    const Time end = kStart + scenario_.duration;
    const SampleRules rules = scenario_.system_part<RunEstimates>().sample_rules(false);
    const Duration min_duration =
        std::max({rules.needs_all.empty() ? kMinPilotDuration : kMinAdaptivePilotDuration,
                  rules.effects_last, 2 * rules.rhythm});
    const double min_requests =
        std::max(kMinPilotRequests, kMinPilotRequestsPerNode * scenario_.cluster.nodes);
    const bool ends_if_unsaturated = goal == PilotGoal::detect_saturation &&
                                     min_duration == kMinPilotDuration &&
                                     is_time_invariant(scenario_, workload_);
    system_->start();
    clients_.start(end);
    // Each step doubles the simulated time, so the cost of the first requests, with cold caches and
    // no adaptation, has little weight in the result.
    std::vector<PilotSnapshot> snapshots(1);
    snapshots[0].busy[ResourceKind::consumer] = snapshot().busy[ResourceKind::consumer];
    bool surged = false;
    for (Duration length{1000};; length *= 2) {
      const Time until = std::min(end, kStart + length);
      snapshots.push_back(
          run_until(until, std::max(kMinSurgeEvents, kSurgeFactor * simulated_event_count())));
      surged = snapshots.back().at < until;
      if (surged) {
        // A rate peak has begun or the work per request has risen, so measure only this phase.
        snapshots.push_back(run_until(end, simulated_event_count() + kMaxPilotEvents / 2));
        break;
      }
      const PilotSnapshot& now = snapshots.back();
      if (now.at >= end || 2 * now.events > kMaxPilotEvents) break;
      // Closed-loop clients are assumed to keep their initial rate.
      const double all_requests = std::max(workload_.expected_until(end),
                                           now.requests * seconds(end - kStart) / seconds(length));
      const double all_events = all_requests * now.events / now.requests;
      if (now.requests > kMinPilotRequests && kPilotSafetyFactor * all_events < event_threshold)
        break;
      if (ends_if_unsaturated && snapshots.size() >= 4 &&
          is_clearly_unsaturated(snapshots[snapshots.size() - 3], now))
        break;
      if (snapshots.size() < 4 || length < min_duration || now.requests < min_requests) continue;
      const double latest =
          measure_between_snapshots(snapshots[snapshots.size() - 2], now).max_utilization();
      const double before = measure_between_snapshots(snapshots[snapshots.size() - 3],
                                                      snapshots[snapshots.size() - 2])
                                .max_utilization();
      if (std::abs(latest - before) <= kPilotConvergence * latest) break;
    }
    const std::size_t steps = surged ? 1 : 2;
    const bool partial = snapshots.size() > steps + 1 && snapshots.back().at < end;
    const std::size_t first = partial ? snapshots.size() - 1 - steps : 0;
    Pilot pilot = measure_between_snapshots(snapshots[first], snapshots.back());
    for (std::size_t i = 0; i < log_.ended.size(); ++i) {
      pilot.too_late.push_back(log_.late[i] / std::max(log_.ended[i], 1.0));
    }
    for (const double latency_s : mean_latencies_s())
      pilot.slowest_latency_s = std::max(pilot.slowest_latency_s, latency_s);
    return pilot;
  }
  double simulated_event_count() const {
    return static_cast<double>(simulation_.executed_event_count());
  }
  std::vector<double> mean_latencies_s() const {
    std::vector<double> all;
    for (std::size_t i = 0; i < log_.ended.size(); ++i) {
      all.push_back(log_.took_s[i] / std::max(log_.ended[i], 1.0));
    }
    return all;
  }

 private:
  static ClientConfig pilot_client_config(ClientConfig c, Duration timeout) {
    c.hedge.cancel = false;
    c.timeout = timeout;
    return c;
  }

  /// Whether the jobs between two snapshots rule out saturation. Only the jobs of nodes are
  /// counted, so this is false if cores, row locks, disks or consumers can be the bottleneck.
  bool is_clearly_unsaturated(const PilotSnapshot& from, const PilotSnapshot& to) const {
    constexpr double kMinFinishedShare = 0.8;  // the rest of the work may still be on its way
    const double finished = std::accumulate(log_.ended.begin(), log_.ended.end(), 0.0);
    if (to.requests < kMinPilotRequests || finished < kMinFinishedShare * to.requests || to.locks ||
        !to.busy[ResourceKind::core].empty() || !to.busy[ResourceKind::disk].empty() ||
        !to.busy[ResourceKind::consumer].empty())
      return false;
    const Pilot pilot = measure_between_snapshots(from, to);
    const double jobs_of_busiest_node =
        (to.jobs - from.jobs) / scenario_.cluster.nodes * pilot.servers.load_imbalance();
    // That of a sum of exponential service times with Poisson arrivals.
    const double relative_error = std::sqrt(2 / jobs_of_busiest_node);
    return pilot.mean_utilization() > kNearlyIdle &&
           pilot.max_utilization() * (1 + kSaturationMarginErrors * relative_error) < 1;
  }

  PilotSnapshot run_until(Time end, double max_events) {
    log_.max_events = max_events;
    simulation_.run_until(end);
    return snapshot();
  }

  PilotSnapshot snapshot() const {
    PilotSnapshot now{.at = simulation_.now(),
                      .requests = log_.sent,
                      .events = static_cast<double>(simulation_.executed_event_count()),
                      .busy = busy_times_of(cluster_, *system_, scenario_.cluster)};
    for (std::uint32_t i = 0; i < cluster_.size(); ++i)
      now.jobs += static_cast<double>(cluster_[NodeId{i}].counters().jobs);
    if (const RowLocks* locks = cluster_.row_locks())
      now.locks = std::make_shared<LockHoldTimes>(locks->hold_times());
    return now;
  }

  Pilot measure_between_snapshots(const PilotSnapshot& a, const PilotSnapshot& b) const {
    const double requests = b.requests - a.requests;
    Pilot t;
    if (!(requests > 0)) return t;
    t.events_of_request = (b.events - a.events) / requests;
    const auto work = [&](ResourceKind kind) {
      return node_work_between(a.busy[kind], b.busy[kind], requests);
    };
    t.servers = work(ResourceKind::cpu);
    t.disks = work(ResourceKind::disk);
    t.interfaces = work(ResourceKind::outbound);
    t.cores = work(ResourceKind::core);
    t.routers = work(ResourceKind::routers);
    if (b.locks) {
      const Duration held = (a.locks ? b.locks->since(*a.locks) : *b.locks).hottest_row_hold_time();
      t.hottest_lock.add({static_cast<double>(held.count())}, requests);
    }
    if (const std::size_t consumers = b.busy[ResourceKind::consumer].size();
        consumers > 0 && consumers == a.busy[ResourceKind::consumer].size())
      t.consumers = work(ResourceKind::consumer);
    const double jobs_per_node = std::max(1.0, b.jobs - a.jobs) / scenario_.cluster.nodes;
    const double seconds_per_job =
        t.servers.mean_busy_ns_per_request() * 1e-9 * requests / jobs_per_node;
    t.full_queue_s = scenario_.cluster.node.queue * seconds_per_job;
    t.load_aware_routing = system_->watches_nodes();
    t.rate = requests / seconds(b.at - a.at);
    if (workload_.closed_loop_clients() == 0) {
      t.rate = workload_.expected_until(kStart + scenario_.duration) / seconds(scenario_.duration);
    } else if (!real_capacity_) {
      t.rate = std::min(t.rate, t.max_throughput());
    }
    return t;
  }

  const Scenario& scenario_;
  Workload& workload_;
  bool real_capacity_;
  ClusterConfig cluster_config_;
  Simulation simulation_;
  Cluster cluster_;
  PilotRequestLog log_;
  std::unique_ptr<System> system_;
  Clients clients_;
};

Pilot run_pilot_until(const Scenario& scenario, Workload& workload, double event_threshold,
                      PilotGoal goal) {
  const auto run = [&](Workload& requests, bool real_capacity) {
    const double begun = cpu_seconds();
    PilotRun beginning{scenario, requests, real_capacity, scenario.clients.timeout};
    const double built = cpu_seconds();
    Pilot pilot = beginning.run(event_threshold, goal);
    pilot.build_s = built - begun;
    pilot.each_event_s = (cpu_seconds() - built) / std::max(1.0, beginning.simulated_event_count());
    return pilot;
  };
  Pilot pilot = run(workload, can_clients_overflow_queues(scenario, workload));
  if (pilot.max_utilization() < 1 || pilot.mean_utilization() >= 1) return pilot;
  // Load-aware routing may steer requests away from a saturated node, which shows only with the
  // real capacity.
  Pilot real = run(*build_scenario_workload(scenario), true);
  return real.max_utilization() < kPilotSaturation ? real : pilot;
}

}  // namespace

double Pilot::max_throughput() const {
  return std::min({servers.max_throughput(), disks.max_throughput(), interfaces.max_throughput(),
                   cores.max_throughput(), hottest_lock.max_throughput(),
                   routers.max_throughput()});
}

Pilot run_pilot(const Scenario& scenario, Workload& workload, double event_threshold) {
  return run_pilot_until(scenario, workload, event_threshold, PilotGoal::predict_load);
}

Pilot run_pilot(const Scenario& scenario, Workload& workload, PilotGoal goal) {
  return run_pilot_until(scenario, workload, 0, goal);
}

std::vector<double> unloaded_mean_latencies_s(const Scenario& scenario) {
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  PilotRun run{scenario, *workload, false, kUnloadedPilotTimeout};
  run.run(0);
  return run.mean_latencies_s();
}

}  // namespace shardsim
