#include "models/store/store_model.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "models/mitigations/lru_cache.h"
#include "models/mitigations/salted.h"
#include "models/placement/movement.h"
#include "models/store/config/borrowed_defaults.h"
#include "models/store/config/replica_choice.h"
#include "models/store/migration/rebalancer.h"
#include "models/store/records/collections.h"
#include "models/store/replication/hinted_handoff.h"
#include "models/store/shards/shards.h"
#include "sim/cluster/stated_assumptions.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

/// From a leader's failure until its followers' election timeouts begin; see
/// Leadership::run_election().
Duration start_of_election_timeouts(const LeaderConfig& leader, Duration detection) {
  return std::max(leader.failover == Failover::failure_detection ? detection : Duration{0},
                  leader.lease - leader.election_timeout_min);
}

Duration saturated_sum(Duration a, Duration b) { return std::min(a, Duration::max() - b) + b; }

Duration max_failover_time(const ReplicationConfig& replication, Duration detection) {
  if (replication.is_leaderless()) return detection;
  const LeaderConfig& leader = replication.leader;
  // Reads of followers wait for the detector under any kind of failover.
  return std::max(detection, saturated_sum(start_of_election_timeouts(leader, detection),
                                           leader.election_timeout_max));
}

/// A write that waits for a failed synchronous backup holds its row lock, whose queue fills until
/// the backup is marked down. The default queue of 1,000 writes drains within this time.
Duration time_to_drain_lock_queues(const ReplicationConfig& replication,
                                   const ClusterConfig& cluster, Duration detection) {
  const bool waits_under_lock = replication.scheme == ReplicationScheme::primary_backup &&
                                replication.leader.commit == PrimaryCommit::all &&
                                replication.replicas > 1 &&
                                cluster.node.contention.kind == Contention::row_locks;
  return waits_under_lock ? std::min<Duration>(detection, 5s) : 0s;
}

/// A leader without a majority steps down, and an election may need a second round.
std::vector<FailureTimer> election_timers(const ReplicationConfig& replication,
                                          Duration detection) {
  if (replication.is_leaderless()) return {};
  const LeaderConfig& leader = replication.leader;
  const Duration start = start_of_election_timeouts(leader, detection);
  const Duration first_round = saturated_sum(start, leader.election_timeout_max);
  return {{leader.election_timeout_min, leader.election_timeout_min},
          {saturated_sum(start, leader.election_timeout_min),
           saturated_sum(first_round, leader.election_timeout_max)}};
}

}  // namespace

void StoreModel::describe_store(Fields& settings, const ClusterConfig& cluster) {
  store_.shards.folder = context_.base_folder;
  store_.rebalance.set_plugins(context_.planner_plugins);
  store_.mitigations.set_system(declared_tables(), cluster.nodes);
  store_.has_planner_plugins = !context_.planner_plugins.empty();
  store_.describe(settings, cluster);
  if (store_.has_chosen_key_hash() && !places_request_keys()) {
    settings.without_effect(
        "placement/hash",
        "partition keys are derived here, and hashed with the run's seed; only "
        "kv_store with whole keys, and `shardsim partition`, hash a key's name");
  }
  cluster_nodes_ = cluster.nodes;
  // A loss of all heartbeats is refused.
  if (cluster.network.loss < 1) detection_delay_ = failure_detection_delay(cluster);
  hold_down_time_ = store_.replication.leader.hold_down_time(cluster);
  lock_drain_time_ = time_to_drain_lock_queues(store_.replication, cluster, detection_delay_);
  ClusterConfig located = cluster;
  if (const ListedTopology* listed = store_.listed_topology())
    located.topology = listed->topology_with_listed_domains(cluster.topology);
  store_.mitigations.set_cluster(located);
  region_warning_ = regional_replica_warning(store_.replication, located);
  chunk_warning_ = chunk_window_warning(store_.rebalance, located);
  const bool names_only_database = cluster.node.product != nullptr && cluster.product->is_generic();
  named_database_ = names_only_database ? &database_presets()[cluster.node.database] : nullptr;
}

std::vector<Problem> StoreModel::validate(const ClusterConfig& cluster) const {
  std::vector<Problem> errors = parse_validation_errors(store_.validation_errors(cluster));
  // Nodes that join may get no slot.
  if (cluster.nodes > cluster_nodes_ && store_.placement_strategy().name == "slots" &&
      !cluster.product->is_unsharded)
    std::erase_if(errors, [](const Problem& p) { return p.setting == "/store/placement"; });
  return errors;
}

