#include "models/store/shards/migrations.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <utility>

#include "models/store/migration/chunk_senders.h"
#include "models/store/migration/planning_round.h"
#include "models/store/shards/shards.h"
#include "sim/metrics/metric_sink.h"

namespace shardsim {

namespace {

std::string counted_nodes(std::size_t count) {
  return fmt::format("{} {}", count, count == 1 ? "node" : "nodes");
}

std::string membership_change_cause(std::size_t joined, std::size_t leaving, bool replaces) {
  if (replaces) return counted_nodes(leaving) + " replaced";
  if (joined + leaving == 0) return "nodes have other weights";
  return leaving == 0 ? counted_nodes(joined) + " joined" : counted_nodes(leaving) + " leaving";
}

bool lists_node(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::contains(nodes, node);
}

}  // namespace

Migrations::Migrations(Cluster& cluster, const StoreConfig& config)
    : cluster_(cluster),
      config_(config),
      streams_(std::make_shared<NodeStreams>(cluster, config.rebalance,
                                             [this](NodeId node) { mark_rebuilt(node); })),
      replacements_(
          cluster, config,
          {.replace = [this](std::span<const NodeId> nodes) { replace_dead_nodes(nodes); },
           .take_back = [this](NodeId node) { rejoin_recovered_node(node); },
           .leaves = [this](NodeId node) { return is_leaving(node); }}) {}

void Migrations::start() {
  replacements_.start();
  cluster_.on_liveness_change([this](NodeId node) {
    if (streams_->lacks_data(node) && cluster_[node].is_up()) restart_empty_node(node);
  });
  if (tables_.front()->balancer().has_planner() && config_.rebalance.is_periodic())
    run_planner_rounds();
}

// Membership changes and the planner's rounds.

std::vector<Balancer*> Migrations::balancers() const {
  std::vector<Balancer*> all;
  all.reserve(tables_.size());
  for (Shards* table : tables_) all.push_back(&table->balancer());
  return all;
}

Process Migrations::run_planner_rounds() {
  for (;;) {
    co_await simulation().delay(config_.rebalance.interval);
    Plan plan{.epochs = PlanningRound{balancers()}.rebalance(is_idle()), .may_drop_moves = true};
    if (std::ranges::any_of(plan.epochs, [](const auto& epoch) { return epoch.has_value(); }))
      migrate(std::move(plan));
  }
}

void Migrations::change_membership(std::span<const NodeId> joined,
                                   std::span<const NodeId> leaving) {
  MemberChange change{.joined = {joined.begin(), joined.end()},
                      .leaving = {leaving.begin(), leaving.end()},
                      .requested_at = simulation().now()};
  if (!is_idle() || !has_members_after_change(tables_.front()->membership(), change)) {
    queued_changes_.push_back(std::move(change));
  } else {
    migrate(plan_membership_change(change));
  }
}

bool Migrations::is_leaving(NodeId node) const {
  return lists_node(leavers_, node) ||
         std::ranges::any_of(queued_changes_, [&](const MemberChange& later) {
           return !later.replaces && lists_node(later.leaving, node);
         });
}

bool Migrations::has_members_after_change(const Membership& before, const MemberChange& change) {
  return change.replaces || std::ranges::any_of(before.members, [&](const Member& m) {
           return !lists_node(change.leaving, m.node);
         });
}

void Migrations::replace_dead_nodes(std::span<const NodeId> nodes) {
  for (const NodeId node : nodes) {
    (*streams_)[node].is_dead = true;
    if (streams_->lacks_data(node)) queue_rebuild(node);
  }
  MemberChange change{.joined = {},
                      .leaving = {nodes.begin(), nodes.end()},
                      .replaces = true,
                      .requested_at = simulation().now()};
  if (is_idle()) return static_cast<void>(migrate(plan_membership_change(change)));
  // Flows to or from a dead node would never finish, so interrupt the migration and replan.
  if (!queued_changes_.empty() && queued_changes_.front().replaces) {
    std::vector<NodeId>& all = queued_changes_.front().leaving;
    all.insert(all.end(), nodes.begin(), nodes.end());
  } else {
    queued_changes_.insert(queued_changes_.begin(), std::move(change));
  }
  for (Rebalancer* table : migrating_) table->interrupt_migration();
}

void Migrations::rejoin_recovered_node(NodeId node) {
  (*streams_)[node].is_dead = false;
  change_membership(std::array{node}, {});
}

Membership Migrations::membership_after(const MemberChange& change) const {
  Membership next;
  for (const Shards* table : tables_)
    next.epoch = std::max(next.epoch, table->membership_epoch_number() + 1);
  for (const Member& m : tables_.front()->membership().members) {
    // The member's weight may have changed.
    if (!lists_node(change.leaving, m.node))
      next.members.push_back(cluster_.placement_member(m.node));
  }
  std::vector<NodeId> joined = change.joined;
  if (change.replaces && next.members.size() < config_.replication.replicas) {
    // Fewer nodes than replicas would remain, so apply the queued joins now.
    for (const MemberChange& later : queued_changes_) {
      joined.insert(joined.end(), later.joined.begin(), later.joined.end());
    }
  }
  for (const NodeId node : joined) {
    const bool there = std::ranges::contains(next.members, node, &Member::node);
    // The node may have been declared dead or removed since its join was queued.
    const bool gone = replacements_.is_declared_dead(node) ||
                      cluster_.time_when_node_left(node) != kNever || lists_node(leavers_, node);
    if (!there && !gone) next.members.push_back(cluster_.placement_member(node));
  }
  std::ranges::sort(next.members, {}, &Member::node);
  return next;
}

Migrations::Plan Migrations::plan_membership_change(const MemberChange& change) {
  const Membership next = membership_after(change);
  if (!change.replaces)
    leavers_.insert(leavers_.end(), change.leaving.begin(), change.leaving.end());
  Plan plan{
      .epochs = std::vector<std::optional<PlannedEpoch>>(tables_.size()),
      .keeps_data_in_place = config_.rebalance.on_join == OnJoin::stay && !change.joined.empty() &&
                             change.leaving.empty(),
      .queued = simulation().now() - change.requested_at,
      .is_join_or_leave = !change.replaces && change.joined.size() + change.leaving.size() > 0,
      .kind = change.replaces           ? MoveKind::rebuild
              : !change.leaving.empty() ? MoveKind::leave
              : !change.joined.empty()  ? MoveKind::join
                                        : MoveKind::other,
      .joined = change.joined,
      .leaving = change.leaving};
  if (!plan.keeps_data_in_place && tables_.front()->balancer().has_planner()) {
    std::ranges::move(PlanningRound{balancers()}.change_membership(next), plan.epochs.begin());
    plan.may_drop_moves =
        config_.rebalance.by != BalanceBy::membership && change.leaving.empty() &&
        tables_.front()->membership().members.size() >= config_.replication.replicas &&
        std::ranges::none_of(tables_,
                             [](const Shards* table) { return table->now_.goal != nullptr; });
  }
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    std::optional<PlannedEpoch>& epoch = plan.epochs[i];
    if (!epoch) {
      epoch = plan.keeps_data_in_place ? tables_[i]->plan_epoch_without_moves(next)
                                       : tables_[i]->plan_epoch_without_planner(next);
    }
    epoch->log.cause =
        membership_change_cause(change.joined.size(), change.leaving.size(), change.replaces);
  }
  return plan;
}

