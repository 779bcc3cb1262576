// Checks of the `store` section against the cluster, once both have been read.
#include <fmt/format.h>

#include "models/placement/dedicated_replica_sets.h"
#include "models/store/config/store_config.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {

/// Errors for a cluster that does not consist of whole replica sets of `size` nodes.
std::vector<std::string> replica_set_errors(const ClusterConfig& cluster, std::uint32_t size) {
  std::vector<std::string> errors;
  if (cluster.nodes % size != 0) {
    errors.push_back(fmt::format(
        "/cluster/nodes: each shard is a replica set of {} nodes (/store/replication/replicas), "
        "and {} is no multiple of that; use {} nodes, or give the number of shards as "
        "/cluster/shards",
        size, cluster.nodes, (cluster.nodes / size + 1) * size));
  }
  if (size > 1 && cluster.autoscaling.on) {
    errors.emplace_back(
        "/cluster/autoscaling: it adds single nodes, but each shard is a replica set on its own "
        "nodes; remove it, or set /store/replication/replica_sets to \"any\"");
  }
  return errors;
}

/// The initial members, with only their weights set.
Membership initial_member_weights(const ClusterConfig& cluster) {
  Membership m;
  for (std::uint32_t i = 0; i < cluster.nodes; ++i) {
    const double weight = cluster.class_of_node(i).weight.value_or(cluster.node.weight);
    m.members.push_back({.node = NodeId{i}, .weight = weight});
  }
  return m;
}

}  // namespace

std::vector<std::string> StoreConfig::validation_errors(const ClusterConfig& cluster) const {
  std::vector<std::string> problems = replica_set_errors(cluster, replication.nodes_per_shard());
  if (!problems.empty()) return problems;
  PlacementInput input;
  input.membership = initial_member_weights(cluster);
  input.replicas = replication.replicas;
  if (replication.nodes_per_shard() > 1) input = primaries_of_replica_sets(input);
  if (const auto text = placement_->objection(input)) {
    problems.push_back("/store/placement: " + *text);
  }
  const auto quorum = [&](std::string_view name, std::uint32_t need) {
    if (need <= cluster.nodes || !replication.is_leaderless()) return;
    problems.push_back(fmt::format(
        "/store/replication/{}: {} replicas can't answer in a cluster of {} "
        "{} (/cluster/nodes); at most {}",
        name, need, cluster.nodes, cluster.nodes == 1 ? "node" : "nodes", cluster.nodes));
  };
  if (replication.read_level == QuorumLevel::count &&
      replication.read_quorum <= replication.replicas)
    quorum("read_quorum", replication.read_quorum);
  if (replication.write_level == QuorumLevel::count &&
      replication.write_quorum <= replication.replicas) {
    quorum("write_quorum", replication.write_quorum);
  }
  if (cluster.autoscaling.on && cluster.autoscaling.min_nodes < replication.replicas) {
    problems.push_back(
        fmt::format("/cluster/autoscaling/min_nodes: {} nodes can't hold {} replicas of each "
                    "record (/store/replication/replicas); at least {}",
                    cluster.autoscaling.min_nodes, replication.replicas, replication.replicas));
  }
  if (const std::shared_ptr<const ShardList> list = initial_shard_list()) {
    if (cluster.nodes < list->nodes.size()) {
      problems.push_back(fmt::format(
          "/store/shards/file: there are shards on {} nodes, from {} to {}, and the cluster has {} "
          "(/cluster/nodes); at least {}",
          list->nodes.size(), list->nodes.front(), list->nodes.back(), cluster.nodes,
          list->nodes.size()));
    }
    if (replication.replicas != list->copies) {
      problems.push_back(
          fmt::format("/store/replication/replicas: most shards have {} in the file "
                      "(/store/shards), not {}; {}",
                      list->copies == 1 ? "1 replica" : fmt::format("{} replicas", list->copies),
                      replication.replicas, list->copies));
    }
  }
  if (const std::optional<Duration>& after = rebalance.replace_after) {
    if (replication.replicas == 1) {
      problems.push_back(
          "/store/rebalance/replace_after: the replication factor is 1, so a lost replica can't be "
          "rebuilt (/store/replication/replicas); at least 2");
    } else if (cluster.nodes <= replication.replicas) {
      problems.push_back(fmt::format(
          "/store/rebalance/replace_after: {} {} a replica of every record, so no spare node can "
          "replace one (/cluster/nodes); at least {}",
          cluster.nodes, cluster.nodes == 1 ? "node has" : "nodes have", replication.replicas + 1));
    }
    if (cluster.detector == DetectorKind::timeout && *after < cluster.failure_detection) {
      problems.push_back(
          fmt::format("/store/rebalance/replace_after: after {} an unresponsive node is not yet "
                      "marked down (/cluster/failure_detection); at least {}",
                      text_of(*after), text_of(cluster.failure_detection)));
    }
  }
  if (replication.repair.hinted_handoff && replication.repair.sloppy_quorum &&
      cluster.nodes <= replication.replicas) {
    problems.push_back(fmt::format(
        "/store/replication/hinted_handoff: {} nodes are all replicas of every key, and none is "
        "left to keep hints (/cluster/nodes); at least {}",
        cluster.nodes, replication.replicas + 1));
  }
  return problems;
}

}  // namespace shardsim
