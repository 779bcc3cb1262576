#include "sim/scenario/pilot.h"

#include <algorithm>
#include <cmath>
#include <memory>

#include "sim/cluster/clients.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/run.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

// Nodes have so many times the servers and disks of the scenario.
constexpr std::uint32_t kPlenty = 1024;
// With fewer requests, how busy a node is would be a matter of chance.
constexpr double kFewestRequests = 5000;
constexpr double kFewestForNode = 500;
constexpr Duration kShortest = 100ms;
// The same for systems that learn from requests, such as which keys are hot, once a second.
constexpr Duration kShortestToLearn = 2s;
constexpr double kSteady = 0.03;
constexpr double kMostEvents = 1.5e6;  // a fifth of a second
// A step of the pilot normally doubles the number of events. If it multiplies them by this factor,
// the load has surged. Counts below kMinSurgeEvents are too small to matter.
constexpr double kSurgeFactor = 3;
constexpr double kMinSurgeEvents = 1e5;
constexpr double kBusy = 0.97;
// The first requests may take fewer events than all, but not so many times fewer.
constexpr double kSurely = 10;
constexpr Duration kPatient = std::chrono::hours{1};

/// Whether more clients wait for answers than fit into the queues of all nodes. Nodes refuse the
/// others, which soon ask again. How often depends on the queues, so nodes must be as they are.
bool refuses_clients(const Scenario& e, const Workload& workload) {
  return workload.closed_loop_clients() > std::uint64_t{e.cluster.nodes} * e.cluster.node.queue;
}

ClusterConfig with_room(ClusterConfig c) {
  c.node.servers *= kPlenty;
  c.node.storage.places *= kPlenty;
  for (NodeClassConfig& of : c.classes) {
    if (of.servers) *of.servers *= kPlenty;
  }
  c.network.bandwidth = Bandwidth{};
  // With so many servers each job would wake one, and each would be busy during a pause.
  c.node.wake = Duration{0};
  c.node.pauses.on = false;
  return c;
}

class Answers final : public RequestLog {
 public:
  Answers(Simulation& of, std::size_t operations)
      : simulation(of), ended(operations), late(operations), took_s(operations) {}
  void offered(const Request& /*request*/) override {
    ++sent;
    if (static_cast<double>(simulation.events()) > max_events) simulation.stop();
  }
  void finished(const Attempt& last, const Reply& reply, Time end) override {
    const std::size_t operation = last.request.operation.value;
    ++ended[operation];
    late[operation] += reply.failure == Failure::timeout ? 1 : 0;
    took_s[operation] += seconds(end - last.request.intended_start);
  }
  Simulation& simulation;
  double max_events{HUGE_VAL};  ///< the first request after so many events stops the simulation
  double sent{};
  std::vector<double> ended;
  std::vector<double> late;
  std::vector<double> took_s;
};

/// What has been counted up to a time.
struct Look {
  Time at{};
  double requests{};
  double events{};
  NodeWork::Busy servers{};
  NodeWork::Busy disks{};
  NodeWork::Busy interfaces{};
};

NodeWork work_between(const NodeWork::Busy& before, const NodeWork::Busy& after, double requests) {
  NodeWork::Busy busy = after;
  for (std::size_t i = 0; i < before.size(); ++i) busy[i] -= before[i];
  NodeWork work;
  work.add(busy, requests);
  return work;
}

class PilotRun {
 public:
  /// `as_they_are`: nodes have only the servers and disks of the scenario. Clients wait for
  /// `patience`.
  PilotRun(const Scenario& scenario, Workload& workload, bool as_they_are, Duration patience)
      : scenario_(scenario),
        workload_(workload),
        as_they_are_(as_they_are),
        room_(as_they_are_ ? scenario.cluster : with_room(scenario.cluster)),
        cluster_(simulation_, room_),
        answers_(simulation_, scenario.system().operations.size()),
        system_(scenario.store().build({simulation_, cluster_, workload, scenario.seed, true})),
        clients_(simulation_, *system_, workload, untied(scenario.clients, patience), scenario.seed,
                 answers_) {}

