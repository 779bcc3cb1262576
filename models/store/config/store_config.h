#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/shard_lists/shard_list.h"
#include "models/store/config/key_scheme.h"
#include "models/store/config/limits_config.h"
#include "models/store/config/rebalance_config.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"
#include "sim/engine/units.h"

namespace shardsim {

/// Which backups must store a write before the primary acknowledges it.
enum class PrimaryCommit : std::uint8_t { all, none };

/// How reads are served in leader-based replication.
enum class LeaderReads : std::uint8_t { leader, follower, read_index };

/// When the election timers of a replication group start.
enum class Failover : std::uint8_t { election_timeout, failure_detection };

/// Settings of leader-based replication. The defaults follow Raft (Ongaro and Ousterhout, USENIX
/// ATC 2014): the timeouts are from section 9.3, and the heartbeat is well below them, as section
/// 5.6 requires.
struct LeaderConfig {
  PrimaryCommit commit{PrimaryCommit::all};
  Duration election_timeout_min{150'000'000};
  Duration election_timeout_max{300'000'000};
  Duration heartbeat{50'000'000};
  LeaderReads reads{LeaderReads::leader};
  Duration max_staleness{200'000'000};
  std::optional<Duration> return_leaders_every{};  ///< leader rebalancing interval, if any
  Failover failover{Failover::election_timeout};
  Failover usual_failover{Failover::election_timeout};  ///< the default of `failover`
  bool has_own_failover{};                              ///< whether the config sets `failover`
  bool has_product_detector{};  ///< whether a product supplies /cluster/failure_detection
  std::uint32_t min_sync_backups{};
  Duration lease{};      ///< how long a failed leader's lease delays its successor
  bool full_coverage{};  ///< whether all requests fail while any partition has no leader
  /// Whether promotions and requests need a majority of the cluster's primaries.
  bool majority_of_primaries{};
  bool keeps_restarted_leader{};
  Duration restart_delay{};
  double hold_down{};  ///< in multiples of /cluster/failure_detection
  bool merges_reads{};

  Duration hold_down_time(const ClusterConfig& cluster) const {
    const double time_ns = hold_down * static_cast<double>(cluster.failure_detection.count());
    return Duration{full_coverage ? round_capped(time_ns, Durations::kLongest.count()) : 0};
  }
  /// Whether the loss of some leaders fails the requests to all others.
  bool may_stop_whole_cluster() const { return full_coverage || majority_of_primaries; }
};

/// Declares the settings shared by `raft` and `primary_backup`.
void describe_leader_election_settings(LeaderConfig& config, std::uint32_t replication_factor,
                                       Fields& settings);

/// Declares the settings specific to `primary_backup`.
void describe_primary_backup_settings(LeaderConfig& config, std::uint32_t replication_factor,
                                      Fields& settings);

/// Settings of anti-entropy repair with Merkle trees.
struct AntiEntropyConfig {
  Duration interval{1h};
  std::uint32_t depth{15};
  void describe(Fields& settings);
};

/// Settings of read repair, hinted handoff, anti-entropy and session tracking. All are off by
/// default.
struct RepairConfig {
  bool read_repair{};
  bool hinted_handoff{};
  bool sloppy_quorum{};
  Duration hint_window{3h};
  Bytes hint_throttle{std::int64_t{1024} * 1024};
  Duration hint_interval{10s};
  bool has_anti_entropy{};
  AntiEntropyConfig anti_entropy{};
  bool observe_sessions{};
};

/// Declares the repair settings directly in the `replication` object. `replicas` and
/// `replicas_per_read` determine which of them have an effect.
void describe_repair_settings(RepairConfig& config, std::uint32_t replicas,
                              std::uint32_t replicas_per_read, Fields& settings);

/// Which replicas a read contacts: all (the fastest R replies count), or only R of them.
enum class ReadFrom : std::uint8_t { all, quorum };

/// Which replicas a leaderless read or write waits for: a count of any replicas, or one of
/// Cassandra's datacenter-aware consistency levels, with a region as the datacenter.
enum class QuorumLevel : std::uint8_t { count, local_one, local_quorum, each_quorum };

/// Whether only the replicas in the coordinator's region count.
constexpr bool is_region_local(QuorumLevel level) {
  return level == QuorumLevel::local_one || level == QuorumLevel::local_quorum;
}

/// The replication protocol; see Leaderless and LeaderBased.
enum class ReplicationScheme : std::uint8_t { leaderless, raft, primary_backup };

/// Whether a record's replica set is unrestricted, one of a few copysets, or a set of nodes that
/// hold nothing but one shard.
enum class ReplicaSets : std::uint8_t { any, copysets, dedicated };

/// Whether a scatter-gather or batch sends one subrequest to each node or to each partition.
enum class Subrequests : std::uint8_t { per_node, per_partition, batch_per_partition };

/// The `replication` settings. The quorums are for leaderless replication (Dynamo, SOSP 2007,
/// section 4.5).
struct ReplicationConfig {
  ReplicationScheme scheme{ReplicationScheme::leaderless};
  std::uint32_t replicas{3};
  std::uint32_t read_quorum{2};
  std::uint32_t write_quorum{2};
  ReadFrom read_from{ReadFrom::all};
  std::size_t replica_choice{};  ///< index into ReplicaChoice::replica_policy_options()
  Spread spread{Spread::zone};
  Spread usual_spread{Spread::zone};  ///< the default of `spread`, which depends on the cluster
  ReplicaSets replica_sets{ReplicaSets::any};
  std::uint32_t scatter_width{4};
  LeaderConfig leader{};

