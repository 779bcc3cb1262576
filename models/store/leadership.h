#pragma once

#include <array>
#include <coroutine>
#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/store/replica_log.h"
#include "models/store/shards.h"
#include "sim/cluster/counters.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// What elections have cost since the measurement began.
struct ElectionCounters {
  std::uint64_t elections{};       ///< elections that a candidate won
  Duration without_leader{};       ///< time without a leader, summed over groups
  std::uint64_t dropped_writes{};  ///< acknowledged writes that a new leader did not have
};

/// A group: the keys of one partition that the same nodes hold. They share a leader and a log.
struct ReplicaGroup {
  PartitionId partition{};
  ReplicaSet members{};
  std::uint32_t term{};
  std::uint32_t life{};   ///< life() of the leader's node when it became the leader
  std::uint8_t leader{};  ///< index of the leader among the members
  std::uint8_t known{};   ///< index of the member that clients believe to be the leader
  std::uint8_t behind{};  ///< one bit a member: whether it lacks entries, which it will get
  std::uint8_t out{};     ///< one bit a member: whether a synchronous primary does not wait for it
  std::uint8_t
      empty{};  ///< one bit a member: whether it lost its disk and has not got all data again
  bool electing{};
  Time lost_at{kNever};  ///< when the group lost its leader; kNever while it has one
  Time hopeless_at{};    ///< the last time at which no member could win an election; else the start
                         ///< of the run
  std::array<Time, kMostReplicas>
      heard{};  ///< by member: when the leader sent the last write that arrived there
  /// The last round of heartbeats that reads wait for; see Leadership::confirm().
  Time round_begins{};
  Time round_ends{};
  ReplicaLog log{};
  std::vector<std::coroutine_handle<>>
      waiting{};  ///< requests that wait for the end of the election

  std::size_t index_of(NodeId node) const {
    std::size_t i = 0;
    while (i < members.size() && members[i] != node) ++i;
    return i;
  }

  // Compatibility aliases.
  std::size_t place_of(NodeId node) const { return index_of(node); }
};

/// Knows the leader of each group, and simulates terms and elections (Raft, sections 5.2 and
/// 5.4.1).
///
/// A group's first leader is the first node in its preference order, so leaders are spread as
/// evenly as first copies. It stays the leader until the node is lost, and gets the role back only
/// by restore_preferred_leader(). A group has state only after its first write or the loss of its
/// leader. An election is computed when a request or a waiting write meets a group without a
/// leader. Its time-outs count from the loss, so the election is over at once where enough time has
/// passed. Votes take the latency of the topology. Where the network is cut, only members vote that
/// the candidate reaches, and a leader without a majority steps down.
class Leadership : public CountedByCluster {
 public:
  /// Calls `took_office(group)` when a group has a new leader, and for each group at the start of
  /// an epoch.
  Leadership(Shards& shards, std::uint64_t seed, std::function<void(std::uint32_t)> on_new_leader);
  Leadership(const Leadership&) = delete;
  Leadership& operator=(const Leadership&) = delete;
  Simulation& simulation() { return cluster_.simulation(); }

  static constexpr std::uint32_t kNone = 0xffffffffu;
  /// The number of the present epoch. The numbers of groups are valid within one epoch.
  std::uint32_t generation() const { return generation_; }
  /// Replaces the groups if the table has a new epoch.
  void refresh() {
    if (epoch_ != shards_.epoch()) [[unlikely]]
      begin_epoch();
  }

  ReplicaGroup& operator[](std::uint32_t group) { return *groups_[group]; }
  const ReplicaGroup& operator[](std::uint32_t group) const { return *groups_[group]; }
  /// The number of the group; kNone where it has no state yet.
  std::uint32_t find(const Located& where) const;
  std::uint32_t find_or_add(const Located& where);

  /// Tells clients that `node` leads the group of `where`.
  void learn(const Located& where, NodeId node);
  /// Finds the present leader; false where there is none.
  bool leader(const Located& where, NodeId& node) const;
  bool has_active_leader(const ReplicaGroup& g) const {
    const Node& node = cluster_[g.members[g.leader]];
    return node.up() && node.life() == g.life && !steps_down(g.members, g.leader);
  }
  /// The number of members that are up, or were up so recently that a leader's lease still counts
  /// them.
  std::size_t within_lease(const ReplicaSet& members) const;

  /// When a majority will have answered a round of heartbeats that the leader begins from now on;
  /// kNever where it reaches no majority. As in etcd, one round is on its way at a time, and all
  /// reads that come meanwhile share the next one (Ongaro's thesis, section 6.4).
  Time confirm(std::uint32_t group);

