#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "models/rebalancing/planners.h"
#include "sim/cluster/cluster_config.h"
#include "sim/cluster/placement.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

struct Plugin;
struct PlannerChoices;

/// What a planner equalizes across nodes: partition counts (on membership changes only), stored
/// bytes, or request rates.
enum class BalanceBy : std::uint8_t { membership, storage, load };

/// Whether stored data moves to a node that joins.
enum class OnJoin : std::uint8_t { move, stay };

/// Which replica streams the data of a move: the one with the least to send, or the one that gives
/// the data up.
enum class MoveSenders : std::uint8_t { any, source };

/// Which replica refills a node that lost its disk: the one with the least to send, or the first
/// live one of the partition.
enum class RebuildSenders : std::uint8_t { any, first };

/// Thresholds above which a partition is split in two; 0 disables a threshold.
struct SplitConfig {
  bool on{};
  /// The partition size above which it is split. Defaults to CockroachDB's range_max_bytes.
  Bytes above_bytes{std::int64_t{512} * 1024 * 1024};
  /// The request rate above which a partition is split. Defaults to CockroachDB's
  /// kv.range_split.load_qps_threshold, its split criterion up to version 22.2. TiKV uses 3,000.
  Rate above_rate{2500};
  /// The CPU time per second above which a partition is split. Since version 23.1, CockroachDB
  /// splits a range above 500 ms (kv.range_split.load_cpu_threshold;
  /// github.com/cockroachdb/cockroach, pkg/kv/kvserver/replica_split_load.go). That equals the
  /// default above_rate at 200 us per request, the default cost of a 1 KiB read.
  Duration above_processor_time{};
};
/// Two adjacent partitions are merged when both are below every nonzero threshold.
struct MergeConfig {
  bool on{};
  /// The partition size below which it is merged. Defaults to CockroachDB's range_min_bytes.
  Bytes below_bytes{std::int64_t{128} * 1024 * 1024};
  Rate below_rate{0};
};

/// Per sending node. With 64 KiB chunks, enough for 100 MB/s to another region 35 ms away.
inline constexpr std::size_t kMaxChunksInFlight = 64;

/// The `rebalance` settings: what triggers rebalancing, which planner chooses the moves, and how
/// fast data is streamed.
struct RebalanceConfig {
  static constexpr Bytes kUnlimited{1'000'000'000'000'000};

  Bytes throttle{25'000'000};  ///< max bytes/s per sending node
  Bytes chunk{std::int64_t{64} * 1024};
  std::size_t planner{};                    ///< index into built_in_planners(), then the plug-ins
  std::optional<Duration> replace_after{};  ///< downtime before a node is replaced, if ever
  BalanceBy by{BalanceBy::membership};
  Duration interval{10'000'000'000};
  double threshold{0.1};
  std::uint32_t moves_at_once{};
  Duration cool_down{60'000'000'000};
  Duration repeat_window{300'000'000'000};
  SplitConfig split{};
  MergeConfig merge{};
  /// The planners that `planner` chooses from; null without plug-ins.
  std::shared_ptr<const PlannerChoices> choices{};
  std::uint32_t batch{};    ///< records per call of a migration tool; 0: data is streamed
  bool has_own_throttle{};  ///< whether the config or its product sets the speed of migration
  bool one_move_per_shard{};
  Bytes receive_throttle{};       ///< max bytes/s per receiving node; 0: no limit
  Duration partition_overhead{};  ///< time to hand over one partition, besides its data
  OnJoin on_join{OnJoin::move};
  bool stays_by_default{};  ///< whether the database moves nothing on a join, without a planner
  bool has_own_on_join{};   ///< whether the config sets `on_join`
  MoveSenders senders{MoveSenders::any};
  RebuildSenders rebuild_senders{RebuildSenders::any};
  Duration rebuild_delay{};
  bool instant{};  ///< whether data moves without taking time or resources
  bool serial_joins{};
  bool throttle_new_writes{};
  bool serial_leaves{};
  bool throttles_receivers_by_default{};  ///< by the database, at the rate of the senders
  bool has_own_receive_throttle{};

  /// Offers these plug-ins after the built-in planners. They must outlive this object.
  void set_plugins(std::span<const Plugin* const> plugins);
  const PlannerKind& planner_kind() const;
  const Plugin* planner_plugin() const;  ///< the chosen planner if it is a plug-in; otherwise null
  std::string_view balance_metric_name() const;  ///< `by` as configs write it
  /// Whether the balancer evaluates partition loads and sizes every `interval`.
  bool is_periodic() const { return by != BalanceBy::membership || split.on || merge.on; }
  void describe(Fields& settings);
};

/// A warning if kMaxChunksInFlight keeps a stream over the cluster's longest link below both its
/// throttle and the bandwidth.
std::optional<Problem> chunk_window_warning(const RebalanceConfig& config,
                                            const ClusterConfig& cluster);

/// A warning if a run of this length ends before the balancer's first round.
std::optional<Problem> idle_planner_warning(const RebalanceConfig& config, Duration duration);

/// Reports an error in the `store` section if the planner is incompatible with the placement
/// strategy.
void check_rebalance(const RebalanceConfig& config, const PlacementStrategy& strategy,
                     Fields& settings);

}  // namespace shardsim
