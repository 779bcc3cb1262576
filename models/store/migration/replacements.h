#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "models/store/config/store_config.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Declares a node dead ("given up") after it has been unresponsive for `replace_after`, so that
/// its data is re-replicated on other nodes. The node then owns no data. If it recovers, it rejoins
/// like a new node.
///
/// No node is declared dead if fewer nodes than the replication factor would remain.
///
/// It also measures how long data is under-replicated: while a member is unresponsive, or has lost
/// its disk and is not rebuilt yet.
class Replacements {
 public:
  struct Table {
    std::function<void(std::span<const NodeId>)> replace;  ///< called for nodes declared dead
    std::function<void(NodeId)> take_back;                 ///< called when a dead node recovers
    std::function<bool(NodeId)> leaves;  ///< whether a node is about to leave the cluster
  };
  Replacements(Cluster& cluster, const StoreConfig& config, Table table);
  Replacements(const Replacements&) = delete;
  Replacements& operator=(const Replacements&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Starts monitoring the nodes. None is replaced unless `replace_after` is set.
  void start();
  /// Called with true when a node loses its disk, and with false when it is rebuilt.
  void set_disk_lost(NodeId node, bool is_lost);
  /// Whether the node is declared dead and has not recovered.
  bool is_declared_dead(NodeId node) const {
    return node.index() < nodes_.size() && nodes_[node.index()].given_up;
  }
  /// Called when a migration completes, with the nodes that now hold the data.
  void record_completed_migration(const Membership& new_membership);
  /// Empty unless `replace_after` is set or a disk was lost.
  std::optional<ReplacementReport> report() const;

 private:
  struct Absence {
    Time since{kNever};  ///< when the node's replicas became unavailable, or kNever
    bool given_up{};
    bool is_unresponsive{};
    bool lacks_data{};
  };
  void track_node_responsiveness(NodeId node);
  Process replace_node_when_overdue(NodeId node, Time silent_since);
  bool is_unresponsive(NodeId node) const { return cluster_.condition(node).is_unresponsive(); }
  /// Declares all overdue nodes dead, if enough other nodes remain.
  void replace_overdue_nodes();
  void mark_replicas_available(Absence& absence);

  Cluster& cluster_;
  const StoreConfig& config_;
  Table table_;
  std::vector<Absence> nodes_;
  std::uint32_t absent_{};  ///< nodes whose replicas are unavailable
  Time at_risk_since_{};    ///< start of the current under-replicated period
  bool has_lost_a_disk_{};
  ReplacementReport report_{};
};

}  // namespace shardsim
