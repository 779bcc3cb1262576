#pragma once

#include <cstdint>
#include <vector>

#include "models/store/leadership.h"
#include "models/store/replication.h"

namespace shardsim {

/// Replication through leaders. The keys of a partition that the same nodes hold form a group,
/// which has a leader. The leader appends each write to the group's log, sends it to the followers
/// at once, and acknowledges writes in the order of the log. An entry is committed when it can't be
/// lost any more. With `raft` (Ongaro and Ousterhout, USENIX ATC 2014), that is when a majority has
/// it. With `primary_backup` (Alsberg and Day, ICSE 1976), it is when all backups have it that are
/// not taken for dead; or, asynchronously, when the primary has it.
///
/// A leader answers reads from committed entries without asking anybody, as long as its lease
/// lasts: it has heard from a majority within the least election time-out (Ongaro's thesis, section
/// 6.4.1). With `reads: follower`, every member answers reads whose state is not older than
/// max_staleness, and otherwise forwards them. A node that is not the leader forwards requests to
/// the leader; where there is none, it waits for an election. Scans read any member that is up,
/// also entries that are not committed, as in every scheme.
///
/// While a change of the members moves data, the old nodes keep their roles and pass writes on to
/// the new ones. The groups of the new epoch take over at the end.
class LeaderBased final : public Replication {
 public:
  LeaderBased(Shards& shards, std::uint64_t seed);

  /// Chooses the node that clients believe to be the leader; for later attempts, the other members
  /// in turn.
  bool choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const override;
  /// Where followers answer reads, chooses a member at random that is believed to be up.
  bool choose_reader(const Attempt& attempt, const Route& route,
                     NodeId& coordinator) const override;

  Task<Reply> get(CoordinatedRequest coordinated, Route route, Bytes size) override;
  Task<Reply> put(CoordinatedRequest coordinated, Route route, Bytes size) override;
  void disk_lost(NodeId node) override;

  void report(SystemReport& report) const override;
  const Leadership& leadership() const { return leadership_; }

 private:
  /// The number of a group, which is valid within one generation of the groups.
  struct GroupRef {
    std::uint32_t group{};
    std::uint32_t generation{};
  };
  GroupRef ref_of(const Located& where) {
    return {leadership_.find_or_add(where), leadership_.generation()};
  }
  /// Finds the present group of the key, and updates `ref` to it.
  ReplicaGroup& group_of(GroupRef& ref, const Key& key);
  Located located(const Route& route) const;

  // Functions that serve requests.
  Task<Reply> serve_at_leader(CoordinatedRequest coordinated, Route route, Bytes size, bool write,
                              std::uint16_t try_number);
  Task<Reply> read_at_follower(CoordinatedRequest coordinated, Route route, Bytes size);
  /// Does what get() and put() do, in a message that the request's records for a node share. A
  /// record goes its own way where its group has no leader, or another one than the coordinator
  /// knew.
  Task<Reply> serve_batched(CoordinatedRequest coordinated, Route route, Bytes size, bool write);
  /// DrawKey::replica of a request to a member. It differs by turn, so that each try has its own
  /// random draws.
  static std::uint16_t draw_index(std::uint16_t try_number, const ReplicaSet& members, NodeId node);
  bool has_quorum(NodeId self, const ReplicaSet& members, bool write) const;
  using Expected = ConsistencyObserver::Expected;
  Expected read_expectation(const CoordinatedRequest& coordinated, const Key& key) const;
  void count_read(const CoordinatedRequest& coordinated, const Key& key, Bytes size,
                  const Expected& expected, Reply& read);
  void count_write(const Key& key, Bytes size, Version written);
  /// The version that a member may give to a reader, if it knows what was committed by `known`.
  Version readable_version(const Located& where, const Key& key, NodeId node, Time known) const;
  /// The time up to which a member knows what its leader has committed.
  Time last_leader_contact(const Located& where, NodeId node) const;
  bool is_fresh(const Located& where, NodeId node) const;

  // Functions that write to the log.
  Version append(ReplicaRequest request, const Key& key, std::uint16_t try_number,
                 const Located& where, CommitWait& wait);
  /// Notes that the leader has an entry on disk, once its node has flushed its log.
  Process flush_leader_log(ReplicaRequest request, Key key, Version version, GroupRef ref);
  Process forward_entry(ReplicaRequest request, Key key, Version version, GroupRef ref,
                        NodeId new_owner);
  Process write_follower(ReplicaRequest request, Key key, Version version, GroupRef ref);
  /// Does what write_follower() does, in a message that the request's records share.
  Process write_follower_batched(ReplicaRequest request, Key key, Version version, GroupRef ref);
  /// Writes an entry at the follower request.to, which was asked at `sent`. Returns false if a
  /// later leader has dropped the entry, or the node is no longer a member.
  bool accept_entry(const ReplicaRequest& request, const Key& key, Version version, GroupRef& ref,
                    Time sent);
  /// Notes that `node`, and the node that its copy is moving to, have an entry on disk. Returns how
  /// much of the log the node now has; 0 where it lacks an earlier entry, or the log no longer has
  /// this one.
  std::uint64_t mark_stored(GroupRef ref, NodeId node, Version version);
  void ack_leader_entries(GroupRef ref);
  bool can_commit_next(const ReplicaGroup& g) const;
  void commit(GroupRef ref);
  void on_follower_ack(GroupRef ref, NodeId leader, NodeId member, std::uint64_t upto);

  // Functions for members that lack entries.
  void on_new_leader(std::uint32_t group);
  void drop_stale_groups();
  /// Notes that `node` lacks entries of the group. It gets them when it is up again.
  void mark_lagging(std::uint32_t group, NodeId node);
  Process catch_up_loop(NodeId node);
  Task<bool> catch_up(GroupRef ref, NodeId node);
  /// Lets the first members of groups lead them again, until all of them do.
  Process restore_preferred_leaders();
  Task<bool> transfer(NodeId from, NodeId to, Bytes size);
  Task<bool> apply_missing_entry(GroupRef ref, NodeId node, Version version);
  void stop_waiting_for(NodeId node);
  /// Names new random draws for each try of background work. With the same draws, a message that is
  /// lost once would be lost for ever.
  DrawKey next_background_draws() { return {.request = ++transfers_, .attempt = kBackgroundDraws}; }

  const ReplicationConfig& config_;
  RandomStream route_;
  RandomStream transfer_random_;
  Leadership leadership_;
  /// By node: the groups in which the node lacks entries.
  std::vector<std::vector<std::uint32_t>> lagging_groups_;
  std::vector<bool> catching_up_;       ///< by node: whether catch_up_loop() runs for the node
  std::uint32_t lagging_generation_{};  ///< the generation of the groups in lagging_groups_
  bool restoring_leaders_{};            ///< whether restore_preferred_leaders() runs
  std::uint64_t last_write_{};
  std::uint64_t transfers_{};
  std::uint64_t redirects_{};
};

}  // namespace shardsim