std::optional<Migrations::Plan> Migrations::plan_next_queued_change() {
  const auto change = std::ranges::find_if(queued_changes_, [this](const MemberChange& later) {
    return has_members_after_change(tables_.front()->membership(), later);
  });
  if (change == queued_changes_.end()) return {};
  std::optional<Plan> plan = plan_membership_change(*change);
  queued_changes_.erase(change);
  return plan;
}

Process Migrations::migrate(Plan plan) {
  for (;;) {
    const std::size_t operation = log_.size();
    log_.push_back({.keeps_data_in_place = plan.keeps_data_in_place,
                    .queued = plan.queued,
                    .is_join_or_leave = plan.is_join_or_leave,
                    .kind = plan.kind,
                    .joined = plan.joined,
                    .leaving = plan.leaving});
    for (std::size_t i = 0; i < tables_.size(); ++i) {
      std::optional<PlannedEpoch>& epoch = plan.epochs[i];
      if (!epoch) continue;
      Rebalancer& rebalancer = tables_[i]->rebalancer();
      rebalancer.may_drop_moves_ = plan.may_drop_moves;
      rebalancer.begin_migration(std::move(*epoch));
      if (Balancer& balancer = tables_[i]->balancer(); !balancer.has_planner())
        balancer.record_placement_strategy_moves(rebalancer.migration_log().back().reasons);
      migrating_.push_back(&rebalancer);
      log_part(i, rebalancer);
    }
    const auto senders = log_senders(migrating_);
    if (!plan.may_drop_moves) yield_when_stopped(operation);
    co_await senders->run();
    log_end_of_streams(log_[operation]);
    install_epochs(log_[operation]);
    migrating_.clear();
    std::optional<Plan> next = plan_next_queued_change();
    if (!next) break;
    plan = std::move(*next);
  }
}

