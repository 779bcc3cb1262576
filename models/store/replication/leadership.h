#pragma once

#include <array>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/store/replication/replica_log.h"
#include "models/store/shards/shards.h"
#include "sim/cluster/counters.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Election counters since the start of the measurement.
struct ElectionCounters {
  std::uint64_t elections{};          ///< number of completed leader elections
  Duration without_leader{};          ///< time without a leader, summed over groups
  std::uint64_t dropped_writes{};     ///< acknowledged writes that a new leader did not have
  Duration longest_without_leader{};  ///< the longest single outage of any group
};

/// A replication group: the keys of one partition with the same replica set. They share a leader
/// and a log.
struct ReplicaGroup {
  PartitionId partition{};
  ReplicaSet members{};
  std::uint32_t term{};
  std::uint32_t life{};   ///< incarnation of the leader's node when it was elected
  std::uint8_t leader{};  ///< index of the leader in `members`
  std::uint8_t known{};   ///< index of the member that clients believe to be the leader
  MemberMask behind{};    ///< bitmask of lagging members with catch-up scheduled
  MemberMask out{};       ///< bitmask of members removed from the primary's in-sync set
  MemberMask empty{};     ///< bitmask of members that lost their disk and have not caught up
  bool electing{};
  bool is_hopeless{};    ///< whether it waits for the return of a node
  Time lost_at{kNever};  ///< when the group lost its leader; kNever while it has one
  /// Last time that no member could win an election; initially the start of the run.
  Time hopeless_at{};
  /// For each member, the send time of the last log append that it received from the leader.
  std::array<Time, kMaxReplicas> heard{};
  /// The latest heartbeat round for ReadIndex reads; see
  /// Leadership::leadership_confirmation_time().
  Time round_begins{};
  Time round_ends{};
  ReplicaLog log{};
  std::vector<std::coroutine_handle<>>
      waiting{};  ///< requests that wait for the end of the election

  MemberMask lagging() const { return static_cast<MemberMask>(behind | out | empty); }
  std::size_t index_of(NodeId node) const {
    std::size_t i = 0;
    while (i < members.size() && members[i] != node) ++i;
    return i;
  }
};

