#pragma once

#include <cstdint>
#include <vector>

#include "models/store/replication/catch_up_time.h"
#include "models/store/replication/leadership.h"
#include "models/store/replication/merged_reads.h"
#include "models/store/replication/replication.h"

namespace shardsim {

/// Leader-based replication. The keys of a partition with the same replica set form a group with
/// one leader. The leader appends each write to the group's log, sends it to all followers in
/// parallel, and acknowledges writes in log order. With `raft` (Ongaro and Ousterhout, USENIX ATC
/// 2014), an entry commits when a majority has stored it. With `primary_backup` (Alsberg and Day,
/// ICSE 1976), it commits when all backups that are not marked down have stored it or, in
/// asynchronous mode, when the primary has.
///
/// A leader serves reads locally from committed entries while it holds its lease, that is, while it
/// has heard from a majority within the minimum election timeout (Ongaro's thesis, section 6.4.1).
/// With `reads: follower`, any member within max_staleness serves reads; others forward them. A
/// non-leader forwards requests to the leader, or waits for an election if there is none. Scans
/// go straight to the members that would serve a get.
///
/// During a migration, the old replicas keep their roles and forward writes to the new owners. The
/// groups of the new epoch take over when the migration ends.
class LeaderBased final : public Replication {
 public:
  LeaderBased(Shards& shards, std::uint64_t seed);

  /// Chooses the leader known to clients; retries and hedges rotate through the other members.
  bool choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const override;
  /// With follower reads, chooses a random member that is not marked down.
  bool choose_reader(const Attempt& attempt, const Route& route,
                     NodeId& coordinator) const override;

  Task<Reply> get(CoordinatedRequest coordinated, Route route, Bytes size) override;
  Task<Reply> put(CoordinatedRequest coordinated, Route route, Bytes size) override;
  ReadTargets::Status add_read_targets(const ReadOrigin& origin, const Located& location,
                                       const Key& key, ReadTargets& targets) override;
  Version version_read_at(const Key& key, NodeId node) override;
  Task<bool> await_leader(CoordinatedRequest coordinated, Located location) override;
  bool accepts_requests(const Route& route) override {
    return !leadership_.sees_another_leader_held_down(locate_replica_group(route)) &&
           (cluster_.all_nodes_reachable() || covers_all_partitions());
  }
  void disk_lost(NodeId node) override;

  void report(SystemReport& report) const override;
  const Leadership& leadership() const { return leadership_; }

 private:
  /// The index of a replication group, valid within one Leadership::placement_epoch_count().
  struct GroupRef {
    std::uint32_t group{};
    std::uint32_t generation{};
  };
  GroupRef replica_group_ref_at(const Located& location) {
    return {leadership_.find_or_add_replica_group(location), leadership_.placement_epoch_count()};
  }
  /// Returns the key's current group, refreshing `ref` after an epoch change.
  ReplicaGroup& current_replica_group_of(GroupRef& ref, const Key& key);
  Located locate_replica_group(const Route& route) const;
  NodeId row_lock_node(const Key& key) override;
  void enter_current_epoch() override { leadership_.refresh_replica_groups_for_epoch(); }

  /// Starts the elections that are due. The answer may be one heartbeat old.
  bool covers_all_partitions();

  // Request handling.
  Task<Reply> serve_at_leader(CoordinatedRequest coordinated, Route route, Bytes size,
                              bool is_write, std::uint16_t try_number);
  /// read_at_follower() at a replica that a router chooses.
  Task<Reply> send_read_to_follower(CoordinatedRequest coordinated, Route route, Bytes size);
  Task<Reply> read_at_follower(CoordinatedRequest coordinated, Route route, Bytes size);
  /// get() or put() within a multi-key request, batched into one message per node. Falls back to
  /// serve_at_leader() if the group has no leader or the leader has changed.
  Task<Reply> serve_batched(CoordinatedRequest coordinated, Route route, Bytes size, bool is_write);
  /// The DrawKey::replica value for a request to a member. It differs per try, so that retries get
  /// independent random draws.
  static std::uint16_t random_draw_index(std::uint16_t try_number, const ReplicaSet& members,
                                         NodeId node);
  bool has_quorum(NodeId node_id, const ReplicaSet& members, bool is_write) const;
  using Expected = ConsistencyObserver::Expected;
  Expected expected_read_versions(const CoordinatedRequest& coordinated, const Key& key) const;
  void record_read_bytes_and_staleness(const CoordinatedRequest& coordinated, const Key& key,
                                       Bytes size, const Expected& expected_versions, Reply& reply);
  void record_acknowledged_write_and_bytes(const Key& key, Bytes size, Version written_version);
  /// The version that `node` may return to a reader, given that it knows of all commits up to time
  /// `commits_known_until`.
  Version readable_version(const Located& location, const Key& key, NodeId node,
                           Time commits_known_until) const;
  /// The time up to which a member knows its leader's commits: the last heartbeat or append
  /// received.
  Time last_leader_contact(const Located& location, NodeId node) const;
  bool is_within_max_staleness(const Located& location, NodeId node) const;

