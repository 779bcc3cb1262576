#pragma once

#include <functional>
#include <memory>
#include <optional>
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
#include "sim/cluster/work_counters.h"

namespace shardsim {

/// The failure detector: computes when an unresponsive node is marked down. Heartbeats are not
/// simulated; the detection time is calculated when the node stops responding.
///
/// With `timeout`, detection comes the configured time after the node stops responding.
///
/// With `phi_accrual`, detection comes when phi reaches the threshold. In Cassandra's formula,
/// phi(t) = -log10 P(heartbeat gap > t) with exponential gaps, so phi(t) = t / (mean × ln 10), and
/// phi = 8 is reached 18.4 mean gaps after the last heartbeat. The mean gap is interval / (1 -
/// loss), using the network's baseline loss. Temporary loss is ignored because the sampling window
/// is long, and jitter because it shifts gaps both ways by far less than an interval. Heartbeat
/// latency is ignored.
///
/// With either detector, a node is marked up as soon as it responds again. A slow node still sends
/// heartbeats, so it is never suspected. There are no false positives: at loss rate p, 18
/// consecutive heartbeats would have to be lost, with probability p^18.
class FailureDetector {
 public:
  explicit FailureDetector(const ClusterConfig& config);

  /// When a node is marked down if it stays unresponsive from `unresponsive_since` on.
  Time time_when_marked_down(NodeId node, Time unresponsive_since) const;

 private:
  Time last_heartbeat(NodeId node, Time before) const;

  DetectorKind kind_;
  Duration heartbeat_;
  Duration detection_delay_;  ///< time to mark a node down, from its last heartbeat or failure
};

class CacheMachines;
class Routers;
class RowLocks;
class WaitLog;
struct StorageShared;

/// Failure detection statistics.
struct DetectionTally {
  std::uint64_t suspected{};  ///< unresponsive nodes that were marked down
  Duration taken{};           ///< total time from failure to detection over these nodes
};

/// The simulated cluster on which every system runs. Nodes (node.h) are multi-core queueing
/// stations with optional storage, laid out in regions, zones and racks (topology.h) and connected
/// by a network with latency, bandwidth and loss (network.h). The cluster applies injected faults
/// to them and tracks which nodes the failure detector has marked down. It holds no data: placement
/// and replication belong to the System (system.h) that clients (clients.h) send their requests to.
class Cluster {
 public:
  /// Throws UsageError if a topology link names an unknown region, zone or rack. The seed
  /// determines the nodes' random pauses.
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
  /// Since the end of the warm-up.
  WorkCounters& work() { return work_; }
  const WorkCounters& work() const { return work_; }
  void count_requests_of(std::size_t operations) { by_operation_.start(operations, size()); }
  const RequestsByOperation& requests_by_operation() const { return by_operation_; }
  /// Counts a replica request that has arrived at a node.
  void count_request(NodeId node, WorkOrigin origin) {
    nodes_[node.index()]->count_request();
    by_operation_.count(origin, node);
  }
  std::size_t size() const { return nodes_.size(); }
  /// A node, router or cache. size() counts only the nodes.
  Node& operator[](NodeId id) { return machine_with_id(nodes_, router_nodes_, cache_nodes_, id); }
  const Node& operator[](NodeId id) const {
    return machine_with_id(nodes_, router_nodes_, cache_nodes_, id);
  }
  /// The router tier; null if there is none.
  Routers* routers() { return routers_.get(); }
  const Routers* routers() const { return routers_.get(); }
  /// Adds the cache tier. Call it at most once, before the run starts.
  CacheMachines& add_caches(std::uint32_t cache_count, std::uint32_t cores_per_cache);
  /// The cache tier; null if there is none.
  CacheMachines* caches() const { return caches_.get(); }
  /// The reads of all front caches that the timeline has yet to record.
  CacheReads& unrecorded_cache_reads() { return unrecorded_cache_reads_; }
  /// Empties the free caches and those on coordinators, which watch the count.
  void flush_caches_without_machines() {
    cache_flushes_ = {cache_flushes_.count + 1, simulation_.now()};
  }
  struct CacheFlushes {
    std::uint32_t count{};
    Time last{};
  };
  const CacheFlushes& cache_flushes() const { return cache_flushes_; }