bool Migrations::blocks_queued_change(const ChunkSenders& senders) const {
  const auto can_follow = [this](const MemberChange& later) {
    return has_members_after_change(migrating_.front()->next_.membership, later);
  };
  return !cluster_.all_nodes_reachable() && std::ranges::any_of(queued_changes_, can_follow) &&
         senders.blocking_node() != kNoNode;
}

Process Migrations::yield_when_stopped(std::size_t operation) {
  constexpr Duration kPollInterval = 1s;
  do {
    co_await simulation().delay(kPollInterval);
    if (log_[operation].senders == nullptr) co_return;
  } while (!blocks_queued_change(*log_[operation].senders));
  for (Rebalancer* table : migrating_) table->interrupt_migration();
}

void Migrations::install_epochs(const LoggedOperation& operation) {
  std::vector<Epoch> reached;
  reached.reserve(migrating_.size());
  for (Rebalancer* table : migrating_) reached.push_back(table->finish_migration());
  if (std::ranges::none_of(reached, [](const Epoch& epoch) { return epoch.goal != nullptr; })) {
    for (const NodeId node : std::exchange(leavers_, {})) {
      for (const Shards* table : tables_) table->release_departed_node(node);
      ++(*streams_)[node].rebuild_number;
      std::erase(queued_rebuilds_, node);
      cluster_.set_out_of_service(node, false);
    }
    replacements_.record_completed_migration(reached.front().membership);
  }
  for (std::size_t i = 0; i < reached.size(); ++i) {
    Shards* table = tables_[operation.parts[i].table];
    table->install_epoch(std::move(reached[i]));
    if (!operation.keeps_data_in_place) {
      table->stored_placement_ = nullptr;
    } else if (const Time start = table->time_of_rerouting(); start != kNever) {
      reroute_new_data(table, start);
    }
  }
}

Process Migrations::reroute_new_data(Shards* table, Time start) {
  constexpr Duration kPollInterval = 100ms;
  co_await simulation().delay(start - simulation().now());
  while (!is_idle()) co_await simulation().delay(kPollInterval);
  table->reroute_without_moves();
}

// Rebuilds.

void Migrations::handle_disk_loss(NodeId node) {
  NodeStreams::State& state = (*streams_)[node];
  state.lacks_data = true;
  state.disk_lost_at = simulation().now();
  replacements_.set_disk_lost(node, true);
  record_lost_keys();
  queue_rebuild(node);
  if (cluster_[node].is_up()) restart_empty_node(node);
}

void Migrations::record_lost_keys() {
  const Shards& table = *tables_.front();
  const auto lacks_data = [this](NodeId node) { return streams_->lacks_data(node); };
  std::uint32_t empty_nodes = 0;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) empty_nodes += lacks_data(NodeId{i}) ? 1 : 0;
  // A listed shard may have fewer replicas than most.
  if (empty_nodes < config_.replication.replicas && !config_.shards.on) return;
  constexpr std::size_t kMaxSampledKeys = 1u << 16;
  const std::vector<Key> keys = table.key_sample(kMaxSampledKeys);
  is_sampled_key_lost_.resize(keys.size());
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (std::ranges::all_of(table.route(keys[i]).replicas, lacks_data))
      is_sampled_key_lost_[i] = true;
  }
}

void Migrations::queue_rebuild(NodeId node) {
  ++(*streams_)[node].rebuild_number;
  (*streams_)[node].open_rebuild_flows = 0;
  if (!lists_node(queued_rebuilds_, node)) queued_rebuilds_.push_back(node);
}

void Migrations::restart_empty_node(NodeId node) {
  if (config_.replication.down_until_rebuilt && cluster_.time_when_node_left(node) == kNever)
    cluster_.set_out_of_service(node, true);
  rebuild_recovered_nodes();
}

