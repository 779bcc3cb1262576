#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "models/rebalancing/move_history.h"
#include "models/rebalancing/planners.h"
#include "models/rebalancing/splits.h"
#include "models/store/rebalance_config.h"
#include "models/store/table_view.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Watches a table's partitions and has a planner say what should lie elsewhere.
///
/// At each look, the balancer measures how many requests every partition got since the last look,
/// and what it stores. Then it splits and merges partitions, asks the planner, and returns the
/// epoch that results. A partition's load is its number of requests, and is the same for each of
/// its copies. A node's capacity is its servers times its speed if the planner balances load, else
/// the node's weight. With the planner `minimal`, the placement strategy plans, and the balancer
/// never looks.
class Balancer {
 public:
  explicit Balancer(const TableView& table);
  Balancer(const Balancer&) = delete;
  Balancer& operator=(const Balancer&) = delete;

  /// Whether placements come from a planner rather than from the strategy.
  bool plans() const { return kind_.plan != nullptr; }
  /// Whether sample() must be called for each request, so that a hot partition can be split where
  /// half of its requests lie on either side.
  bool samples() const {
    return plans() && config_.split.on &&
           (rule_.above_rate > 0 || config_.split.above_processor_time > Duration{0});
  }
  /// Notes a request for `key`, which is in `partition`; `work` is the mean processor time that
  /// such a request takes a replica. Keeps the places of the last 65,536 requests since the last
  /// look.
  void sample(const Key& key, PartitionId partition, Duration work);

  /// Gives the balancer the counters of requests by partition, which only ever grow.
  void start(const Tally& partition_requests) { requests_ = &partition_requests; }
  /// Measures all partitions. If the table is `idle`, so that moves can begin, and there is a
  /// better epoch with the same members, returns that epoch.
  std::optional<PlannedEpoch> evaluate(bool idle);
  /// Plans the next epoch, which has these members. Call it only if plans(), or if partitions are
  /// listed or created over time. Then the planner `minimal` moves only what lies on nodes that
  /// leave.
  PlannedEpoch plan_members(const Membership& next);
  /// Adds moves that the placement strategy planned to the history, from which thrash() comes.
  void record_flows(const std::vector<MoveReason>& flows);
  /// The share of moves that were undone; see MoveHistory::thrash().
  double thrash() const { return history_.thrash(); }

  // Compatibility aliases.
  std::optional<PlannedEpoch> look(bool idle) { return evaluate(idle); }
  void note(const std::vector<MoveReason>& flows) { record_flows(flows); }

 private:
  using Partitions = std::vector<MeasuredPartition>;
  void update_rates();
  Partitions measure_partitions() const;
  void measure_bytes(Partitions& partitions) const;
  double load_of(const MeasuredPartition& p) const;
  std::vector<PlannedPartition> planner_partitions(const Partitions& partitions) const;
  std::vector<PlannedNode> planner_nodes(const Membership& membership) const;
  std::vector<PlannedMove> run_planner(const std::vector<PlannedPartition>& partitions,
                                       const Membership& membership, std::size_t max_moves) const;
  PlannedEpoch make_epoch(const Membership& members, const Partitions& before,
                          const Partitions& after, const std::vector<PlannedMove>& moves);
  void log_moves(const Partitions& before, const Partitions& after,
                 const std::vector<PlannedMove>& moves, RebalanceOperation& log);

  Time clock() const { return table_.cluster.simulation().now(); }

  const TableView table_;
  const RebalanceConfig& config_;
  const PlannerKind& kind_;
  SplitRule rule_;
  MoveHistory history_;
  const Tally* requests_{};  ///< requests since the start, by partition
  /// What `requests_` had at the last look.
  LargeVector<std::uint64_t> requests_before_;
  /// Indexed by partition: requests a second between the last two looks.
  std::vector<double> rates_;
  /// Indexed by partition: processor time of the requests since the last look, and in each second
  /// between the last two looks, in seconds.
  std::vector<Duration> work_since_;
  std::vector<double> work_;
  Time evaluated_at_{};
  /// The places of the keys that requests asked for since the last look.
  std::vector<std::uint64_t> sampled_keys_;
  std::size_t sampled_count_{};
  /// Positions of sampled keys, ascending; empty until ranges are measured.
  mutable std::vector<std::uint64_t> stored_positions_;
  mutable double key_count_at_sample_{};  ///< how many records there were then
};

}  // namespace shardsim
