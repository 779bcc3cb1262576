#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <unordered_map>
#include <vector>

#include "models/store/replica_work.h"
#include "sim/engine/permits.h"

namespace shardsim {

/// Hinted handoff (Dynamo, SOSP 2007, section 4.6). A write for a replica that is believed to be
/// down goes to another node, the stand-in. The stand-in keeps it with a hint for whom it is, and
/// delivers it when that replica is back.
///
/// The hash of the key decides the order in which nodes stand in; replicas of the key and nodes
/// that are believed to be down are skipped. So no longer preference list is needed, coordinators
/// with the same beliefs choose the same node, and the writes for a node that is down spread over
/// all others. Racks and zones are ignored. O(1) in expectation.
///
/// In every hint_interval, a stand-in checks which replicas are back. It delivers hints to two of
/// them at once, each in batches, one after the other, and repeats a batch that is not
/// acknowledged. All nodes together send a replica at most hint_throttle bytes a second: each has
/// its equal part of that, as in Cassandra (hinted_handoff_throttle; github.com/apache/cassandra,
/// hints/HintsDispatchExecutor.java).
///
/// When a replica has been down for hint_window (Cassandra's max_hint_window), nodes make no new
/// hints for it, but keep those that they have. With sloppy quorums they go on making hints, since
/// writes need the stand-ins. A write that times out leaves a hint too. Source:
/// docs.datastax.com/en/cassandra-oss/3.0/cassandra/operations/opsRepairNodesHintedHandoff.html
///
/// Hints survive a crash of the stand-in, but not the loss of its disk.
class HintedHandoff final : public ReplicaWork {
 public:
  HintedHandoff(Shards& shards, std::uint64_t seed);

  bool on() const { return on_; }
  /// Whether the answers of stand-ins count towards quorums.
  bool sloppy() const { return sloppy_; }

  /// Whether a hint is made for a write that `target` does not get. Counts the hints that are not
  /// made.
  bool makes_hint(NodeId target);

  /// The nodes that a sloppy quorum asks: the replicas, with a stand-in for each one that `self`
  /// believes to be down. If the cluster has too few nodes, some stand-ins are missing.
  ReplicaSet sloppy_replicas(NodeId self, const Key& key, const ReplicaSet& replicas) const;
  /// Finds the stand-in for the n-th replica, from 0, that an observer (a node, or the clients of a
  /// zone) believes to be down; false where there is none.
  template <class Observer>
  bool find_fallback(Observer by, const Key& key, const ReplicaSet& replicas, std::size_t n,
                     NodeId& node) const;

  /// Sends a write for `target` to the stand-in request.to, which keeps it and then answers
  /// `quorum`.
  Process write(ReplicaRequest request, NodeId target, Version version, Join<Reply>::Branch quorum);

  /// The newest version of a record that `holder` keeps for others; 0 where it has none.
  Version held(Versions::Index record, NodeId holder) const;
  /// For each record, the newest version that any node keeps for others.
  std::vector<Version> held_anywhere() const;

  /// Drops all hints of a node that has lost its disk.
  void disk_lost(NodeId holder);

  void report(RepairReport& report) const;
  /// Whether hints wait for a node that is up.
  bool delivering() const;

  // Compatibility aliases.
  ReplicaSet healthy(NodeId self, const Key& key, const ReplicaSet& replicas) const {
    return sloppy_replicas(self, key, replicas);
  }
  template <class Observer>
  bool stand_in(Observer by, const Key& key, const ReplicaSet& replicas, std::size_t n,
                NodeId& node) const {
    return find_fallback(by, key, replicas, n, node);
  }

 private:
  struct Hint {
    Versions::Index record{};
    Version version{};
    Bytes value{};
  };
  /// The hints that a node keeps for one replica, the oldest first.
  struct HintQueue {
    std::deque<Hint> hints;
    bool delivery_running{};
  };
  struct Holder {
    std::map<NodeId, HintQueue> for_target;
    std::uint32_t disk{};  ///< how many disks the node has lost
  };
  struct HintSummary {
    Version newest{};
    std::uint32_t hints{};
  };
  static std::uint64_t summary_key(Versions::Index record, NodeId holder) {
    return (static_cast<std::uint64_t>(holder.value) << 32) | record;
  }
  void store_hint(NodeId holder, NodeId target, const Hint& hint);
  void release_hint(NodeId holder, const Hint& hint);
  /// Drops all hints for `target`, and adds their number to `count`.
  void drop_hints(NodeId holder, NodeId target, std::uint64_t& count);
  Process deliver_hints(NodeId holder, NodeId target);
  /// Delivers the oldest hints for `target`; returns the number of bytes, 0 where it failed.
  Task<Bytes> send_batch(NodeId holder, NodeId target);

  bool on_;
  bool sloppy_;
  std::vector<Holder> holders_;  ///< indexed by node
  std::unordered_map<std::uint64_t, HintSummary>
      summaries_;  ///< by holder and record; never iterated over, since its order is not fixed
  std::map<NodeId, Permits> threads_;  ///< by holder: to hand hints to a replica
  std::uint64_t batches_{};
  RepairReport counters_{};
};

}  // namespace shardsim
