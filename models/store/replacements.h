#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "models/store/store_config.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/process.h"

namespace shardsim {

/// Decides when a table gives up a silent node, so that others make its copies again. The node is
/// only a member without data from then on. When it is heard again, it joins like a new one.
///
/// No node is given up as long as fewer nodes will be left than a record has copies.
class Replacements {
 public:
  struct Table {
    std::function<void(std::span<const NodeId>)> replace;  ///< called for nodes that are given up
    std::function<void(NodeId)> take_back;  ///< called for such a node when it is heard again
    std::function<bool(NodeId)> leaves;     ///< whether a node is about to leave the cluster
  };
  Replacements(Cluster& cluster, const StoreConfig& config, Table table);
  Replacements(const Replacements&) = delete;
  Replacements& operator=(const Replacements&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  /// Begins to watch the nodes, if the config replaces any.
  void start();
  /// Whether the node is given up and still silent.
  bool given_up(NodeId node) const {
    return node.index() < nodes_.size() && nodes_[node.index()].given_up;
  }
  /// The table calls this when all moves have ended, with the nodes that now have its data.
  void moved(const Membership& now);
  std::optional<ReplacementReport> report() const;

 private:
  struct Absence {
    Time since{kNever};  ///< since when copies of the node are missing; kNever if none are
    bool given_up{};
  };
  void on_silence_change(NodeId node);
  Process await_replacement(NodeId node, Time silent_since);
  bool silent(NodeId node) const { return cluster_.condition(node).silent(); }
  /// Gives up all nodes whose time is over, if enough others are left.
  void replace_overdue_nodes();
  void end_absence(Absence& absence);

  Cluster& cluster_;
  const StoreConfig& config_;
  Table table_;
  std::vector<Absence> nodes_;
  std::uint32_t absent_{};  ///< nodes whose copies are missing
  Time at_risk_since_{};    ///< since when there is such a node
  ReplacementReport report_{};
};

}  // namespace shardsim