SystemProperties StoreModel::properties() const {
  return {.placement = &store_.placement_strategy(),
          .replicas = store_.replication.replicas,
          .nodes_per_shard = store_.replication.nodes_per_shard(),
          .has_leaders = !store_.replication.is_leaderless(),
          .has_planner = store_.rebalance.is_periodic(),
          .unsupported_faults = store_.unsupported_faults(),
          .key_hash = places_request_keys() ? std::optional{store_.key_hash()} : std::nullopt,
          .spread = store_.replication.spread,
          .cache_machines = store_.mitigations.cache_machines(),
          .free_caches = store_.mitigations.free_caches(),
          .failover_time = saturated_sum(max_failover_time(store_.replication, detection_delay_),
                                         lock_drain_time_)};
}

std::optional<std::uint32_t> StoreModel::least_replicated_listed_node() const {
  const std::shared_ptr<const ShardList> list = store_.initial_shard_list();
  if (list == nullptr) return {};
  const auto shard = std::ranges::min_element(
      list->shards, {}, [](const ShardList::Shard& s) { return s.nodes.size(); });
  if (shard->nodes.size() == list->max_replicas()) return {};
  return shard->nodes.front();
}

SampleRules StoreModel::store_time_sampling_rules(bool has_faults) const {
  const ReplicationConfig& replication = store_.replication;
  const bool may_read_too_few =
      replication.has_regional_level() ||
      replication.read_quorum + replication.write_quorum <= replication.replicas;
  SampleRules rules{.effects_last = store_.mitigations.max_effect_duration().value_or(Duration{0}),
                    .adapts_in = store_.mitigations.max_adaptation_time(),
                    .fills_in = store_.mitigations.max_filling_time(),
                    .failure_timers = election_timers(replication, detection_delay_),
                    .acknowledges_before_replicating =
                        !replication.is_leaderless() && !replication.commits_on_majority() &&
                        replication.leader.commit == PrimaryCommit::none,
                    .shows_missed_writes = replication.any_replica_serves_reads() &&
                                           (!replication.is_leaderless() || may_read_too_few)};
  if (replication.is_leaderless() && replication.repair.hinted_handoff) {
    // The writes that go to a failed node until its detection leave their hints late.
    for (const Duration from : {Duration{0}, detection_delay_})
      rules.failure_timers.push_back({from, saturated_sum(from, HintedHandoff::kWriteTimeout)});
  }
  if (const LeaderConfig& leader = replication.leader; !replication.is_leaderless()) {
    if (leader.restart_delay > 0s)
      rules.return_timers.push_back({leader.restart_delay, leader.restart_delay});
    if (leader.hold_down > 0) {
      const Duration end = saturated_sum(detection_delay_, hold_down_time_);
      rules.failure_timers.push_back({end, end});
    }
  }
  if (const std::optional<Duration> after = store_.rebalance.replace_after)
    rules.failure_timers.push_back({*after, *after});
  const auto need = [&rules](bool applies, Stretch stretch, std::string_view why) {
    if (applies) rules.need_all_requests(stretch, why);
  };
  need(has_faults && replication.is_leaderless() && replication.repair.has_anti_entropy,
       Stretch::faults, "anti-entropy repairs each write that a node missed (/store/replication)");
  need(!store_.mitigations.max_effect_duration(),
       store_.mitigations.adapts_only_to_hot_keys() ? Stretch::adaptation : Stretch::whole_run,
       "a hot-key mitigation adapts to every request (/store/mitigations)");
  need(store_.mitigations.limits_capacity(), Stretch::whole_run,
       "capacity limits depend on earlier requests (/store/capacity)");
  need(store_.limits.key_rate_limit.per_second > 0, Stretch::whole_run,
       "a rate limit depends on earlier requests (/store/limits/key_rate_limit)");
  need(store_.rebalance.is_periodic(), Stretch::whole_run,
       "the measured load triggers moves, splits or merges (/store/rebalance)");
  return rules;
}