  // Log replication and commit.
  Version append_and_replicate(ReplicaRequest request, const Key& key, std::uint16_t try_number,
                               const Located& location, CommitWait& wait);
  /// Waits for the leader's log flush, then marks the entry as stored on the leader.
  Process flush_leader_log(ReplicaRequest request, Key key, Version version, GroupRef ref);
  Process forward_log_entry(ReplicaRequest request, Key key, Version version, GroupRef ref,
                            NodeId new_owner);
  Process write_follower(ReplicaRequest request, Key key, Version version, GroupRef ref);
  /// write_follower() within a multi-key request, batched into one message per node.
  Process write_follower_batched(ReplicaRequest request, Key key, Version version, GroupRef ref);
  /// Applies an entry, sent at `sent_at`, on the follower request.to. Returns false if a later
  /// leader has truncated the entry or the node is no longer a member.
  bool apply_log_entry_on_follower(const ReplicaRequest& request, const Key& key, Version version,
                                   GroupRef& ref, Time sent_at);
  /// Marks an entry as stored on `node` and, during a migration, on its new owner. Returns the end
  /// of the node's contiguous log prefix; 0 if the node lacks an earlier entry or the entry is no
  /// longer in the log.
  std::uint64_t mark_log_entry_stored(GroupRef ref, NodeId node, Version version);
  void ack_leader_log_entries(GroupRef ref);
  bool can_commit_next_log_entry(const ReplicaGroup& group) const;
  void commit_ready_entries(GroupRef ref);
  void record_follower_ack(GroupRef ref, NodeId leader, NodeId member, std::uint64_t log_end_index);

  // Catch-up of lagging members.
  void resume_replication_after_election(std::uint32_t replica_group);
  void drop_stale_replica_groups();
  /// Marks `node` as missing entries of the group, and schedules catch-up for when it is up.
  void mark_replica_lagging(std::uint32_t replica_group, NodeId node);
  Process catch_up_loop(NodeId node);
  Task<bool> catch_up_member(GroupRef ref, NodeId node);
  /// Periodically transfers leadership back to each group's first member, until all groups are
  /// restored.
  Process restore_preferred_leaders();
  /// Elections and clients' cached leaders are updated by requests. This applies both to the groups
  /// that this number of skipped requests would have reached.
  void find_leaders_in_skipped_time(double requests);
  Task<bool> transfer_catch_up_data(NodeId from, NodeId to, Bytes size);
  Task<bool> apply_missing_log_entry(GroupRef ref, NodeId node, Version version);
  /// Returns false if the group has no such set, or needs the node in it.
  bool remove_from_in_sync_set(ReplicaGroup& group, NodeId node) const;
  void remove_from_in_sync_sets(NodeId node);
  /// A fresh random-draw key for each try of background work. With a reused key, a lost message
  /// would be lost on every retry.
  DrawKey next_background_draw_key() {
    return {.request = ++transfers_, .attempt = kBackgroundDraws};
  }

  const ReplicationConfig& config_;
  RandomStream route_;
  RandomStream transfer_random_;
  Leadership leadership_;
  MergedReads merged_reads_;
  /// For each node, the replication groups in which it lacks log entries.
  std::vector<std::vector<std::uint32_t>> lagging_groups_;
  std::vector<Time> catching_up_since_;  ///< by node: the start of its catch_up_loop(), or kNever
  CatchUpTime catch_up_time_;
  std::uint32_t lagging_generation_{};  ///< group generation that lagging_groups_ refers to
  bool restoring_leaders_{};            ///< whether restore_preferred_leaders() runs
  bool has_moved_leaders_{};
  double skipped_requests_{};  ///< at the last effect of find_leaders_in_skipped_time()
  std::uint64_t last_write_{};
  std::uint64_t transfers_{};
  std::uint64_t redirects_{};
  /// The state of covers_all_partitions().
  struct Coverage {
    Time valid_until{};
    bool is_full{};
  } coverage_{};
};

}  // namespace shardsim
