#include "sim/scenario/pilot.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "sim/scenario/machine.h"
#include "sim/scenario/mix_sampler.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

namespace {

constexpr double kPilotPrecision = 0.02;
constexpr double kMaxPilotEvents = 1.2e6;  // about 0.2 s of CPU time
constexpr double kMinCostPilotEvents = 4e4;
/// In a large cluster, fewer events would end before the first scatter-gathers do.
constexpr double kCostPilotEventsPerNode = 100;
/// For systems whose work depends on earlier requests, as with hot-key detection once a second.
constexpr Duration kMinAdaptivePilotDuration = 2s;

/// Whether there are more closed-loop clients than queue slots in the cluster. The excess clients
/// are rejected and retry at a rate that depends on the queues, so the pilot needs the real
/// capacity.
bool can_clients_overflow_queues(const Scenario& scenario, const Workload& workload) {
  return workload.closed_loop_clients() >
         std::uint64_t{scenario.cluster.nodes} * scenario.cluster.node.queue;
}

/// Shrinks the instances' demands toward their mean, until the highest is the unbiased `max_s`.
NodeWork node_work_of(NodeWork::Busy demand_ns, double max_s) {
  NodeWork work;
  if (demand_ns.empty()) return work;
  const double mean = std::accumulate(demand_ns.begin(), demand_ns.end(), 0.0) /
                      static_cast<double>(demand_ns.size());
  if (const double spread = std::ranges::max(demand_ns) - mean; spread > 0) {
    const double factor = std::clamp((1e9 * max_s - mean) / spread, 0.0, 1.0);
    for (double& ns : demand_ns) ns = mean + factor * (ns - mean);
  }
  work.add(demand_ns, 1);
  return work;
}

ClientConfig clients_with_timeout(ClientConfig clients, Duration timeout) {
  clients.timeout = timeout;
  return clients;
}

class PilotRun {
 public:
  /// With `real_capacity`, nodes are not overprovisioned. `timeout` replaces the clients' timeout.
  PilotRun(const Scenario& scenario, Workload& workload, bool real_capacity, Duration timeout)
      : scenario_(scenario),
        workload_(workload),
        real_capacity_(real_capacity),
        run_(scenario, workload,
             real_capacity ? scenario.cluster : overprovisioned_cluster_config(scenario.cluster),
             clients_with_timeout(scenario.clients, timeout)) {}

  Pilot measure(double event_threshold = 0, PilotGoal goal = PilotGoal::predict_load) {
    const double built_s = cpu_seconds();
    const bool adapts =
        !scenario_.system_part<RunEstimates>().sample_rules(false).needs_all.empty();
    const bool ends_if_unsaturated =
        goal == PilotGoal::detect_saturation && is_time_invariant(scenario_, workload_);
    const double cost_events =
        std::max(kMinCostPilotEvents, kCostPilotEventsPerNode * scenario_.cluster.nodes);
    mix_.measure({.precision = goal == PilotGoal::predict_load ? kPilotPrecision : kCoarsePrecision,
                  .max_events = goal == PilotGoal::estimate_cost ? cost_events : kMaxPilotEvents,
                  .min_duration = adapts ? kMinAdaptivePilotDuration : Duration{0},
                  .suffices = [&] {
                    // Early requests may need fewer events than later ones.
                    constexpr double kSafetyFactor = 10;
                    return kSafetyFactor * expected_events() < event_threshold ||
                           (ends_if_unsaturated && is_clearly_unsaturated());
                  }});
    Pilot pilot = run_.sent() > 0 ? view() : Pilot{};
    for (const DemandRun::Outcomes& o : run_.outcomes())
      pilot.too_late.push_back(o.timeouts / std::max(o.ended, 1.0));
    pilot.build_s = built_s - begun_s_;
    pilot.each_event_s = run_.cpu_s() / std::max(1.0, run_.events());
    return pilot;
  }
  const DemandRun& run() const { return run_; }