/// Tracks each group's leader and simulates terms and elections (Raft, sections 5.2 and 5.4.1).
///
/// A group's initial (preferred) leader is the first node in its preference order, so leaders are
/// spread as evenly as first replicas. After a failure, that node regains leadership only through
/// restore_preferred_leader(). Group state is created lazily, on the first write or leader loss.
/// Elections are lazy too: one runs when a request or pending write finds no leader. Its timeouts
/// count from the leader's loss, or from its detection (see Failover), so it may finish
/// immediately. Votes take the topology's latency. During a network partition, only members that
/// the candidate can reach vote, and a leader without a majority steps down. The only member of a
/// group needs no election after its restart, and neither may a primary that returns in time.
class Leadership {
 public:
  /// Calls `on_new_leader(group)` when a group has a new leader, and for every group at the start
  /// of an epoch.
  Leadership(Shards& shards, std::uint64_t seed, std::function<void(std::uint32_t)> on_new_leader);
  Leadership(const Leadership&) = delete;
  Leadership& operator=(const Leadership&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  static constexpr std::uint32_t kNone = 0xffffffffu;
  /// A counter that increments with each placement epoch. Group indices are valid within one
  /// generation.
  std::uint32_t placement_epoch_count() const { return generation_; }
  /// Rebuilds the replication groups if the table has a new placement epoch.
  void refresh_replica_groups_for_epoch() {
    if (epoch_ != shards_.membership_epoch_number()) [[unlikely]]
      begin_epoch();
  }

  ReplicaGroup& operator[](std::uint32_t group) { return *groups_[group]; }
  const ReplicaGroup& operator[](std::uint32_t group) const { return *groups_[group]; }
  /// The index of the replication group at `partition_location`; kNone if its state has not been
  /// created yet.
  std::uint32_t find_replica_group(const Located& partition_location) const;
  std::uint32_t find_or_add_replica_group(const Located& partition_location);

  /// Updates the clients' cached leader for the group of `partition_location`.
  void update_cached_leader(const Located& partition_location, NodeId node);
  /// Finds the current leader; false if there is none.
  bool find_leader(const Located& partition_location, NodeId& node) const;
  bool has_active_leader(const ReplicaGroup& group) const {
    const Node& node = cluster_[group.members[group.leader]];
    return node.is_up() && node.incarnation() == group.life &&
           !should_step_down(group.members, group.leader, group.lagging());
  }
  /// The number of members that are up, or went down recently enough to still count toward the
  /// leader's lease.
  std::size_t count_members_within_leader_lease(const ReplicaSet& members) const;

  /// ReadIndex: the time at which a majority will have acknowledged the leader's next heartbeat
  /// round; kNever if no majority is reachable. As in etcd, one round is in flight at a time, and
  /// reads that arrive meanwhile share the next one (Ongaro's thesis, section 6.4).
  Time leadership_confirmation_time(std::uint32_t replica_group);

  /// Awaits the group's election, starting it if needed: `const bool has_leader = co_await
  /// leadership.await_election(group);`. Yields false immediately if no member could win.
  struct Elected {
    Leadership& leadership;
    std::uint32_t group;
    bool possible{};
    bool await_ready() { return !(possible = leadership.begin_election(group)); }
    void await_suspend(std::coroutine_handle<> process) const {
      leadership[group].waiting.push_back(process);
    }
    bool await_resume() const noexcept { return possible; }
  };
  Elected await_election(std::uint32_t replica_group) { return {*this, replica_group}; }
  /// Starts an election in a group without a leader; false if no member could win, or if the
  /// restarted leader still refuses requests.
  bool begin_election(std::uint32_t replica_group);

  /// Whether the last leader takes no new requests, but still finishes those that it has.
  bool is_leader_draining(const ReplicaGroup& group) const {
    const Node& node = cluster_[group.members[group.leader]];
    return cluster_.is_stopping(node.id()) && node.is_up() && node.incarnation() == group.life;
  }
  /// Whether a group without a leader needs no election, since the last one has stopped as planned.
  bool can_hand_over(const ReplicaGroup& group) const {
    return cluster_.has_announced_stop(group.members[group.leader], group.life) &&
           possible_successors(group.members, group.lagging()) != 0;
  }

  /// One location of each replication group of this epoch, whether or not it has state.
  const std::vector<Located>& group_locations();
  enum class Liveness : std::uint8_t { actual, believed };
  /// Whether over half of the nodes that lead a group, or were the last to, are up. O(groups).
  bool has_majority_of_primaries(Liveness liveness);

  /// Whether the location's leader refuses requests because of LeaderConfig::hold_down.
  bool sees_another_leader_held_down(const Located& location) const;

  /// The number of replication groups whose state has been created.
  std::uint32_t replica_group_count() const { return static_cast<std::uint32_t>(groups_.size()); }
  /// Transfers leadership to the group's first member, if it is up and has the whole log (Ongaro's
  /// thesis, section 3.10). The transfer takes no simulated time. Returns whether the first member
  /// now leads.
  bool restore_preferred_leader(std::uint32_t replica_group);

  /// Handles the loss of a node's disk. In every group with writes, the node loses all entries and
  /// cannot vote until it has caught up or a new epoch begins. Returns the affected groups.
  /// O(written records).
  std::vector<std::uint32_t> handle_disk_loss(NodeId node);

  /// The number of members that must have an entry, or vote for a candidate.
  static std::size_t majority_size(std::size_t member_count) { return member_count / 2 + 1; }

  ElectionCounters counters() const;
  /// Leader imbalance (max/mean of keys led per node), estimated from a key sample.
  double leader_imbalance() const;

 private:
  struct GroupId {
    PartitionId partition{};
    ReplicaSet members{};
    bool operator==(const GroupId&) const = default;
  };
  struct GroupHash {
    std::size_t operator()(const GroupId& id) const;
  };
  /// By member: its election deadline, its current term, and the last term in which it voted.
  struct ElectionState {
    std::array<Time, kMaxReplicas> timer{};
    std::array<std::uint32_t, kMaxReplicas> term{};
    std::array<std::uint32_t, kMaxReplicas> voted{};
  };

  /// All partitions of a dedicated replica set share one leader and one log.
  GroupId group_id_of(const Located& location) const {
    return {config_.nodes_per_shard() > 1 ? PartitionId{} : location.partition, location.replicas};
  }
  /// Whether both nodes are up and messages pass in both directions.
  bool are_connected(NodeId a, NodeId b) const;
  /// When the leader lost contact with a majority; kNever if it reaches one now.
  Time quorum_lost_at(const ReplicaSet& members, std::size_t leader) const;
  /// Whether the leader has been without a majority for the minimum election timeout. Its lease
  /// then ends, and others may elect a new leader (Ongaro's thesis, section 6.2). A leader that is
  /// stopping steps down as soon as it has a successor.
  bool should_step_down(const ReplicaSet& members, std::size_t leader, MemberMask lagging) const {
    if (cluster_.all_nodes_reachable()) [[likely]]
      return false;
    if (cluster_.is_stopping(members[leader]) && possible_successors(members, lagging) != 0)
      return true;
    if (!cluster_.network().has_partition()) return false;
    const Time alone = quorum_lost_at(members, leader);
    return alone != kNever &&
           cluster_.simulation().now() >= alone + config_.leader.election_timeout_min;
  }

  /// The members that do not lag, and that are connected to as many as a leader needs.
  MemberMask possible_successors(const ReplicaSet& members, MemberMask lagging) const;
  /// Makes a successor the leader once it has the entries in flight, or else runs an election.
  Process hand_over(std::uint32_t replica_group);

  bool has_leader_restarted(const ReplicaGroup& group) const;
  Time leader_marked_down_at(const ReplicaGroup& group) const;
  /// When a restarted leader serves again without an election; kNever if it does not.
  Time time_when_leader_resumes(const ReplicaGroup& group) const;
  /// Counts the time without a leader, which was only paused or unreachable.
  void end_loss_of_returned_leader(ReplicaGroup& group);
  void mark_hopeless(std::uint32_t replica_group);
  /// A group that could not elect a leader retries at once, and not at its next request.
  Process retry_elections_after_return(NodeId node);
  void hold_down(const ReplicaGroup& group);

  ReplicaGroup& add_replica_group(const GroupId& id);
  void begin_epoch();
  void move_logs_to_new_replica_groups(
      const std::vector<std::unique_ptr<ReplicaGroup>>& previous_groups);
  void assign_initial_leader(ReplicaGroup& group);
  std::uint32_t incarnation_at_epoch_start(NodeId node) const {
    return node.index() < epoch_incarnations_.size() ? epoch_incarnations_[node.index()] : 0;
  }

  Process run_election(std::uint32_t replica_group);
  ElectionState initial_election_state(const ReplicaGroup& group, Time timers_start) const;
  /// Runs one candidate's vote round. Returns whether it won; `won_at` is when the deciding vote
  /// arrives.
  bool request_votes(const ReplicaGroup& group, ElectionState& election, std::size_t candidate,
                     Time& won_at) const;
  bool can_become_leader(const ReplicaGroup& group, std::size_t member) const;
  bool can_elect_leader(const ReplicaGroup& group);
  /// has_majority_of_primaries() as of the last heartbeat, or true if promotions need none.
  bool primaries_can_vote();
  Duration election_timeout(const ReplicaGroup& group, std::size_t member,
                            std::uint32_t term) const;
  void become_leader(std::uint32_t replica_group, std::size_t member, std::uint32_t term,
                     Time elected_at);
  void truncate_log_to(ReplicaGroup& group, std::size_t member);
  void resume_waiters(std::uint32_t replica_group);
  void add_leaderless_time(Time from, Time to, ElectionCounters& counters) const;

  Shards& shards_;
  Cluster& cluster_;
  const ReplicationConfig& config_;
  RandomStream random_;
  std::function<void(std::uint32_t)> on_new_leader_;
  std::uint32_t epoch_{};
  std::uint32_t generation_{};
  std::uint32_t first_term_{1};
  std::vector<std::uint32_t> epoch_incarnations_;  ///< node incarnations when the epoch began
  std::vector<std::unique_ptr<ReplicaGroup>> groups_;
  /// Maps a replication group's id to its index in groups_; never iterated (unspecified order).
  std::unordered_map<GroupId, std::uint32_t, GroupHash> index_;
  ElectionCounters counters_{};
  Time measured_from_{};
  Time epoch_began_{};
  std::vector<Located>
      locations_;                 ///< of group_locations(); empty until its first call in an epoch
  std::vector<bool> is_counted_;  ///< by node; scratch buffer
  Time vote_valid_until_{};
  bool primaries_can_vote_{};
  std::vector<std::uint32_t> hopeless_groups_;
  std::vector<Time> held_down_until_;  ///< by node
  Time end_of_hold_downs_{};
};

}  // namespace shardsim
