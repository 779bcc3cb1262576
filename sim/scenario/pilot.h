#pragma once

#include <vector>

#include "sim/engine/units.h"
#include "sim/scenario/busy_times.h"

namespace shardsim {

class Scenario;
class Workload;

/// What the beginning of a run says about all of it, found by simulating it for a moment.
///
/// In a pilot run, nodes have as many servers, disks and bandwidth as requests can use. So nothing
/// waits or is refused, and it shows how much work there is, also where it is more than the
/// nodes can do. Nodes neither fail, join nor leave in it.
struct Pilot {
  /// An operation is too slow for its clients if more than this part of its requests is too late.
  static constexpr double kMaxTimeoutShare = 0.9;
  /// How many requests clients send in a second, on average over the run. Clients that wait for
  /// answers send no more than the busiest node can serve.
  double rate{};
  double events_of_request{};  ///< that the simulator executes
  NodeWork servers{};
  NodeWork disks{};
  NodeWork interfaces{};  ///< how long they are busy with sending
  /// The part of the requests of each operation that had no answer in time, though nothing waited.
  std::vector<double> too_late{};
  double build_s{};       ///< how long it took this machine to build the cluster, in processor time
  double each_event_s{};  ///< and to simulate an event

  /// The rate at which the busiest node has no time left; infinite while nothing is known.
  double max_throughput() const;
  /// For which part of the run the nodes would have to be busy, on average and the busiest of them;
  /// above 1 where there is more work than they can do.
  double mean_utilization() const { return rate * servers.mean_ns() * 1e-9; }
  double max_utilization() const { return rate / max_throughput(); }

  // Compatibility aliases.
  static constexpr auto kMostly = kMaxTimeoutShare;
  double carried_per_s() const { return max_throughput(); }
  double mean_busy() const { return mean_utilization(); }
  double most_busy() const { return max_utilization(); }
};

/// Simulates the first requests of `workload` and uses them up. It ends once the busiest node is as
/// busy as before, or after a fifth of a second. Who asks only whether the whole run takes more
/// than `many_events` gets an answer as soon as that is certain.
Pilot run_pilot(const Scenario& scenario, Workload& workload, double many_events = 0);

/// How long the requests of each operation take on average where nothing waits and clients are
/// patient, in seconds; 0 where none was answered.
std::vector<double> unloaded_latencies(const Scenario& scenario);

// Compatibility aliases.
inline constexpr auto& times_without_waiting = unloaded_latencies;

}  // namespace shardsim
