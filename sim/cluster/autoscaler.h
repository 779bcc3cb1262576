#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/incidents.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Autoscaler statistics for the whole run: scaling actions, and under- and overprovisioning.
struct AutoscalingTally {
  std::uint32_t added{};
  std::uint32_t removed{};
  /// How often a scale-up followed a scale-down, or the reverse.
  std::uint32_t reversals{};
  /// Peak number of nodes.
  std::uint32_t most_nodes{};
  std::uint32_t nodes{};    ///< live members at the last decision or join
  double missing_node_s{};  ///< node-seconds short of what the target utilization needed
  double idle_node_s{};     ///< node-seconds beyond what the target utilization needed
};

/// Keeps mean CPU utilization near a target, like the Kubernetes horizontal pod autoscaler
/// (kubernetes.io/docs/concepts/workloads/autoscaling/horizontal-pod-autoscale/, "Algorithm
/// details" and "Stabilization window").
///
/// After each window the desired size is ceil(nodes × utilization / target), or the current size if
/// the unrounded value is within 10% of it. Scale-up starts immediately, and new nodes join after
/// `boot`. Scale-down removes the newest nodes, and only down to the largest desired size within
/// `cool_down`. Both trigger rebalancing. Utilization saturates at 1, so one step grows the cluster
/// by a factor of at most 1 / target. Nodes that are marked down count only toward `max_nodes`.
class Autoscaler {
 public:
  Autoscaler(Cluster& cluster, Incidents& incidents);
  Autoscaler(const Autoscaler&) = delete;
  Autoscaler& operator=(const Autoscaler&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Starts the control loop if autoscaling is enabled.
  void start();
  const AutoscalingTally& scaling_statistics() const { return tally_; }

 private:
  Process run_autoscaling_loop();
  Process boot_nodes(std::uint32_t node_count);
  void make_scaling_decision();
  /// Records the desired node count and returns its maximum over the last `cool_down`.
  std::uint32_t apply_scale_down_cooldown(std::uint32_t desired_node_count);
  /// Records a scale-up (1) or scale-down (-1) decision and counts reversals.
  void record_scaling_direction(int direction);
  void remove_newest_nodes(std::uint32_t node_count);
  /// Mean CPU utilization of the live members since the last call.
  double measure_utilization();
  std::uint32_t live_member_count() const;

  Cluster& cluster_;
  Incidents& incidents_;
  const AutoscalingConfig& config_;
  std::vector<NodeId> members_{};          ///< cluster members, excluding decommissioning nodes
  std::vector<std::int64_t> busy_before_;  ///< busy time of each node at the last decision
  std::uint32_t booting_{};
  int direction_{};  ///< last scaling decision: 1 for scale-up, -1 for scale-down
  struct Recommendation {
    Time at{};
    std::uint32_t nodes{};
  };
  /// Desired node counts within cool_down, oldest first.
  std::vector<Recommendation> recommendations_{};
  AutoscalingTally tally_{};
};

}  // namespace shardsim