SystemSize StoreModel::size_of_tables(double tables, const ClusterConfig& cluster,
                                      const Workload& workload, Duration duration) const {
  SystemSize all = StoreModel::size(cluster, workload, duration);
  all.partitions *= tables;
  all.keys_looked_up = tables * std::min(workload.key_count(), Shards::kMaxCountedKeys);
  all.flows *= tables;
  if (all.latency_pairs) *all.latency_pairs *= tables;
  for (MemoryUse& use : all.memory) use.bytes *= tables;
  return all;
}

CapacityUse StoreModel::capacity_use(std::size_t operation, const Workload& workload) const {
  const Operation& op = operations()[operation];
  CapacityUse use{.size = workload.mean_value_size(),
                  .accesses = op.several ? workload.mean_keys() : 1,
                  .by_workload_key = !op.new_key};
  if (op.access == Access::scan) {
    const auto* derived = dynamic_cast<const DerivedWorkload*>(&workload);
    const double rows =
        derived == nullptr
            ? workload.mean_rows()
            : derived->mean_rows_of(OperationId{static_cast<std::uint8_t>(operation)});
    use.size =
        Bytes{round_capped(static_cast<double>(use.size.count) * rows, Sizes::kLargest.count)};
  }
  return use;
}

std::vector<CapacityUse> StoreModel::capacity_uses(const Workload& workload) const {
  std::vector<CapacityUse> uses;
  for (std::size_t op = 0; op < operations().size(); ++op)
    uses.push_back(capacity_use(op, workload));
  return uses;
}

void StoreModel::correct_read_unit_warning(std::vector<Problem>& findings, const Workload& workload,
                                           Duration duration,
                                           const std::function<double()>& measure_units) const {
  // A short measurement would see only cold caches.
  if (!store_.mitigations.limits_all_tables() || store_.mitigations.routers_answer_reads()) return;
  const auto is_on_reads = [](const Problem& p) { return p.setting.ends_with("read_units"); };
  std::erase_if(findings, is_on_reads);
  std::ranges::copy_if(capacity_warnings(store_.mitigations, workload, operations(),
                                         capacity_uses(workload), duration, measure_units()),
                       std::back_inserter(findings), is_on_reads);
}

std::vector<Problem> StoreModel::warnings(const Workload& workload, Duration duration,
                                          bool migrates_data) const {
  std::vector<Problem> all;
  if (store_.failover_ignores_detector()) {
    const LeaderConfig& leader = store_.replication.leader;
    all.push_back(
        {Problem::Kind::warning, "/cluster/failure_detection",
         fmt::format("it has no effect on a raft failover, which takes an election "
                     "timeout of {} to {}",
                     text_of(leader.election_timeout_min), text_of(leader.election_timeout_max)),
         "set /store/replication/election_timeout_min and election_timeout_max, or choose "
         "/store/replication/failover"});
  }
  if (region_warning_) all.push_back(*region_warning_);
  if (store_.placement_strategy().name == "range" && has_time_ordered_key() &&
      (store_.mitigations.has_mitigation_of_kind(mitigation::salting) ||
       store_.mitigations.has_mitigation_of_kind(mitigation::key_copies))) {
    all.push_back(
        {Problem::Kind::warning, "/store/mitigations",
         "ranges are cut from unsalted keys, so the salts or copies of a time key share one or two "
         "ranges",
         "use a hash placement or the salts of the system's own section"});
  }
  // A trial covers a TTL of 2 s. Otherwise it fills about this many entries: with its own requests
  // if they are a trace's, and else with earlier ones.
  const std::size_t filled_entries = workload.request_classes().empty() ? 100'000 : 5'000'000;
  if (store_.mitigations.max_adaptation_time() > 2s &&
      store_.mitigations.estimated_memory_bytes(1, workload.key_count()) >
          LruCache::memory_bytes_for(filled_entries)) {
    all.push_back({Problem::Kind::warning, "/store/mitigations",
                   "short trials do not fill so large a cache with so long a TTL, so a max "
                   "throughput may be far too low",
                   R"(test the rate that you need in a run whose /warmup is as long as the TTL)"});
  }
  if (store_.has_chosen_key_hash() && workload.key(0)) {
    all.push_back({Problem::Kind::warning, "/store/placement/hash",
                   "generated keys have no names, so every hash spreads them evenly",
                   "replay your own keys (/workload/trace)"});
  }
  if (const auto list = store_.initial_shard_list())
    std::ranges::copy(list->warnings, std::back_inserter(all));
  if (const auto list = store_.initial_shard_list(); list && !list->failing_nodes.empty()) {
    all.push_back(
        {Problem::Kind::warning, "/store/shards/file",
         fmt::format("the run starts with all nodes healthy, but the list flags {}",
                     fmt::join(list->failing_nodes, ", ")),
         R"(to simulate a failure, add { "at": "0s", "crash": ["ADDRESS"] } to /events)"});
  }
  const std::vector<CapacityUse> uses = capacity_uses(workload);
  std::ranges::move(capacity_warnings(store_.mitigations, workload, operations(), uses, duration),
                    std::back_inserter(all));
  std::ranges::move(limit_warnings(workload), std::back_inserter(all));
  std::ranges::move(store_.mitigations.order_notes(), std::back_inserter(all));
  if (chunk_warning_ && (migrates_data || store_.rebalance.is_periodic()))
    all.push_back(*chunk_warning_);
  if (const auto idle = idle_planner_warning(store_.rebalance, duration)) all.push_back(*idle);
  if (named_database_ != nullptr) {
    std::ranges::move(borrowed_default_warnings(*named_database_, store_, migrates_data),
                      std::back_inserter(all));
  }
  return all;
}

