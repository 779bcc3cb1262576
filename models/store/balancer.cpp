#include "models/store/balancer.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "models/placement/movement.h"
#include "models/placement/partition_map.h"
#include "models/rebalancing/repair.h"

namespace shardsim {

namespace {

// Max requests sampled between two evaluations; a power of two.
constexpr std::size_t kMaxSampledRequests = 1u << 16;
// Max keys sampled to estimate partition sizes.
constexpr std::size_t kMaxSizeSampleKeys = 1u << 18;

SplitRule split_rule_of(const RebalanceConfig& config) {
  SplitRule rule;
  if (config.split.on) {
    rule.above_bytes = static_cast<double>(config.split.above_bytes.count);
    rule.above_rate = config.split.above_rate.per_second;
    rule.above_work = seconds(config.split.above_processor_time);
  }
  if (config.merge.on) {
    rule.below_bytes = static_cast<double>(config.merge.below_bytes.count);
    rule.below_rate = config.merge.below_rate.per_second;
  }
  return rule;
}

// Maps each partition id to its index in `partitions`.
std::vector<std::size_t> index_by_partition_id(const std::vector<MeasuredPartition>& partitions) {
  std::vector<std::size_t> rows;
  for (std::size_t row = 0; row < partitions.size(); ++row) {
    const std::size_t number = partitions[row].piece.located.partition.index();
    if (number >= rows.size()) rows.resize(number + 1);
    rows[number] = row;
  }
  return rows;
}

void apply_planned_moves(const std::vector<PlannedMove>& moves,
                         std::vector<MeasuredPartition>& partitions) {
  const std::vector<std::size_t> rows = index_by_partition_id(partitions);
  for (const PlannedMove& m : moves) {
    replace_node(partitions[rows[m.partition.index()]].piece.located.replicas, m.from, m.to);
  }
}

}  // namespace

Balancer::Balancer(const TableView& table, std::uint64_t seed)
    : table_(table),
      config_(table.config.rebalance),
      kind_(config_.planner_kind()),
      rule_(split_rule_of(config_)),
      history_(config_.repeat_window) {
  if (const Plugin* plugin = config_.planner_plugin())
    plugin_ = std::make_unique<PluginPlanner>(*plugin, config_.balance_metric_name(), seed);
}

void Balancer::sample_request(const Key& key, PartitionId partition, Duration cpu_time) {
  if (partition.index() >= work_since_.size()) work_since_.resize(partition.index() + 1);
  work_since_[partition.index()] += cpu_time;
  if (sampled_keys_.empty()) sampled_keys_.resize(kMaxSampledRequests);
  const KeyScheme& scheme = table_.scheme;
  const Key placed = scheme.is_composite_key() ? scheme.partition_key(key) : key;
  sampled_keys_[sampled_count_++ % kMaxSampledRequests] =
      table_.now.placement->keeps_order() ? placed.position : placed.hash;
}

std::optional<PlannedEpoch> Balancer::plan_rebalancing(bool no_migration_running) {
  update_request_rates();
  std::vector<std::uint64_t> sampled(
      sampled_keys_.begin(), sampled_keys_.begin() + static_cast<std::ptrdiff_t>(std::min(
                                                         sampled_count_, sampled_keys_.size())));
  sampled_count_ = 0;
  const bool resizes = config_.split.on || config_.merge.on;
  const bool no_load = config_.by == BalanceBy::load &&
                       std::ranges::all_of(rates_, [](double rate) { return rate == 0; });
  if (!no_migration_running || (no_load && !resizes)) return {};
  std::ranges::sort(sampled);
  const Partitions before = measure_partitions();
  ResizeResult resized{.partitions = before};
  if (resizes) {
    resized = resize_partitions(before, rule_, sampled, stored_positions_);
  }
  std::vector<PlannedMove> moves;
  if (config_.by != BalanceBy::membership) {
    moves = run_planner(build_partition_list_for_planner(resized.partitions), table_.now.membership,
                        false);
  }
  if (moves.empty() && resized.splits + resized.merges == 0) return {};
  apply_planned_moves(moves, resized.partitions);
  Membership members = table_.now.membership;
  ++members.epoch;
  PlannedEpoch next = build_planned_epoch(members, before, resized.partitions, moves);
  next.log.splits = resized.splits;
  next.log.merges = resized.merges;
  next.log.cause = moves.empty()                      ? "sizes of partitions"
                   : config_.by == BalanceBy::storage ? "imbalance of storage"
                                                      : "imbalance of load";
  return next;
}

PlannedEpoch Balancer::plan_membership_change(const Membership& next_membership) {
  if (rates_.empty()) update_request_rates();
  const Partitions before = measure_partitions();
  std::vector<PlannedPartition> partitions = build_partition_list_for_planner(before);
  const std::vector<PlannedNode> nodes = build_node_list_for_planner(next_membership);
  const ReplicationConfig& replication = table_.config.replication;
  std::vector<PlannedMove> moves =
      repair(partitions, nodes, replication.replicas, replication.spread);
  Partitions after = before;
  for (std::size_t i = 0; i < after.size(); ++i) {
    after[i].piece.located.replicas = partitions[i].replicas;
  }
  // Ignore the cool-down between moves of a partition, since a new member must get its share of the
  // data immediately.
  for (PlannedPartition& p : partitions) p.cooling = false;
  std::vector<PlannedMove> further = run_planner(partitions, next_membership, true);
  apply_planned_moves(further, after);
  for (PlannedMove& m : further) moves.push_back(std::move(m));
  PlannedEpoch planned_for = build_planned_epoch(next_membership, before, after, moves);
  // A move caused by a membership change does not count as a repeated move.
  planned_for.log.repeated = 0;
  for (MoveReason& reason : planned_for.log.reasons) reason.repeated = false;
  return planned_for;
}

void Balancer::record_placement_strategy_moves(const std::vector<MoveReason>& flows) {
  for (const MoveReason& flow : flows) {
    history_.record_load_transfer(flow.source, flow.destination, flow.fraction);
  }
}

void Balancer::update_request_rates() {
  const Time now = current_time();
  if (requests_ == nullptr || now <= evaluated_at_) return;
  const double elapsed = seconds(now - evaluated_at_);
  const LargeVector<std::uint64_t>& requests = requests_->counts();
  requests_before_.resize(requests.size());
  rates_.assign(requests.size(), 0);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    rates_[i] = static_cast<double>(requests[i] - requests_before_[i]) / elapsed;
  }
  requests_before_ = requests;
  work_.clear();
  for (Duration& work : work_since_) {
    work_.push_back(seconds(std::exchange(work, Duration{0})) / elapsed);
  }
  evaluated_at_ = now;
}