Process Migrations::rebuild_recovered_nodes() {
  // Yield, so that nodes that restart together are rebuilt together.
  co_await simulation().delay(Duration{0});
  std::vector<NodeId> nodes;
  std::erase_if(queued_rebuilds_, [&](NodeId node) {
    if (streams_->is_up(node)) nodes.push_back(node);
    return streams_->is_up(node);
  });
  if (nodes.empty()) co_return;
  std::ranges::sort(nodes);
  std::vector<Rebalancer*> parts;
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    std::unique_ptr<Rebalancer> part =
        tables_[i]->rebalancer().begin_rebuild(nodes, counted_nodes(nodes.size()) + " rebuilt");
    if (part == nullptr) continue;
    if (parts.empty()) log_.emplace_back().kind = MoveKind::rebuild;
    log_part(i, *part);
    parts.push_back(rebuilders_.emplace_back(std::move(part)).get());
  }
  for (const NodeId node : nodes) {
    if ((*streams_)[node].open_rebuild_flows == 0) mark_rebuilt(node);
  }
  if (parts.empty()) co_return;
  ++running_rebuilds_;
  const std::size_t operation = log_.size() - 1;
  const auto senders = log_senders(parts);
  if (config_.rebalance.rebuild_delay > 0s)
    co_await simulation().delay(config_.rebalance.rebuild_delay);
  co_await senders->run();
  log_end_of_streams(log_[operation]);
  for (Rebalancer* part : parts) part->finish_operation();
  --running_rebuilds_;
}

void Migrations::mark_rebuilt(NodeId node) {
  (*streams_)[node].lacks_data = false;
  cluster_.set_out_of_service(node, false);
  replacements_.set_disk_lost(node, false);
}

// Metrics.

void Migrations::log_part(std::size_t table, const Rebalancer& rebalancer) {
  const auto bytes_of = [](const Shards* one) {
    return one->key_count() *
           static_cast<double>(std::max<std::int64_t>(one->record_size().count, 1));
  };
  double bytes = 0;
  for (const Shards* one : tables_) bytes += bytes_of(one);
  log_.back().parts.push_back({table, &rebalancer, rebalancer.migration_log().size() - 1,
                               bytes_of(tables_[table]) / bytes});
}

std::shared_ptr<ChunkSenders> Migrations::log_senders(std::span<Rebalancer* const> tables) {
  LoggedOperation& operation = log_.back();
  operation.senders = std::make_shared<ChunkSenders>(tables);
  operation.throttled = throttled_time(operation.senders->planned().streams, config_.rebalance);
  operation.members_before = tables_.front()->membership().members.size();
  for (const Shards* table : tables_) operation.written_before.push_back(table->work_.written);
  return operation.senders;
}

void Migrations::log_end_of_streams(LoggedOperation& operation) const {
  // An interrupted move sent only part of its data, so it gives no estimate of the rate.
  if (!operation.parts.front().rebalancer->interrupted_) operation.pace = pace_of(operation, 0);
  operation.senders = nullptr;
}

double Migrations::write_share_per_s(const LoggedOperation& operation, Duration elapsed) const {
  double written_per_s = 0;
  double stored = 0;
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    const Shards& table = *tables_[i];
    stored += table.key_count() * static_cast<double>(table.record_size().count);
    // A table's growth is free of noise, and counts records at their stored size.
    const Bytes written = table.work_.written - operation.written_before[i];
    written_per_s += table.added_bytes_per_s_ > 0
                         ? table.added_bytes_per_s_
                         : std::fmax(ratio(written.count, seconds(elapsed)), 0);
  }
  return std::fmax(ratio(written_per_s, stored), 0);
}

MovePace Migrations::pace_of(const LoggedOperation& operation, double remaining_s) const {
  const RebalanceConfig& config = config_.rebalance;
  if (operation.kind == MoveKind::other || config.instant) return {};
  const LoggedPart& part = operation.parts.front();
  const Duration elapsed =
      cluster_.simulation().now() - part.rebalancer->migration_log()[part.entry].start;
  MoveRules rules{.members_before = operation.members_before};
  if (config.serial_joins && operation.kind == MoveKind::join)
    rules.serial_joins = operation.joined;
  if (config.serial_leaves && operation.kind == MoveKind::leave)
    rules.serial_leaves = operation.leaving;
  if (config.throttle_new_writes) rules.write_share_per_s = write_share_per_s(operation, elapsed);
  return estimate_pace(operation.senders->planned(), seconds(elapsed) + remaining_s, rules,
                       *streams_);
}

