#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "sim/engine/units.h"
#include "sim/metrics/resource_kinds.h"
#include "sim/scenario/overload_predictor.h"

namespace shardsim {

class Scenario;
class Workload;

struct RequestDemand;

/// A view of the demand of a scenario's first requests, which predicts the load and cost of the
/// full run. Nothing queues in the pilot run that measures it, so it shows the offered work even
/// where that exceeds the real capacity. Nodes do not fail, join or leave.
struct Pilot {
  /// An operation counts as too slow for its clients if a larger share of its requests times out.
  static constexpr double kMaxTimeoutShare = 0.9;
  /// Mean request rate over the run, per second. For closed-loop clients it is capped at the max
  /// throughput.
  double rate{};
  double events_of_request{};    ///< simulator events per request
  PerResource<NodeWork> work{};  ///< time per request of each instance; empty for quotas and space
  /// Per operation: the share of requests that timed out even without queueing.
  std::vector<double> too_late{};
  double build_s{};            ///< host CPU seconds to build the cluster
  double each_event_s{};       ///< host CPU seconds per simulated event
  double full_queue_s{};       ///< time that an average node needs to work off a full queue
  bool load_aware_routing{};   ///< whether replica selection avoids loaded nodes
  double slowest_latency_s{};  ///< mean latency of the slowest operation, without queueing
  std::shared_ptr<const RequestDemand> demand{};  ///< internal; null without requests
  /// Whether only load-aware routing keeps the most loaded node below saturation.
  bool avoids_saturated_node{};

  const NodeWork& cpu() const { return work[ResourceKind::cpu]; }
  /// The request rate that saturates the first instance of a kind. Infinite without measurements.
  double limit_of(ResourceKind kind) const { return work[kind].max_throughput(); }
  /// The lowest of these, except that of the log consumers, since requests do not wait for them.
  double max_throughput() const;
  /// Offered utilization: the mean over the nodes' CPUs, and that of the most loaded resource.
  /// Above 1 under overload.
  double mean_utilization() const { return rate * cpu().mean_busy_ns_per_request() * 1e-9; }
  double max_utilization() const { return rate / max_throughput(); }
};

/// Runs a pilot on the first requests of `workload`, which it consumes. It stops when the max
/// utilization is known to 3%, or after about 0.2 s of CPU time. A caller that only needs to know
/// whether the full run exceeds `event_threshold` events gets an early result once the run is
/// clearly below that.
Pilot run_pilot(const Scenario& scenario, Workload& workload, double event_threshold = 0);

/// What the caller of a pilot run needs to know.
enum class PilotGoal : std::uint8_t {
  predict_load,       ///< the utilization of each resource, to about 3%
  detect_saturation,  ///< only whether anything saturates; the max utilization may be too high
  estimate_cost       ///< only the events and the CPU time per request
};
Pilot run_pilot(const Scenario& scenario, Workload& workload, PilotGoal goal);

/// Mean latency of each operation without queueing or client timeouts, in seconds; 0 for an
/// operation without finished requests.
std::vector<double> unloaded_mean_latencies_s(const Scenario& scenario);

}  // namespace shardsim