  /// Adds a node to the cluster with the next unused NodeId. Unless the config lists its rack, it
  /// takes that of the ID which is lower by `vacated`, the number of newest nodes that have left.
  NodeId add_node(std::uint32_t vacated = 0);
  /// Removes a node from the members, after it has handed over its data.
  void mark_node_left(NodeId node);
  /// The node's counters up to now, or up to when it left.
  NodeCounters counters_as_member(NodeId node) const;
  /// When the node left the cluster; kNever while it is a member.
  Time time_when_node_left(NodeId node) const { return left_at_[node.index()]; }
  /// Begins or ends a node fault. Faults may overlap: a node is up once all its crashes and pauses
  /// have ended, and the largest active slowdown factor applies.
  void begin_fault(NodeId node, NodeFault fault_kind, FaultId cause, double slowdown_factor = 1);
  void end_fault(NodeId node, FaultId cause);
  /// Ends all faults of the node.
  void restore(NodeId node);
  /// Crashes a node until restore().
  void crash(NodeId node) { begin_fault(node, NodeFault::crash, FaultId{kNoFault}); }
  const NodeCondition& condition(NodeId node) const { return node_faults_.condition(node); }
  const NodeFaults& node_faults() const { return node_faults_; }
  /// The number of nodes marked down so far and their total detection time.
  DetectionTally failure_detection_tally() const;

  /// Attaches the write-ahead log, cache and disk configured in /cluster/node, if any.
  void enable_storage_model(std::uint64_t seed);
  /// State shared by all nodes' storage; null if storage is not modeled.
  StorageShared* shared_storage_state() const { return storage_.get(); }

  /// The row locks of all tables; null unless /cluster/node/contention selects them.
  RowLocks* row_locks() const { return row_locks_.get(); }
  bool has_shard_per_core() const {
    return config_.node.contention.kind == Contention::shard_per_core;
  }
  /// The busy time of each of the node's cores since the end of the warm-up; empty without shard
  /// per core.
  std::vector<Duration> measured_core_busy_times(NodeId node) const;

  /// Enables tied requests: the node that starts one attempt of a hedged pair cancels the other.
  TiedRequests& enable_tied_requests(std::uint64_t seed);
  const TiedRequests* tied_requests() const { return ties_.get(); }
  WaitLog& waits() const { return *waits_; }
  /// Counts data that a migration or rebuild has applied, for the timeline.
  void count_moved_data(Bytes size) { moved_data_ += size; }
  /// Since the start of the run.
  Bytes moved_data() const { return moved_data_; }
  /// Enables request tracing: nodes and the network record their spans in `spans`.
  void enable_tracing(SpanLog& spans);

  /// Keeps a node marked down although it responds, or ends that. It gets no requests meanwhile.
  void set_out_of_service(NodeId id, bool is_out);
  bool is_out_of_service(NodeId id) const { return is_out_of_service_[id.index()] != 0; }

  /// Marks a node down at once, since it announces its stop. It finishes its requests until it
  /// crashes.
  void begin_planned_stop(NodeId id);
  void end_planned_stop(NodeId id);
  bool is_stopping(NodeId id) const { return silent_ > 0 && planned_stops_[id.index()].open > 0; }
  /// Whether the node has announced the end of this incarnation, or of a later one.
  bool has_announced_stop(NodeId id, std::uint32_t incarnation) const {
    return planned_stops_[id.index()].incarnation >= incarnation;
  }

  /// Whether no node is unresponsive, stopping or out of service and there is no network partition,
  /// so all are believed up.
  bool all_nodes_reachable() const { return silent_ == 0 && !network_.has_partition(); }

