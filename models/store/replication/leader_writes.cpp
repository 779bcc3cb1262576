// LeaderBased: log append, replication to followers, and commit.
#include <algorithm>

#include "models/store/replication/leader_based.h"
#include "sim/cluster/node_storage.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {
// How long entries stay in the log after commit, so that every member learns of the commit first.
constexpr Duration kLogRetention{1'000'000'000};
}  // namespace

Version LeaderBased::append_and_replicate(ReplicaRequest request, const Key& key,
                                          std::uint16_t try_number, const Located& location,
                                          CommitWait& wait) {
  const NodeId leader = request.from;
  const GroupRef ref = replica_group_ref_at(location);
  ReplicaGroup& g = leadership_[ref.group];
  Versions& versions = shards_.versions();
  request.record = versions.find_or_add(key);
  // Replication continues even if the client times out, so it has no deadline.
  request.context = {.origin = request.context.origin,
                     .priority = Priority::write,
                     .traced = request.context.traced,
                     .waits = request.context.waits};
  constexpr unsigned kTermShift = 34;  // the term fills the high bits, so a later term orders last
  const Version version{(std::uint64_t{g.term} << kTermShift) | ++last_write_};
  SHARDSIM_CHECK(last_write_ >> kTermShift == 0, "leaders write at most 2^34 times in a run");
  SHARDSIM_CHECK(version.value >> Versions::kBits == 0, "a group has at most 2^14 terms");
  g.log.trim_old_committed_entries(g.members.size(), simulation_.now() - kLogRetention);
  g.log.append({.version = version,
                .previous = versions.version_on_node(request.record, leader),
                .record = request.record,
                .size = request.size,
                .waiting = &wait});
  versions.apply(request.record, leader, version);
  shards_.work_counters().stored += request.size;
  cluster_[leader].count_written(request.size);
  NodeStorage* const storage = cluster_[leader].storage();
  if (storage != nullptr) storage->record_served_write(key.hash, request.size);
  if (storage != nullptr && storage->delays_writes()) {
    flush_leader_log(request, key, version, ref);
  } else {
    g.log.mark_stored(g.log.end() - 1, g.leader);
  }
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    const NodeId node = g.members[m];
    request.draws.replica = random_draw_index(try_number, location.replicas, node);
    request.to = node;
    NodeId new_owner;
    if (m != g.leader && cluster_.is_believed_up(leader, node)) {
      if (messages_.is_batching()) [[unlikely]] {
        write_follower_batched(request, key, version, ref);
      } else {
        write_follower(request, key, version, ref);
      }
    } else if (m != g.leader) {
      mark_replica_lagging(ref.group, node);
      remove_from_in_sync_set(g, node);
    } else if (find_new_owner(request.record, leader, new_owner)) {
      LogEntry& entry = g.log[g.log.end() - 1];
      entry.owed = static_cast<MemberMask>(1u << m);
      forward_log_entry(request, key, version, ref, new_owner);
    }
  }
  ack_leader_log_entries(ref);
  return version;
}

Process LeaderBased::flush_leader_log(ReplicaRequest request, Key key, Version version,
                                      GroupRef ref) {
  const bool flushed =
      co_await cluster_[request.from].storage()->wait_until_durable(request.context.waits);
  current_replica_group_of(ref, key);
  if (!flushed) {
    mark_replica_lagging(ref.group, request.from);
    co_return;
  }
  const ReplicaGroup& g = leadership_[ref.group];
  if (mark_log_entry_stored(ref, request.from, version) == 0 || !leadership_.has_active_leader(g))
    co_return;
  if (g.members[g.leader] == request.from) ack_leader_log_entries(ref);
}

Process LeaderBased::forward_log_entry(ReplicaRequest request, Key key, Version version,
                                       GroupRef ref, NodeId new_owner) {
  for (;;) {
    bool passed = false;
    if (cluster_[request.to].is_up()) passed = co_await forward_write(request, new_owner, version);
    current_replica_group_of(ref, key);
    if (leadership_[ref.group].log.find(version) == leadership_[ref.group].log.end()) co_return;
    if (passed) break;
    request.draws = next_background_draw_key();
    co_await simulation_.delay(config_.leader.heartbeat);
    if (!shards_.rebalancer().is_migrating()) {
      // The new epoch's groups recompute which nodes have the entry. If it is uncommitted, the
      // request is retried.
      leadership_.refresh_replica_groups_for_epoch();
      co_return;
    }
  }
  ReplicaGroup& g = current_replica_group_of(ref, key);
  const std::size_t member_index = g.index_of(request.to);
  if (member_index == g.members.size()) co_return;
  LogEntry& entry = g.log[g.log.find(version)];
  entry.owed = static_cast<MemberMask>(entry.owed & ~(1u << member_index));
  if (member_index == g.leader && leadership_.has_active_leader(g)) ack_leader_log_entries(ref);
}

