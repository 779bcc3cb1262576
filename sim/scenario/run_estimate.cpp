#include "sim/scenario/run_estimate.h"

#include <fmt/format.h>

#include <algorithm>
#include <new>

#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/run.h"

namespace shardsim {

namespace {

// Measured on a usual machine.
constexpr double kSecondsOfRun = 0.02;
constexpr double kSecondsOfEvent = 140e-9;
constexpr double kBytesOfRun = 1.1e7;
constexpr double kBytesOfNode = 1'300;
constexpr double kBytesOfWrittenKey = 100;
constexpr double kBytesOfClient = 600;
constexpr double kBytesOfRequest = 1'200;
constexpr double kBytesOfPart = 20;      // for each event that a waiting request would take
constexpr double kBytesOfMessage = 200;  // that waits for a network interface
constexpr double kBytesOfFlow = 800;     // between two nodes while data moves
// How many events an attempt takes that is refused, or that waits until its client gives up.
constexpr double kEventsUnserved = 2.5;
// To build a larger cluster takes about as long as its run, so it has no pilot run.
constexpr double kMostNodes = 5'000;
constexpr double kMostPartitions = 2e6;
constexpr double kEventsOfUsualRequest = 11;  // on three copies
constexpr double kSecondsOfNode = 6e-5;
constexpr double kSecondsOfPartition = 4e-7;

/// The memory that a run takes from its beginning on.
std::vector<MemoryUse> memory_at_start(const Scenario& e, const Workload& workload,
                                       const SystemSize& size) {
  std::vector<MemoryUse> all = size.memory;
  const double clients = workload.closed_loop_clients();
  all.push_back({"/workload/arrivals/clients", readable_count(clients) + " clients",
                 clients * (kBytesOfClient + kBytesOfRequest)});
  all.push_back({"/cluster/nodes", readable_count(e.cluster.nodes) + " nodes",
                 e.cluster.nodes * kBytesOfNode});
  return all;
}

double bytes_of(const std::vector<MemoryUse>& all) {
  double bytes = 0;
  for (const MemoryUse& use : all) bytes += use.bytes;
  return bytes;
}

void refuse_without_memory(const std::vector<MemoryUse>& uses) {
  const std::optional<double> left = memory_left();
  if (!left || bytes_of(uses) < 2 * *left) return;
  const MemoryUse& most = *std::ranges::max_element(uses, {}, &MemoryUse::bytes);
  throw UsageError(most.pointer,
                   fmt::format("{} need about {} of memory, and {} are left", most.what,
                               readable_bytes(most.bytes), readable_bytes(*left)));
}

double share_of_writes(const Scenario& e, const Workload& workload) {
  const std::vector<double> shares = workload.operation_shares();
  double writes = 0;
  for (std::size_t op = 0; op < shares.size(); ++op) {
    const Access access = e.system().operations[op].access;
    if (access == Access::write || access == Access::read_and_write) writes += shares[op];
  }
  return writes;
}

/// The rate of requests that come too many for what the nodes can do, all together.
double beyond(const Pilot& t, const NodeWork& work) {
  return work.mean_ns() > 0 ? std::max(0.0, t.rate - 1e9 / work.mean_ns()) : 0;
}

/// How often clients send a request that nobody answers, on average over the run.
double tries(const Scenario& e) {
  double all = 0;
  for (std::uint32_t i = 0; i <= e.clients.retries; ++i) {
    all += std::max(0.0, 1 - i * seconds(e.clients.timeout) / seconds(e.duration));
  }
  return all;
}

}  // namespace

WholeRun whole_run(const Scenario& e, const Pilot& t) {
  const double unserved = beyond(t, t.servers);
  const double each =
      (t.rate - unserved) * t.events_of_request + unserved * tries(e) * kEventsUnserved;
  return {.events = each * seconds(e.duration),
          .requests = t.rate * seconds(e.duration),
          .carried_per_s = t.carried_per_s()};
}

RunEstimate estimate(const Scenario& e) {
  if (e.study() != nullptr) return {};
  return estimate(e, *workload_of(e));
}

RunEstimate estimate(const Scenario& e, Workload& workload) {
  if (e.study() != nullptr) return {};
  RunEstimate r;
  const SystemSize size = e.store().size(e.cluster, workload, e.duration);
  r.memory = memory_at_start(e, workload, size);
  refuse_without_memory(r.memory);
  if (e.cluster.nodes <= kMostNodes && size.partitions <= kMostPartitions) {
    try {
      r.pilot = run_pilot(e, workload);
    } catch (const std::bad_alloc&) {
      throw RunError(out_of_memory(e, workload));
    }
  } else {
    r.pilot.rate = workload.mean_rate().per_second;
    r.pilot.events_of_request = kEventsOfUsualRequest;
    r.pilot.build_s = e.cluster.nodes * kSecondsOfNode + size.partitions * kSecondsOfPartition;
    r.pilot.each_event_s = kSecondsOfEvent;
  }
  const Pilot& t = r.pilot;
  const double run_s = seconds(e.duration);
  r.mean_utilisation = t.mean_busy();

  r.whole = whole_run(e, t);
  r.requests = r.whole.requests;
  r.events = r.whole.events;
  SamplePlan plan = plan_samples(e, workload, r.whole, kUsualSamples);
  r.why_whole = std::move(plan.why_whole);
  if (!plan.samples.empty()) r.overload = foreseen_overload(e, workload, t.carried_per_s());
  const double simulated = part_in_detail(workload, r.whole, plan, r.overload.requests);
  r.events *= simulated;
  r.requests *= simulated;
  const double unsent = beyond(t, t.interfaces);
  // A message is one of three events: the others are its work and the answer.
  const double messages = unsent * run_s * tries(e) * t.events_of_request / 3;
  // An interface rejects nothing, so even an overloaded cluster sends all of these.
  r.events = std::max(r.events, messages * simulated);
  r.takes_s = t.build_s + r.events * t.each_event_s;
  r.reference_s = kSecondsOfRun + r.events * kSecondsOfEvent;

  const double written = std::min(r.requests * share_of_writes(e, workload), workload.key_count()) +
                         (e.steady() ? 0 : size.log_records * simulated);
  r.memory.push_back({"/workload/keys/count", readable_count(written) + " written keys",
                      written * kBytesOfWrittenKey});
  const double patience_s = std::min(run_s, seconds(e.clients.timeout) * (e.clients.retries + 1.0));
  // Full queues refuse requests, and interfaces don't.
  const double waiting = std::min(beyond(t, t.servers) * patience_s,
                                  double{1} * e.cluster.nodes * e.cluster.node.queue) +
                         unsent * patience_s;
  r.memory.push_back({"/workload/arrivals/rate", readable_count(waiting) + " waiting requests",
                      waiting * (kBytesOfRequest + t.events_of_request * kBytesOfPart)});
  r.memory.push_back({"/cluster/network/bandwidth",
                      readable_count(messages) + " messages that wait for a network interface",
                      messages * kBytesOfMessage});
  const double flows =
      size.flows * static_cast<double>(std::ranges::count_if(e.events, [](const EventConfig& c) {
        return c.add_nodes || !c.remove.empty();
      }));
  r.memory.push_back({"/store/placement",
                      "moves between " + readable_count(flows) + " pairs of nodes",
                      flows * kBytesOfFlow});
  refuse_without_memory(r.memory);
  r.memory_bytes = kBytesOfRun + bytes_of(r.memory);
  return r;
}

double empty_run_s(Scenario e, const RunOptions& options) {
  e.events.clear();
  e.faults.clear();
  e.warmup = Duration{0};
  e.duration = std::chrono::milliseconds{1};
  const double begun = cpu_seconds();
  run_scenario(e, options);
  return cpu_seconds() - begun;
}

std::string out_of_memory(const Scenario& e, const Workload& workload) {
  const std::vector<MemoryUse> uses =
      memory_at_start(e, workload, e.store().size(e.cluster, workload, e.duration));
  const MemoryUse& most = *std::ranges::max_element(uses, {}, &MemoryUse::bytes);
  // What the failed run has given back stays with the process, so next to nothing may be left.
  const bool known = most.bytes > (memory_left().value_or(0) + memory_used()) / 2;
  return fmt::format("the run needs more memory than there is: {}",
                     known ? fmt::format("{} need about {} ({})", most.what,
                                         readable_bytes(most.bytes), most.pointer)
                           : "ever more requests wait (less /workload/arrivals/rate, a smaller "
                             "/cluster/node/queue, a shorter /clients/timeout)");
}

}  // namespace shardsim