Balancer::Partitions Balancer::measure_partitions() const {
  Partitions partitions;
  for (const Placement::Piece& piece :
       table_.scheme.unwrap_placement(table_.now.planned_placement())->pieces()) {
    MeasuredPartition& p = partitions.emplace_back();
    p.piece = piece;
    const std::size_t number = piece.located.partition.index();
    if (number < rates_.size()) p.rate = rates_[number];
    if (number < work_.size()) p.work = work_[number];
  }
  measure_partition_sizes(partitions);
  return partitions;
}

void Balancer::measure_partition_sizes(Partitions& partitions) const {
  const double all = table_.keys.count() * static_cast<double>(table_.record_size.count);
  const bool by_hash = !table_.now.placement->keeps_order();
  constexpr double kGrown = 1.01;  // resample once the table has grown by 1%
  if (!by_hash && table_.keys.count() > kGrown * key_count_at_sample_) {
    key_count_at_sample_ = table_.keys.count();
    stored_positions_.clear();
    for (const Key& key : table_.keys.sampled_keys(kMaxSizeSampleKeys))
      stored_positions_.push_back(key.position);
    std::ranges::sort(stored_positions_);
  }
  if (by_hash && table_.scheme.is_composite_key()) {
    // Records with the same partition key are colocated, so a partition's hash range does not give
    // its size.
    const std::vector<std::size_t> rows = index_by_partition_id(partitions);
    const std::vector<Key> keys = table_.keys.sampled_keys(kMaxSizeSampleKeys);
    for (const Key& key : keys) {
      const PartitionId partition = table_.now.planned_placement()->locate(key).partition;
      partitions[rows[partition.index()]].bytes += all / static_cast<double>(keys.size());
    }
    return;
  }
  std::uint64_t first = 0;
  auto from = stored_positions_.begin();
  for (MeasuredPartition& p : partitions) {
    if (by_hash) {
      p.bytes = (static_cast<double>(p.piece.last - first) + 1) * 0x1p-64 * all;
    } else {
      const auto to = std::ranges::upper_bound(from, stored_positions_.end(), p.piece.last);
      p.bytes =
          static_cast<double>(to - from) / static_cast<double>(stored_positions_.size()) * all;
      from = to;
    }
    first = p.piece.last + 1;
  }
}

double Balancer::partition_load_to_balance(const MeasuredPartition& partition) const {
  switch (config_.by) {
    case BalanceBy::storage:
      return partition.bytes;
    case BalanceBy::load:
      return partition.rate;
    case BalanceBy::membership:
      break;
  }
  // With time-based partitions, the oldest are empty after retention and add no load.
  return table_.created != nullptr && partition.bytes == 0 ? 0 : 1;
}

