#include "models/store/migration/rebalancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <utility>

#include "models/placement/movement.h"
#include "models/store/migration/balancer.h"
#include "models/store/migration/chunk_senders.h"
#include "models/store/migration/large_key_moves.h"
#include "models/store/migration/node_streams.h"
#include "models/store/migration/senders.h"
#include "models/store/records/request_sizes.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/check.h"
#include "sim/metrics/design_checks.h"

namespace shardsim {

namespace {

std::uint64_t size_in_kib(Bytes size) {
  return static_cast<std::uint64_t>((size.count + 1023) / 1024);
}

// The nodes that hold a key during a migration. `has_moved(from, to)` tells whether that flow has
// cut the key over.
template <class HasMoved>
ReplicaSet replicas_during_migration(const ReplicaSet& before, const ReplicaSet& after,
                                     const HasMoved& has_moved) {
  const Transition transition = pair_replicas(before, after);
  ReplicaSet holding;
  for (const NodeId node : after) {
    NodeId holder = node;
    bool there = true;
    for (const ReplicaMove& m : transition) {
      if (m.to != node) continue;
      if (has_moved(m.from, m.to)) break;
      holder = m.from;
      there = !m.copy;
      break;
    }
    if (there) holding.push_back(holder);
  }
  // A leaving node without a successor serves until the epoch changes. That happens when fewer
  // nodes remain than the replication factor.
  for (const NodeId node : before) {
    bool paired = after.contains(node);
    for (const ReplicaMove& m : transition) paired = paired || m.from == node;
    if (!paired) holding.push_back(node);
  }
  return holding;
}

/// The placement after an interrupted migration: migrated keys on their new nodes, the rest on
/// their old ones.
class PartlyMigratedPlacement final : public Placement {
 public:
  using Progress = std::map<std::pair<NodeId, NodeId>, std::uint64_t>;
  /// `progress` maps (source, destination) to the rank below which keys have moved; UINT64_MAX if
  /// all have.
  PartlyMigratedPlacement(std::shared_ptr<const Placement> before,
                          std::shared_ptr<const Placement> after, Progress progress)
      : before_(std::move(before)), after_(std::move(after)), progress_(std::move(progress)) {}

  Located locate(const Key& key) const override {
    const Located after = after_->locate(key);
    const std::uint64_t rank = migration_order_of_key(key);
    return {after.partition,
            replicas_during_migration(
                before_->locate(key).replicas, after.replicas, [&](NodeId from, NodeId to) {
                  const auto moved = progress_.find({from, to});
                  return moved != progress_.end() &&
                         (rank < moved->second || moved->second == UINT64_MAX);
                })};
  }
  std::size_t partitions() const override { return after_->partitions(); }
  bool keeps_order() const override { return after_->keeps_order(); }
  ReplicaSet replicas_of([[maybe_unused]] PartitionId partition) const override { return {}; }
  std::vector<ReplicaSet> copysets() const override { return after_->copysets(); }
  Bytes memory() const override { return before_->memory() + after_->memory(); }