std::vector<LimitUse> StoreModel::usage_of_all_limits(const Workload& workload) const {
  if (!store_.limits.has_checked_limit()) return {};
  const std::optional<PartitionKeyExtremes> keys = partition_key_extremes(workload);
  // Closed-loop clients have no rate until they run.
  const Rate rate = workload.closed_loop_clients() > 0 ? Rate{0} : workload.mean_rate();
  const double replicas = std::min(store_.replication.replicas, cluster_nodes_);
  std::vector<LimitUse> usage =
      store_.limits.usage(keys.value_or(PartitionKeyExtremes{}), rate,
                          replicas * store_.mitigations.copies_of_every_record(0) / cluster_nodes_);
  if (!keys) std::erase_if(usage, [](const LimitUse& use) { return !use.kind().is_rate; });
  return usage;
}

std::vector<Problem> StoreModel::limit_warnings(const Workload& workload) const {
  const std::vector<LimitUse> usage = usage_of_all_limits(workload);
  if (store_.limits.enforced && usage.size() < store_.limits.usage({}, Rate{0}, 0).size()) {
    return {
        {Problem::Kind::warning, "/store/limits",
         "this system does not know the size of its partitions, so no limit on sizes is checked",
         R"("system": "table" checks them)"}};
  }
  return exceeded_limit_warnings(usage);
}

void StoreModel::reject_key_layout_settings(Fields& settings, std::string_view system,
                                            std::string_view records) const {
  settings.without_effect(
      "key_scheme",
      fmt::format("{} have their own partition key (/{}/partition_by)", records, system));
  if (store_.shards.on) {
    settings.objection(
        "shards",
        fmt::format("a shard list works only with \"system\": \"kv_store\", not with {}", records));
  }
}

void StoreModel::reject_per_key_settings(Fields& settings, std::string_view system,
                                         std::string_view records, Allowed allowed) const {
  reject_key_layout_settings(settings, system, records);
  if (!allowed.planners && store_.rebalance.planner_kind().plan != nullptr) {
    settings.objection(
        "rebalance/planner",
        fmt::format("planners don't support the composite keys of {}; use \"minimal\"", records));
  }
  if (store_.mitigations.has_any_mitigation()) {
    settings.objection(
        "mitigations",
        fmt::format("mitigations act on keys, not on {}; use a built-in system", records));
  }
  if (store_.mitigations.limits_capacity() && !allowed.capacity) {
    settings.objection(
        "capacity",
        fmt::format("capacity limits act on keys, not on {}; use a built-in system", records));
  }
}