std::vector<PlannedPartition> Balancer::build_partition_list_for_planner(
    const Partitions& partitions) const {
  const Time now = current_time();
  std::vector<PlannedPartition> planned;
  planned.reserve(partitions.size());
  for (const MeasuredPartition& p : partitions) {
    const Located& located = p.piece.located;
    planned.push_back({located.partition, located.replicas, partition_load_to_balance(p),
                       history_.moved_within(located.partition, config_.cool_down, now), p.rate,
                       p.bytes});
  }
  return planned;
}

std::vector<PlannedNode> Balancer::build_node_list_for_planner(const Membership& membership) const {
  std::vector<PlannedNode> nodes;
  nodes.reserve(membership.members.size());
  for (const Member& m : membership.members) {
    const Node::Setup& setup = table_.cluster[m.node].setup();
    nodes.push_back({m, config_.by == BalanceBy::load ? setup.servers * setup.speed : m.weight,
                     table_.cluster.is_believed_up(m.node)});
  }
  return nodes;
}

std::vector<PlannedMove> Balancer::run_planner(const std::vector<PlannedPartition>& partitions,
                                               const Membership& membership,
                                               bool membership_changed) const {
  if (!has_planner()) return {};
  const std::vector<PlannedNode> nodes = build_node_list_for_planner(membership);
  return kind_.plan({.partitions = partitions,
                     .nodes = nodes,
                     .spread = table_.config.replication.spread,
                     .threshold = config_.threshold,
                     .most_moves = membership_changed ? 0 : config_.moves_at_once,
                     .now = current_time(),
                     .membership_changed = membership_changed,
                     .plugin = plugin_.get()});
}

PlannedEpoch Balancer::build_planned_epoch(const Membership& members, const Partitions& before,
                                           const Partitions& after,
                                           const std::vector<PlannedMove>& moves) {
  PlannedEpoch next;
  next.log.planner = kind_.name;
  log_moves(before, after, moves, next.log);
  std::vector<Placement::Piece> pieces;
  pieces.reserve(after.size());
  for (const MeasuredPartition& p : after) pieces.push_back(p.piece);
  next.epoch.membership = members;
  next.epoch.placement = table_.scheme.adapt_placement_to_record_keys(
      table_.created != nullptr
          ? table_.created->build_placement(pieces, members)
          : std::make_shared<PartitionMap>(pieces, table_.now.placement->keeps_order()));
  return next;
}

void Balancer::log_moves(const Partitions& before, const Partitions& after,
                         const std::vector<PlannedMove>& moves, RebalanceOperation& log) {
  std::map<std::pair<PartitionId, NodeId>, const PlannedMove*> why;
  // If a replica moved several times, the last move gives the reason.
  for (const PlannedMove& m : moves) why[{m.partition, m.to}] = &m;
  double bytes = 0;
  double load = 0;
  for (const MeasuredPartition& p : after) {
    const auto copies = static_cast<double>(p.piece.located.replicas.size());
    bytes += p.bytes * copies;
    load += partition_load_to_balance(p) * copies;
  }
  const auto share = [](double part, double all) { return all > 0 ? part / all : 0; };
  const Time now = current_time();
  // Walk both partition maps in ascending order, one intersection of an old and a new partition at
  // a time.
  for (std::size_t b = 0, a = 0; b < before.size() && a < after.size();) {
    const MeasuredPartition& old = before[b];
    const MeasuredPartition& current = after[a];
    const MeasuredPartition& part = old.bytes < current.bytes ? old : current;
    const PartitionId id = current.piece.located.partition;
    for (const ReplicaMove& m :
         pair_replicas(old.piece.located.replicas, current.piece.located.replicas)) {
      MoveReason& reason = log.reasons.emplace_back();
      reason = {.source = m.from, .destination = m.to, .fraction = share(part.bytes, bytes)};
      reason.partition = id;
      const auto found = why.find({id, m.to});
      if (found != why.end()) {
        reason.reason = found->second->reason;
        reason.refused = found->second->refused;
      } else {
        reason.reason = fmt::format("partition {} becomes one with its neighbour {}",
                                    old.piece.located.partition.value, id.value);
      }
      const MoveHistory::Verdict verdict = history_.record_and_classify_move(id, m.from, m.to, now);
      history_.record_load_transfer(m.from, m.to, share(partition_load_to_balance(part), load));
      reason.repeated = verdict.repeated;
      reason.returned = verdict.returned;
      ++log.moves;
      log.repeated += verdict.repeated ? 1 : 0;
      log.returned += verdict.returned ? 1 : 0;
    }
    const std::uint64_t last = std::min(old.piece.last, current.piece.last);
    if (old.piece.last == last) ++b;
    if (current.piece.last == last) ++a;
  }
}

}  // namespace shardsim
