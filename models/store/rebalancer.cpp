#include "models/store/rebalancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <string>
#include <utility>

#include "models/placement/movement.h"
#include "models/store/replica_work.h"
#include "models/store/senders.h"
#include "sim/cluster/node_storage.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {
// Delay before resending a chunk that was lost or hit a down node.
constexpr Duration kChunkRetryDelay = 100ms;
// Max chunks in flight per sender node. With 64 KiB chunks, enough for 100 MB/s to another region
// 35 ms away.
constexpr std::size_t kMaxChunksInFlight = 64;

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
      random_(seed, Purpose::rebalance) {}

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
    if (m.from != node && !is_dead(m.from)) continue;
    Flow* flow = migration_flow_between(m.from, m.to);
    if (m.from != node) {  // a dead source can't forward; ship the write with the chunk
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

void Rebalancer::begin_migration(PlannedEpoch planned) {
  SHARDSIM_CHECK(!is_migrating() && flows_.empty(),
                 "a migration starts only after the previous one has ended");
  interrupted_ = false;
  next_ = std::move(planned.epoch);
  RebalanceOperation& log = log_.emplace_back(std::move(planned.log));
  log.start = simulation().now();
  const std::vector<Key> keys = table_.keys.sampled_keys(kKeysCounted);
  create_node_pair_flows(log, keys);
  add_written_records_to_migration();
  assign_chunks_to_senders(keys);
  log.flows = flows_.size();
}

Task<Epoch> Rebalancer::run_migration() {
  const std::size_t n = max_concurrent_senders();
  Join<char> all{simulation(), n};
  for (std::size_t i = 0; i < n; ++i) run_sender(all.branch());
  co_await all.first();
  log_.back().end = simulation().now();
  log_.back().finished = true;
  co_return finish_migration();
}

Epoch Rebalancer::finish_migration() {
  Epoch epoch = std::exchange(next_, {});
  const bool all = std::ranges::all_of(flows_, [](const Flow& f) { return f.moved == kEnd; });
  SHARDSIM_CHECK(all || interrupted_, "only an interrupted migration leaves keys unmoved");
  SHARDSIM_CHECK(sending_ == 0, "all chunks have arrived");
  if (!all) {
    PartlyMigratedPlacement::Progress progress;
    for (const Flow& f : flows_) progress[{f.source, f.destination}] = f.moved;
    epoch.goal = epoch.placement;
    epoch.placement =
        std::make_shared<PartlyMigratedPlacement>(table_.now.placement, epoch.goal, progress);
    // Data that this interrupted migration left unmoved is planned and counted by the next one.
    log_.back().bytes_planned = log_.back().bytes_moved;
    log_.back().cause += ", interrupted";
  }
  flows_.clear();
  flow_index_.clear();
  return epoch;
}

std::size_t Rebalancer::max_concurrent_senders() const {
  std::size_t senders = 0;
  for (std::size_t i = 0; i < assignments_.size(); ++i) {
    senders += i == 0 || assignments_[i].sender != assignments_[i - 1].sender ? 1 : 0;
  }
  const std::size_t nodes_per_shard = table_.config.replication.nodes_per_shard();
  if (config_.one_move_per_shard) {
    std::set<std::size_t> recipients;
    for (const Flow& flow : flows_) recipients.insert(flow.destination.index() / nodes_per_shard);
    senders = std::min(senders, recipients.size() * nodes_per_shard);
  }
  const std::size_t limit = config_.moves_at_once * nodes_per_shard;
  return limit == 0 ? senders : std::min(senders, limit);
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
      auto [at, fresh] = flow_index_.try_emplace(node_pair_key(m.from, m.to), flows_.size());
      if (fresh) {  // the key sample produced no flow for this node pair
        Flow& flow = flows_.emplace_back();
        flow.source = m.from;
        flow.destination = m.to;
      }
      flows_[at->second].written.emplace_back(rank, i);
    }
  }
  std::ranges::sort(flows_, {},
                    [](const Flow& f) { return node_pair_key(f.source, f.destination); });
  for (std::size_t i = 0; i < flows_.size(); ++i) {
    std::ranges::sort(flows_[i].written);
    flow_index_[node_pair_key(flows_[i].source, flows_[i].destination)] = i;
  }
}