bool Migrations::places_later_data_on_new_nodes() const {
  return config_.rebalance.is_periodic() || std::ranges::any_of(tables_, [](const Shards* table) {
           return table->created_ != nullptr || table->time_of_rerouting() != kNever;
         });
}

RebalanceOperation Migrations::total_of(const LoggedOperation& operation) const {
  RebalanceOperation total;
  for (const LoggedPart& part : operation.parts) {
    const RebalanceOperation& own = part.rebalancer->migration_log()[part.entry];
    // The parts have the same cause, except that an interruption adds to it.
    if (own.cause.size() > total.cause.size()) total.cause = own.cause;
    total.planner = own.planner;
    total.start = own.start;
    total.end = own.end;
    total.finished = own.finished;
    total.most_at_once = own.most_at_once;
    total.keys_moved_fraction += own.keys_moved_fraction * part.byte_share;
    total.moved_without_large_keys += own.moved_without_large_keys * part.byte_share;
    if (!operation.keeps_data_in_place)
      total.least_fraction += own.least_fraction * part.byte_share;
    if (operation.is_join_or_leave)
      total.ideal_fraction =
          total.ideal_fraction.value_or(0) + own.least_fraction * part.byte_share;
    total.keys += own.keys;
    total.bytes_planned += own.bytes_planned;
    total.bytes_moved += own.bytes_moved;
    total.chunks += own.chunks;
    total.retries += own.retries;
    total.flows += own.flows;
    total.moves += own.moves;
    total.repeated += own.repeated;
    total.returned += own.returned;
    total.splits += own.splits;
    total.merges += own.merges;
    for (const MoveReason& one : own.reasons) {
      MoveReason& reason = total.reasons.emplace_back(one);
      reason.fraction *= part.byte_share;
      if (reason.partition)
        reason.partition = planned_partition_id(*reason.partition, part.table, tables_.size());
      if (const std::string& name = tables_[part.table]->name();
          tables_.size() > 1 && !name.empty())
        reason.reason = name + ": " + reason.reason;
    }
  }
  if (operation.kind == MoveKind::join) {
    total.relief = total.keys_moved_fraction > 0      ? JoinRelief::existing_data
                   : places_later_data_on_new_nodes() ? JoinRelief::later_data
                                                      : JoinRelief::nothing;
  }
  total.queued = operation.queued;
  total.kind = config_.rebalance.instant ? MoveKind::other : operation.kind;
  total.throttled = operation.throttled;
  total.pace = operation.pace;
  if (operation.senders == nullptr) return total;
  if (const NodeId node = operation.senders->blocking_node(); node != kNoNode) {
    total.stopped_by = node;
    return total;
  }
  if (total.bytes_moved.count > 0 || operation.senders->take_turns()) {
    total.remaining_s = operation.senders->estimate_remaining_s(
        static_cast<double>(total.bytes_moved.count) /
        static_cast<double>(std::max(total.bytes_planned.count, total.bytes_moved.count)));
  }
  total.pace = pace_of(operation, total.remaining_s.value_or(total.throttled.seconds));
  if (const std::optional<double>& time_s = total.pace.time_s; time_s && total.remaining_s) {
    total.remaining_s = *time_s - seconds(cluster_.simulation().now() - total.start);
    if (std::isinf(*time_s)) total.remaining_s.reset();
  }
  return total;
}

void Migrations::report(SystemReport& report) const {
  for (const LoggedOperation& operation : log_) report.rebalances.push_back(total_of(operation));
  for (const MemberChange& change : queued_changes_) {
    report.queued_rebalances.push_back(
        membership_change_cause(change.joined.size(), change.leaving.size(), change.replaces));
  }
  report.replacement = replacements_.report();
  if (report.replacement && !is_sampled_key_lost_.empty()) {
    report.replacement->keys_lost_fraction =
        static_cast<double>(
            std::count(is_sampled_key_lost_.begin(), is_sampled_key_lost_.end(), true)) /
        static_cast<double>(is_sampled_key_lost_.size());
  }
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    const NodeStreams::State& node = (*streams_)[NodeId{i}];
    report.streamed.push_back({node.sent, node.received});
  }
}

}  // namespace shardsim
