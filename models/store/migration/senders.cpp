#include "models/store/migration/senders.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "models/placement/movement.h"
#include "models/store/migration/node_streams.h"

namespace shardsim {

namespace {

/// Reassigns the streaming of a key range to the least loaded live replica, if that replica then
/// still sends less than the current sender does now.
bool reassign_to_least_loaded_sender(SenderPart& part, std::vector<double>& send_volume_by_node,
                                     const NodeStreams& nodes) {
  NodeId idlest = part.sender;
  for (const NodeId node : part.holders) {
    if (send_volume_by_node[node.index()] < send_volume_by_node[idlest.index()] &&
        nodes.is_ready_to_send(node))
      idlest = node;
  }
  if (send_volume_by_node[idlest.index()] + part.amount >= send_volume_by_node[part.sender.index()])
    return false;
  send_volume_by_node[part.sender.index()] -= part.amount;
  send_volume_by_node[idlest.index()] += part.amount;
  part.sender = idlest;
  return true;
}

bool needs_other_sender(NodeId source, const NodeStreams& nodes) {
  return !nodes.has_data(source) || nodes.is_marked_down(source);
}

bool may_any_replica_send(const SenderPart& part, const NodeStreams& nodes) {
  if (part.source == part.destination) return nodes.config().rebuild_senders == RebuildSenders::any;
  return nodes.config().senders == MoveSenders::any || needs_other_sender(part.source, nodes);
}

/// Reassigns a key range whose source can't send to another replica, preferring live ones.
void replace_source_as_sender(SenderPart& part, std::vector<double>& send_volume_by_node,
                              const NodeStreams& nodes) {
  const NodeId source = part.sender;
  const bool is_balanced = may_any_replica_send(part, nodes);
  for (const NodeId node : part.holders) {
    if (!nodes.has_data(node)) continue;
    const auto rank = [&](NodeId n) {
      return std::pair{!nodes.is_ready_to_send(n),
                       is_balanced ? send_volume_by_node[n.index()] : 0};
    };
    if (part.sender == source || rank(node) < rank(part.sender)) part.sender = node;
  }
  send_volume_by_node[source.index()] -= part.amount;
  send_volume_by_node[part.sender.index()] += part.amount;
}

}  // namespace

std::vector<SenderPart> moved_parts(const Placement& before, const Placement& after,
                                    std::span<const Key> keys) {
  std::vector<SenderPart> parts;
  for_each_moved_key_range(before, after, keys, [&](const MovedPart& p) {
    for (const ReplicaMove& m : pair_replicas(p.before, p.after))
      parts.push_back({m.from, m.to, m.from, static_cast<double>(p.amount), p.before});
  });
  return parts;
}

std::vector<SenderShare> choose_senders(std::vector<SenderPart> parts, const NodeStreams& nodes) {
  std::vector<double> to_send;
  for (const SenderPart& part : parts) {
    const NodeId highest = std::max(part.source, std::ranges::max(part.holders));
    if (highest.index() >= to_send.size()) to_send.resize(highest.index() + 1);
    to_send[part.source.index()] += part.amount;
  }
  for (SenderPart& part : parts) {
    if (needs_other_sender(part.source, nodes)) replace_source_as_sender(part, to_send, nodes);
  }
  // Each reassignment narrows the gap between two senders' data volumes, so a few rounds suffice.
  constexpr int kMaxRounds = 16;
  bool changed = true;
  for (int round = 0; changed && round < kMaxRounds; ++round) {
    changed = false;
    for (SenderPart& part : parts) {
      if (may_any_replica_send(part, nodes))
        changed = reassign_to_least_loaded_sender(part, to_send, nodes) || changed;
    }
  }

  std::ranges::stable_sort(
      parts, {}, [](const SenderPart& p) { return std::tuple{p.source, p.destination, p.sender}; });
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