void Rebalancer::assign_chunks_to_senders(std::span<const Key> keys) {
  assignments_.clear();
  next_assignment_ = next_sender_ = 0;
  const std::vector<SenderShare> shares = choose_senders(
      *table_.now.placement, *next_.placement, keys, [&](NodeId n) { return is_node_up(n); },
      [&](NodeId n) { return is_dead(n); });
  auto share = shares.begin();
  for (std::size_t i = 0; i < flows_.size(); ++i) {
    Flow& flow = flows_[i];
    const double bytes = std::max(
        1.0, flow.share * table_.keys.count() * static_cast<double>(table_.record_size.count));
    flow.chunks = static_cast<std::uint64_t>(bytes / static_cast<double>(config_.chunk.count)) + 1;
    flow.chunk = Bytes{static_cast<std::int64_t>(bytes / static_cast<double>(flow.chunks) + 0.5)};
    std::uint64_t assigned = 0;
    const auto assign = [&](NodeId sender, std::uint64_t upto, const ReplicaSet& holders) {
      if (upto <= assigned) return;
      assignments_.push_back({sender, i, upto - assigned, holders});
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
    assign(flow.source, flow.chunks, {});
  }
  std::ranges::stable_sort(assignments_, {}, &Assignment::sender);
}

Duration Rebalancer::chunk_send_interval(const Flow& flow) const {
  const auto bytes = static_cast<double>(flow.chunk.count);
  double ns = bytes * 1e9 / static_cast<double>(config_.throttle.count);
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
  return Duration{static_cast<std::int64_t>(ns)};
}

Process Rebalancer::run_sender(Join<char>::Branch done) {
  // Each iteration streams all chunks assigned to one sender node.
  while (!interrupted_ && next_assignment_ < assignments_.size()) {
    const std::size_t first = next_assignment_;
    const NodeId sender = assignments_[first].sender;
    while (next_assignment_ < assignments_.size() &&
           assignments_[next_assignment_].sender == sender) {
      ++next_assignment_;
    }
    const std::size_t count = next_assignment_ - first;
    const std::size_t turn = next_sender_++;
    const RandomBits start =
        random_.bits({.request = next_.membership.epoch, .entity = sender.value + 1});
    const Duration pause = chunk_send_interval(flows_[assignments_[first + turn % count].flow]);
    next_send_time_[sender] =
        simulation().now() +
        Duration{static_cast<std::int64_t>(uniform_unit_interval(start.a) *
                                           static_cast<double>(pause.count()))};
    log_.back().most_at_once = std::max(log_.back().most_at_once, ++sending_);
    Permits in_flight{simulation(), kMaxChunksInFlight};
    std::deque<Assignment> left;
    for (std::size_t i = 0; i < count; ++i) {
      left.push_back(assignments_[first + (turn + i) % count]);
    }
    for (std::size_t deferred = 0; !interrupted_ && !left.empty();) {
      Assignment next = left.front();
      left.pop_front();
      co_await send_assigned_chunks(&next, &in_flight);
      if (next.chunks > 0) {  // a node is down: try the other flows first
        left.push_back(next);
        if (++deferred < left.size()) continue;
        co_await simulation().delay(kChunkRetryDelay);
        deferred = 0;
        continue;
      }
      deferred = 0;
      // Taking all permits waits for the chunks in flight. Do so after the last flow, or after
      // every flow if moves_at_once is set.
      if (!left.empty() && config_.moves_at_once == 0) continue;
      for (std::size_t n = 0; n < kMaxChunksInFlight; ++n) co_await in_flight.take();
      for (std::size_t n = 0; n < kMaxChunksInFlight; ++n) in_flight.give_back();
    }
    // After an interruption, drain the chunks in flight: they return permits to `in_flight`, which
    // must still exist.
    for (std::size_t n = 0; interrupted_ && n < kMaxChunksInFlight; ++n) co_await in_flight.take();
    --sending_;
  }
  done.answer('d');
}

Task<char> Rebalancer::send_assigned_chunks(Assignment* assigned, Permits* in_flight) {
  Flow& flow = flows_[assigned->flow];
  const std::uint64_t step = UINT64_MAX / flow.chunks;
  for (; assigned->chunks > 0 && !interrupted_; --assigned->chunks) {
    assigned->sender = choose_migration_chunk_sender(flow, assigned->sender, assigned->holders);
    if (!can_send_migration_chunks(flow, assigned->sender)) break;
    co_await in_flight->take();
    const NodeId sender =
        is_node_up(assigned->sender) || is_dead(flow.source) ? assigned->sender : flow.source;
    Time& next_send = next_send_time_[sender];
    const Time begin = std::max(next_send, simulation().now());
    next_send = begin + chunk_send_interval(flow);
    co_await simulation().until(begin);
    const std::uint64_t c = flow.begun++;
    SHARDSIM_CHECK(c < flow.chunks, "each chunk has one sender");
    send_chunk(assigned->flow,
               {sender, step * c, c + 1 == flow.chunks ? kEnd : step * (c + 1), assigned->holders},
               in_flight);
  }
  co_await simulation().until(std::max(next_send_time_[assigned->sender], simulation().now()));
  co_return 'd';
}

Process Rebalancer::send_chunk(std::size_t flow, Chunk chunk, Permits* in_flight) {
  for (;;) {
    const bool applied = co_await try_send_chunk(flow, chunk);
    if (applied || interrupted_) break;
    ++log_.back().retries;
    co_await simulation().delay(kChunkRetryDelay);
    chunk.sender = choose_migration_chunk_sender(flows_[flow], chunk.sender, chunk.holders);
    if (!is_node_up(chunk.sender) && !is_dead(flows_[flow].source))
      chunk.sender = flows_[flow].source;
  }
  in_flight->give_back();
}

Task<bool> Rebalancer::try_send_chunk(std::size_t flow_index, Chunk chunk) {
  Cluster& cluster = table_.cluster;
  Flow& flow = flows_[flow_index];
  const NodeId to = flow.destination;
  if (!can_send_migration_chunks(flow, chunk.sender)) co_return false;
  if (is_dead(chunk.sender)) {  // no replica survives
    apply_chunk(flow, chunk, {});
    co_return true;
  }
  const std::uint32_t incarnation = cluster[to].incarnation();
  const std::uint64_t number = chunks_++;
  const RandomBits bits = random_.bits({.request = number});
  const RandomBits at_target = random_.bits({.request = number, .replica = 1});
  const Durations& each = cluster.config().node.service.stream;
  const std::uint64_t kib = size_in_kib(flow.chunk);

  if (const bool read =
          co_await run_migration_chunk_job(chunk.sender, each.draw_sum(kib, bits.b), flow.chunk);
      !read)
    co_return false;
  if (!is_node_up(flow.source) && !is_dead(flow.source)) co_return false;
  const Contents sent = read_chunk(flow, chunk);
  if (const bool there = co_await cluster.network().send(chunk.sender, to, flow.chunk, bits.a);
      !there)
    co_return false;
  if (chunk.sender != flow.source) {
    const NodeId source = is_dead(flow.source) ? chunk.sender : flow.source;
    const bool there =
        co_await send_newer_versions(flow_index, source, sent.newer_at_source, number);
    if (!there) co_return false;
  }
  if (const bool taken =
          co_await run_migration_chunk_job(to, each.draw_sum(kib, at_target.b), flow.chunk);
      !taken)
    co_return false;
  if (cluster[to].incarnation() != incarnation) co_return false;
  apply_chunk(flow, chunk, sent.records);
  co_return true;
}

Task<bool> Rebalancer::send_newer_versions(std::size_t flow_index, NodeId source,
                                           std::int64_t records, std::uint64_t chunk) {
  const RandomBits bits = random_.bits({.request = chunk, .replica = 2});
  const Bytes size{table_.record_size.count * records};
  const Durations& each = table_.cluster.config().node.service.stream;
  if (records > 0) {
    const bool read =
        co_await run_migration_chunk_job(source, each.draw_sum(size_in_kib(size), bits.b), size);
    if (!read) co_return false;
  }
  if (!is_node_up(source)) co_return false;
  const bool there = co_await table_.cluster.network().send(source, flows_[flow_index].destination,
                                                            ReplicaWork::kHeader + size, bits.a);
  co_return there;
}

Task<bool> Rebalancer::run_migration_chunk_job(NodeId node, Duration cpu_time, Bytes size) {
  Node& worker = table_.cluster[node];
  Permits& slots =
      chunk_slots_.try_emplace(node, simulation(), worker.setup().servers).first->second;
  co_await slots.take();
  Node::Job job = worker.serve(cpu_time);
  if (NodeStorage* storage = worker.storage()) storage->add_sequential_io(job, size, true);
  const bool served = co_await job;
  slots.give_back();
  if (served) work_.unplaced += job.service_time();
  co_return served;
}

NodeId Rebalancer::choose_migration_chunk_sender(const Flow& flow, NodeId sender,
                                                 const ReplicaSet& holders) const {
  if (!is_dead(flow.source) || is_node_up(sender)) return sender;
  const NodeId* other =
      std::ranges::find_if(holders, [&](NodeId node) { return is_node_up(node); });
  return other == holders.end() ? sender : *other;
}

Version Rebalancer::record_version_at_migration_source(const Flow& flow,
                                                       Versions::Index record) const {
  if (!is_dead(flow.source)) return versions_.version_on_node(record, flow.source);
  Version newest{};
  for (const NodeId node : table_.now.placement->locate(versions_.key(record)).replicas) {
    if (!is_dead(node)) newest = std::max(newest, versions_.version_on_node(record, node));
  }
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
  if (is_dead(flow.source)) {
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
  ++log_.back().chunks;
}

}  // namespace shardsim
