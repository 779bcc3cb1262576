#include "models/store/shards/shards.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "models/placement/dedicated_replica_sets.h"
#include "models/placement/even_partitions.h"
#include "models/placement/movement.h"
#include "models/placement/partition_map.h"
#include "models/store/shards/migrations.h"
#include "models/store/shards/sampled_counts.h"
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

}  // namespace

Shards::Shards(const TableSetup& setup)
    : cluster_(setup.cluster),
      config_(setup.config),
      setup_(setup),
      costs_(setup.log ? setup.cluster.config().node.service.service_times_for_append_only_table()
                       : setup.cluster.config().node.service),
      migrations_(setup.migrations != nullptr ? setup.migrations
                                              : std::make_shared<Migrations>(cluster_, config_)),
      keys_(setup.keys, &inserted_, config_.mitigations.copies_of_every_record(setup.number),
            setup.scheme),
      key_scheme_(setup.scheme.with_hash_seed(setup.seed)),
      created_(make_created_partitions()),
      initial_(config_.initial_table(cluster_.config(),
                                     keys_.count() * static_cast<double>(setup.record_size.count))),
      versions_(replica_count_if_log_prunable(setup),
                std::min<std::size_t>(config_.replication.replicas, cluster_.size())),
      rebalancer_(table_view(), versions_, work_, setup.seed),
      balancer_(table_view(), setup.seed) {
  migrations_->add_table(*this);
  Membership first;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    first.members.push_back(cluster_.placement_member(NodeId{i}));
  }
  auto placement = initial_placement(placement_input(first));
  install_epoch({std::move(first), std::move(placement)});
}

void Shards::resolve_replicas(Route& route) const {
  const Located now = this->route(route.key);
  route.epoch = membership_epoch_number();
  route.partition = now.partition;
  route.replicas = now.replicas;
}

TableView Shards::table_view() const {
  return {.cluster = cluster_,
          .config = config_,
          .keys = keys_,
          .record_size = setup_.record_size,
          .scheme = key_scheme_,
          .created = created_.get(),
          .now = now_,
          .streams = migrations_->streams()};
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
    return std::make_shared<PartitionMap>(partitions_from_shard_list(*list), false);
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
  ++placement_change_count_;
}

void Shards::install_epoch(Epoch next) {
  now_ = std::move(next);
  if (StorageShared* storage = cluster_.shared_storage_state()) storage->outdated = true;
  ++placement_change_count_;
  ranges_.clear();
  if (now_.placement->keeps_order()) ranges_ = now_.planned_placement()->pieces();
}

std::uint16_t Shards::core_of(NodeId node, const Key& key) const {
  return cluster_[node].core_of(partition_key(key).hash);
}

std::vector<double> Shards::storage_bytes() const {
  Epoch stored = now_;
  if (stored_placement_ != nullptr) stored.placement = stored_placement_;
  return storage_bytes_in(stored);
}

std::vector<double> Shards::planned_storage_bytes() const {
  return storage_bytes_in(rebalancer_.next_epoch());
}

std::vector<double> Shards::storage_bytes_in(const Epoch& epoch) const {
  std::vector<double> bytes(cluster_.size(), 0);
  // The number of keys that are placed independently of each other.
  const double placed = key_scheme_.is_composite_key() ? setup_.keys.partition_keys() : key_count();
  const double copies =  // expected replicas of one key per node
      config_.replication.replicas / static_cast<double>(epoch.membership.members.size());
  std::vector<Placement::Piece> pieces;
  if (can_estimate_storage_from_hash_ranges(placed, placed * copies) &&
      !epoch.placement->keeps_order() && !epoch.goal)
    pieces = key_scheme_.unwrap_placement(epoch.placement)->pieces();
  const double sampled_share = pieces.empty() ? 1 : keys_.skewed_share();
  const double even = (1 - sampled_share) * key_count() * static_cast<double>(record_size().count);
  std::uint64_t first = 0;
  for (const Placement::Piece& piece : pieces) {
    const double share = (static_cast<double>(piece.last - first) + 1) * 0x1p-64;
    for (const NodeId node : piece.located.replicas) bytes[node.index()] += share * even;
    first = piece.last + 1;
  }
  if (sampled_share > 0) add_sampled_bytes(epoch, sampled_share, bytes);
  return bytes;
}