std::vector<CandidateChange> StoreModel::mitigation_changes(const ClusterConfig& cluster) const {
  const MitigationsConfig& present = store_.mitigations;
  std::vector<CandidateChange> all;
  const auto add = [&](const MitigationKind& kind, const std::string& name,
                       const std::string& settings = "", const char* price = "") {
    if (present.has_mitigation_of_kind(kind)) return;
    all.push_back(
        {name,
         {{"/store/mitigations/-", fmt::format(R"({{ "kind": "{}"{} }})", kind.name, settings)}},
         price});
  };
  add(mitigation::front_cache, "front cache", R"(, "entries": 1000, "ttl": "1s")",
      "reads may be up to 1s stale");
  add(mitigation::coalescing, "coalescing");
  const bool has_salts = present.has_mitigation_of_kind(mitigation::key_copies) ||
                         present.has_mitigation_of_kind(mitigation::salting);
  if (!present.routers_answer_reads()) {
    CandidateChange cache{
        "TTL cache with coalescing",
        {{"/store/mitigations/-",
          R"({ "kind": "front_cache", "entries": 10000, "ttl": "200ms", "invalidation": "ttl" })"},
         {"/store/mitigations/-", R"("coalescing")"},
         {"/store/caches", "{}"}},
        "reads may be up to 200ms stale, and caches need machines"};
    all.push_back(cache);
    // Salts multiply the reads of a hot key, so they may help only behind a cache.
    cache.name = "TTL cache and salts";
    cache.settings.emplace_back("/store/mitigations/-",
                                R"({ "kind": "salting", "salts": "auto" })");
    if (!has_salts) all.push_back(std::move(cache));
  }
  if (present.limits_capacity()) {
    add(mitigation::split_for_heat, "split for heat");
    add(mitigation::adaptive_capacity, "adaptive capacity");
  }
  if (has_salts) return all;
  // Treat a key as hot from 5% of a node's mean load; a colder key can't cause a hotspot.
  const double hot = std::max(0.05 / cluster.nodes, HotConfig::kMinShare);
  const auto spread = [&](const MitigationKind& kind, const char* noun, std::uint32_t salts) {
    add(kind, fmt::format("hot keys with {} {}", salts, noun),
        fmt::format(R"(, "salts": {}, "hot": {{ "share": {:.2g} }})", salts, hot));
  };
  spread(mitigation::key_copies, "replicas", 4);
  spread(mitigation::key_copies, "replicas", 16);
  spread(mitigation::salting, "salts", 4);
  // A row lock or a single core saturates long before its node, so more salts can pay off.
  if (cluster.node.contention.kind != Contention::none) spread(mitigation::salting, "salts", 16);
  add(mitigation::key_copies, "copies in proportion to load", R"(, "salts": "auto")");
  add(mitigation::salting, "salts in proportion to load", R"(, "salts": "auto")");
  return all;
}

std::vector<CandidateChange> StoreModel::candidate_changes(const ClusterConfig& cluster) const {
  std::vector<CandidateChange> all{
      {"read from a quorum only", {{"/store/replication/read_from", R"("quorum")"}}},
      {"least-loaded replica", {{"/store/replication/replica_choice", R"("least_outstanding")"}}},
      {"rendezvous hashing", {{"/store/placement", R"({ "strategy": "rendezvous" })"}}},
      {"bounded loads", {{"/store/placement", R"({ "strategy": "bounded_load" })"}}},
  };
  std::ranges::move(mitigation_changes(cluster), std::back_inserter(all));
  std::ranges::move(section_changes(cluster), std::back_inserter(all));
  for (CandidateChange& r : all) {
    const std::string& setting = r.settings.front().first;
    if (setting == "/store/placement" || setting.ends_with("/partition_by")) {
      r.price = "nearly all data has to move once";
    }
  }
  return all;
}

