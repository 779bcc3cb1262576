#include "models/rebalancing/repair.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "models/placement/spread.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

class ReplicaRepairPlanner {
 public:
  ReplicaRepairPlanner(std::vector<PlannedPartition>& partitions,
                       std::span<const PlannedNode> nodes, std::size_t replicas, Spread spread)
      : partitions_(partitions),
        nodes_(nodes),
        replicas_(replicas),
        spread_(spread),
        load_(nodes.size(), 0) {
    for (const PlannedPartition& p : partitions) average_ += p.load;
    average_ = average_ > 0 ? average_ / static_cast<double>(partitions.size()) : 1;
    for (const PlannedPartition& p : partitions) {
      for (const NodeId node : p.replicas) {
        if (const PlannedNode* at = find_node(node); at != nullptr)
          load_of_node(*at) += replica_weight(p);
      }
    }
  }

  std::vector<PlannedMove> plan_moves() {
    for (PlannedPartition& p : partitions_) {
      const std::size_t wanted =
          std::min(replicas_ == kKeepReplicaCounts ? p.replicas.size() : replicas_, nodes_.size());
      replace_departed_replicas(p, wanted);
      while (p.replicas.size() < wanted) {
        const PlannedNode& to = pick_target_node(p.replicas);
        record_move(p, p.replicas[0], to, "a copy is missing");
        p.replicas.push_back(to.member.node);
      }
      spread_across_domains(p);
    }
    return std::move(moves_);
  }

 private:
  const PlannedNode* find_node(NodeId node) const {
    const auto at = std::ranges::lower_bound(nodes_, node, {},
                                             [](const PlannedNode& n) { return n.member.node; });
    return at != nodes_.end() && at->member.node == node ? &*at : nullptr;
  }
  double& load_of_node(const PlannedNode& node) {
    return load_[static_cast<std::size_t>(&node - nodes_.data())];
  }

  // A replica's weight is its load plus the average load, so that idle partitions do not all go to
  // the same node.
  double replica_weight(const PlannedPartition& partition) const {
    return partition.load + average_;
  }

  void replace_departed_replicas(PlannedPartition& partition, std::size_t wanted) {
    ReplicaSet kept;  // replicas that stay, or that have a new node already
    for (const NodeId node : partition.replicas) {
      if (find_node(node) != nullptr) kept.push_back(node);
    }
    ReplicaSet placed;
    for (const NodeId node : partition.replicas) {
      if (placed.size() == wanted) break;
      if (find_node(node) != nullptr) {
        placed.push_back(node);
      } else if (kept.size() < wanted) {
        const PlannedNode& to = pick_target_node(kept);
        record_move(partition, node, to, "its node leaves");
        kept.push_back(to.member.node);
        placed.push_back(to.member.node);
      }
    }
    partition.replicas = placed;
  }

  /// Moves replicas that share a rack or zone to a domain with fewer replicas, if there is one.
  void spread_across_domains(PlannedPartition& partition) {
    for (std::size_t i = partition.replicas.size(); i-- > 0;) {
      const NodeId node = partition.replicas[i];
      ReplicaSet others;
      for (const NodeId other : partition.replicas) {
        if (other != node) others.push_back(other);
      }
      const std::size_t colocated = closeness_to_replicas(find_node(node)->member, others);
      if (colocated == 0) continue;
      const PlannedNode& to = pick_target_node(others);
      if (closeness_to_replicas(to.member, others) >= colocated) continue;
      load_of_node(*find_node(node)) -= replica_weight(partition);
      record_move(partition, node, to, "another copy is as near");
      partition.replicas[i] = to.member.node;
    }
  }

  std::size_t closeness_to_replicas(const Member& candidate,
                                    const ReplicaSet& other_replicas) const {
    std::size_t n = 0;
    for (const NodeId other : other_replicas) {
      const PlannedNode* o = find_node(other);
      if (o != nullptr) n += closeness_of(o->member, candidate, spread_);
    }
    return n;
  }

  const PlannedNode& pick_target_node(const ReplicaSet& other_replicas) {
    const PlannedNode* best = nullptr;
    std::tuple<bool, std::size_t, double> min_cost;
    for (const PlannedNode& n : nodes_) {
      if (other_replicas.contains(n.member.node)) continue;
      const std::tuple<bool, std::size_t, double> cost{
          !n.up, closeness_to_replicas(n.member, other_replicas), load_of_node(n) / n.capacity};
      if (best != nullptr && cost >= min_cost) continue;
      best = &n;
      min_cost = cost;
    }
    SHARDSIM_CHECK(best != nullptr, "some node has no replica of the partition");
    return *best;
  }

  void record_move(const PlannedPartition& partition, NodeId from, const PlannedNode& to,
                   const char* cause) {
    load_of_node(to) += replica_weight(partition);
    PlannedMove& move = moves_.emplace_back();
    move = {.partition = partition.id, .from = from, .to = to.member.node, .load = partition.load};
    move.reason = fmt::format(
        "partition {} of node {}: {}; node {} is the least loaded that spreads its copies best",
        partition.id.value, from.value, cause, to.member.node.value);
    move.refused =
        fmt::format("{} of {} nodes have a copy", partition.replicas.size(), nodes_.size());
  }

  std::vector<PlannedPartition>& partitions_;
  std::span<const PlannedNode> nodes_;
  std::size_t replicas_;
  Spread spread_;
  double average_{};          ///< the mean load of a replica
  std::vector<double> load_;  ///< total replica weight on each node
  std::vector<PlannedMove> moves_;
};

}  // namespace

std::vector<PlannedMove> repair(std::vector<PlannedPartition>& partitions,
                                std::span<const PlannedNode> nodes, std::size_t replicas,
                                Spread spread) {
  return ReplicaRepairPlanner{partitions, nodes, replicas, spread}.plan_moves();
}

}  // namespace shardsim
