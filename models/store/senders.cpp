#include "models/store/senders.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "models/placement/movement.h"

namespace shardsim {

namespace {

struct SenderPart {
  NodeId source{};
  NodeId destination{};
  NodeId sender{};
  double amount{};
  ReplicaSet holders{};
};

/// Reassigns the streaming of a key range to the least loaded live replica, if that replica then
/// still sends less than the current sender does now.
bool reassign_to_least_loaded_sender(SenderPart& part, std::vector<double>& send_volume_by_node,
                                     const std::function<bool(NodeId)>& is_up) {
  NodeId idlest = part.sender;
  for (const NodeId node : part.holders) {
    if (send_volume_by_node[node.index()] < send_volume_by_node[idlest.index()] && is_up(node))
      idlest = node;
  }
  if (send_volume_by_node[idlest.index()] + part.amount >= send_volume_by_node[part.sender.index()])
    return false;
  send_volume_by_node[part.sender.index()] -= part.amount;
  send_volume_by_node[idlest.index()] += part.amount;
  part.sender = idlest;
  return true;
}

/// Reassigns a key range whose source node is dead to the replica with the least to send,
/// preferring live ones.
void replace_dead_migration_sender(SenderPart& part, std::vector<double>& send_volume_by_node,
                                   const std::function<bool(NodeId)>& is_up,
                                   const std::function<bool(NodeId)>& is_declared_dead) {
  const NodeId source = part.sender;
  for (const NodeId node : part.holders) {
    if (is_declared_dead(node)) continue;
    const auto rank = [&](NodeId n) {
      return std::pair{!is_up(n), send_volume_by_node[n.index()]};
    };
    if (part.sender == source || rank(node) < rank(part.sender)) part.sender = node;
  }
  send_volume_by_node[source.index()] -= part.amount;
  send_volume_by_node[part.sender.index()] += part.amount;
}

}  // namespace

std::vector<SenderShare> choose_senders(const Placement& before, const Placement& after,
                                        std::span<const Key> keys,
                                        const std::function<bool(NodeId)>& is_up,
                                        const std::function<bool(NodeId)>& is_declared_dead) {
  std::vector<SenderPart> parts;
  std::vector<double> to_send;
  for_each_moved_key_range(before, after, keys, [&](const MovedPart& p) {
    for (const ReplicaMove& m : pair_replicas(p.before, p.after)) {
      parts.push_back({m.from, m.to, m.from, static_cast<double>(p.amount), p.before});
      for (const NodeId node : p.before) {
        if (node.index() >= to_send.size()) to_send.resize(node.index() + 1);
      }
      to_send[m.from.index()] += parts.back().amount;
    }
  });
  for (SenderPart& part : parts) {
    if (is_declared_dead(part.sender))
      replace_dead_migration_sender(part, to_send, is_up, is_declared_dead);
  }
  // Each reassignment narrows the gap between two senders' data volumes, so a few rounds suffice.
  constexpr int kMaxRounds = 16;
  bool changed = true;
  for (int round = 0; changed && round < kMaxRounds; ++round) {
    changed = false;
    for (SenderPart& part : parts)
      changed = reassign_to_least_loaded_sender(part, to_send, is_up) || changed;
  }

  std::ranges::stable_sort(parts, {}, [](const SenderPart& p) {
    return std::tuple{p.source, p.destination, p.sender};
  });
  std::vector<SenderShare> shares;
  for (std::size_t i = 0; i < parts.size();) {
    const std::size_t first = shares.size();
    const NodeId source = parts[i].source;
    const NodeId destination = parts[i].destination;
    double sum = 0;
    for (; i < parts.size() && parts[i].source == source && parts[i].destination == destination;
         ++i) {
      if (shares.size() == first || shares.back().sender != parts[i].sender) {
        shares.push_back({source, destination, parts[i].sender, 0, parts[i].holders});
      }
      shares.back().share += parts[i].amount;
      sum += parts[i].amount;
    }
    for (std::size_t s = first; s < shares.size(); ++s) shares[s].share /= sum;
  }
  return shares;
}

}  // namespace shardsim
