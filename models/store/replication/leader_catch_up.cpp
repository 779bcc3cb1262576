// LeaderBased: catch-up of lagging members, and return of leadership to preferred leaders.
#include <algorithm>
#include <bit>
#include <utility>

#include "models/store/replication/leader_based.h"
#include "sim/engine/portable_math.h"

namespace shardsim {

namespace {
// Max backoff between attempts to reach an unresponsive member.
constexpr Duration kMaxCatchUpBackoff{1'000'000'000};
}  // namespace

void LeaderBased::drop_stale_replica_groups() {
  if (lagging_generation_ == leadership_.placement_epoch_count()) return;
  lagging_generation_ = leadership_.placement_epoch_count();
  for (auto& groups : lagging_groups_) groups.clear();
}

void LeaderBased::mark_replica_lagging(std::uint32_t group, NodeId node) {
  drop_stale_replica_groups();
  ReplicaGroup& g = leadership_[group];
  const std::size_t member_index = g.index_of(node);
  if (member_index == g.members.size() || (g.behind >> member_index & 1u) != 0) return;
  g.behind = static_cast<MemberMask>(g.behind | 1u << member_index);
  if (node.index() >= lagging_groups_.size()) {
    lagging_groups_.resize(cluster_.size());
    catching_up_since_.resize(cluster_.size(), kNever);
  }
  lagging_groups_[node.index()].push_back(group);
  if (catching_up_since_[node.index()] == kNever) catch_up_loop(node);
}

Process LeaderBased::catch_up_loop(NodeId node) {
  catching_up_since_[node.index()] = simulation_.now();
  Duration pause = config_.leader.heartbeat;
  std::vector<std::uint32_t> groups;
  while (!lagging_groups_[node.index()].empty()) {
    co_await simulation_.delay(pause);
    leadership_.refresh_replica_groups_for_epoch();
    drop_stale_replica_groups();
    // A member that lost its disk needs its data before it can take log entries.
    if (!cluster_[node].is_up() || cluster_.is_stopping(node) || shards_.is_rebuilding(node)) {
      if (!cluster_[node].is_up() && cluster_.is_believed_up(node)) continue;
      remove_from_in_sync_sets(node);
      pause = std::min(pause * 2, kMaxCatchUpBackoff);
      continue;
    }
    pause = config_.leader.heartbeat;
    const std::uint32_t generation = leadership_.placement_epoch_count();
    groups.clear();
    groups.swap(lagging_groups_[node.index()]);
    for (const std::uint32_t group : groups) {
      leadership_[group].behind = static_cast<MemberMask>(
          leadership_[group].behind & ~(1u << leadership_[group].index_of(node)));
    }
    for (const std::uint32_t group : groups) {
      const bool done = co_await catch_up_member({group, generation}, node);
      leadership_.refresh_replica_groups_for_epoch();
      drop_stale_replica_groups();
      if (generation != leadership_.placement_epoch_count()) break;
      if (!done) mark_replica_lagging(group, node);
    }
  }
  catch_up_time_.add_finished(cluster_, node,
                              std::exchange(catching_up_since_[node.index()], kNever));
}

Task<bool> LeaderBased::catch_up_member(GroupRef ref, NodeId node) {
  const std::uint64_t goal = leadership_[ref.group].log.end();
  std::vector<Version> missing;
  for (;;) {
    ReplicaGroup& g = leadership_[ref.group];
    if (!leadership_.has_active_leader(g)) {
      leadership_.begin_election(ref.group);
      co_return false;
    }
    const NodeId leader = g.members[g.leader];
    const std::size_t member_index = g.index_of(node);
    const std::uint64_t stored = g.log.stored_end_index(member_index);
    if (leader == node || (stored >= std::min(goal, g.log.end()) &&
                           g.log.acknowledged_end_index(member_index) >= stored)) {
      g.out = static_cast<MemberMask>(g.out & ~(1u << member_index));
      g.empty = static_cast<MemberMask>(g.empty & ~(1u << member_index));
      co_return true;
    }
    Bytes size = kHeader;
    missing.clear();
    for (std::uint64_t i = std::max(stored, g.log.begin());
         i < g.log.end() && size < shards_.config().rebalance.chunk; ++i) {
      if ((g.log[i].held >> member_index & 1u) != 0) continue;
      missing.push_back(g.log[i].version);
      // A rebuild has already delivered the entries up to the member's version of the record.
      const bool is_rebuilt =
          (g.empty >> member_index & 1u) != 0 &&
          shards_.versions().version_on_node(g.log[i].record, node) >= g.log[i].version;
      if (!is_rebuilt) size += g.log[i].size;
    }
    const bool there =
        co_await transfer_catch_up_data(leader, node, missing.empty() ? Bytes{0} : size);
    if (!there) co_return false;
    for (const Version version : missing) {
      leadership_.refresh_replica_groups_for_epoch();
      if (ref.generation != leadership_.placement_epoch_count()) co_return false;
      const bool taken = co_await apply_missing_log_entry(ref, node, version);
      if (!taken) co_return false;
    }
    const RandomBits bits = transfer_random_.bits({.request = ++transfers_});
    const bool told = co_await network_.send(node, leader, kHeader, bits.a);
    leadership_.refresh_replica_groups_for_epoch();
    if (!told || ref.generation != leadership_.placement_epoch_count()) co_return false;
    ReplicaGroup& now = leadership_[ref.group];
    record_follower_ack(ref, leader, node, now.log.stored_end_index(now.index_of(node)));
    if (ref.generation != leadership_.placement_epoch_count()) co_return false;
  }
}

Task<bool> LeaderBased::transfer_catch_up_data(NodeId from, NodeId to, Bytes size) {
  const RandomBits bits = transfer_random_.bits({.request = ++transfers_});
  const RandomBits at_target = transfer_random_.bits({.request = transfers_, .replica = 1});
  const auto kib = static_cast<std::uint64_t>((size.count + 1023) / 1024);
  if (kib > 0) {
    Node::Job read = cluster_[from].serve_ignoring_queue_limit(cluster_.work().charge(
        kBackgroundWork, ServiceCost::stream, costs_.stream.draw_sum(kib, bits.b)));
    add_sequential_io(read, from, size);
    if (const bool served = co_await read; !served) co_return false;
    shards_.work_counters().unplaced += read.service_time();
  }
  const bool there = co_await network_.send(from, to, size + kHeader, bits.a);
  if (!there || kib == 0) co_return there;
  Node::Job taken = cluster_[to].serve_ignoring_queue_limit(cluster_.work().charge(
      kBackgroundWork, ServiceCost::stream, costs_.stream.draw_sum(kib, at_target.b)));
  add_sequential_io(taken, to, size, true);
  if (const bool served = co_await taken; !served) co_return false;
  shards_.work_counters().unplaced += taken.service_time();
  co_return true;
}

Task<bool> LeaderBased::apply_missing_log_entry(GroupRef ref, NodeId node, Version version) {
  ReplicaGroup& g = leadership_[ref.group];
  const std::uint64_t i = g.log.find(version);
  // A new leader has truncated the entry, so there is nothing to apply.
  if (i == g.log.end()) co_return true;
  const Versions::Index record = g.log[i].record;
  const Bytes size = g.log[i].size;
  shards_.versions().apply(record, node, version);
  shards_.work_counters().stored += size;
  NodeId new_owner;
  if (find_new_owner(record, node, new_owner)) {
    const ReplicaRequest request{.draws = next_background_draw_key(),
                                 .from = node,
                                 .to = node,
                                 .size = size,
                                 .record = record};
    const bool passed = co_await forward_write(request, new_owner, version);
    leadership_.refresh_replica_groups_for_epoch();
    if (!passed || ref.generation != leadership_.placement_epoch_count()) co_return false;
  }
  mark_log_entry_stored(ref, node, version);
  co_return true;
}

void LeaderBased::find_leaders_in_skipped_time(double requests) {
  // Visiting all groups is slow, so it waits until the requests have doubled.
  if (requests <= 2 * skipped_requests_ || (cluster_.all_nodes_reachable() && !has_moved_leaders_))
    return;
  leadership_.refresh_replica_groups_for_epoch();
  const std::vector<Located>& locations = leadership_.group_locations();
  const double new_requests = requests - std::exchange(skipped_requests_, requests);
  const double reached = 1 - portable::exp(-new_requests / static_cast<double>(locations.size()));
  const auto seed = static_cast<std::uint64_t>((simulation_.now() - kStart).count());
  for (std::size_t i = 0; i < locations.size(); ++i) {
    if (uniform_unit_interval(mix64(seed, i)) >= reached) continue;
    const Located& location = locations[i];
    NodeId leader;
    if (!leadership_.find_leader(location, leader)) {
      leadership_.begin_election(leadership_.find_or_add_replica_group(location));
    } else if (const std::uint32_t group = leadership_.find_replica_group(location);
               group != Leadership::kNone) {
      // Clients learn nothing if they pass over a node that is marked down and meet the leader.
      const std::size_t known = leadership_[group].known;
      const ReplicaSet& members = location.replicas;
      if (cluster_.is_believed_up(members[known]) ||
          members[(known + 1) % members.size()] != leader)
        leadership_.update_cached_leader(location, leader);
    }
  }
}

Process LeaderBased::restore_preferred_leaders() {
  restoring_leaders_ = true;
  for (Duration pause = *config_.leader.return_leaders_every;;) {
    co_await simulation_.delay(pause);
    leadership_.refresh_replica_groups_for_epoch();
    const std::uint32_t generation = leadership_.placement_epoch_count();
    const bool moving = shards_.rebalancer().is_migrating();
    bool away = false;
    bool soon = false;  // a preferred leader is up and only lacks the newest entries
    for (std::uint32_t g = 0;
         generation == leadership_.placement_epoch_count() && g < leadership_.replica_group_count();
         ++g) {
      const ReplicaGroup& group = leadership_[g];
      // Skip crashed leaders: the next request triggers an election, which may restart this loop.
      const bool gone = cluster_[group.members[group.leader]].incarnation() != group.life;
      if (group.leader == 0 || gone || (!moving && leadership_.restore_preferred_leader(g)))
        continue;
      away = true;
      soon = soon || (!moving && cluster_[leadership_[g].members[0]].is_up());
    }
    if (!away && generation == leadership_.placement_epoch_count()) break;
    pause = soon ? config_.leader.heartbeat : *config_.leader.return_leaders_every;
  }
  restoring_leaders_ = false;
}

bool LeaderBased::remove_from_in_sync_set(ReplicaGroup& group, NodeId node) const {
  if (config_.commits_on_majority() || config_.leader.commit == PrimaryCommit::none) return false;
  const auto out = static_cast<MemberMask>(group.out | 1u << group.index_of(node));
  // The last required backups stay in the set, so commits wait for their return.
  const std::size_t backups = group.members.size() - 1;
  const std::size_t required = std::min<std::size_t>(config_.leader.min_sync_backups, backups);
  if (static_cast<std::size_t>(std::popcount(out)) + required > backups) return false;
  group.out = out;
  return true;
}

void LeaderBased::remove_from_in_sync_sets(NodeId node) {
  if (config_.commits_on_majority() || config_.leader.commit == PrimaryCommit::none) return;
  const std::vector<std::uint32_t> groups = lagging_groups_[node.index()];
  const std::uint32_t generation = leadership_.placement_epoch_count();
  for (const std::uint32_t group : groups) {
    if (generation != leadership_.placement_epoch_count()) return;
    ReplicaGroup& g = leadership_[group];
    if (leadership_.has_active_leader(g) && remove_from_in_sync_set(g, node))
      commit_ready_entries({group, generation});
  }
}

}  // namespace shardsim
