#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "models/store/config/rebalance_config.h"
#include "sim/cluster/cluster.h"
#include "sim/engine/permits.h"
#include "sim/engine/process.h"

namespace shardsim {

/// The mean times of a sender's chunks, if they wait for nothing but each other.
struct ChunkTimes {
  double interval_s{};  ///< between two of them
  double latency_s{};   ///< from reading one to applying it
};

/// The state of each node that the migrations and rebuilds of all tables share: its throttles, its
/// concurrent chunk jobs, and whether it still has its data.
class NodeStreams {
 public:
  struct State {
    bool is_dead{};     ///< declared dead; see Replacements
    bool lacks_data{};  ///< has lost its disk, and is not rebuilt yet
    Time disk_lost_at{};
    /// Identifies the node's current rebuild. Flows of a rebuild with another number are canceled.
    std::uint32_t rebuild_number{};
    std::size_t open_rebuild_flows{};  ///< unfinished flows of that rebuild, in all tables
    Time next_send{};                  ///< earliest start of the next chunk that it sends
    Time next_receive{};               ///< earliest start of the next chunk that it receives
    Bytes sent{};                      ///< all chunks since the start of the run
    Bytes received{};
    Bytes processed{};    ///< by its chunk jobs since the start of the run
    Duration job_time{};  ///< of those jobs, with their waits for a core and the disk
  };

  /// The measured time that a node's chunk jobs take per byte while they use all cores. Includes
  /// their waits behind requests.
  struct JobCost {
    double s_per_byte{};  ///< 0 before the first job
    double disk_share{};
  };

  /// `on_rebuilt` is called when the last flow of a node's rebuild has finished.
  NodeStreams(Cluster& cluster, const RebalanceConfig& config,
              std::function<void(NodeId)> on_rebuilt = {})
      : cluster_(cluster), config_(config), on_rebuilt_(std::move(on_rebuilt)) {}
  Simulation& simulation() { return cluster_.simulation(); }
  const RebalanceConfig& config() const { return config_; }
  const Cluster& cluster() const { return cluster_; }

  /// The reference is valid until another node is accessed for the first time.
  State& operator[](NodeId node) {
    if (node.index() >= nodes_.size()) nodes_.resize(node.index() + 1);
    return nodes_[node.index()];
  }
  bool is_dead(NodeId node) const {
    return node.index() < nodes_.size() && nodes_[node.index()].is_dead;
  }
  bool lacks_data(NodeId node) const {
    return node.index() < nodes_.size() && nodes_[node.index()].lacks_data;
  }
  bool is_up(NodeId node) const { return cluster_[node].is_up() && !is_dead(node); }
  /// Whether the failure detector has noticed that the node is unresponsive.
  bool is_marked_down(NodeId node) const {
    return !cluster_.is_believed_up(node) && cluster_.condition(node).is_unresponsive();
  }
  /// Whether the node receives no writes now.
  bool misses_writes(NodeId node) const {
    return is_dead(node) || cluster_.condition(node).is_unresponsive();
  }
  /// Whether a network partition has blocked this direction for the failure detection time.
  bool is_partitioned(NodeId from, NodeId to) const;
  bool is_ready_to_send(NodeId node) const {
    return has_data(node) && is_up(node) && !is_marked_down(node);
  }
  /// Whether the node's replicas exist, even if it is down now.
  bool has_data(NodeId node) const { return !is_dead(node) && !lacks_data(node); }

  /// Waits until the throttles of both nodes allow a chunk of `size`. The sender's next chunk can
  /// start `interval` after this one.
  Task<char> wait_for_throttles(NodeId sender, NodeId destination, Bytes size, Duration interval);
  /// Runs the job that reads or applies a chunk on `node`, and adds its CPU time to `work`. Returns
  /// false if the job was not served. At most one chunk per core is in the node's queue or in
  /// service, so that requests do not queue behind chunks.
  Task<bool> run_chunk_job(NodeId node, Duration cpu_time, Bytes size, Duration* work,
                           bool stores_chunk = false);
  /// The slowest of `throttled_interval`, the receive throttle, both nodes' CPUs, the network and
  /// the chunks in flight.
  ChunkTimes chunk_times(NodeId sender, NodeId destination, Bytes size,
                         Duration throttled_interval) const;
  JobCost measured_job_cost(NodeId node) const;
  void finish_rebuild_flow(NodeId node) {
    if (--(*this)[node].open_rebuild_flows == 0) on_rebuilt_(node);
  }

 private:
  std::uint32_t max_chunk_jobs(NodeId node) const;

  Cluster& cluster_;
  const RebalanceConfig& config_;
  std::function<void(NodeId)> on_rebuilt_;
  std::vector<State> nodes_;
  std::map<NodeId, Permits> chunk_slots_;
};

}  // namespace shardsim
