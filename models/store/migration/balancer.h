#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "models/rebalancing/move_history.h"
#include "models/rebalancing/planners.h"
#include "models/rebalancing/plugin_planner.h"
#include "models/rebalancing/splits.h"
#include "models/store/config/rebalance_config.h"
#include "models/store/records/table_view.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// The table's placement with these partitions.
std::shared_ptr<const Placement> placement_of_partitions(
    const TableView& table, const std::vector<Placement::Piece>& pieces, const Membership& members);

/// Monitors the load and size of a table's partitions and plans splits, merges and replica moves.
///
/// Each evaluation measures every partition's size and its request rate since the last evaluation,
/// splits and merges partitions, runs the planner, and returns the resulting epoch. PlanningRound
/// does so for several tables together. A partition's load is its request rate, counted in full for
/// each replica. A node's capacity is cores times
/// speed when balancing by load, and its weight otherwise. With the planner `minimal`, the
/// placement strategy decides the moves and no evaluation runs.
class Balancer {
 public:
  /// `seed` is passed on to a plug-in.
  explicit Balancer(const TableView& table, std::uint64_t seed = 0);
  Balancer(const Balancer&) = delete;
  Balancer& operator=(const Balancer&) = delete;

  /// Whether placements come from a planner rather than from the strategy.
  bool has_planner() const { return kind_.plan != nullptr; }
  /// Whether sample_request() must be called for each request: to weigh the tables' requests, or to
  /// split a hot partition at the median of its requested keys.
  bool needs_key_samples() const {
    return has_planner() && (config_.by == BalanceBy::load || splits_by_load());
  }
  /// Records a request for `key` in `partition`; `cpu_time` is its mean CPU time on a replica.
  /// Retains the keys of the last 65,536 requests since the last evaluation.
  void sample_request(const Key& key, PartitionId partition, Duration cpu_time);

  /// Attaches the cumulative request counters, indexed by partition.
  void start(const Tally& partition_requests) { requests_ = &partition_requests; }
  /// Measures all partitions. Returns a better-balanced epoch with the same members, if there is
  /// one and `no_migration_running` is true.
  std::optional<PlannedEpoch> plan_rebalancing(bool no_migration_running);
  /// Plans the epoch for a new membership. Requires has_planner(), or partitions that come from a
  /// shard list or are created over time; for those, the planner `minimal` moves only the replicas
  /// on leaving nodes.
  PlannedEpoch plan_membership_change(const Membership& next_membership);
  /// Adds moves planned by the placement strategy to the history behind undone_move_fraction().
  void record_placement_strategy_moves(const std::vector<MoveReason>& flows);
  /// The fraction of replica moves that were later undone; see
  /// MoveHistory::undone_load_transfer_fraction().
  double undone_move_fraction() const { return history_.undone_load_transfer_fraction(); }

 private:
  friend class PlanningRound;

  using Partitions = std::vector<MeasuredPartition>;
  /// Maps each partition ID to its index in `partitions`.
  static std::vector<std::size_t> index_by_partition_id(const Partitions& partitions);
  bool splits_by_load() const { return rule_.above_rate > 0 || rule_.above_work > 0; }
  void update_request_rates();
  /// The entries of sampled_keys_ since the last call.
  std::vector<std::uint64_t> take_sampled_requests();
  Partitions measure_partitions() const;
  void measure_partition_sizes(Partitions& partitions) const;
  double partition_load_to_balance(const MeasuredPartition& partition) const;
  PlannedPartition as_planned(const MeasuredPartition& partition) const;
  std::vector<PlannedNode> build_node_list_for_planner(const Membership& membership) const;
  std::vector<PlannedMove> run_planner(const std::vector<PlannedPartition>& partitions,
                                       const Membership& membership, bool membership_changed) const;
  PlannedEpoch build_planned_epoch(const Membership& members, const Partitions& before,
                                   const Partitions& after, const std::vector<PlannedMove>& moves);
  void log_moves(const Partitions& before, const Partitions& after,
                 const std::vector<PlannedMove>& moves, RebalanceOperation& log);

  Time current_time() const { return table_.cluster.simulation().now(); }

  const TableView table_;
  const RebalanceConfig& config_;
  const PlannerKind& kind_;
  std::unique_ptr<PluginPlanner> plugin_;  ///< null for a built-in planner
  SplitRule rule_;
  MoveHistory history_;
  const Tally* requests_{};  ///< cumulative request count of each partition
  /// The request count of each partition at the balancer's last evaluation.
  LargeVector<std::uint64_t> requests_before_;
  /// The request rate of each partition between the last two balancer evaluations, in requests/s.
  std::vector<double> rates_;
  /// By partition: CPU time since the last evaluation, and CPU seconds per second between the last
  /// two evaluations.
  std::vector<Duration> work_since_;
  std::vector<double> work_;
  Time evaluated_at_{};
  /// Ring buffer of the hashes (positions, for ranges) of keys requested since the last evaluation.
  std::vector<std::uint64_t> sampled_keys_;
  std::size_t sampled_count_{};
  /// A sample of stored keys, for sizing partitions: positions for ranges, else the hashes of
  /// partition keys. Ascending. Empty if whole keys are hashed, since they are spread evenly.
  mutable std::vector<std::uint64_t> stored_positions_;
  mutable double key_count_at_sample_{};  ///< key count when stored_positions_ was sampled
};

}  // namespace shardsim