namespace {

// The highest initial partition count that any strategy accepts.
constexpr double kMaxInitialPartitions = 1u << 24;
// Measured memory per partition for counters and metrics, without and with a planner's working
// data.
constexpr double kBytesPerPartition = 50;
constexpr double kBytesPerPlannedPartition = 500;

/// Placement input for the cluster scaled to `nodes` nodes, with the same mix of weights.
PlacementInput scaled_placement_input(std::uint32_t nodes, const StoreConfig& store,
                                      const ClusterConfig& cluster, const Workload& workload,
                                      std::uint64_t seed = 0) {
  PlacementInput input{.membership = {},
                       .replicas = store.replication.replicas,
                       .spread = store.replication.spread,
                       .seed = seed,
                       .sorted_positions = workload.sorted_positions()};
  input.initial = store.initial_table(
      cluster, workload.key_count() * static_cast<double>(workload.mean_value_size().count));
  const std::uint32_t zones = cluster.topology.regions * cluster.topology.zones;
  for (std::uint32_t i = 0; i < nodes; ++i) {
    const std::uint32_t zone = cluster.topology.zone_of_node(i);
    const auto like = static_cast<std::uint32_t>(std::uint64_t{i} * cluster.nodes / nodes);
    const std::uint32_t rack = zone * cluster.topology.racks + i / zones % cluster.topology.racks;
    input.membership.members.push_back(
        {.node = NodeId{i},
         .weight = cluster.class_of_node(like).weight.value_or(cluster.node.weight),
         .rack = RackId{rack},
         .zone = ZoneId{zone},
         .region = RegionId{zone / cluster.topology.zones}});
  }
  return input;
}

/// Estimates the number of (source, destination) pairs when a node joins: O(n) if data moves only
/// to the new node, O(n^2) if it moves between all nodes. A trial on a small cluster decides; if
/// even that placement is expensive to build, assume O(n^2).
double estimate_migration_stream_count_on_join(const StoreConfig& store,
                                               const ClusterConfig& cluster,
                                               const Workload& workload) {
  constexpr std::uint32_t kSmall = 16;
  constexpr std::size_t kLargeTable = 1u << 20;
  const double nodes = cluster.nodes;
  const double max_flows =
      std::min(nodes * nodes, double{Rebalancer::kKeysCounted} * store.replication.replicas);
  const PlacementInput small = scaled_placement_input(kSmall, store, cluster, workload);
  if (store.placement_size(small).partitions > kLargeTable) return max_flows;
  std::vector<Key> keys;
  for (std::uint64_t i = 0; i < 4096; ++i) {
    keys.push_back({.hash = hash_integer(i), .position = UINT64_MAX / 4096 * i});
  }
  const auto before = store.build_placement(small);
  PlacementInput joined = scaled_placement_input(kSmall + 1, store, cluster, workload);
  joined.previous = before.get();
  const std::size_t flows = movement(*before, *store.build_placement(joined), keys).flows.size();
  return flows <= std::size_t{4} * kSmall ? nodes : max_flows;
}

/// See SystemSize::latency_pairs. A replica that coordinates asks only nodes that share a partition
/// with it.
double pairs_observed_by_point_reads(const ReplicationConfig& replication,
                                     const ClusterConfig& cluster, double partitions) {
  if (!replication.is_leaderless() || replication.read_from == ReadFrom::all) return 0;
  const double nodes = cluster.nodes;
  if (cluster.routers.is_on()) return nodes * cluster.routers.count.value_or(cluster.nodes);
  if (replication.read_level == QuorumLevel::count && replication.read_quorum == 1) return 0;
  // Strategies with one partition per node may choose the further replicas for each key.
  if (partitions <= nodes) return nodes * nodes;
  const double replicas = replication.replicas;
  return std::min(nodes * nodes, partitions * replicas * (replicas - 1));
}

/// The final partition count if every oversized partition is split in two at each balancer
/// interval.
double partitions_after_splits(double partitions, double bytes, const RebalanceConfig& config,
                               Duration duration) {
  const auto above = static_cast<double>(config.split.above_bytes.count);
  if (!config.split.on || above <= 0 || bytes <= above * partitions) return partitions;
  const double needed = std::ceil(std::log2(bytes / partitions / above));
  const double intervals = std::floor(seconds(duration) / seconds(config.interval));
  return partitions * std::exp2(std::min(needed, intervals));
}

void reject_memory_below_one_record(const ClusterConfig& cluster, const Workload& workload) {
  const auto record = static_cast<double>(workload.mean_value_size().count);
  const auto memory = static_cast<double>(cluster.node.storage.memory.count);
  if (memory == 0 || memory >= record) return;
  throw UsageError("/cluster/node/memory",
                   fmt::format("{} is less than one record of {} (/workload/value_size)",
                               readable_bytes(memory), readable_bytes(record)));
}

}  // namespace