 private:
  /// Closed-loop clients are assumed to keep their initial rate.
  double mean_rate() const {
    if (workload_.closed_loop_clients() > 0) return mix_.measured_requests() / mix_.measured_s();
    return workload_.expected_until(kStart + scenario_.duration) / seconds(scenario_.duration);
  }
  double expected_events() const {
    return mean_rate() * seconds(scenario_.duration) * demand_.events_per_request;
  }
  bool is_clearly_unsaturated() const {
    constexpr double kStandardErrors = 3;
    constexpr double kNearlyIdle = 0.05;  // below it a warning may quote the value
    double max_ns = 0;                    // as observed, which errs on the side of saturation
    const ResourceTimes demand_ns = mix_.demand_ns();
    for (const std::vector<double>& instances : demand_ns.values) {
      for (const double ns : instances) max_ns = std::max(max_ns, ns);
    }
    return mix_.covers_time_scales() &&
           mean_rate() * demand_.resources[ResourceKind::cpu].mean_s > kNearlyIdle &&
           mean_rate() * 1e-9 * max_ns * (1 + kStandardErrors * demand_.standard_error) < 1;
  }

  Pilot view() const {
    Pilot pilot{.rate = mean_rate(),
                .events_of_request = demand_.events_per_request,
                .load_aware_routing = run_.has_load_aware_routing(),
                .slowest_latency_s = run_.slowest_latency_s(),
                .demand = std::make_shared<const RequestDemand>(demand_)};
    const ResourceTimes demand_ns = mix_.demand_ns();
    for (const ResourceDescription& r : kResourceKinds)
      pilot.work[r.kind] = node_work_of(demand_ns[r.kind], demand_.resources[r.kind].max_s);
    const double jobs_per_request =
        std::max(1.0, run_.jobs()) / run_.sent() / scenario_.cluster.nodes;
    pilot.full_queue_s = scenario_.cluster.node.queue * 1e-9 *
                         pilot.cpu().mean_busy_ns_per_request() / jobs_per_request;
    if (workload_.closed_loop_clients() > 0 && !real_capacity_)
      pilot.rate = std::min(pilot.rate, pilot.max_throughput());
    return pilot;
  }

  double begun_s_{cpu_seconds()};
  const Scenario& scenario_;
  Workload& workload_;
  bool real_capacity_;
  DemandRun run_;
  RareDemand rare_{};  ///< rare requests stay in the mix
  RequestDemand demand_{.max_events = max_events_for_queues(scenario_.cluster.nodes)};
  MixSampler mix_{scenario_, run_, rare_, demand_};
};

Pilot run_pilot_until(const Scenario& scenario, Workload& workload, double event_threshold,
                      PilotGoal goal) {
  const auto measure = [&](Workload& requests, bool real_capacity) {
    return PilotRun{scenario, requests, real_capacity, scenario.clients.timeout}.measure(
        event_threshold, goal);
  };
  Pilot pilot = measure(workload, can_clients_overflow_queues(scenario, workload));
  if (pilot.max_utilization() < 1 || pilot.mean_utilization() >= 1) return pilot;
  if (goal == PilotGoal::estimate_cost) return pilot;
  // A request cannot choose its cache.
  if (goal == PilotGoal::detect_saturation && pilot.rate > pilot.limit_of(ResourceKind::caches))
    return pilot;
  // Requests may avoid a saturated node, which shows only with the real capacity.
  constexpr double kUnsaturated = 0.97;
  Pilot real = measure(*build_scenario_workload(scenario), true);
  real.avoids_saturated_node = true;
  return real.max_utilization() < kUnsaturated ? real : pilot;
}

}  // namespace

double Pilot::max_throughput() const {
  double limit = HUGE_VAL;
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.kind != ResourceKind::consumer) limit = std::min(limit, limit_of(r.kind));
  }
  return limit;
}

Pilot run_pilot(const Scenario& scenario, Workload& workload, double event_threshold) {
  return run_pilot_until(scenario, workload, event_threshold, PilotGoal::predict_load);
}

Pilot run_pilot(const Scenario& scenario, Workload& workload, PilotGoal goal) {
  return run_pilot_until(scenario, workload, 0, goal);
}

std::vector<double> unloaded_mean_latencies_s(const Scenario& scenario) {
  const std::unique_ptr<Workload> workload = build_scenario_workload(scenario);
  PilotRun pilot{scenario, *workload, false, std::chrono::hours{1}};
  pilot.measure();
  std::vector<double> latencies_s;
  for (const DemandRun::Outcomes& o : pilot.run().outcomes())
    latencies_s.push_back(o.mean_latency_s());
  return latencies_s;
}

}  // namespace shardsim
