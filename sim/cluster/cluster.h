#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/network.h"
#include "sim/cluster/node.h"
#include "sim/cluster/node_faults.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/ties.h"
#include "sim/cluster/topology.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Says how long it takes until others take a silent node for dead. Heartbeats are not simulated:
/// the time of detection is computed when a node falls silent.
///
/// With `timeout`, it is the configured time after the silence began.
///
/// With `phi_accrual`, it is when phi reaches the threshold. By Cassandra's formula, phi(t) =
/// -log10 P(a gap between heartbeats is longer than t), where it takes gaps for exponential.
/// Therefore phi(t) = t / (mean × ln 10), so phi = 8 is 18.4 mean gaps after the last heartbeat.
/// The mean gap is interval / (1 - loss), with the loss that the network always has. Temporary
/// losses don't change it, since the window of gaps is long, and jitter does not either, since it
/// shifts gaps both ways by far less than an interval. The latency of heartbeats is left out.
///
/// With both, others believe a node to be up as soon as they hear of it again. A slow node sends
/// heartbeats as always, so it is never suspected. No node is suspected wrongly: with a loss of p,
/// 18 heartbeats in a row would have to be lost, which has the probability p^18.
class Detector {
 public:
  explicit Detector(const ClusterConfig& config);

  /// When a node will be taken for dead if it has been silent since `since`, and stays silent.
  Time suspicion_time(NodeId node, Time since) const;

  // Compatibility aliases.
  Time suspects(NodeId node, Time since) const { return suspicion_time(node, since); }

 private:
  Time last_heartbeat(NodeId node, Time before) const;

  DetectorKind kind_;
  Duration heartbeat_;
  Duration detection_delay_;  ///< the time from the last heartbeat, or from the silence, to the
                              ///< detection
};

struct StorageShared;

/// How long it took to detect silent nodes.
struct DetectionTally {
  std::uint64_t suspected{};  ///< silent nodes that were taken for dead
  Duration taken{};  ///< time from the silence of a node to its detection, summed over these nodes
};

/// The nodes, their places in the topology, and the network between them.
class Cluster {
 public:
  /// Throws UsageError if the topology names a place that does not exist. The seed decides when
  /// nodes pause.
  Cluster(Simulation& simulation, const ClusterConfig& config, std::uint64_t seed = 0);
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  ~Cluster();

  Simulation& simulation() { return simulation_; }
  const ClusterConfig& config() const { return config_; }
  const Topology& topology() const { return topology_; }
  Network& network() { return network_; }
  const Network& network() const { return network_; }
  RunCounters& counters() { return counters_; }
  std::size_t size() const { return nodes_.size(); }
  Node& operator[](NodeId id) { return *nodes_[id.index()]; }
  const Node& operator[](NodeId id) const { return *nodes_[id.index()]; }

  /// Adds a node; its number follows the last one.
  NodeId add_node();
  /// Removes a node from the members, after it has handed over its data.
  void leave(NodeId node) { left_at_[node.index()] = simulation_.now(); }
  /// When the node left; kNever while it is a member.
  Time left_at(NodeId node) const { return left_at_[node.index()]; }
  /// Begins or ends a fault of a node. Faults may overlap: a node is up when none of its crashes
  /// and pauses is left, and is slowed down by the worst factor that is left.
  void begin_fault(NodeId node, NodeFault what, FaultId cause, double factor = 1);
  void end_fault(NodeId node, FaultId cause);
  /// Ends all faults of the node.
  void restore(NodeId node);
  /// Crashes a node until restore().
  void crash(NodeId node) { begin_fault(node, NodeFault::crash, FaultId{kNoFault}); }
  const NodeCondition& condition(NodeId node) const { return node_faults_.condition(node); }
  const NodeFaults& node_faults() const { return node_faults_; }
  /// How many silent nodes were detected up to now, and how long that took.
  DetectionTally detection() const;

  /// Gives nodes what /cluster/node says of their log, memory and disk, if it says anything.
  void use_storage(std::uint64_t seed);
  /// What the storages of all nodes share; null where nodes have none.
  StorageShared* storage() const { return storage_.get(); }

  /// Lets nodes cancel tied attempts from now on.
  Ties& use_ties(std::uint64_t seed);
  const Ties* ties() const { return ties_.get(); }
  /// Lets nodes and network report traced requests to `spans` from now on.
  void trace(SpanLog& spans);

  /// Whether no node is silent or cut off. Then everybody believes all nodes to be up.
  bool all_reachable() const { return silent_ == 0 && !network_.cut(); }

  /// Whether the cluster believes a node to be up. That ends when the detector notices that the
  /// node is silent, which means down, paused or cut off; see Detector.
  bool believed_up(NodeId id) const {
    if (all_reachable()) [[likely]]
      return true;
    if (nodes_[id.index()]->up() && !network_.cut()) [[likely]]
      return true;
    return simulation_.now() < suspected_from_[id.index()];
  }
  /// Whether a single node, or the clients of a zone, believe a node to be up. They also take it
  /// for dead when a cut has kept its heartbeats from them for as long as detection takes.
  bool believed_up(NodeId by, NodeId id) const {
    if (!network_.cut()) [[likely]]
      return believed_up(id);
    if (by == id) return nodes_[id.index()]->up();
    return believed_up(id) && receives_heartbeats(NetworkEndpoint{*nodes_[by.index()]}, id);
  }
  bool believed_up(ZoneId by, NodeId id) const {
    return believed_up(id) && (!network_.cut() || receives_heartbeats(NetworkEndpoint{by}, id));
  }

  /// Calls `f(node)` from now on whenever a node falls silent, or is heard again.
  void on_liveness_change(std::function<void(NodeId)> f) {
    liveness_callbacks_.push_back(std::move(f));
  }

  /// When the node crashed last; the start of the run where it never did.
  Time down_since(NodeId node) const { return silent_since_[node.index()]; }

  /// What placements know of the node.
  Member member(NodeId id) const;
  std::uint32_t servers(NodeId id) const { return nodes_[id.index()]->setup().servers; }

  // Compatibility aliases.
  bool all_heard() const { return all_reachable(); }
  void watch_silence(std::function<void(NodeId)> f) { on_liveness_change(std::move(f)); }

 private:
  static constexpr std::uint32_t kNoFault = 0xffffffffu;
  Node::Setup setup_of(NodeId id, std::size_t class_position) const;
  void attach_storage(Node& node);
  /// Applies the faults of a node, which have changed from `before`.
  void apply_faults(NodeId node, const NodeCondition& before);
  void record_liveness_change(NodeId node, bool silent);
  bool receives_heartbeats(const NetworkEndpoint& by, NodeId id) const;
  Simulation& simulation_;
  const ClusterConfig& config_;
  RandomStream pause_random_;
  RunCounters counters_;
  Topology topology_;
  Nodes nodes_;
  NodeFaults node_faults_;
  Detector detector_;
  std::uint32_t silent_{};  ///< number of silent nodes
  std::vector<Time> silent_since_;
  std::vector<Time> suspected_from_;  ///< by node: when the others take it for dead; kNever while
                                      ///< it is not silent
  DetectionTally detection_;
  std::vector<Time> left_at_;
  std::vector<std::function<void(NodeId)>> liveness_callbacks_;
  Network network_;
  std::unique_ptr<Ties> ties_;
  std::unique_ptr<StorageShared> storage_;
  SpanLog* spans_{};
};

}  // namespace shardsim
