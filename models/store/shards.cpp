#include "models/store/shards.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "models/placement/dedicated_replica_sets.h"
#include "models/placement/even_partitions.h"
#include "models/placement/partition_map.h"
#include "sim/cluster/node_storage.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {

// The replica count if the table is a log whose records may be pruned; else 0. Pruning requires
// that no record migrates, no leader looks up versions by index, and anti-entropy is off. Read
// repair is irrelevant since no read fetches a single event, and so are hints since no node is
// marked down in a fault-free run.
std::size_t replica_count_if_log_prunable(const TableSetup& setup) {
  const ReplicationConfig& r = setup.config.replication;
  const bool forgets = setup.steady_log && r.is_leaderless() && !r.repair.has_anti_entropy &&
                       !setup.config.rebalance.is_periodic() &&
                       r.replicas <= Versions::kMaxLogReplicas;
  return forgets ? std::min<std::size_t>(r.replicas, setup.cluster.size()) : 0;
}

std::string membership_change_cause(std::size_t joined_count, std::size_t leaving_count,
                                    bool replaces) {
  const auto nodes = [](std::size_t n) {
    return fmt::format("{} {}", n, n == 1 ? "node" : "nodes");
  };
  if (replaces) return nodes(leaving_count) + " replaced";
  if (joined_count + leaving_count == 0) return "nodes have other weights";
  return leaving_count == 0 ? nodes(joined_count) + " joined" : nodes(leaving_count) + " leaving";
}

}  // namespace

Shards::Shards(const TableSetup& setup)
    : cluster_(setup.cluster),
      config_(setup.config),
      setup_(setup),
      costs_(setup.log ? setup.cluster.config().node.service.service_times_for_append_only_table()
                       : setup.cluster.config().node.service),
      keys_(setup.keys),
      key_scheme_(setup.scheme.with_hash_seed(setup.seed)),
      created_(make_created_partitions()),
      initial_(config_.initial_table(cluster_.config(),
                                     keys_.count() * static_cast<double>(setup.record_size.count))),
      versions_(replica_count_if_log_prunable(setup)),
      rebalancer_(table_view(), versions_, work_, setup.seed),
      balancer_(table_view(), setup.seed),
      replacements_(
          cluster_, config_,
          {.replace = [this](std::span<const NodeId> nodes) { replace_dead_nodes(nodes); },
           .take_back = [this](NodeId node) { rejoin_recovered_node(node); },
           .leaves = [this](NodeId node) { return is_leaving(node); }}) {
  Membership first;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    first.members.push_back(cluster_.placement_member(NodeId{i}));
  }
  auto placement = initial_placement(placement_input(first));
  install_epoch({std::move(first), std::move(placement)});
}

TableView Shards::table_view() const {
  return {.cluster = cluster_,
          .config = config_,
          .keys = keys_,
          .record_size = setup_.record_size,
          .scheme = key_scheme_,
          .created = created_.get(),
          .now = now_};
}

PlacementInput Shards::placement_input(const Membership& membership) const {
  return {.membership = membership,
          .replicas = config_.replication.replicas,
          .spread = config_.replication.spread,
          .seed = setup_.seed,
          .sorted_positions = setup_.keys.sorted_positions(),
          .previous = key_scheme_.unwrap_placement(now_.planned_placement()).get(),
          .initial = initial_};
}

void Shards::place_by_requests(std::vector<std::uint64_t> positions) {
  std::ranges::sort(positions);
  initial_.requested_positions = std::move(positions);
  PlacementInput input = placement_input(now_.membership);
  input.previous = nullptr;
  install_epoch({now_.membership, build_placement(input)});
}

std::shared_ptr<const Placement> Shards::build_placement(const PlacementInput& input) const {
  const std::uint32_t even = setup_.keys.even_partitions();
  // Copysets and planners override the even placement of a log's partitions.
  const bool decided =
      config_.replication.uses_copysets() || config_.rebalance.planner_kind().plan != nullptr;
  const auto build = [&](const PlacementInput& nodes) -> std::unique_ptr<Placement> {
    if (even > 0 && !decided) return std::make_unique<EvenPartitions>(even, nodes);
    return setup_.keys.build_placement(
        nodes, [this](const PlacementInput& in) { return config_.build_placement(in); });
  };
  return key_scheme_.adapt_placement_to_record_keys(
      config_.replication.nodes_per_shard() > 1 ? place_on_dedicated_replica_sets(input, build)
                                                : build(input));
}