  bool uses_copysets() const { return replica_sets == ReplicaSets::copysets && replicas > 1; }
  /// The nodes of one shard's replica set; 1 unless replica sets are dedicated.
  std::uint32_t nodes_per_shard() const {
    return replica_sets == ReplicaSets::dedicated ? replicas : 1;
  }
  bool is_leaderless() const { return scheme == ReplicationScheme::leaderless; }
  /// Whether a leader's write is committed when a majority has it.
  bool commits_on_majority() const { return scheme == ReplicationScheme::raft; }
  /// Whether there is a choice of replicas for a read, rather than only the leader.
  bool any_replica_serves_reads() const {
    return max_replicas() > 1 && (is_leaderless() || leader.reads == LeaderReads::follower);
  }
  RepairConfig repair{};
  bool has_own_scheme{};       ///< whether the config or its product sets `scheme`
  double speculative_retry{};  ///< quantile of the read latency; 0: off
  QuorumLevel read_level{QuorumLevel::count};
  QuorumLevel write_level{QuorumLevel::count};
  bool region_failover{};
  /// Whether `spread` may default to regions, which a user's strategy or planner may not know.
  bool may_default_to_regions{true};
  bool down_until_rebuilt{};  ///< for leaderless replication

  /// The highest replica count in a shard list, where `replicas` is the most common one.
  std::uint32_t max_listed_replicas{};
  bool list_lacks_domains{};  ///< whether there is a shard list, and it names no racks or zones

  std::uint32_t max_replicas() const { return std::max(replicas, max_listed_replicas); }
  bool has_regional_level() const {
    return read_level != QuorumLevel::count || write_level != QuorumLevel::count;
  }
  bool reads_wait_for_all() const {
    return read_level == QuorumLevel::count && read_quorum >= replicas;
  }
};
void describe_replication(ReplicationConfig& config, const ClusterConfig& cluster,
                          Fields& settings);
/// Warns if some region has no nodes, or so few replicas that one crash makes a regional level
/// unavailable.
std::optional<Problem> regional_replica_warning(const ReplicationConfig& config,
                                                const ClusterConfig& cluster);

/// The `store` section: how a table is placed and replicated.
class StoreConfig {
 public:
  explicit StoreConfig(std::span<const PlacementStrategy* const> placements);
  void describe(Fields& settings, const ClusterConfig& cluster);
  /// Builds the strategy's placement for the members in `input`, restricted to copysets or
  /// dedicated replica sets if configured.
  std::unique_ptr<Placement> build_placement(const PlacementInput& input) const;
  /// The partition count and memory of build_placement(input). Builds the placement only if the
  /// strategy can't predict them.
  PlacementSize placement_size(const PlacementInput& input) const;
  bool placement_needs_request_sample() const { return placement_->needs_request_sample(); }
  /// The sizes from which a placement derives its first partitions. The request sample is empty.
  InitialTable initial_table(const ClusterConfig& cluster, double bytes) const;
  const PlacementStrategy& placement_strategy() const { return *placements_[strategy_]; }
  KeyHash key_hash() const;
  /// Whether the placement's setting `hash` replaces the strategy's own function.
  bool has_chosen_key_hash() const {
    return key_hash_of(placement_strategy(), *placement_).of_name !=
           placement_strategy().hash_of_name;
  }
  KeySchemeConfig key_scheme{};
  ReplicationConfig replication{};
  std::uint32_t scan_page{10'000};
  RebalanceConfig rebalance{};
  MitigationsConfig mitigations{};
  Subrequests subrequests{Subrequests::per_node};
  LimitsConfig limits{};
  bool connection_resets{};
  bool has_planner_plugins{};  ///< whether any is registered; set it before describe()

  /// The file that lists the shards of an existing cluster.
  struct ShardsConfig {
    bool on{};
    std::string file{};
    std::string folder{};  ///< base directory for a relative path
    std::string path() const;
  };
  ShardsConfig shards{};
  /// The initial shard list, or null if the config names none. Throws UsageError for a malformed
  /// file.
  std::shared_ptr<const ShardList> initial_shard_list() const;
  /// The failure domains of the shard list; null without a well-formed list.
  const ListedTopology* listed_topology() const;

  /// One error message per setting that is incompatible with this cluster, each with a valid value.
  std::vector<std::string> validation_errors(const ClusterConfig& cluster) const;
  UnmodelledFaults unsupported_faults() const;
  /// The product that printed the shard list; null if there is no list or it names no product.
  const ProductBehavior* product_of_shard_list() const { return listed_product_; }
  /// Whether the config changes the failure detection time, which its failovers do not wait for.
  bool failover_ignores_detector() const { return failover_ignores_detector_; }

 private:
  std::span<const PlacementStrategy* const> placements_;
  std::vector<Option> options_;
  std::size_t strategy_{};
  std::size_t factory_strategy_{};  ///< index of the strategy that created placement_
  std::unique_ptr<PlacementFactory> placement_;
  mutable std::shared_ptr<const ShardList> listed_;
  mutable std::string listed_path_;  ///< path of the shard list cached in listed_
  std::string defaults_path_;        ///< shard list from which `replication` took its defaults
  const ProductBehavior* listed_product_{};
  const ProductBehavior* named_product_{};  ///< database from which `replication` took defaults
  bool failover_ignores_detector_{};
  std::uint32_t cores_per_node_{1};  ///< as configured; a pilot run has more
};

}  // namespace shardsim
