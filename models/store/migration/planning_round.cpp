#include "models/store/migration/planning_round.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "models/rebalancing/leader_transfers.h"
#include "models/rebalancing/repair.h"

namespace shardsim {

PlanningRound::PlanningRound(std::span<Balancer* const> tables) : first_(*tables.front()) {
  for (Balancer* table : tables) tables_.push_back({.balancer = table});
}

std::vector<std::optional<PlannedEpoch>> PlanningRound::rebalance(bool no_migration_running) {
  const RebalanceConfig& config = first_.config_;
  bool has_load = false;
  std::vector<std::vector<std::uint64_t>> requested;
  for (const TablePlan& t : tables_) {
    t.balancer->update_request_rates();
    requested.push_back(t.balancer->take_sampled_requests());
    has_load |= std::ranges::any_of(t.balancer->rates_, [](double rate) { return rate > 0; });
  }
  std::vector<std::optional<PlannedEpoch>> epochs(tables_.size());
  const bool resizes = config.split.on || config.merge.on;
  if (!no_migration_running || (config.by == BalanceBy::load && !has_load && !resizes))
    return epochs;

  for (std::size_t i = 0; i < tables_.size(); ++i) {
    TablePlan& t = tables_[i];
    t.before = t.balancer->measure_partitions();
    std::ranges::sort(requested[i]);
    t.after = resizes ? resize_partitions(t.before, t.balancer->rule_, requested[i],
                                          t.balancer->stored_positions_)
                      : ResizeResult{.partitions = t.before};
  }
  std::vector<PlannedMove> moves;
  if (config.by != BalanceBy::membership)
    moves = first_.run_planner(list_partitions(), first_.table_.now.membership, false);
  const char* cause = moves.empty()                     ? "sizes of partitions"
                      : config.by == BalanceBy::storage ? "imbalance of storage"
                                                        : "imbalance of load";
  distribute_moves(std::move(moves), false);
  if (balance_leaders()) cause = "imbalance of load";

  for (std::size_t i = 0; i < tables_.size(); ++i) {
    const TablePlan& t = tables_[i];
    if (t.moves.empty() && t.after.splits + t.after.merges == 0 && !t.has_new_leaders) continue;
    Membership members = t.balancer->table_.now.membership;
    ++members.epoch;
    PlannedEpoch& next = epochs[i].emplace(
        t.balancer->build_planned_epoch(members, t.before, t.after.partitions, t.moves));
    next.log.splits = t.after.splits;
    next.log.merges = t.after.merges;
    next.log.cause = cause;
  }
  return epochs;
}

std::vector<PlannedEpoch> PlanningRound::change_membership(const Membership& next) {
  for (TablePlan& t : tables_) {
    if (t.balancer->rates_.empty()) t.balancer->update_request_rates();
    t.after.partitions = t.before = t.balancer->measure_partitions();
  }
  std::vector<PlannedPartition> partitions = list_partitions();
  const ReplicationConfig& replication = first_.table_.config.replication;
  const std::size_t replicas =
      first_.table_.config.shards.on ? kKeepReplicaCounts : replication.replicas;
  distribute_moves(
      repair(partitions, first_.build_node_list_for_planner(next), replicas, replication.spread),
      true);
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const auto [table, row] = origins_[i];
    tables_[table].after.partitions[row].piece.located.replicas = partitions[i].replicas;
    // A new member must get its share of the data at once, whatever the cool-down.
    partitions[i].cooling = false;
  }
  distribute_moves(first_.run_planner(partitions, next, true), false);

  std::vector<PlannedEpoch> epochs;
  for (const TablePlan& t : tables_) {
    PlannedEpoch& planned = epochs.emplace_back(
        t.balancer->build_planned_epoch(next, t.before, t.after.partitions, t.moves));
    // A move caused by a membership change does not count as a repeated move.
    planned.log.repeated = 0;
    for (MoveReason& reason : planned.log.reasons) reason.repeated = false;
  }
  return epochs;
}

bool PlanningRound::balance_leaders() {
  const TableView& first = first_.table_;
  if (first_.config_.by != BalanceBy::load || first.config.replication.is_leaderless() ||
      first_.plugin_ != nullptr)
    return false;
  std::vector<PlannedPartition> partitions = list_partitions();
  if (transfer_leaders(partitions, first_.build_node_list_for_planner(first.now.membership),
                       first_.config_.threshold) == 0)
    return false;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    TablePlan& table = tables_[origins_[i].table];
    ReplicaSet& replicas = table.after.partitions[origins_[i].row].piece.located.replicas;
    table.has_new_leaders |=
        std::exchange(replicas, partitions[i].replicas) != partitions[i].replicas;
  }
  return true;
}

std::vector<PlannedPartition> PlanningRound::list_partitions() {
  origins_.clear();
  for (std::size_t table = 0; table < tables_.size(); ++table) {
    for (std::size_t row = 0; row < tables_[table].after.partitions.size(); ++row)
      origins_.push_back({table, row});
  }
  std::ranges::stable_sort(origins_, {}, [this](const Origin& o) {
    return static_cast<double>(o.row) /
           static_cast<double>(tables_[o.table].after.partitions.size());
  });
  const std::vector<double> weights = request_weights();
  std::vector<PlannedPartition> list;
  list.reserve(origins_.size());
  for (const auto [table, row] : origins_) {
    const TablePlan& t = tables_[table];
    PlannedPartition& p = list.emplace_back(t.balancer->as_planned(t.after.partitions[row]));
    p.id = planned_partition_id(p.id, table, tables_.size());
    if (first_.config_.by == BalanceBy::load) p.load *= weights[table];
  }
  return list;
}

std::vector<double> PlanningRound::request_weights() const {
  const auto sum = [](const std::vector<double>& values) {
    return std::accumulate(values.begin(), values.end(), 0.0);
  };
  double all_work = 0;
  double all_rates = 0;
  std::vector<double> weights;
  for (const TablePlan& t : tables_) {
    const double work = sum(t.balancer->work_);
    const double rate = sum(t.balancer->rates_);
    weights.push_back(rate > 0 ? work / rate : 0);
    all_work += work;
    all_rates += rate;
  }
  for (double& weight : weights) weight = all_work > 0 ? weight / (all_work / all_rates) : 1;
  return weights;
}

void PlanningRound::distribute_moves(std::vector<PlannedMove> moves, bool is_applied) {
  std::vector<std::vector<std::size_t>> rows;
  for (const TablePlan& t : tables_)
    rows.push_back(Balancer::index_by_partition_id(t.after.partitions));
  for (PlannedMove& move : moves) {
    const std::size_t table = move.partition.index() % tables_.size();
    move.partition =
        PartitionId{static_cast<std::uint32_t>(move.partition.index() / tables_.size())};
    TablePlan& t = tables_[table];
    if (!is_applied) {
      replace_node(t.after.partitions[rows[table][move.partition.index()]].piece.located.replicas,
                   move.from, move.to);
    }
    t.moves.push_back(std::move(move));
  }
}

}  // namespace shardsim