  /// `many_events`: see run_pilot().
  Pilot go(double many_events) {
    const Time end = kStart + scenario_.duration;
    const SampleRules rules = scenario_.store().sample_rules(false);
    const Duration shortest = std::max({rules.needs_all.empty() ? kShortest : kShortestToLearn,
                                        rules.effects_last, 2 * rules.rhythm});
    const double fewest = std::max(kFewestRequests, kFewestForNode * scenario_.cluster.nodes);
    system_->start();
    clients_.start(end);
    // Each step takes about as many events as all before it. What requests cost at first, when
    // nothing is cached or learnt, counts little in the end.
    std::vector<Look> looks{Look{}};
    bool surged = false;
    for (Duration length{1000};; length *= 2) {
      const Time until = std::min(end, kStart + length);
      looks.push_back(run_until(until, std::max(kMinSurgeEvents, kSurgeFactor * events())));
      surged = looks.back().at < until;
      if (surged) {
        // A peak has begun, or requests have become costlier. Only that phase is measured.
        looks.push_back(run_until(end, events() + kMostEvents / 2));
        break;
      }
      const Look& now = looks.back();
      if (now.at >= end || 2 * now.events > kMostEvents) break;
      // Clients that wait for answers go on as they began.
      const double all_requests = std::max(workload_.expected_until(end),
                                           now.requests * seconds(end - kStart) / seconds(length));
      const double all_events = all_requests * now.events / now.requests;
      if (now.requests > kFewestRequests && kSurely * all_events < many_events) break;
      if (looks.size() < 4 || length < shortest || now.requests < fewest) continue;
      const double lately = between(looks[looks.size() - 2], now).most_busy();
      const double before = between(looks[looks.size() - 3], looks[looks.size() - 2]).most_busy();
      if (std::abs(lately - before) <= kSteady * lately) break;
    }
    const std::size_t steps = surged ? 1 : 2;
    const bool partial = looks.size() > steps + 1 && looks.back().at < end;
    const std::size_t first = partial ? looks.size() - 1 - steps : 0;
    Pilot pilot = between(looks[first], looks.back());
    for (std::size_t i = 0; i < answers_.ended.size(); ++i) {
      pilot.too_late.push_back(answers_.late[i] / std::max(answers_.ended[i], 1.0));
    }
    return pilot;
  }
  double events() const { return static_cast<double>(simulation_.events()); }
  std::vector<double> mean_times_s() const {
    std::vector<double> all;
    for (std::size_t i = 0; i < answers_.ended.size(); ++i) {
      all.push_back(answers_.took_s[i] / std::max(answers_.ended[i], 1.0));
    }
    return all;
  }

 private:
  static ClientConfig untied(ClientConfig c, Duration patience) {
    c.hedge.cancel = false;
    c.timeout = patience;
    return c;
  }

  Look run_until(Time end, double max_events) {
    answers_.max_events = max_events;
    simulation_.run_until(end);
    return look();
  }

  Look look() const {
    Look now{.at = simulation_.now(),
             .requests = answers_.sent,
             .events = static_cast<double>(simulation_.events())};
    const double bits_per_ns = scenario_.cluster.network.bandwidth.bits_per_second * 1e-9;
    const StorageShared* storage = cluster_.storage();
    for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
      const Node& node = cluster_[NodeId{i}];
      const NodeCounters counters = node.counters();
      const double servers = node.setup().servers / (as_they_are_ ? 1.0 : kPlenty);
      now.servers.push_back(static_cast<double>(counters.busy_ns) / servers);
      if (storage != nullptr && i < storage->disk_busy.size()) {
        now.disks.push_back(static_cast<double>(storage->disk_busy[i].count()) /
                            scenario_.cluster.node.storage.places);
      }
      if (bits_per_ns > 0) {
        now.interfaces.push_back(8 * static_cast<double>(counters.bytes) / bits_per_ns);
      }
    }
    return now;
  }

  Pilot between(const Look& a, const Look& b) const {
    const double requests = b.requests - a.requests;
    Pilot t;
    if (!(requests > 0)) return t;
    t.events_of_request = (b.events - a.events) / requests;
    t.servers = work_between(a.servers, b.servers, requests);
    t.disks = work_between(a.disks, b.disks, requests);
    t.interfaces = work_between(a.interfaces, b.interfaces, requests);
    t.rate = requests / seconds(b.at - a.at);
    if (workload_.closed_loop_clients() == 0) {
      t.rate = workload_.expected_until(kStart + scenario_.duration) / seconds(scenario_.duration);
    } else if (!as_they_are_) {
      t.rate = std::min(t.rate, t.carried_per_s());
    }
    return t;
  }

  const Scenario& scenario_;
  Workload& workload_;
  bool as_they_are_;
  ClusterConfig room_;
  Simulation simulation_;
  Cluster cluster_;
  Answers answers_;
  std::unique_ptr<System> system_;
  Clients clients_;
};

}  // namespace

double Pilot::carried_per_s() const {
  return std::min({servers.carried_per_s(), disks.carried_per_s(), interfaces.carried_per_s()});
}

Pilot run_pilot(const Scenario& scenario, Workload& workload, double many_events) {
  const auto run = [&](Workload& requests, bool as_they_are) {
    const double begun = cpu_seconds();
    PilotRun beginning{scenario, requests, as_they_are, scenario.clients.timeout};
    const double built = cpu_seconds();
    Pilot pilot = beginning.go(many_events);
    pilot.build_s = built - begun;
    pilot.each_event_s = (cpu_seconds() - built) / std::max(1.0, beginning.events());
    return pilot;
  };
  Pilot pilot = run(workload, refuses_clients(scenario, workload));
  if (pilot.most_busy() < 1 || pilot.mean_busy() >= 1) return pilot;
  // Requests may avoid a node whose queue grows, which happens only on nodes as they are.
  Pilot real = run(*workload_of(scenario), true);
  return real.most_busy() < kBusy ? real : pilot;
}

std::vector<double> times_without_waiting(const Scenario& scenario) {
  const std::unique_ptr<Workload> workload = workload_of(scenario);
  PilotRun run{scenario, *workload, false, kPatient};
  run.go(0);
  return run.mean_times_s();
}

}  // namespace shardsim