  /// Waits for the end of the group's election, and begins it where needed: `const bool someone =
  /// co_await leadership.elected(group);`. Gives false at once where no member could win.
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
  Elected elected(std::uint32_t group) { return {*this, group}; }
  /// Begins an election where the group has no leader; false where no member could win.
  bool begin_election(std::uint32_t group);

  /// The number of groups that have state.
  std::uint32_t size() const { return static_cast<std::uint32_t>(groups_.size()); }
  /// Lets the first member lead the group again, if it is up and has all entries, so that it wins
  /// the vote that the leader asks it to call (Ongaro's thesis, section 3.10). That takes no time
  /// here. Returns whether the first member leads.
  bool restore_preferred_leader(std::uint32_t group);

  /// Notes that the node has lost its disk. In every group with writes it now lacks all entries,
  /// and can't vote until it has got them again or a new epoch begins. Returns these groups.
  /// O(written records).
  std::vector<std::uint32_t> lose_disk(NodeId node);

  /// The number of members that must have an entry, or vote for a candidate.
  static std::size_t majority(std::size_t members) { return members / 2 + 1; }

  ElectionCounters counters() const;
  /// The largest number of keys that a node leads, over the mean; estimated from a sample of keys.
  double balance() const;

  // Compatibility aliases.
  bool in_office(const ReplicaGroup& g) const { return has_active_leader(g); }
  bool hand_back(std::uint32_t group) { return restore_preferred_leader(group); }

 private:
  struct GroupId {
    PartitionId partition{};
    ReplicaSet members{};
    bool operator==(const GroupId&) const = default;
  };
  struct GroupHash {
    std::size_t operator()(const GroupId& id) const;
  };
  /// The state of an election: the term that each member knows, and when its election time-out
  /// ends.
  struct ElectionState {
    std::array<Time, kMostReplicas> timer{};
    std::array<std::uint32_t, kMostReplicas> term{};
    std::array<std::uint32_t, kMostReplicas> voted{};
  };

  /// Whether both nodes are up and messages pass in both directions.
  bool connected(NodeId a, NodeId b) const;
  /// Since when a leader has reached no majority; kNever if it reaches one now.
  Time quorum_lost_at(const ReplicaSet& members, std::size_t leader) const;
  /// Ends the lease of a leader that has heard from no majority for the least election time-out.
  /// Others may then elect a new one (Ongaro's thesis, section 6.2).
  bool steps_down(const ReplicaSet& members, std::size_t leader) const {
    if (!cluster_.network().cut()) [[likely]]
      return false;
    const Time alone = quorum_lost_at(members, leader);
    return alone != kNever &&
           cluster_.simulation().now() >= alone + config_.leader.election_timeout_min;
  }

  ReplicaGroup& add(const GroupId& id);
  void begin_epoch();
  void migrate_logs(const std::vector<std::unique_ptr<ReplicaGroup>>& before);
  void assign_initial_leader(ReplicaGroup& g);
  std::uint32_t incarnation_at_epoch_start(NodeId node) const {
    return node.index() < epoch_incarnations_.size() ? epoch_incarnations_[node.index()] : 0;
  }

  Process elect(std::uint32_t group);
  ElectionState initial_election_state(const ReplicaGroup& g) const;
  /// Lets a candidate ask for votes. Returns whether it has won, and when the deciding vote came.
  bool request_votes(const ReplicaGroup& g, ElectionState& election, std::size_t candidate,
                     Time& won_at) const;
  bool may_lead(const ReplicaGroup& g, std::size_t member) const;
  bool could_elect(const ReplicaGroup& g) const;
  Duration election_timeout(const ReplicaGroup& g, std::size_t member, std::uint32_t term) const;
  void become_leader(std::uint32_t group, std::size_t member, std::uint32_t term, Time at);
  void truncate_log_to(ReplicaGroup& g, std::size_t member);
  void resume_waiters(std::uint32_t group);
  void add_leaderless_time(Time from, Time to, ElectionCounters& counters) const;

  Shards& shards_;
  Cluster& cluster_;
  const ReplicationConfig& config_;
  RandomStream random_;
  std::function<void(std::uint32_t)> on_new_leader_;
  std::uint32_t epoch_{};
  std::uint32_t generation_{};
  std::uint32_t first_term_{1};
  std::vector<std::uint32_t> epoch_incarnations_;  ///< life() of each node when the epoch began
  std::vector<std::unique_ptr<ReplicaGroup>> groups_;
  std::unordered_map<GroupId, std::uint32_t, GroupHash>
      index_;  ///< never iterated over, since the order of its entries is not fixed
  ElectionCounters counters_{};
  Time measured_from_{};
};

}  // namespace shardsim