std::unique_ptr<CreatedPartitions> Shards::make_created_partitions() const {
  const std::optional<CreationRule> rule = setup_.keys.creation();
  if (!rule) return nullptr;
  return std::make_unique<CreatedPartitions>(cluster_, *rule, config_.replication.replicas,
                                             config_.replication.spread);
}

std::shared_ptr<const Placement> Shards::initial_placement(const PlacementInput& input) {
  if (created_ != nullptr) {
    std::shared_ptr<const Placement> first = created_->build_placement({}, input.membership);
    create_partitions(setup_.keys.creation()->at_start);
    return key_scheme_.adapt_placement_to_record_keys(std::move(first));
  }
  if (const std::shared_ptr<const ShardList> list = config_.initial_shard_list()) {
    return std::make_shared<PartitionMap>(
        partitions_from_shard_list(*list, input.membership, config_.replication.replicas), false);
  }
  const Shards* like = setup_.like;
  const auto same_ranges = [&] {
    return !like->now_.placement->keeps_order() ||
           like->setup_.keys.sorted_positions() == input.sorted_positions;
  };
  if (like == nullptr || !same_ranges() ||
      like->setup_.keys.even_partitions() != setup_.keys.even_partitions()) {
    return build_placement(input);
  }
  initial_ = like->initial_;  // so that later epochs keep the shared boundaries
  return key_scheme_.adapt_placement_to_record_keys(
      like->key_scheme_.unwrap_placement(like->now_.placement));
}

void Shards::create_partitions(std::span<const Key> records) {
  std::vector<Key> partition_keys;
  for (const Key& record : records) partition_keys.push_back(key_scheme_.partition_key(record));
  created_->create_partitions(partition_keys);
  full_scans_.clear();
  replica_sets_.clear();
}

void Shards::install_epoch(Epoch next) {
  now_ = std::move(next);
  if (StorageShared* storage = cluster_.shared_storage_state()) storage->outdated = true;
  full_scans_.clear();
  replica_sets_.clear();
  ranges_.clear();
  if (now_.placement->keeps_order()) ranges_ = now_.planned_placement()->pieces();
}

std::vector<NodeId> Shards::full_scan_nodes_excluding(const std::vector<NodeId>& down_nodes) const {
  const auto up = [&](NodeId node) { return !std::ranges::binary_search(down_nodes, node); };
  std::vector<char> needed(cluster_.size());
  bool any = false;
  for (std::uint32_t p = 0; p < now_.placement->partitions(); ++p) {
    const ReplicaSet replicas = now_.placement->replicas_of(PartitionId{p});
    if (replicas.empty()) continue;
    const NodeId* node = std::ranges::find_if(replicas, up);
    if (node == replicas.end()) return {};
    needed[node->index()] = 1;
    any = true;
  }
  // If the placement has no per-partition replica sets, every node holds some keys; check
  // availability by sampling.
  if (!any && down_nodes.size() >= config_.replication.replicas &&
      estimate_unavailable_key_fraction(up) > 0)
    return {};
  std::vector<NodeId> asked;
  for (const Member& m : now_.membership.members) {
    if (any ? needed[m.node.index()] != 0 : up(m.node)) asked.push_back(m.node);
  }
  return asked;
}

std::uint16_t Shards::core_of(NodeId node, const Key& key) const {
  return cluster_[node].core_of(partition_key(key).hash);
}

