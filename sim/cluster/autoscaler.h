#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/incidents.h"
#include "sim/engine/process.h"

namespace shardsim {

/// What an autoscaler did in the whole run, and how far the number of nodes was from what it
/// wanted.
struct AutoscalingTally {
  std::uint32_t added{};
  std::uint32_t removed{};
  /// How often a decision to grow followed one to shrink, or the reverse.
  std::uint32_t reversals{};
  std::uint32_t most_nodes{};
  std::uint32_t nodes{};    ///< nodes at the end, without those that are leaving
  double missing_node_s{};  ///< node-seconds that the target asked for and the cluster lacked
  double idle_node_s{};     ///< node-seconds beyond what the target asked for
};

/// Keeps the utilisation of the nodes near a target, as Kubernetes' horizontal pod autoscaling does
/// (kubernetes.io/docs/concepts/workloads/autoscaling/horizontal-pod-autoscale/, "Algorithm
/// details" and "Stabilization window").
///
/// At the end of every window it computes how many nodes it wants: ceil(nodes × utilisation /
/// target), or as many as there are if that is within 10%. Missing nodes join at once, which takes
/// `boot`. Nodes leave, the youngest first, only down to the most that it wanted within
/// `cool_down`. Both move data. It can't see how large an overload is, since utilisation ends at 1,
/// so a step multiplies the cluster by 1 / target at most.
class Autoscaler {
 public:
  Autoscaler(Cluster& cluster, Incidents& incidents);
  Autoscaler(const Autoscaler&) = delete;
  Autoscaler& operator=(const Autoscaler&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Starts the autoscaler where the config has one.
  void start();
  const AutoscalingTally& tally() const { return tally_; }

 private:
  Process control_loop();
  Process boot(std::uint32_t nodes);
  void evaluate();
  /// Notes how many nodes are wanted now, and returns the most that were wanted within `cool_down`.
  std::uint32_t stabilized_node_count(std::uint32_t desired);
  /// Counts a decision to grow (1) or to shrink (-1).
  void record_direction(int direction);
  void remove(std::uint32_t nodes);
  /// The mean share of the members' servers that were busy since the last call.
  double measure_utilization();

  Cluster& cluster_;
  Incidents& incidents_;
  const AutoscalingConfig& config_;
  std::vector<NodeId> members_{};          ///< nodes that are not leaving
  std::vector<std::int64_t> busy_before_;  ///< busy time of each node at the last decision
  std::uint32_t booting_{};
  int direction_{};  ///< 1: the last decision was to grow; -1: to shrink
  struct Recommendation {
    Time at{};
    std::uint32_t nodes{};
  };
  std::vector<Recommendation>
      recommendations_{};  ///< what it wanted within cool_down, the oldest first
  AutoscalingTally tally_{};
};

}  // namespace shardsim