void Shards::add_sampled_bytes(const Epoch& epoch, double share, std::vector<double>& bytes) const {
  const Placement* const placement = epoch.placement.get();
  const double copies =
      config_.replication.replicas / static_cast<double>(epoch.membership.members.size());
  HalfSampleCounts halves{std::vector<double>(bytes.size()), std::vector<double>(bytes.size())};
  std::size_t counted = 0;
  std::size_t located = 0;
  // Lookups are bound by cache misses, so prefetch 16 keys ahead.
  std::array<Key, 16> next{};
  const auto count = [&](const Key& key) {
    std::vector<double>& half = halves[located++ / keys_.copies() % 2];
    for (const NodeId node : placement->locate(key).replicas) half[node.index()] += 1;
  };
  // The records of one owner have consecutive indices, so an evenly spaced sample counts a large
  // partition key to within one stride.
  const double max_keys = std::min(kMaxCountedKeys, kManyCopies / copies);
  keys_.for_each_key(
      static_cast<std::size_t>(max_keys),
      [&](const Key& key) {
        Key& slot = next[counted % next.size()];
        if (counted >= next.size()) count(slot);
        slot = key;
        placement->prefetch(key, PrefetchStage::after_next);
        placement->prefetch(next[(counted + next.size() / 2) % next.size()], PrefetchStage::next);
        ++counted;
      },
      share);
  for (std::size_t i = 0; i < std::min(counted, next.size()); ++i) count(next[i]);
  std::vector<double> replicas = halves[0];
  std::ranges::transform(replicas, halves[1], replicas.begin(), std::plus{});
  // In a large cluster, the sample is too small for a precise count on each node.
  if (max_keys == kMaxCountedKeys && key_count() > max_keys)
    replicas = counts_without_sampling_noise(halves, max_keys / key_count());
  const double all = share * key_count() * static_cast<double>(record_size().count);
  for (std::size_t i = 0; i < bytes.size() && counted > 0; ++i)
    bytes[i] += replicas[i] * (all / static_cast<double>(counted));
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
  } else if (cluster_.time_when_node_left(node) == kNever) {
    cluster_.mark_node_left(node);
  }
}

void Shards::start(const Tally& partition_requests) {
  balancer_.start(partition_requests);
  if (migrations_->is_first_table(*this)) migrations_->start();
}

void Shards::change_membership(std::span<const NodeId> joined, std::span<const NodeId> leaving) {
  migrations_->change_membership(joined, leaving);
}

bool Shards::is_rebalancing_idle() const { return migrations_->is_idle(); }
bool Shards::is_rebuilding(NodeId node) const { return migrations_->streams()->lacks_data(node); }
const Replacements& Shards::replacements() const { return migrations_->replacements(); }

PlannedEpoch Shards::plan_epoch_without_planner(const Membership& next) {
  if (has_own_partition_map()) return balancer_.plan_membership_change(next);
  return {.epoch = {next, build_placement(placement_input(next))}};
}

PlannedEpoch Shards::plan_epoch_without_moves(const Membership& next) {
  std::shared_ptr<const Placement> placement = now_.planned_placement();
  if (created_ != nullptr) {
    placement = key_scheme_.adapt_placement_to_record_keys(
        created_->build_placement(key_scheme_.unwrap_placement(placement)->pieces(), next));
  }
  PlannedEpoch planned{.epoch = {next, std::move(placement)}};
  planned.log.planner = config_.rebalance.planner_kind().name;
  return planned;
}

Time Shards::time_of_rerouting() const {
  if (has_own_partition_map()) return kNever;
  return setup_.keys.start_of_new_data(cluster_.simulation().now());
}

void Shards::reroute_without_moves() {
  Membership members = now_.membership;
  ++members.epoch;
  std::shared_ptr<const Placement> next = build_placement(placement_input(members));
  // A real query also reads the old nodes. Here the new ones answer with their versions.
  for (Versions::Index i = 0; i < versions_.size(); ++i) {
    const Key key = versions_.key(i);
    for (const ReplicaMove& m :
         pair_replicas(now_.placement->locate(key).replicas, next->locate(key).replicas))
      versions_.apply(i, m.to, versions_.version_on_node(i, m.from));
  }
  if (stored_placement_ == nullptr) stored_placement_ = now_.placement;
  install_epoch({std::move(members), std::move(next)});
}

}  // namespace shardsim
