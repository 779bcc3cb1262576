#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "models/rebalancing/planners.h"
#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim {

/// What a planner balances between nodes: the number of partitions, when members change; or bytes;
/// or requests.
enum class BalanceBy : std::uint8_t { membership, storage, load };

/// The limits above which a partition is cut in two. A limit of 0 is not applied.
struct SplitConfig {
  bool on{};
  /// The default of CockroachDB's range_max_bytes.
  Bytes above_bytes{std::int64_t{512} * 1024 * 1024};
  /// CockroachDB's kv.range_split.load_qps_threshold, which decided up to version 22.2. TiKV has
  /// 3,000.
  Rate above_rate{2500};
  /// Processor time a second. Since version 23.1, CockroachDB splits a range above 500 ms
  /// (kv.range_split.load_cpu_threshold; github.com/cockroachdb/cockroach,
  /// pkg/kv/kvserver/replica_split_load.go). That is the rate above if a request takes 200 us, as a
  /// read of 1 KiB does by default.
  Duration above_processor_time{};
};
/// Two neighbouring partitions become one when both are below each limit that is set.
struct MergeConfig {
  bool on{};
  /// The default of CockroachDB's range_min_bytes.
  Bytes below_bytes{std::int64_t{128} * 1024 * 1024};
  Rate below_rate{0};
};

/// The `rebalance` settings: what makes data move, which data, and how fast.
struct RebalanceConfig {
  Bytes throttle{25'000'000};  ///< bytes a second that each sending node may send
  Bytes chunk{std::int64_t{64} * 1024};
  std::size_t planner{};                    ///< index into built_in_planners()
  std::optional<Duration> replace_after{};  ///< none: nodes that stay away are not replaced
  BalanceBy by{BalanceBy::membership};
  Duration interval{10'000'000'000};
  double threshold{0.1};
  std::uint32_t moves_at_once{};
  Duration cool_down{60'000'000'000};
  Duration repeat_window{300'000'000'000};
  SplitConfig split{};
  MergeConfig merge{};

  const PlannerKind& planner_kind() const;
  /// Whether a planner looks at loads and sizes every `interval`.
  bool is_periodic() const { return by != BalanceBy::membership || split.on || merge.on; }
  void describe(Fields& f);

  // Compatibility aliases.
  bool looks() const { return is_periodic(); }
};

/// Adds an objection to the `store` section for settings that do not work with this placement
/// strategy.
void check_rebalance(const RebalanceConfig& c, const PlacementStrategy& strategy, Fields& f);

}  // namespace shardsim