SystemSize estimate_store_size(const StoreConfig& store, const ClusterConfig& cluster,
                               const Workload& workload, Duration duration) {
  reject_memory_below_one_record(cluster, workload);
  // Extrapolate linearly from two small clusters, or measure directly if the cluster is itself
  // small.
  constexpr std::uint32_t kSmall = 16;
  const std::uint32_t nodes = std::min(cluster.nodes, kSmall);
  const PlacementSize small =
      store.placement_size(scaled_placement_input(nodes, store, cluster, workload));
  auto partitions = static_cast<double>(small.partitions);
  auto memory = static_cast<double>(small.memory.count);
  if (cluster.nodes > kSmall) {
    const PlacementSize half =
        store.placement_size(scaled_placement_input(kSmall / 2, store, cluster, workload));
    const double more = (cluster.nodes - nodes) / (kSmall / 2.0);
    partitions += more * (partitions - static_cast<double>(half.partitions));
    memory += more * (memory - static_cast<double>(half.memory.count));
  }

  SystemSize size;
  const double keys = workload.key_count();
  const double bytes = keys * static_cast<double>(workload.mean_value_size().count);
  // See Shards::storage_bytes(): with many keys, a ring needs only the lengths of its arcs.
  if (keys <= Shards::kMaxCountedKeys || store.key_scheme.is_composite_key() ||
      store.placement_strategy().name != "ring")
    size.keys_looked_up = std::min(keys, Shards::kMaxCountedKeys);
  size.partitions = partitions_after_splits(partitions, bytes, store.rebalance, duration);
  if (size.partitions > std::max(partitions, kMaxInitialPartitions)) {
    throw UsageError(
        "/store/rebalance/split/above_bytes",
        fmt::format(
            "{} of data in partitions of at most {} would be {} partitions by the end of the run",
            readable_bytes(bytes),
            readable_bytes(static_cast<double>(store.rebalance.split.above_bytes.count)),
            readable_count(size.partitions)),
        fmt::format("at least {}, for at most {}",
                    readable_bytes(std::ceil(2 * bytes / kMaxInitialPartitions)),
                    readable_count(kMaxInitialPartitions)));
  }
  const bool planned = store.rebalance.planner_kind().plan != nullptr;
  size.memory.push_back(
      {size.partitions > partitions ? "/store/rebalance/split" : "/store/placement",
       readable_count(size.partitions) + " partitions",
       memory + size.partitions * (planned ? kBytesPerPlannedPartition : kBytesPerPartition)});
  // Flow state is negligible with few nodes or next to very many partitions. In the latter case,
  // even the small trial placement might not fit in memory.
  constexpr std::uint32_t kManyNodes = 100;
  constexpr double kManyPartitionsPerNode = 1024;
  if (cluster.nodes > kManyNodes && partitions <= kManyPartitionsPerNode * cluster.nodes &&
      !planned) {
    size.flows = estimate_migration_stream_count_on_join(store, cluster, workload);
  }
  const std::uint32_t zones = cluster.topology.regions * cluster.topology.zones;
  size.memory.push_back({"/store/mitigations",
                         fmt::format("mitigation state for each of {} client zones", zones),
                         store.mitigations.estimated_memory_bytes(zones, keys)});
  if (ReplicaChoice::needs_observed_latencies(store.replication.replica_choice))
    size.latency_pairs = pairs_observed_by_point_reads(store.replication, cluster, size.partitions);
  return size;
}

double estimate_store_imbalance(const StoreConfig& store, const ClusterConfig& cluster,
                                const Workload& workload, std::uint64_t seed) {
  const Popularity& popularity = workload.popularity();
  if (popularity.groups.empty() || !workload.key(0)) return NAN;
  const PlacementInput input =
      scaled_placement_input(cluster.nodes, store, cluster, workload, seed);
  const auto placement =
      KeyScheme{store.key_scheme, workload.key_count()}.adapt_placement_to_record_keys(
          store.build_placement(input));
  std::vector<double> loads(cluster.nodes);
  // The hottest keys determine the most loaded node; assume that the rest spread evenly.
  constexpr std::uint64_t kHottestKeys = 1000;
  std::uint64_t key = 0;
  double placed = 0;
  for (const PopularityGroup& g : popularity.groups) {
    for (double i = 0; i < g.keys && key < kHottestKeys; ++i, ++key) {
      const ReplicaSet replicas = placement->locate(*workload.key(key)).replicas;
      const double each = g.share_each / static_cast<double>(replicas.size());
      for (const NodeId node : replicas) loads[node.index()] += each;
      placed += g.share_each;
    }
    if (key == kHottestKeys) break;
  }
  double weight = 0;
  for (const Member& m : input.membership.members) weight += m.weight;
  double max_load = 0;
  for (const Member& m : input.membership.members) {
    max_load = std::max(max_load, loads[m.node.index()] / m.weight);
  }
  return max_load * weight + (1 - placed);
}

}  // namespace shardsim
