#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/cluster/network_faults.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The kinds of faults that a node can have.
enum class NodeFault : std::uint8_t { crash, pause, slow, cut_off };
inline constexpr std::size_t kNodeFaults = 4;

/// All faults of a node at a moment.
struct NodeCondition {
  std::array<bool, kNodeFaults> has{};
  /// Service time multiplier: the largest factor of the node's active slowdowns.
  double slowness{1};
  bool operator[](NodeFault f) const { return has[static_cast<std::size_t>(f)]; }
  /// Whether the node sends no heartbeats.
  bool is_unresponsive() const {
    return (*this)[NodeFault::crash] || (*this)[NodeFault::pause] || (*this)[NodeFault::cut_off];
  }
};

class Network;

/// Crashes, pauses, slows, isolates or restores a machine whose faults have changed.
void apply_condition(Node& node, Network& network, const NodeCondition& before,
                     const NodeCondition& after);

/// How often a kind of fault occurred, and how long it lasted.
struct FaultTally {
  std::uint64_t begun{};
  /// How long the faults lasted, summed over nodes; faults of a node that overlap count once.
  Duration lasted{};
};

/// The faults of each node. Several faults of one kind may overlap; the node then has the fault
/// until all have ended.
class NodeFaults {
 public:
  void add_node() { nodes_.emplace_back(); }
  void begin_fault(NodeId node, NodeFault fault_kind, FaultId cause, double slowdown_factor,
                   Time now);
  void end_fault(NodeId node, FaultId cause, Time now);
  void end_all_faults(NodeId node, Time now);
  const NodeCondition& condition(NodeId node) const { return nodes_[node.index()].condition; }
  /// For each NodeFault, how often it occurred up to `now`, and how long it lasted.
  std::array<FaultTally, kNodeFaults> statistics_by_fault_kind(Time now) const;

 private:
  struct Fault {
    FaultId cause{};
    NodeFault what{};
    double factor{};
  };
  struct State {
    std::vector<Fault> faults{};
    NodeCondition condition{};
    Time since{};  ///< when `condition` was last updated
  };
  void update_condition(State& state, Time now);
  static void accrue_fault_time(const State& state, Time now,
                                std::array<FaultTally, kNodeFaults>& tallies);

  std::vector<State> nodes_;
  std::array<FaultTally, kNodeFaults> tallies_{};
};

}  // namespace shardsim