std::vector<double> Shards::storage_bytes() const {
  std::vector<double> bytes(cluster_.size(), 0);
  const double all = key_count() * static_cast<double>(record_size().count);
  // The number of keys that are placed independently of each other.
  const double placed = key_scheme_.is_composite_key() ? setup_.keys.partition_keys() : key_count();
  const double copies =  // expected replicas of one key per node
      config_.replication.replicas / static_cast<double>(now_.membership.members.size());
  if (can_estimate_storage_from_hash_ranges(placed, placed * copies) &&
      !now_.placement->keeps_order() && !now_.goal) {
    const std::vector<Placement::Piece> pieces =
        key_scheme_.unwrap_placement(now_.placement)->pieces();
    std::uint64_t first = 0;
    for (const Placement::Piece& piece : pieces) {
      const double share = (static_cast<double>(piece.last - first) + 1) * 0x1p-64;
      for (const NodeId node : piece.located.replicas) bytes[node.index()] += share * all;
      first = piece.last + 1;
    }
    if (!pieces.empty()) return bytes;
  }
  std::size_t counted = 0;
  // Lookups are bound by cache misses, so prefetch 16 keys ahead.
  std::array<Key, 16> next{};
  const auto count = [&](const Key& key) {
    for (const NodeId node : now_.placement->locate(key).replicas) bytes[node.index()] += 1;
  };
  // A smaller sample suffices for composite keys, since records with one partition key are
  // colocated.
  const double max_keys = key_scheme_.is_composite_key()
                              ? std::min(kMaxCountedKeys, kManyCopies / copies)
                              : kMaxCountedKeys;
  keys_.for_each_key(static_cast<std::size_t>(max_keys), [&](const Key& key) {
    Key& slot = next[counted % next.size()];
    if (counted >= next.size()) count(slot);
    slot = key;
    now_.placement->prefetch(key, PrefetchStage::after_next);
    now_.placement->prefetch(next[(counted + next.size() / 2) % next.size()], PrefetchStage::next);
    ++counted;
  });
  for (std::size_t i = 0; i < std::min(counted, next.size()); ++i) count(next[i]);
  for (double& b : bytes) b *= counted > 0 ? all / static_cast<double>(counted) : 0;
  return bytes;
}

std::vector<HeldCopy> Shards::replica_versions_of(const Key& key) const {
  std::vector<HeldCopy> copies;
  const Versions::Index record = versions_.find(key);
  for (const NodeId node : route(key).replicas) {
    const bool written = record != Versions::kAbsent;
    copies.push_back(
        {.node = node, .version = written ? versions_.version_on_node(record, node).value : 0});
  }
  return copies;
}

std::uint64_t Shards::lost_write_count(std::span<const Version> hinted_versions) const {
  // Version records are pruned only in runs without data loss, so no write was lost.
  if (versions_.is_pruning_enabled()) return 0;
  std::uint64_t lost = 0;
  for (Versions::Index i = 0; i < versions_.size(); ++i) {
    const Version acknowledged = versions_.newest_acknowledged_version(i);
    if (acknowledged == Version{}) continue;
    bool held = i < hinted_versions.size() && hinted_versions[i] >= acknowledged;
    for (const NodeId node : route(versions_.key(i)).replicas) {
      held = held || versions_.version_on_node(i, node) >= acknowledged;
    }
    lost += held ? 0 : 1;
  }
  return lost;
}

template <class Up>
double Shards::estimate_unavailable_key_fraction(const Up& is_up) const {
  constexpr std::size_t kMaxSampledKeys = 1u << 16;
  std::size_t asked = 0;
  std::size_t without = 0;
  keys_.for_each_key(kMaxSampledKeys, [&](const Key& key) {
    ++asked;
    without += std::ranges::none_of(route(key).replicas, is_up) ? 1 : 0;
  });
  return asked == 0 ? 0 : static_cast<double>(without) / static_cast<double>(asked);
}

double Shards::unavailable_key_fraction() const {
  const auto up = [this](NodeId node) { return cluster_[node].is_up(); };
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    if (!up(NodeId{i})) return estimate_unavailable_key_fraction(up);
  }
  return 0;
}

void Shards::release_departed_node(NodeId node) const {
  if (setup_.let_go) {
    setup_.let_go(node);
  } else {
    cluster_.mark_node_left(node);
  }
}

void Shards::start(const Tally& partition_requests) {
  balancer_.start(partition_requests);
  replacements_.start();
  if (balancer_.has_planner() && config_.rebalance.is_periodic()) balancer_loop();
}

Process Shards::balancer_loop() {
  for (;;) {
    co_await simulation().delay(config_.rebalance.interval);
    run_balancer();
  }
}

void Shards::run_balancer() {
  std::optional<PlannedEpoch> planned = balancer_.plan_rebalancing(is_rebalancing_idle());
  if (planned) migrate_through_epochs(std::move(*planned));
}

void Shards::change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) {
  MemberChange change{{joined.begin(), joined.end()}, {leaving.begin(), leaving.end()}};
  if (changing_ || !has_members_after_change(change)) {
    queued_changes_.push_back(std::move(change));
  } else {
    migrate_through_epochs(plan_membership_epoch(change));
  }
}

