#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "models/rebalancing/planners.h"
#include "models/rebalancing/splits.h"
#include "models/store/migration/balancer.h"
#include "models/store/records/table_view.h"

namespace shardsim {

/// The ID under which planners see a partition of one of `table_count` tables. Splits and merges in
/// other tables do not change it.
constexpr PartitionId planned_partition_id(PartitionId partition, std::size_t table,
                                           std::size_t table_count) {
  return PartitionId{static_cast<std::uint32_t>(partition.index() * table_count + table)};
}

/// One run of the planner over the partitions of all tables, which it sees as one list.
///
/// The list interleaves the tables in proportion to their partition counts. A planner that takes
/// the first of several equal partitions thus moves the same share of each table. When load is
/// balanced, a request is weighted by the mean CPU time of its table's requests.
class PlanningRound {
 public:
  explicit PlanningRound(std::span<Balancer* const> tables);

  /// Measures, splits and merges the partitions, and plans moves among the current members. Returns
  /// each table's next epoch, if it changes. With a migration running, it only measures.
  std::vector<std::optional<PlannedEpoch>> rebalance(bool no_migration_running);
  /// Returns each table's epoch for a new membership.
  std::vector<PlannedEpoch> change_membership(const Membership& next);

 private:
  struct TablePlan {
    Balancer* balancer{};
    std::vector<MeasuredPartition> before{};
    ResizeResult after{};
    std::vector<PlannedMove> moves{};  ///< with the table's own partition IDs
    bool has_new_leaders{};
  };
  /// The source of an entry in the planner's list.
  struct Origin {
    std::size_t table{};
    std::size_t row{};  ///< index in TablePlan::after
  };

  /// Applies transfer_leaders() where a built-in planner balances load. Returns whether any moved.
  bool balance_leaders();
  /// Lists the partitions of TablePlan::after, and fills origins_.
  std::vector<PlannedPartition> list_partitions();
  /// By table: the mean CPU time of its requests, relative to that of all requests.
  std::vector<double> request_weights() const;
  /// Appends each move to its table's moves; with `is_applied`, the table's partitions have it.
  void distribute_moves(std::vector<PlannedMove> moves, bool is_applied);

  std::vector<TablePlan> tables_;
  Balancer& first_;  ///< runs the planner, so that a plug-in has one instance
  std::vector<Origin> origins_;
};

}  // namespace shardsim
