#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/mitigations/mitigations.h"
#include "models/store/key_scheme.h"
#include "models/store/rebalance_config.h"
#include "models/store/shard_list.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// When a primary's write is acknowledged.
enum class PrimaryCommit : std::uint8_t { all, none };

/// Who answers reads under a leader.
enum class LeaderReads : std::uint8_t { leader, follower, read_index };

/// Settings of the schemes with a leader. The defaults are those of Raft (Ongaro and Ousterhout,
/// USENIX ATC 2014): the time-outs are from section 9.3, and the heartbeat is well below them, as
/// section 5.6 demands.
struct LeaderConfig {
  PrimaryCommit commit{PrimaryCommit::all};
  Duration election_timeout_min{150'000'000};
  Duration election_timeout_max{300'000'000};
  Duration heartbeat{50'000'000};
  LeaderReads reads{LeaderReads::leader};
  Duration max_staleness{200'000'000};
  std::optional<Duration> return_leaders_every{};  ///< none: leadership stays where it is
};

/// Describes the settings that `raft` and `primary_backup` share. `copies` is the number of
/// replicas.
void describe_leaders(LeaderConfig& c, std::uint32_t copies, Fields& f);

/// Describes the settings of `primary_backup` alone.
void describe_primary(LeaderConfig& c, std::uint32_t copies, Fields& f);

/// Settings of anti-entropy: the comparison of replicas by hash trees.
struct AntiEntropyConfig {
  Duration interval{1h};
  std::uint32_t depth{15};
  void describe(Fields& f);
};

/// How replicas get the writes that they missed, and whether the consistency of sessions is
/// observed. All of it is off by default.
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

/// Describes these settings beside those of the replication, not in an object of their own.
/// `replicas` and `replicas_per_read` decide which of them can have an effect.
void describe_repair(RepairConfig& c, std::uint32_t replicas, std::uint32_t replicas_per_read,
                     Fields& f);

/// Which replicas a read asks: all, of which the first answers count, or only as many as its
/// quorum.
enum class ReadFrom : std::uint8_t { all, quorum };

/// How copies are kept in step: see Leaderless and LeaderBased.
enum class ReplicationScheme : std::uint8_t { leaderless, raft, primary_backup };

/// Which sets of nodes hold the copies of a record.
enum class ReplicaSets : std::uint8_t { any, copysets };

/// The `replication` settings. The quorums are for leaderless replication (Dynamo, SOSP 2007,
/// section 4.5).
struct ReplicationConfig {
  ReplicationScheme scheme{ReplicationScheme::leaderless};
  std::uint32_t replicas{3};
  std::uint32_t read_quorum{2};
  std::uint32_t write_quorum{2};
  ReadFrom read_from{ReadFrom::all};
  std::size_t replica_choice{};  ///< index into ReplicaChoice::options()
  Spread spread{Spread::zone};
  Spread usual_spread{Spread::zone};  ///< the default of `spread`, which depends on the cluster
  ReplicaSets replica_sets{ReplicaSets::any};
  std::uint32_t scatter_width{4};
  LeaderConfig leader{};

  bool in_copysets() const { return replica_sets == ReplicaSets::copysets && replicas > 1; }
  bool leaderless() const { return scheme == ReplicationScheme::leaderless; }
  /// Whether a leader's write is committed when a majority has it.
  bool majority_commits() const { return scheme == ReplicationScheme::raft; }
  RepairConfig repair{};
};
void describe_replication(ReplicationConfig& c, const ClusterConfig& cluster, Fields& f);

/// The `store` section: how a table is placed and replicated.
class StoreConfig {
 public:
  explicit StoreConfig(std::span<const PlacementStrategy* const> placements);
  void describe(Fields& f, const ClusterConfig& cluster);
  /// Builds the placement for the members in `input`: by the strategy, and in copysets if the
  /// config says so.
  std::unique_ptr<Placement> place(const PlacementInput& input) const;
  /// The size of that placement. It is built only if the strategy doesn't know that beforehand.
  PlacementSize size(const PlacementInput& input) const;
  const PlacementStrategy& strategy() const { return *placements_[strategy_]; }
  KeySchemeConfig key_scheme{};
  ReplicationConfig replication{};
  std::uint32_t scan_page{10'000};
  RebalanceConfig rebalance{};
  MitigationsConfig mitigations{};

  /// The file that lists the shards of an existing cluster.
  struct ShardsConfig {
    bool on{};
    std::string file{};
    std::string folder{};  ///< where a relative path starts
    std::string path() const;
  };
  ShardsConfig shards{};
  /// The shards with which the run begins, if the config lists them; else null. Throws UsageError
  /// for faults in the file.
  std::shared_ptr<const ShardList> listed() const;

  /// Sentences that name each setting that can't work with this cluster, and a value that would.
  std::vector<std::string> objections(const ClusterConfig& cluster) const;
  UnmodelledFaults unmodelled() const;

 private:
  std::span<const PlacementStrategy* const> placements_;
  std::vector<Option> options_;
  std::size_t strategy_{};
  std::size_t factory_strategy_{};  ///< the strategy that made placement_
  std::unique_ptr<PlacementFactory> placement_;
  mutable std::shared_ptr<const ShardList> listed_;
  mutable std::string listed_path_;  ///< the path of the file that was read
  std::string defaults_path_;        ///< the list whose product gave `replication` its defaults
};

}  // namespace shardsim