bool Shards::is_leaving(NodeId node) const {
  const auto has = [node](const std::vector<NodeId>& nodes) {
    return std::ranges::find(nodes, node) != nodes.end();
  };
  return has(leavers_) || std::ranges::any_of(queued_changes_, [&](const MemberChange& later) {
           return !later.replaces && has(later.leaving);
         });
}

bool Shards::has_members_after_change(const MemberChange& change) const {
  return change.replaces || std::ranges::any_of(now_.membership.members, [&](const Member& m) {
           return std::ranges::find(change.leaving, m.node) == change.leaving.end();
         });
}

void Shards::replace_dead_nodes(std::span<const NodeId> nodes) {
  for (const NodeId node : nodes) rebalancer_.set_node_dead(node, true);
  MemberChange change{.joined = {}, .leaving = {nodes.begin(), nodes.end()}, .replaces = true};
  if (!changing_) return static_cast<void>(migrate_through_epochs(plan_membership_epoch(change)));
  // Flows to or from a dead node would never finish, so interrupt the migration and replan.
  if (!queued_changes_.empty() && queued_changes_.front().replaces) {
    std::vector<NodeId>& all = queued_changes_.front().leaving;
    all.insert(all.end(), nodes.begin(), nodes.end());
  } else {
    queued_changes_.insert(queued_changes_.begin(), std::move(change));
  }
  rebalancer_.interrupt_migration();
}

void Shards::rejoin_recovered_node(NodeId node) {
  rebalancer_.set_node_dead(node, false);
  change_membership(std::array{node}, {});
}

PlannedEpoch Shards::plan_membership_epoch(const MemberChange& change) {
  Membership next{.epoch = membership_epoch_number() + 1, .members = {}};
  for (const Member& m : now_.membership.members) {
    if (std::ranges::find(change.leaving, m.node) == change.leaving.end()) {
      next.members.push_back(cluster_.placement_member(m.node));  // its weight may have changed
    }
  }
  std::vector<NodeId> joined = change.joined;
  if (change.replaces && next.members.size() < config_.replication.replicas) {
    // Fewer nodes than replicas would remain, so apply the queued joins now.
    for (const MemberChange& later : queued_changes_) {
      joined.insert(joined.end(), later.joined.begin(), later.joined.end());
    }
  }
  for (const NodeId node : joined) {
    const bool there = std::ranges::find(next.members, node, &Member::node) != next.members.end();
    // The node may have been declared dead or removed since its join was queued.
    const bool gone = replacements_.is_declared_dead(node) ||
                      cluster_.time_when_node_left(node) != kNever ||
                      std::ranges::find(leavers_, node) != leavers_.end();
    if (!there && !gone) next.members.push_back(cluster_.placement_member(node));
  }
  if (!change.replaces) {
    leavers_.insert(leavers_.end(), change.leaving.begin(), change.leaving.end());
  }
  std::ranges::sort(next.members, {}, &Member::node);

  PlannedEpoch planned;
  if (balancer_.has_planner() || created_ != nullptr || config_.shards.on) {
    planned = balancer_.plan_membership_change(next);
  } else {
    planned.epoch.placement = build_placement(placement_input(next));
    planned.epoch.membership = std::move(next);
  }
  planned.log.cause =
      membership_change_cause(change.joined.size(), change.leaving.size(), change.replaces);
  return planned;
}

Process Shards::migrate_through_epochs(PlannedEpoch next) {
  changing_ = true;
  for (;;) {
    rebalancer_.begin_migration(std::move(next));
    if (!balancer_.has_planner())
      balancer_.record_placement_strategy_moves(rebalancer_.migration_log().back().reasons);
    Task<Epoch> move = rebalancer_.run_migration();
    Epoch reached = co_await move;
    if (!reached.goal) {
      for (const NodeId node : std::exchange(leavers_, {})) release_departed_node(node);
      replacements_.record_completed_migration(reached.membership);
    }
    install_epoch(std::move(reached));
    std::optional<PlannedEpoch> after = plan_next_queued_change();
    if (!after) break;
    next = std::move(*after);
  }
  changing_ = false;
}

std::optional<PlannedEpoch> Shards::plan_next_queued_change() {
  const auto change = std::ranges::find_if(queued_changes_, [this](const MemberChange& later) {
    return has_members_after_change(later);
  });
  if (change == queued_changes_.end()) return {};
  std::optional<PlannedEpoch> planned = plan_membership_epoch(*change);
  queued_changes_.erase(change);
  return planned;
}

}  // namespace shardsim
