// Rebalancer: the flows that refill nodes that lost their disks.
#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "models/placement/movement.h"
#include "models/store/migration/node_streams.h"
#include "models/store/migration/rebalancer.h"
#include "models/store/migration/senders.h"

namespace shardsim {

template <class Visit>
void Rebalancer::for_each_replica_to_rebuild(std::span<const NodeId> nodes,
                                             const ReplicaSet& before, const ReplicaSet& after,
                                             const Visit& visit) const {
  if (std::ranges::none_of(before, [&](NodeId node) { return streams_->has_data(node); })) return;
  for (const NodeId node : before) {
    if (std::ranges::binary_search(nodes, node)) visit(node);
  }
  // The disk also had the data that the running migration had delivered until then.
  for (const NodeId node : after) {
    if (!before.contains(node) && std::ranges::binary_search(nodes, node) &&
        log_.back().start <= (*streams_)[node].disk_lost_at)
      visit(node);
  }
}

std::unique_ptr<Rebalancer> Rebalancer::begin_rebuild(std::span<const NodeId> nodes,
                                                      const std::string& cause) const {
  const Placement& before = *table_.now.placement;
  const Placement& after = is_migrating() ? *next_.placement : before;
  auto rebuild = std::make_unique<Rebalancer>(table_, versions_, work_, seed_);
  rebuild->routing_ = this;

  std::vector<SenderPart> parts;
  double all_keys = 0;
  double all_replicas = 0;
  const auto add_parts = [&](const MovedPart& part) {
    const auto amount = static_cast<double>(part.amount);
    all_keys += amount;
    all_replicas += amount * static_cast<double>(part.before.size());
    for_each_replica_to_rebuild(nodes, part.before, part.after, [&](NodeId node) {
      parts.push_back({node, node, node, amount, part.before});
    });
  };
  for_each_moved_key_range(before, after, keys_for_plan(), add_parts);
  double share = 0;
  for (const SenderPart& part : parts) {
    rebuild->find_or_add_flow(part.source, part.destination).share += part.amount / all_keys;
    share += part.amount / all_keys;
  }
  for (Versions::Index i = 0; i < versions_.size(); ++i) {
    const Key key = versions_.key(i);
    const ReplicaSet holders = before.locate(key).replicas;
    for_each_replica_to_rebuild(nodes, holders, after.locate(key).replicas, [&](NodeId node) {
      Flow& flow = rebuild->find_or_add_flow(node, node);
      // The key sample has no key of this node, but the flow needs a sender.
      if (flow.share == 0 && flow.written.empty()) parts.push_back({node, node, node, 1, holders});
      flow.written.emplace_back(migration_order_of_key(key), i);
    });
  }
  if (parts.empty()) return nullptr;
  rebuild->sort_flows();
  for (Flow& flow : rebuild->flows_) {
    NodeStreams::State& state = (*streams_)[flow.destination];
    flow.rebuild_number = state.rebuild_number;
    ++state.open_rebuild_flows;
  }
  const std::vector<SenderShare> senders = choose_senders(std::move(parts), *streams_);
  rebuild->assign_chunks_to_senders(senders);

  RebalanceOperation& log = rebuild->log_.emplace_back();
  log.cause = cause;
  log.planner = config_.planner_kind().name;
  log.start = table_.cluster.simulation().now();
  log.keys_moved_fraction = log.least_fraction = share * all_keys / all_replicas;
  log.keys = share * table_.keys.count();
  log.bytes_planned =
      Bytes{static_cast<std::int64_t>(log.keys * static_cast<double>(table_.record_size.count))};
  log.flows = senders.size();
  for (const SenderShare& s : senders) {
    const double own = rebuild->migration_flow_between(s.source, s.destination)->share * s.share;
    log.reasons.push_back({.source = s.sender,
                           .destination = s.destination,
                           .fraction = own * all_keys / all_replicas,
                           .reason = "the node lost its disk"});
  }
  return rebuild;
}

}  // namespace shardsim
