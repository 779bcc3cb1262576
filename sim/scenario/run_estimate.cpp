#include "sim/scenario/run_estimate.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <new>
#include <optional>
#include <utility>

#include "sim/cluster/node_views.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/run.h"
#include "sim/scenario/shared_pilot.h"

namespace shardsim {

namespace {

// Time and memory costs for run estimates, measured on a typical machine.
constexpr double kRunOverheadSeconds = 0.02;
constexpr double kRunOverheadBytes = 1.1e7;
constexpr double kBytesPerSimulatedNode = 1'300;
constexpr double kBytesPerWrittenKey = 150;
constexpr double kBytesPerClient = 600;
constexpr double kBytesPerQueuedRequest = 1'450;
constexpr double kBytesPerPendingEvent = 20;    // per future event of a waiting request
constexpr double kBytesPerQueuedMessage = 200;  // queued at a network interface
constexpr double kBytesPerMigrationFlow = 800;  // per node pair during rebalancing
// Simulator events per request attempt that is rejected or times out in a queue.
constexpr double kEventsPerUnservedAttempt = 2.5;
// Overloaded nodes coordinate up to this multiple of the requests that they can finish. Each of
// those sends all its messages before a replica rejects it, which dominates in a scatter-gather.
constexpr double kStartedOverFinishedRequests = 2;
// A very large cluster, or the backlog of an overloaded one, does not fit the processor's caches,
// which slows each event.
constexpr double kCacheMissSlowdown = 2;
// Unlike its pilot run, a run records metrics, and may move data or recover from faults.
constexpr double kRecordingSlowdown = 1.2;
constexpr double kClusterEventsSlowdown = 1.5;
// Larger clusters get no pilot run, because building them takes about as long as the run itself.
constexpr double kMaxPilotNodes = 5'000;
constexpr double kMaxPilotPartitions = 2e6;
constexpr double kEventsPerTypicalRequest = 11;  // at replication factor 3
constexpr double kBuildSecondsPerNode = 6e-5;
constexpr double kBuildSecondsPerPartition = 4e-7;
constexpr double kSecondsPerKeyLookup = 4e-8;

/// The memory that a run allocates at startup, by component.
std::vector<MemoryUse> startup_memory_uses(const Scenario& scenario, const Workload& workload,
                                           const SystemSize& size) {
  std::vector<MemoryUse> all = size.memory;
  const double clients = workload.closed_loop_clients();
  all.push_back({"/workload/arrivals/clients", readable_count(clients) + " clients",
                 clients * (kBytesPerClient + kBytesPerQueuedRequest)});
  constexpr double kBytesPerWatchedNode = 1500;  // the looks of the test for growth
  all.push_back({"/cluster/nodes", readable_count(scenario.cluster.nodes) + " nodes",
                 scenario.cluster.nodes * (kBytesPerSimulatedNode + kBytesPerWatchedNode)});
  return all;
}

double total_memory_bytes(const std::vector<MemoryUse>& all) {
  double bytes = 0;
  for (const MemoryUse& use : all) bytes += use.bytes;
  return bytes;
}

void require_enough_memory(const std::vector<MemoryUse>& uses) {
  const std::optional<double> left = memory_left_bytes();
  if (!left || total_memory_bytes(uses) < 2 * *left) return;
  const MemoryUse& largest = *std::ranges::max_element(uses, {}, &MemoryUse::bytes);
  throw UsageError(largest.pointer,
                   fmt::format("{} need about {} of memory, but only {} is available", largest.what,
                               readable_bytes(largest.bytes), readable_bytes(*left)));
}

double write_request_fraction(const Scenario& scenario, const Workload& workload) {
  const std::vector<double> shares = workload.operation_shares();
  double writes = 0;
  for (std::size_t op = 0; op < shares.size(); ++op) {
    const Access access = scenario.operations()[op].access;
    if (access == Access::write || access == Access::read_and_write) writes += shares[op];
  }
  return writes;
}

/// The latencies that clients and coordinators keep of the nodes that have answered them.
MemoryUse memory_of_observed_latencies(const Scenario& scenario, const Workload& workload,
                                       double point_read_pairs, const RunEstimate& run) {
  // A request to another node takes two messages and a job.
  constexpr double kEventsPerSubrequest = 3;
  // The arrival, the client's two messages, and the coordinator's two jobs.
  constexpr double kEventsWithoutSubrequests = 5;
  const double nodes = scenario.cluster.nodes;
  double possible = point_read_pairs;
  const std::vector<double> shares = workload.operation_shares();
  for (std::size_t op = 0; op < shares.size(); ++op) {
    if (shares[op] > 0 && scenario.operations()[op].access == Access::scan)
      possible = std::max(possible, nodes * nodes);
  }
  const double subrequests =
      (run.events - kEventsWithoutSubrequests * run.requests) / kEventsPerSubrequest;
  const double clients = scenario.clients.count.value_or(scenario.clients.zones);
  const double pairs =
      std::clamp(subrequests, 0.0, possible) + std::min(run.requests, clients * nodes);
  return {"/store/replication/replica_choice",
          "the latencies of " + readable_count(pairs) + " connections",
          pairs * NodeViews::kBytesPerPair};
}

/// The request rate in excess of the nodes' combined capacity for one resource.
double request_rate_above_capacity(const Pilot& pilot, const NodeWork& work) {
  return work.mean_busy_ns_per_request() > 0
             ? std::max(0.0, pilot.rate - 1e9 / work.mean_busy_ns_per_request())
             : 0;
}

/// Mean number of attempts per unanswered request. Retries after the end of the run don't count.
double attempts_per_unserved_request(const Scenario& scenario) {
  double all = 0;
  for (std::uint32_t i = 0; i <= scenario.clients.retries; ++i) {
    all += std::max(0.0, 1 - i * seconds(scenario.clients.timeout) / seconds(scenario.duration));
  }
  return all;
}

/// A pilot run on the first requests of a challenge, which may be far more expensive than those
/// before it. Nullopt for challenges with events, which usually keep the normal requests, and where
/// the earlier requests cannot be skipped quickly.
std::optional<Pilot> pilot_within_challenge(const Scenario& scenario, const Workload& workload) {
  constexpr double kMaxSkippedRequests = 1e6;
  const Time start = kStart + scenario.challenge.at;
  if (scenario.challenge.name == ChallengeConfig{}.name || !scenario.events.empty() ||
      workload.closed_loop_clients() > 0 || workload.length() ||
      workload.expected_until(start) > kMaxSkippedRequests)
    return {};
  const std::unique_ptr<Workload> later = build_scenario_workload(scenario);
  for (Request skipped; skipped.intended_start < start;) {
    skipped = {};
    if (!later->next(skipped)) return {};
  }
  return run_pilot(scenario, *later, PilotGoal::estimate_cost);
}

/// The CPU time to place the data, at the start and after each join or leave, and to find what each
/// node stores.
double placement_time_s(const Scenario& scenario, const Pilot& pilot, const SystemSize& size) {
  const auto epochs = 1 + std::ranges::count_if(scenario.events, &EventConfig::changes_membership);
  return static_cast<double>(epochs) *
         (pilot.build_s + host_slowdown() * size.keys_looked_up * kSecondsPerKeyLookup);
}

/// An overload of CPUs that lasts throughout an unchanging run is skipped once the queues are full;
/// see Sampler::simulate_changes().
void shorten_steady_overload(const Scenario& scenario, const SamplePlan& plan, const Pilot& pilot,
                             PredictedOverload& overload) {
  constexpr double kSimulatedS = 3;
  constexpr std::size_t kStartAndEndOfWarmup = 2;
  const auto is_other_overload = [&](const ResourceDescription& r) {
    return r.kind != ResourceKind::cpu && pilot.work[r.kind].max_throughput() < pilot.rate;
  };
  if (!plan.may_skip_overload || !plan.may_skip_failures || overload.seconds <= kSimulatedS ||
      plan.changes.size() > kStartAndEndOfWarmup || !scenario.has_steady_state() ||
      std::ranges::any_of(kResourceKinds, is_other_overload))
    return;
  overload.requests *= kSimulatedS / std::exchange(overload.seconds, kSimulatedS);
}

}  // namespace

FullRunCost full_run_cost(const Scenario& scenario, const Pilot& pilot) {
  const double unserved =
      std::max(request_rate_above_capacity(pilot, pilot.cpu()),
               request_rate_above_capacity(pilot, pilot.work[ResourceKind::routers]));
  const double each =
      (pilot.rate - unserved) * pilot.events_of_request +
      unserved * attempts_per_unserved_request(scenario) * kEventsPerUnservedAttempt;
  return {.events = each * seconds(scenario.duration),
          .requests = pilot.rate * seconds(scenario.duration),
          .carried_per_s = pilot.max_throughput()};
}

RunEstimate estimate_run_cost(const Scenario& scenario) {
  if (scenario.study() != nullptr) return {};
  return estimate_run_cost(scenario, *build_scenario_workload(scenario));
}

RunEstimate estimate_run_cost(const Scenario& scenario, Workload& workload, PilotGoal goal) {
  return estimate_with_shared_pilot(scenario, workload, goal, {});
}

RunEstimate estimate_with_shared_pilot(const Scenario& scenario, Workload& workload, PilotGoal goal,
                                       const Pilot& shared) {
  if (scenario.study() != nullptr) return {};
  RunEstimate r;
  const SystemSize size =
      scenario.system_part<RunEstimates>().size(scenario.cluster, workload, scenario.duration);
  r.memory = startup_memory_uses(scenario, workload, size);
  require_enough_memory(r.memory);
  if (shared.demand && workload.closed_loop_clients() == 0) {
    r.pilot = shared;
    r.pilot.rate = workload.expected_until(kStart + scenario.duration) / seconds(scenario.duration);
  } else if (scenario.cluster.nodes <= kMaxPilotNodes && size.partitions <= kMaxPilotPartitions) {
    try {
      r.pilot = run_pilot(scenario, workload, goal);
    } catch (const std::bad_alloc&) {
      throw RunError(out_of_memory_message(scenario, workload));
    }
  } else {
    r.pilot.rate = workload.mean_rate().per_second;
    r.pilot.events_of_request = kEventsPerTypicalRequest;
    r.pilot.build_s = host_slowdown() * (scenario.cluster.nodes * kBuildSecondsPerNode +
                                         size.partitions * kBuildSecondsPerPartition);
    r.pilot.each_event_s = kCacheMissSlowdown * host_slowdown() * kReferenceSecondsPerEvent;
  }
  const Pilot& t = r.pilot;
  const double run_s = seconds(scenario.duration);
  r.mean_utilisation = t.mean_utilization();

  r.whole = full_run_cost(scenario, t);
  r.requests = r.whole.requests;
  r.events = r.whole.events;
  SamplePlan plan = plan_samples(scenario, workload, r.whole, kFirstPassSamples);
  r.why_whole = std::move(plan.why_whole);
  if (!plan.samples.empty()) r.overload = predict_overload(scenario, workload, t.max_throughput());
  shorten_steady_overload(scenario, plan, t, r.overload);
  const double simulated =
      simulated_fraction_of_full_run(workload, r.whole, plan, r.overload.requests);
  r.events *= simulated;
  r.requests *= simulated;
  const double unsent = request_rate_above_capacity(
      t, std::ranges::min(t.work[ResourceKind::outbound], t.work[ResourceKind::inbound], {},
                          &NodeWork::max_throughput));
  // A third of a request's events are these messages; the rest are the jobs and the replies.
  const double messages =
      unsent * run_s * attempts_per_unserved_request(scenario) * t.events_of_request / 3;
  // Network interfaces reject nothing, so even an overloaded cluster sends all these messages.
  r.events = std::max(r.events, messages * simulated);
  if (const double excess = request_rate_above_capacity(t, t.cpu());
      excess > request_rate_above_capacity(t, t.work[ResourceKind::routers])) {
    const double started =
        std::min(t.rate, kStartedOverFinishedRequests * (t.rate - excess)) * run_s;
    r.events = std::max(r.events, started * t.events_of_request * simulated);
  }
  double slowdown = scenario.events.empty() ? kRecordingSlowdown : kClusterEventsSlowdown;
  if (r.mean_utilisation > 1) slowdown = kCacheMissSlowdown;
  double events_s = r.events * t.each_event_s;
  if (goal == PilotGoal::estimate_cost && t.demand) {
    if (const std::optional<Pilot> later = pilot_within_challenge(scenario, workload)) {
      const double share = 1 - seconds(scenario.challenge.at) / run_s;
      const double later_events = full_run_cost(scenario, *later).events;
      r.events = std::lerp(r.events, later_events, share);
      events_s = std::lerp(events_s, later_events * later->each_event_s, share);
    }
  }
  r.fixed_s = placement_time_s(scenario, t, size);
  r.takes_s = r.fixed_s + events_s * slowdown;
  r.reference_s = kRunOverheadSeconds + r.events * kReferenceSecondsPerEvent;

  const double written =
      std::min(r.requests * write_request_fraction(scenario, workload), workload.key_count()) +
      (scenario.has_static_cluster() ? 0 : size.log_records * simulated);
  r.memory.push_back({"/workload/keys/count", readable_count(written) + " written keys",
                      written * kBytesPerWrittenKey});
  const double max_wait_s =
      std::min(run_s, seconds(scenario.clients.timeout) * (scenario.clients.retries + 1.0));
  // Node queues are bounded; the queues of network interfaces are not.
  const double waiting =
      std::min(request_rate_above_capacity(t, t.cpu()) * max_wait_s,
               double{1} * scenario.cluster.nodes * scenario.cluster.node.queue) +
      unsent * max_wait_s;
  r.memory.push_back(
      {"/workload/arrivals/rate", readable_count(waiting) + " waiting requests",
       waiting * (kBytesPerQueuedRequest + t.events_of_request * kBytesPerPendingEvent)});
  r.memory.push_back({"/cluster/network/bandwidth",
                      readable_count(messages) + " messages queued at network interfaces",
                      messages * kBytesPerQueuedMessage});
  const double flows = size.flows * static_cast<double>(std::ranges::count_if(
                                        scenario.events, &EventConfig::changes_membership));
  r.memory.push_back({"/store/placement",
                      "migrations between " + readable_count(flows) + " pairs of nodes",
                      flows * kBytesPerMigrationFlow});
  if (size.latency_pairs)
    r.memory.push_back(memory_of_observed_latencies(scenario, workload, *size.latency_pairs, r));
  require_enough_memory(r.memory);
  r.memory_bytes = kRunOverheadBytes + total_memory_bytes(r.memory);
  return r;
}

double run_overhead_s(Scenario scenario, const RunOptions& options) {
  scenario.events.clear();
  scenario.faults.clear();
  scenario.challenge.on = false;
  scenario.warmup = Duration{0};
  scenario.duration = std::chrono::milliseconds{1};
  const double begun = cpu_seconds();
  run_scenario(scenario, options);
  return cpu_seconds() - begun;
}

std::string out_of_memory_message(const Scenario& scenario, const Workload& workload) {
  const std::vector<MemoryUse> uses = startup_memory_uses(
      scenario, workload,
      scenario.system_part<RunEstimates>().size(scenario.cluster, workload, scenario.duration));
  const MemoryUse& largest = *std::ranges::max_element(uses, {}, &MemoryUse::bytes);
  // Memory freed by the failed run stays with the process, so used memory counts as available.
  const bool known = largest.bytes > (memory_left_bytes().value_or(0) + memory_used_bytes()) / 2;
  return fmt::format(
      "the run is out of memory: {}",
      known ? fmt::format("{} need about {} ({})", largest.what, readable_bytes(largest.bytes),
                          largest.pointer)
            : "the request backlog keeps growing (try a lower /workload/arrivals/rate, a smaller "
              "/cluster/node/queue, a shorter /clients/timeout)");
}

}  // namespace shardsim
