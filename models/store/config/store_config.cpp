#include "models/store/config/store_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "models/placement/copysets.h"
#include "models/placement/dedicated_replica_sets.h"
#include "models/placement/registry.h"
#include "sim/products/products.h"
#include "sim/records/input_file.h"

namespace shardsim {

namespace {

void apply_product_behavior(const ProductBehavior& product, ReplicationConfig& config) {
  if (product.reads_only_from_quorum) config.read_from = ReadFrom::quorum;
  if (const std::optional<Range<Duration>>& timeout = product.election_timeout) {
    config.leader.election_timeout_min = timeout->least;
    config.leader.election_timeout_max = timeout->most;
  }
  config.leader.return_leaders_every = product.return_leaders_every;
  config.leader.has_product_detector |= product.failure_detection.has_value();
  config.leader.min_sync_backups =
      std::max(config.leader.min_sync_backups, product.min_sync_backups);
}

void apply_product_behavior(const ProductBehavior& product, RebalanceConfig& config) {
  config.serial_joins = product.has_serial_joins;
  config.serial_leaves = product.has_serial_leaves;
  config.throttle_new_writes = product.throttles_new_writes;
  config.throttles_receivers_by_default = product.throttles_receivers;
  config.has_own_throttle |= product.is_unthrottled;
  if (product.is_unthrottled) config.throttle = RebalanceConfig::kUnlimited;
}

/// The scheme of a database that sends each write to one leader.
ReplicationScheme leader_scheme_of(const Database& database) {
  const DatabaseProduct* product = product_of_database(database.name);
  const auto is_raft = [](const ProductFact& fact) {
    return fact.setting == "/store/replication/scheme" && fact.value == R"("raft")";
  };
  return product != nullptr && std::ranges::any_of(product->facts, is_raft)
             ? ReplicationScheme::raft
             : ReplicationScheme::primary_backup;
}

/// Whether a config chooses leaderless replication by a setting that no other scheme has.
bool sets_leaderless_setting(const Fields& replication) {
  constexpr std::array kSettings{"read_quorum",        "write_quorum",   "region_failover",
                                 "read_from",          "replica_choice", "speculative_retry",
                                 "down_until_rebuilt", "read_repair",    "hinted_handoff",
                                 "sloppy_quorum",      "hint_window",    "hint_throttle",
                                 "hint_interval",      "anti_entropy",   "observe_sessions"};
  return std::ranges::any_of(kSettings, [&](const char* name) { return replication.sets(name); });
}

/// The behavior of the product that printed the shard list; null if it has no preset.
const ProductBehavior* database_preset_behavior_of(const ShardList& list) {
  const auto preset = std::ranges::find(database_presets(), list.product_name(), &Database::name);
  return preset == database_presets().end() ? nullptr : &preset->behavior;
}

/// The default replication settings of the product that printed the shard list.
ReplicationConfig product_replication_defaults(const ShardList& list) {
  ReplicationConfig defaults{.replicas = list.copies,
                             .read_quorum = list.copies / 2 + 1,
                             .write_quorum = list.copies / 2 + 1,
                             .max_listed_replicas = list.max_replicas(),
                             .list_lacks_domains = list.topology.empty()};
  switch (list.product) {
    case ListedBy::others:
      break;
    case ListedBy::elasticsearch:  // a search reads one replica; a write goes to all
      defaults.read_quorum = 1;
      defaults.write_quorum = list.copies;
      defaults.read_from = ReadFrom::quorum;
      break;
    case ListedBy::cockroachdb:
      defaults.scheme = ReplicationScheme::raft;
      break;
    case ListedBy::redis:  // masters serve all requests and replicate asynchronously
      defaults.scheme = ReplicationScheme::primary_backup;
      defaults.leader.commit = PrimaryCommit::none;
      break;
    case ListedBy::kafka:  // acks=all: the leader waits for all in-sync replicas
      defaults.leader.min_sync_backups = list.min_in_sync_replicas - 1;
      defaults.scheme = ReplicationScheme::primary_backup;
      break;
    case ListedBy::cassandra:  // QUORUM, which contacts only that many replicas
      defaults.read_from = ReadFrom::quorum;
      break;
  }
  return defaults;
}

/// Dedicated replica sets change only as a whole.
void reject_changes_of_single_replicas(const RebalanceConfig& rebalance, Fields& settings) {
  const auto reject = [&](const char* setting, const char* what) {
    settings.objection(
        setting, fmt::format("{}, but each shard is a replica set on its own nodes; remove it, or "
                             "set ./replication/replica_sets to \"any\"",
                             what));
  };
  if (rebalance.planner_kind().plan != nullptr)
    reject("rebalance/planner", "a planner moves single replicas");
  if (rebalance.replace_after)
    reject("rebalance/replace_after", "a replaced node's replicas move to other nodes");
}

}  // namespace

StoreConfig::StoreConfig(std::span<const PlacementStrategy* const> placements)
    : placements_(placements) {
  for (std::size_t i = 0; i < placements.size(); ++i) {
    options_.push_back({placements[i]->name, placements[i]->summary});
    if (placements[i]->name == "ring") strategy_ = i;
  }
  factory_strategy_ = strategy_;
  placement_ = placements_[factory_strategy_]->make();
}

void StoreConfig::describe(Fields& settings, const ClusterConfig& cluster) {
  cores_per_node_ = cluster.node.servers;
  settings.family("placement", "strategy", strategy_, options_, "How keys are assigned to nodes.",
                  [this](std::size_t chosen) -> Fields::Describe {
                    strategy_ = chosen;
                    // The placement factory holds the parsed parameters, so a second describe()
                    // call must keep it.
                    if (factory_strategy_ != chosen)
                      placement_ = placements_[chosen]->make_factory();
                    factory_strategy_ = chosen;
                    return
                        [factory = placement_.get()](Fields& inner) { factory->describe(inner); };
                  });
  settings.optional_object(
      "shards", shards.on, "Start from the shard layout of an existing cluster.",
      [this](Fields& inner) {
        inner.field("file", shards.file,
                    "File that lists the shards with their nodes and, optionally, sizes and loads: "
                    "the output of _cat/shards?v, SHOW RANGES, CLUSTER SHARDS, kafka-topics "
                    "--describe or nodetool describering, or a CSV file. "
                    "Nodes are numbered in name order, and events may use the name or the number. "
                    "The product sets the defaults of /store/replication.");
        if (shards.file.empty()) {
          inner.objection("file", "no file is named; give one, such as \"shards.csv\"");
        }
      });
  for (const char* setting : {"/cluster/nodes", "/store/replication/replicas"})
    settings.supplies("shards", setting);
  if (shards.on && !shards.file.empty() && defaults_path_ != shards.path()) {
    defaults_path_ = shards.path();  // later passes must keep the user's values
    try {
      replication = product_replication_defaults(*initial_shard_list());
      listed_product_ = database_preset_behavior_of(*initial_shard_list());
      if (listed_product_ != nullptr) {
        apply_product_behavior(*listed_product_, replication);
        apply_product_behavior(*listed_product_, rebalance);
      }
    } catch (const std::runtime_error&) {
      // an unreadable shard list is reported by validation_errors()
    }
  }
  if (listed_ != nullptr && listed_->product != ListedBy::others) {
    for (const char* setting :
         {"/store/replication/read_quorum", "/store/replication/write_quorum"})
      settings.supplies("shards", setting);
  }
  if (cluster.node.product != named_product_) {
    named_product_ = cluster.node.product;
    if (named_product_ != nullptr) {
      if (named_product_->has_leaders && !replication.has_own_scheme)
        replication.scheme = leader_scheme_of(database_presets()[cluster.node.database]);
      apply_product_behavior(*named_product_, replication);
      apply_product_behavior(*named_product_, rebalance);
    }
  }
  describe_key_scheme(key_scheme, settings);
  if (key_scheme.is_composite_key() && placement_strategy().name == "range") {
    settings.without_effect(
        "key_scheme", "range partitioning already colocates adjacent keys (./placement/strategy)");
  }
  replication.may_default_to_regions =
      !has_planner_plugins && std::ranges::contains(built_in_placements(), &placement_strategy());
  settings.object(
      "replication", "Replication factor, protocol and consistency.", [&](Fields& inner) {
        if (named_product_ != nullptr && listed_ == nullptr && !replication.has_own_scheme &&
            sets_leaderless_setting(inner))
          replication.scheme = ReplicationScheme::leaderless;
        const ListedTopology* domains = listed_topology();
        if (domains == nullptr) return describe_replication(replication, cluster, inner);
        ClusterConfig listed_cluster = cluster;
        listed_cluster.topology = domains->topology_with_listed_domains(cluster.topology);
        describe_replication(replication, listed_cluster, inner);
      });
  const bool changes_detector = cluster.has_own_detector_settings &&
                                (cluster.detector != DetectorKind::timeout ||
                                 cluster.failure_detection != ClusterConfig{}.failure_detection);
  failover_ignores_detector_ = changes_detector && replication.commits_on_majority() &&
                               replication.replicas > 1 && !replication.leader.has_own_failover;
  settings.field("scan_page", scan_page,
                 "Page size of a scan, in rows; a node serves other queued work between pages.",
                 {1, 1'000'000'000});
  static constexpr std::array<Option, 3> kSubrequests{
      {{"per_node", "one subrequest per node, however many partitions it has"},
       {"per_partition", "one subrequest per partition, as Citus runs one task per shard"},
       {"batch_per_partition",
        "per partition for a batch, as in Redis Cluster; per node for a scatter-gather"}}};
  settings.choice("subrequests", subrequests, kSubrequests,
                  "How a scatter-gather or a batch is divided.");
  settings.field("connection_resets", connection_resets,
                 "A crash resets the node's connections, and their requests go to another replica "
                 "at once. Otherwise they time out, as after a power loss.");
  if (cluster.routers.is_on())
    settings.without_effect("connection_resets", "clients see only routers (/cluster/routers)");
  settings.field("limits", limits, "Limits on the size and request rate of a partition key.");
  // Choosing a planner stands for running the product's reassignment tool.
  const bool keeps_data = (named_product_ != nullptr && named_product_->joins_move_nothing) ||
                          (listed_product_ != nullptr && listed_product_->joins_move_nothing);
  rebalance.stays_by_default |= keeps_data;
  settings.field("rebalance", rebalance, "When and how data is rebalanced between nodes.");
  if (shards.on) {
    settings.without_effect(
        "placement", "the shard list sets the placement (./shards), and only planners change it");
    if (key_scheme.is_composite_key()) {
      settings.objection("key_scheme",
                         "a shard list (./shards) requires whole keys; use \"whole\"");
    }
    if (replication.uses_copysets() || replication.nodes_per_shard() > 1) {
      settings.objection("replication/replica_sets",
                         "a shard list (./shards) has its own replica sets; use \"any\"");
    }
  } else {
    check_rebalance(rebalance, placement_strategy(), settings);
  }
  if (replication.uses_copysets() && rebalance.planner_kind().plan != nullptr) {
    settings.objection(
        "replication/replica_sets",
        "a planner (./rebalance/planner) ignores copysets; with \"copysets\" use \"minimal\"");
  }
  if (replication.nodes_per_shard() > 1) reject_changes_of_single_replicas(rebalance, settings);
  settings.add(mitigations);
}

std::unique_ptr<Placement> StoreConfig::build_placement(const PlacementInput& input) const {
  if (replication.nodes_per_shard() > 1) {
    return place_on_dedicated_replica_sets(
        input, [this](const PlacementInput& primaries) { return placement_->build(primaries); });
  }
  if (!replication.uses_copysets()) return placement_->build(input);
  return place_in_copysets(*placement_, input, replication.scatter_width);
}

KeyHash StoreConfig::key_hash() const {
  if (listed_ != nullptr && listed_->product == ListedBy::redis)
    return {placement::slots.hash_name, placement::slots.hash_of_name};
  return key_hash_of(placement_strategy(), *placement_);
}

InitialTable StoreConfig::initial_table(const ClusterConfig& cluster, double bytes) const {
  const std::uint32_t shard_count = std::max(cluster.nodes / replication.nodes_per_shard(), 1u);
  return {
      .bytes = bytes, .shards = shard_count, .cores = std::uint64_t{shard_count} * cores_per_node_};
}

PlacementSize StoreConfig::placement_size(const PlacementInput& input) const {
  const std::optional<PlacementSize> known = placement_->size(input);
  if (known && !replication.uses_copysets() && replication.nodes_per_shard() == 1) return *known;
  const std::unique_ptr<Placement> built = build_placement(input);
  return {built->partitions(), built->memory()};
}

std::string StoreConfig::ShardsConfig::path() const { return resolve_data_file_path(folder, file); }

std::shared_ptr<const ShardList> StoreConfig::initial_shard_list() const {
  if (!shards.on || shards.file.empty()) return nullptr;
  if (listed_ == nullptr || listed_path_ != shards.path()) {
    listed_path_ = shards.path();
    listed_ = std::make_shared<ShardList>(read_shard_list(listed_path_, shards.file));
  }
  return listed_;
}

const ListedTopology* StoreConfig::listed_topology() const {
  try {
    return initial_shard_list() == nullptr ? nullptr : &listed_->topology;
  } catch (const std::runtime_error&) {
    return nullptr;  // an unreadable shard list is reported by validation_errors()
  }
}

UnmodelledFaults StoreConfig::unsupported_faults() const {
  UnmodelledFaults no;
  if (replication.scheme == ReplicationScheme::primary_backup) {
    no.cuts =
        "primary_backup has no majority to decide which side of a network partition continues; "
        "crash or pause nodes instead, or use the scheme \"raft\" (/store/replication/scheme)";
  }
  return no;
}

}  // namespace shardsim