 private:
  std::shared_ptr<const Placement> before_;
  std::shared_ptr<const Placement> after_;
  Progress progress_;
};

}  // namespace

Rebalancer::Rebalancer(const TableView& table, Versions& versions, TableWork& work,
                       std::uint64_t seed)
    : table_(table),
      config_(table.config.rebalance),
      versions_(versions),
      work_(work),
      streams_(table.streams != nullptr ? table.streams
                                        : std::make_shared<NodeStreams>(table.cluster, config_)),
      seed_(seed),
      random_(seed, Purpose::rebalance) {}

void Rebalancer::set_node_dead(NodeId node, bool is_declared_dead) {
  (*streams_)[node].is_dead = is_declared_dead;
}

const Rebalancer::Flow* Rebalancer::migration_flow_between(NodeId source,
                                                           NodeId destination) const {
  const auto found = flow_index_.find(node_pair_key(source, destination));
  return found == flow_index_.end() ? nullptr : &flows_[found->second];
}

ReplicaSet Rebalancer::current_replicas(const Key& key, const ReplicaSet& old_replicas) const {
  const std::uint64_t rank = migration_order_of_key(key);
  return replicas_during_migration(
      old_replicas, next_.placement->locate(key).replicas, [&](NodeId from, NodeId to) {
        // A node pair with no sampled key has no flow; its few keys
        // are cut over at the epoch change.
        const Flow* flow = migration_flow_between(from, to);
        return flow != nullptr && precedes_in_migration_order(rank, flow->moved);
      });
}

bool Rebalancer::must_forward_write(const Key& key, Versions::Index record, NodeId node,
                                    NodeId& new_owner) {
  const ReplicaSet before = table_.now.placement->locate(key).replicas;
  const ReplicaSet after = next_.placement->locate(key).replicas;
  const std::uint64_t rank = migration_order_of_key(key);
  bool found = false;
  for (const ReplicaMove& m : pair_replicas(before, after)) {
    if (m.from != node && !streams_->misses_writes(m.from)) continue;
    Flow* flow = migration_flow_between(m.from, m.to);
    if (m.from != node) {  // the source can't forward; ship the write with the chunk
      if (flow != nullptr && !precedes_in_migration_order(rank, flow->moved))
        flow->late.insert({rank, record});
      continue;
    }
    // Keys too rare to be sampled have no flow, so their writes go to both nodes from the start.
    if (flow == nullptr || precedes_in_migration_order(rank, flow->read)) {
      new_owner = m.to;
      found = true;
    } else {
      flow->late.insert({rank, record});
    }
  }
  return found;
}

std::vector<Key> Rebalancer::keys_for_plan() const {
  constexpr std::size_t kReplicasPerNode = 4096;
  constexpr std::size_t kMinReplicas = 30 * kReplicasPerNode;
  const std::size_t replicas =
      std::max(kReplicasPerNode * table_.now.membership.members.size(), kMinReplicas);
  return table_.keys.sampled_keys(
      std::min(replicas / table_.config.replication.replicas, kKeysCounted));
}

void Rebalancer::begin_migration(PlannedEpoch planned) {
  SHARDSIM_CHECK(!is_migrating() && flows_.empty(),
                 "a migration starts only after the previous one has ended");
  interrupted_ = false;
  next_ = std::move(planned.epoch);
  RebalanceOperation& log = log_.emplace_back(std::move(planned.log));
  log.start = simulation().now();
  const std::vector<Key> keys = keys_for_plan();
  create_node_pair_flows(log, keys);
  add_written_records_to_migration();
  std::vector<SenderPart> parts = moved_parts(*table_.now.placement, *next_.placement, keys);
  for (const SenderPart& part : parts) {
    Flow* const flow = migration_flow_between(part.source, part.destination);
    if (flow != nullptr && !std::ranges::contains(flow->replica_sets, part.holders))
      flow->replica_sets.push_back(part.holders);
  }
  assign_chunks_to_senders(choose_senders(std::move(parts), *streams_));
  log.flows = flows_.size();
}

Task<Epoch> Rebalancer::run_migration() {
  const std::array tables{this};
  ChunkSenders senders{tables};
  co_await senders.run();
  co_return finish_migration();
}

void Rebalancer::drop_unfinished_moves() {
  const std::vector<Placement::Piece> before =
      table_.scheme.unwrap_placement(table_.now.placement)->pieces();
  std::vector<Placement::Piece> pieces = table_.scheme.unwrap_placement(next_.placement)->pieces();
  std::uint64_t first = 0;
  for (Placement::Piece& piece : pieces) {
    const ReplicaSet& old =
        std::ranges::lower_bound(before, first, {}, &Placement::Piece::last)->located.replicas;
    for (const ReplicaMove& m : pair_replicas(old, piece.located.replicas)) {
      const Flow* flow = migration_flow_between(m.from, m.to);
      if (flow != nullptr && !flow->is_complete()) piece.located.replicas = old;
    }
    first = piece.last + 1;
  }
  auto reached = placement_of_partitions(table_, pieces, next_.membership);
  // A real source gets all writes until its whole partition has moved, so nothing is sent back.
  for (Versions::Index i = 0; i < versions_.size(); ++i) {
    const Key key = versions_.key(i);
    const ReplicaSet holders = current_replicas(key, table_.now.placement->locate(key).replicas);
    for (const ReplicaMove& m : pair_replicas(holders, reached->locate(key).replicas))
      versions_.apply(
          i, m.to, record_version_at_migration_source({.source = m.from, .destination = m.to}, i));
  }
  next_.placement = std::move(reached);
}

Epoch Rebalancer::finish_migration() {
  const bool is_complete = std::ranges::all_of(flows_, &Flow::is_complete);
  SHARDSIM_CHECK(is_complete || interrupted_ || may_drop_moves_,
                 "only a planner's or an interrupted migration leaves keys unmoved");
  if (!is_complete && !interrupted_) drop_unfinished_moves();
  Epoch epoch = std::exchange(next_, {});
  if (!is_complete && interrupted_) {
    PartlyMigratedPlacement::Progress progress;
    for (const Flow& f : flows_) progress[{f.source, f.destination}] = f.moved;
    epoch.goal = epoch.placement;
    epoch.placement =
        std::make_shared<PartlyMigratedPlacement>(table_.now.placement, epoch.goal, progress);
  }
  finish_operation();
  return epoch;
}

void Rebalancer::finish_operation() {
  RebalanceOperation& log = log_.back();
  log.end = simulation().now();
  log.finished = true;
  if (!std::ranges::all_of(flows_, &Flow::is_complete)) {
    // The data that is left is planned and counted by the next operation.
    const double done = static_cast<double>(log.bytes_moved.count) /
                        static_cast<double>(std::max(
                            {log.bytes_planned.count, log.bytes_moved.count, std::int64_t{1}}));
    log.keys *= done;
    log.keys_moved_fraction *= done;
    log.moved_without_large_keys *= done;
    log.least_fraction *= done;
    log.bytes_planned = log.bytes_moved;
    log.cause += ", interrupted";
  }
  flows_ = std::vector<Flow>{};
  flow_index_ = decltype(flow_index_){};
}

void Rebalancer::create_node_pair_flows(RebalanceOperation& log, std::span<const Key> keys) {
  const Movement m = movement(*table_.now.placement, *next_.placement, keys);
  flows_.clear();
  flow_index_.clear();
  std::vector<MoveReason> reasons;
  const std::string why = fmt::format("{}: {} assigns these keys anew", log.cause,
                                      table_.config.placement_strategy().name);
  for (const shardsim::Flow& f : m.flows) {
    Flow& flow = flows_.emplace_back();
    flow.source = f.source;
    flow.destination = f.destination;
    flow.share = f.fraction * m.copies;
    reasons.push_back({.source = f.source, .destination = f.destination, .fraction = f.fraction});
    reasons.back().reason = why;
    flow_index_[node_pair_key(f.source, f.destination)] = flows_.size() - 1;
  }
  if (placement_strategy_plans_moves()) {
    log.planner = config_.planner_kind().name;
    log.reasons = std::move(reasons);
  }
  log.keys_moved_fraction = m.keys_moved_fraction;
  log.least_fraction = min_moved_fraction(table_.now.membership, next_.membership,
                                          table_.config.replication.replicas);
  log.moved_without_large_keys = m.keys_moved_fraction;
  // Grouping the sample is slow, and matters only for a move beyond the bound.
  if (log.least_fraction > 0 && moves_too_much(m.keys_moved_fraction, log.least_fraction)) {
    log.moved_without_large_keys = std::min(
        m.keys_moved_fraction,
        moved_without_large_keys(*table_.now.placement, table_.now.membership, *next_.placement,
                                 next_.membership, table_.scheme, keys, log.least_fraction));
  }
  log.keys = m.keys_moved_fraction * table_.keys.count() * m.copies;
  log.bytes_planned =
      Bytes{static_cast<std::int64_t>(log.keys * static_cast<double>(table_.record_size.count))};
}

void Rebalancer::add_written_records_to_migration() {
  for (Versions::Index i = 0; i < versions_.size(); ++i) {
    const Key key = versions_.key(i);
    const ReplicaSet before = table_.now.placement->locate(key).replicas;
    versions_.keep_versions_only_on(i, {before.begin(), before.end()});
    const std::uint64_t rank = migration_order_of_key(key);
    for (const ReplicaMove& m : pair_replicas(before, next_.placement->locate(key).replicas)) {
      find_or_add_flow(m.from, m.to).written.emplace_back(rank, i);
    }
  }
  sort_flows();
}

Rebalancer::Flow& Rebalancer::find_or_add_flow(NodeId source, NodeId destination) {
  const auto [at, is_new] =
      flow_index_.try_emplace(node_pair_key(source, destination), flows_.size());
  if (is_new) {
    Flow& flow = flows_.emplace_back();
    flow.source = source;
    flow.destination = destination;
  }
  return flows_[at->second];
}

void Rebalancer::sort_flows() {
  std::ranges::sort(flows_, {},
                    [](const Flow& f) { return node_pair_key(f.source, f.destination); });
  for (std::size_t i = 0; i < flows_.size(); ++i) {
    std::ranges::sort(flows_[i].written);
    flow_index_[node_pair_key(flows_[i].source, flows_[i].destination)] = i;
  }
}

void Rebalancer::assign_chunks_to_senders(std::span<const SenderShare> shares) {
  assignments_.clear();
  auto share = shares.begin();
  for (std::size_t i = 0; i < flows_.size(); ++i) {
    Flow& flow = flows_[i];
    const double bytes = std::max(
        1.0, flow.share * table_.keys.count() * static_cast<double>(table_.record_size.count));
    const double full_chunks =
        config_.instant ? 0 : bytes / static_cast<double>(config_.chunk.count);
    flow.chunks = static_cast<std::uint64_t>(full_chunks) + 1;
    flow.chunk = Bytes{static_cast<std::int64_t>(bytes / static_cast<double>(flow.chunks) + 0.5)};
    std::uint64_t assigned = 0;
    const auto assign = [&](NodeId sender, std::uint64_t upto, const ReplicaSet& holders) {
      if (upto <= assigned) return;
      assignments_.push_back({sender, this, i, upto - assigned, holders});
      assigned = upto;
    };
    // Round the senders' cumulative shares of the flow, so that each chunk has exactly one sender.
    for (double sum = 0; share != shares.end() && share->source == flow.source &&
                         share->destination == flow.destination;
         ++share) {
      sum += share->share;
      assign(share->sender,
             static_cast<std::uint64_t>(std::llround(sum * static_cast<double>(flow.chunks))),
             share->holders);
    }
    // A flow without a sampled key has only written records.
    assign(flow.source, flow.chunks,
           flow.written.empty()
               ? ReplicaSet{}
               : table_.now.placement->locate(versions_.key(flow.written.front().second)).replicas);
  }
}

Duration Rebalancer::chunk_send_interval(const Flow& flow) const {
  if (config_.instant) return 0ns;
  const auto bytes = static_cast<double>(flow.chunk.count);
  double ns = bytes * 1e9 / static_cast<double>(config_.throttle.count);
  if (flow.is_rebuild()) return Duration{static_cast<std::int64_t>(ns)};
  if (config_.batch > 0) {
    // The tool asks the source for a batch of keys, then has it send them to the destination.
    const Cluster& cluster = table_.cluster;
    const Duration call = 4 * cluster.config().network.same_zone +
                          2 * cluster.topology().latency(cluster[flow.source].setup().rack,
                                                         cluster[flow.destination].setup().rack);
    const double records =
        bytes / static_cast<double>(std::max<std::int64_t>(table_.record_size.count, 1));
    ns = std::max(ns, records / config_.batch * static_cast<double>(call.count()));
  }
  const double partitions = flow.share * static_cast<double>(table_.now.placement->partitions());
  ns += partitions / static_cast<double>(flow.chunks) *
        static_cast<double>(config_.partition_overhead.count());
  return Duration{static_cast<std::int64_t>(ns)};
}

Duration Rebalancer::draw_start_delay(const Assignment& assigned) const {
  const RandomBits bits =
      random_.bits({.request = next_.membership.epoch, .entity = assigned.sender.value + 1});
  const auto interval = static_cast<double>(chunk_send_interval(flows_[assigned.flow]).count());
  return Duration{static_cast<std::int64_t>(uniform_unit_interval(bits.a) * interval)};
}

Rebalancer::Chunk Rebalancer::begin_chunk(Flow& flow, NodeId sender, const ReplicaSet& holders) {
  const std::uint64_t step = UINT64_MAX / flow.chunks;
  const std::uint64_t c = flow.begun++;
  SHARDSIM_CHECK(c < flow.chunks, "each chunk has one sender");
  return {sender, step * c, c + 1 == flow.chunks ? kEnd : step * (c + 1), holders};
}

bool Rebalancer::is_canceled(const Flow& flow) const {
  if (flow.is_rebuild()) return flow.rebuild_number != (*streams_)[flow.destination].rebuild_number;
  return may_drop_moves_ && !(table_.cluster.is_believed_up(flow.source) &&
                              table_.cluster.is_believed_up(flow.destination) &&
                              !streams_->is_partitioned(flow.source, flow.destination));
}

bool Rebalancer::bypasses_source(const Flow& flow) const {
  return flow.is_rebuild() || streams_->is_dead(flow.source);
}

bool Rebalancer::needs_source(const Flow& flow) const {
  const auto has_sender = [this](const ReplicaSet& replicas) {
    return std::ranges::any_of(replicas,
                               [this](NodeId node) { return streams_->is_ready_to_send(node); });
  };
  return !bypasses_source(flow) && !(streams_->is_marked_down(flow.source) &&
                                     std::ranges::all_of(flow.replica_sets, has_sender));
}

NodeId Rebalancer::choose_sender(const Flow& flow, NodeId assigned,
                                 const ReplicaSet& holders) const {
  const auto has_data = [&](NodeId node) { return streams_->has_data(node); };
  const auto is_ready = [&](NodeId node) {
    return streams_->is_ready_to_send(node) && !streams_->is_partitioned(node, flow.destination);
  };
  if (is_ready(assigned)) return assigned;
  if (has_data(flow.source) && needs_source(flow)) return flow.source;
  const NodeId* other = std::ranges::find_if(holders, is_ready);
  if (other == holders.end()) other = std::ranges::find_if(holders, has_data);
  return other == holders.end() ? flow.source : *other;
}

bool Rebalancer::can_send(const Flow& flow, NodeId sender) const {
  return streams_->is_up(flow.destination) &&
         (streams_->is_up(sender) || streams_->is_dead(sender)) &&
         (!needs_source(flow) || streams_->is_up(flow.source));
}

Task<bool> Rebalancer::try_send_chunk(std::size_t flow_index, Chunk chunk) {
  Cluster& cluster = table_.cluster;
  Flow& flow = flows_[flow_index];
  const NodeId to = flow.destination;
  if (!can_send(flow, chunk.sender) || is_canceled(flow)) co_return false;
  if (chunk.sender == flow.source && bypasses_source(flow)) {  // no replica survives
    apply_chunk(flow, chunk, {});
    co_return true;
  }
  if (streams_->is_dead(chunk.sender)) co_return false;
  if (config_.instant) {
    (*streams_)[chunk.sender].sent += flow.chunk;
    (*streams_)[to].received += flow.chunk;
    apply_chunk(flow, chunk, read_chunk(flow, chunk).records);
    co_return true;
  }
  const std::uint32_t incarnation = cluster[to].incarnation();
  const std::uint64_t number = chunks_++;
  const RandomBits bits = random_.bits({.request = number});
  const RandomBits at_target = random_.bits({.request = number, .replica = 1});
  const Durations& each = cluster.config().node.service.stream;
  const std::uint64_t kib = size_in_kib(flow.chunk);

  if (const bool read = co_await streams_->run_chunk_job(chunk.sender, each.draw_sum(kib, bits.b),
                                                         flow.chunk, &work_.unplaced);
      !read)
    co_return false;
  if (!streams_->is_up(flow.source) && needs_source(flow)) co_return false;
  const Contents sent = read_chunk(flow, chunk);
  (*streams_)[chunk.sender].sent += flow.chunk;
  (*streams_)[to].received += flow.chunk;
  cluster[chunk.sender].streaming().sent += flow.chunk;
  cluster[to].streaming().received += flow.chunk;
  for (const NodeId node : {chunk.sender, to}) {
    cluster.waits().record_migration_work(
        node, WaitCause::network_interface,
        transmission_time(flow.chunk, cluster.config().network.bandwidth));
  }
  if (const bool there = co_await cluster.network().send(chunk.sender, to, flow.chunk, bits.a);
      !there)
    co_return false;
  if (chunk.sender != flow.source) {
    const NodeId source = needs_source(flow) ? flow.source : chunk.sender;
    const bool there =
        co_await send_newer_versions(flow_index, source, sent.newer_at_source, number);
    if (!there) co_return false;
  }
  if (const bool taken = co_await streams_->run_chunk_job(
          to, each.draw_sum(kib, at_target.b), flow.chunk, &work_.unplaced, /*stores_chunk=*/true);
      !taken)
    co_return false;
  if (cluster[to].incarnation() != incarnation || is_canceled(flow)) co_return false;
  apply_chunk(flow, chunk, sent.records);
  co_return true;
}

Task<bool> Rebalancer::send_newer_versions(std::size_t flow_index, NodeId source,
                                           std::int64_t records, std::uint64_t chunk) {
  const RandomBits bits = random_.bits({.request = chunk, .replica = 2});
  const Bytes size{table_.record_size.count * records};
  const Durations& each = table_.cluster.config().node.service.stream;
  if (records > 0) {
    const bool read = co_await streams_->run_chunk_job(
        source, each.draw_sum(size_in_kib(size), bits.b), size, &work_.unplaced);
    if (!read) co_return false;
  }
  if (!streams_->is_up(source)) co_return false;
  const bool there = co_await table_.cluster.network().send(source, flows_[flow_index].destination,
                                                            kReplicaMessageHeader + size, bits.a);
  co_return there;
}

Version Rebalancer::record_version_at_migration_source(const Flow& flow,
                                                       Versions::Index record) const {
  if (streams_->has_data(flow.source) && !flow.is_rebuild() &&
      !streams_->is_marked_down(flow.source))
    return versions_.version_on_node(record, flow.source);
  Version newest{};
  const auto ask = [&](const Placement& placement) {
    for (const NodeId node : placement.locate(versions_.key(record)).replicas) {
      if (!streams_->is_dead(node))
        newest = std::max(newest, versions_.version_on_node(record, node));
    }
  };
  ask(*table_.now.placement);
  if (routing_ != nullptr && routing_->is_migrating()) ask(*routing_->next_.placement);
  return newest;
}

Rebalancer::Contents Rebalancer::read_chunk(Flow& flow, const Chunk& chunk) {
  // Snapshot the versions of the source and the sender. Later writes reach the destination through
  // must_forward_write().
  flow.read = std::max(flow.read, chunk.until);
  Contents sent;
  const auto take = [&](auto at, auto end) {
    for (; at != end && precedes_in_migration_order(at->first, chunk.until); ++at) {
      const Version source_has = record_version_at_migration_source(flow, at->second);
      const Version sender_has = versions_.version_on_node(at->second, chunk.sender);
      sent.records.emplace_back(at->second, std::max(source_has, sender_has));
      sent.newer_at_source += source_has > sender_has ? 1 : 0;
    }
  };
  take(std::ranges::lower_bound(flow.written, OrderedRecord{chunk.from, 0}), flow.written.end());
  take(flow.late.lower_bound({chunk.from, 0}), flow.late.end());
  return sent;
}

void Rebalancer::apply_chunk(Flow& flow, const Chunk& chunk,
                             const std::vector<SentVersion>& sent_versions) {
  SHARDSIM_CHECK(chunk.from >= flow.moved && !flow.ahead.contains(chunk.from),
                 "a chunk is applied once");
  for (const auto& [record, version] : sent_versions) {
    // If a new leader has rolled the write back meanwhile, use the source's current version.
    const Version now = versions_.is_rolled_back(version)
                            ? record_version_at_migration_source(flow, record)
                            : version;
    versions_.apply(record, flow.destination, now);
  }
  const auto late = flow.late.lower_bound({chunk.from, 0});
  const auto later = std::find_if(late, flow.late.end(), [&](const OrderedRecord& p) {
    return !precedes_in_migration_order(p.first, chunk.until);
  });
  if (streams_->misses_writes(flow.source)) {
    for (auto at = late; at != later; ++at) {
      versions_.apply(at->second, flow.destination,
                      record_version_at_migration_source(flow, at->second));
    }
  }
  flow.late.erase(late, later);
  // Advance the cut-over point across the contiguous applied chunks.
  flow.ahead.emplace(chunk.from, chunk.until);
  while (!flow.ahead.empty() && flow.ahead.begin()->first == flow.moved) {
    flow.moved = flow.ahead.begin()->second;
    flow.ahead.erase(flow.ahead.begin());
  }
  work_.stored += flow.chunk;
  log_.back().bytes_moved += flow.chunk;
  table_.cluster.count_moved_data(flow.chunk);
  ++log_.back().chunks;
  if (flow.is_rebuild() && flow.moved == kEnd) streams_->finish_rebuild_flow(flow.destination);
}

}  // namespace shardsim