  /// Whether the cluster believes a node to be up. False once the failure detector has noticed that
  /// the node is crashed, paused or isolated; see FailureDetector.
  bool is_believed_up(NodeId id) const {
    if (all_nodes_reachable()) [[likely]]
      return true;
    if (is_out_of_service(id) || is_stopping(id)) return false;
    if (nodes_[id.index()]->is_up() && !network_.has_partition()) [[likely]]
      return true;
    return simulation_.now() < suspected_from_[id.index()];
  }
  /// Whether one node, or the clients of a zone, believe a node to be up. An observer also marks a
  /// node down when a network partition has blocked its heartbeats for the detection time.
  bool is_believed_up(NodeId observer, NodeId id) const {
    if (!network_.has_partition()) [[likely]]
      return is_believed_up(id);
    if (observer == id) return nodes_[id.index()]->is_up();
    return is_believed_up(id) && receives_heartbeats(NetworkEndpoint{(*this)[observer]}, id);
  }
  bool is_believed_up(ZoneId observer, NodeId id) const {
    return is_believed_up(id) &&
           (!network_.has_partition() || receives_heartbeats(NetworkEndpoint{observer}, id));
  }

  /// Registers `f(node)` to be called whenever a node becomes unresponsive or responsive again.
  void on_liveness_change(std::function<void(NodeId)> callback) {
    liveness_callbacks_.push_back(std::move(callback));
  }

  const FailureDetector& failure_detector() const { return detector_; }
  /// When the node last became unresponsive; the start of the run if it never did.
  Time down_since(NodeId node) const { return silent_since_[node.index()]; }
  /// When the node last became responsive again; the start of the run if it never did.
  Time up_since(NodeId node) const { return responsive_since_[node.index()]; }

  /// The node's weight, rack and zone, as placement input.
  Member placement_member(NodeId id) const;
  std::uint32_t core_count(NodeId id) const { return nodes_[id.index()]->setup().servers; }

  /// Multiplies all CPU times of the nodes, present and future, and of the routers. Call it once,
  /// before the run starts.
  void scale_cpu_times(double factor);
  double cpu_time_factor() const { return cpu_time_factor_; }

 private:
  static constexpr std::uint32_t kNoFault = 0xffffffffu;
  Node::Setup node_setup(NodeId id, std::size_t position_in_node_classes) const;
  void attach_storage(Node& node);
  /// Updates a node's state after its set of active faults has changed from `previous_condition`.
  void apply_fault_changes(NodeId node, const NodeCondition& previous_condition);
  void record_liveness_change(NodeId node, bool is_unresponsive);
  bool receives_heartbeats(const NetworkEndpoint& observer, NodeId id) const;
  Simulation& simulation_;
  const ClusterConfig& config_;
  RandomStream pause_random_;
  RunCounters counters_;
  WorkCounters work_;
  RequestsByOperation by_operation_;
  Topology topology_;
  Nodes nodes_;
  NodeFaults node_faults_;
  FailureDetector detector_;
  std::uint32_t silent_{};  ///< unresponsive nodes, plus those stopping or out of service
  struct PlannedStops {
    std::uint32_t open{};
    std::optional<std::uint32_t> incarnation{};  ///< at the last announcement
  };
  std::vector<PlannedStops> planned_stops_;
  std::vector<char> is_out_of_service_;
  std::vector<Time> silent_since_;
  std::vector<Time> responsive_since_;
  std::vector<Time> suspected_from_;  ///< by node: when it is marked down; kNever while responsive
  DetectionTally detection_;
  std::vector<Time> left_at_;
  std::vector<NodeCounters> counters_when_left_;
  std::vector<std::function<void(NodeId)>> liveness_callbacks_;
  Network network_;
  std::unique_ptr<TiedRequests> ties_;
  std::unique_ptr<StorageShared> storage_;
  SpanLog* spans_{};
  double cpu_time_factor_{1};
  std::unique_ptr<WaitLog> waits_;
  std::unique_ptr<RowLocks> row_locks_;
  std::unique_ptr<Routers> routers_;
  const Nodes* router_nodes_{};
  std::vector<std::vector<Duration>> core_busy_at_warmup_;  ///< by node and core
  Bytes moved_data_{};
  std::unique_ptr<CacheMachines> caches_;
  const Nodes* cache_nodes_{};
  CacheReads unrecorded_cache_reads_{};
  CacheFlushes cache_flushes_{};
};

}  // namespace shardsim