Process LeaderBased::write_follower(ReplicaRequest request, Key key, Version version,
                                    GroupRef ref) {
  const RandomBits bits = network_random_bits(request);
  const Time sent = simulation_.now();
  Network::Message hop =
      network_.send(request.from, request.to, kHeader + request.size, bits.a, &request.context);
  if (const bool arrived = co_await hop; !arrived) {
    current_replica_group_of(ref, key);
    mark_replica_lagging(ref.group, request.to);
    co_return;
  }
  cluster_.count_request(request.to, request.context.origin);
  Node::Job job =
      cluster_[request.to].serve_ignoring_queue_limit(draw_write_time(request), &request.context);
  pin_to_owning_core(job, request.to, key);
  add_write_io(job, request);
  co_await job;
  if (job.served() && !apply_log_entry_on_follower(request, key, version, ref, sent)) co_return;
  bool stored = job.served();
  NodeId new_owner;
  if (stored && find_new_owner(request.record, request.to, new_owner)) {
    stored = co_await forward_write(request, new_owner, version);
  }
  current_replica_group_of(ref, key);
  if (!stored) {
    mark_replica_lagging(ref.group, request.to);
    co_return;
  }
  const std::uint64_t upto = mark_log_entry_stored(ref, request.to, version);
  if (upto == 0) co_return;
  hop = network_.send(request.to, request.from, kHeader, bits.b, &request.context);
  if (const bool arrived = co_await hop; !arrived) {
    current_replica_group_of(ref, key);
    mark_replica_lagging(ref.group, request.to);
    co_return;
  }
  record_follower_ack(ref, request.from, request.to, upto);
}

Process LeaderBased::write_follower_batched(ReplicaRequest request, Key key, Version version,
                                            GroupRef ref) {
  const Time sent = simulation_.now();
  SharedMessages::Slot slot = messages_.reserve_batch_slot(request, key, costs_.put, true);
  bool stored = co_await slot.await_job();
  stored = stored && slot.reply().is_success();
  bool moves = false;
  if (stored) {
    if (!apply_log_entry_on_follower(request, key, version, ref, sent)) co_return;
    NodeId new_owner;
    moves = find_new_owner(request.record, request.to, new_owner);
    if (moves) stored = co_await forward_write(request, new_owner, version);
  }
  current_replica_group_of(ref, key);
  const std::uint64_t upto = stored ? mark_log_entry_stored(ref, request.to, version) : 0;
  if (stored) {
    if (upto == 0) co_return;
    if (!moves) {
      stored = co_await slot.await_reply(Bytes{0});
    } else {
      // The batched reply has already been sent, so acknowledge this write in its own message.
      stored = co_await network_.send(request.to, request.from, kHeader,
                                      network_random_bits(request).b, &request.context);
    }
  }
  if (stored) {
    record_follower_ack(ref, request.from, request.to, upto);
  } else {
    current_replica_group_of(ref, key);
    mark_replica_lagging(ref.group, request.to);
  }
}

bool LeaderBased::apply_log_entry_on_follower(const ReplicaRequest& request, const Key& key,
                                              Version version, GroupRef& ref, Time sent_at) {
  ReplicaGroup& g = current_replica_group_of(ref, key);
  const std::size_t member_index = g.index_of(request.to);
  if (member_index == g.members.size() || g.log.find(version) == g.log.end()) return false;
  g.heard[member_index] = std::max(g.heard[member_index], sent_at);
  shards_.versions().apply(request.record, request.to, version);
  shards_.work_counters().stored += request.size;
  return true;
}

std::uint64_t LeaderBased::mark_log_entry_stored(GroupRef ref, NodeId node, Version version) {
  ReplicaGroup& g = leadership_[ref.group];
  const std::size_t member_index = g.index_of(node);
  const std::uint64_t i = g.log.find(version);
  if (member_index == g.members.size() || i == g.log.end()) return 0;
  g.log.mark_stored(i, member_index);
  return g.log.stored_end_index(member_index) > i ? g.log.stored_end_index(member_index) : 0;
}

void LeaderBased::record_follower_ack(GroupRef ref, NodeId leader, NodeId member,
                                      std::uint64_t log_end_index) {
  if (ref.generation != leadership_.placement_epoch_count()) return;
  ReplicaGroup& g = leadership_[ref.group];
  if (!leadership_.has_active_leader(g) && !leadership_.is_leader_draining(g)) {
    // The leader crashed meanwhile and lost its pending requests. The next leader commits or
    // truncates the entry.
    mark_replica_lagging(ref.group, member);
    return;
  }
  if (g.members[g.leader] != leader) return;
  const std::size_t member_index = g.index_of(member);
  g.log.acknowledge(member_index, std::min(log_end_index, g.log.stored_end_index(member_index)));
  commit_ready_entries(ref);
}

void LeaderBased::ack_leader_log_entries(GroupRef ref) {
  ReplicaGroup& g = leadership_[ref.group];
  g.log.acknowledge(g.leader, g.log.first_unforwarded_log_index(g.leader));
  commit_ready_entries(ref);
}

bool LeaderBased::can_commit_next_log_entry(const ReplicaGroup& group) const {
  const std::uint64_t next = group.log.committed_end_index();
  if (next >= group.log.end()) return false;
  std::size_t have = 0;
  bool all = true;
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    const bool has = group.log.acknowledged_end_index(m) > next;
    have += has ? 1 : 0;
    all = all && (has || (group.out >> m & 1u) != 0);
  }
  if (config_.commits_on_majority()) return have >= Leadership::majority_size(group.members.size());
  return group.log.acknowledged_end_index(group.leader) > next &&
         (all || config_.leader.commit == PrimaryCommit::none);
}

void LeaderBased::commit_ready_entries(GroupRef ref) {
  // A write resumed by its commit may begin a new placement epoch, which invalidates `ref`.
  while (ref.generation == leadership_.placement_epoch_count() &&
         can_commit_next_log_entry(leadership_[ref.group])) {
    CommitWait* wait = leadership_[ref.group].log.commit_next(simulation_.now());
    if (wait != nullptr) wait->resume_with_outcome(true);
  }
}

}  // namespace shardsim
