#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <unordered_map>
#include <utility>
#include <vector>

#include "models/store/replication/catch_up_time.h"
#include "models/store/replication/replica_work.h"
#include "sim/engine/permits.h"

namespace shardsim {

/// Hinted handoff (Dynamo, SOSP 2007, section 4.6). A write for a replica that is marked down goes
/// to a fallback node, which stores it as a hint and delivers it when the replica recovers. Without
/// sloppy quorums, that is the write's coordinator, as in Cassandra.
///
/// The key's hash orders the fallback candidates; replicas of the key and nodes marked down are
/// skipped. So no extended preference list is needed, coordinators with the same failure view
/// choose the same node, and a down node's writes spread over all other nodes. Racks and zones are
/// ignored. Expected O(1).
///
/// Every hint_interval, a fallback node checks which replicas have recovered. It delivers to two
/// replicas at a time, in sequential batches, and resends unacknowledged batches. A replica
/// receives at most hint_throttle bytes/s, divided equally among the other nodes, as in Cassandra
/// (hinted_handoff_throttle; github.com/apache/cassandra, hints/HintsDispatchExecutor.java).
///
/// Once a replica has been down for hint_window (Cassandra's max_hint_window), no new hints are
/// stored for it, but existing ones are kept. Sloppy quorums ignore the window, since writes need
/// the fallback nodes. A write that times out also leaves a hint. Source:
/// docs.datastax.com/en/cassandra-oss/3.0/cassandra/operations/opsRepairNodesHintedHandoff.html
///
/// Hints survive a crash of the fallback node, but not the loss of its disk.
class HintedHandoff final : public ReplicaWork {
 public:
  /// How long a coordinator waits for a replica to acknowledge a write: Cassandra's
  /// write_request_timeout.
  static constexpr Duration kWriteTimeout{2'000'000'000};

  HintedHandoff(Shards& shards, std::uint64_t seed);

  bool is_enabled() const { return on_; }
  /// Whether replies from fallback nodes count toward quorums.
  bool uses_sloppy_quorum() const { return sloppy_; }

  /// Whether to store a hint for a write that `target` misses. False after hint_window, which
  /// counts as an expired hint.
  bool should_store_hint(NodeId target);

  /// The nodes that a sloppy quorum contacts: the replicas, with a fallback node for each one that
  /// `coordinator` has marked down. Shorter if the cluster has too few nodes.
  ReplicaSet sloppy_replicas(NodeId coordinator, const Key& key, const ReplicaSet& replicas) const;
  /// Finds the fallback node for the replica `down_replica_index` (from 0) among those that an
  /// observer (a node, or the clients of a zone) has marked down. Returns false if there is none.
  template <class Observer>
  bool find_fallback(Observer observer, const Key& key, const ReplicaSet& replicas,
                     std::size_t down_replica_index, NodeId& fallback_node) const;

  /// Finds the node that stores the hint for that replica. Returns false if there is none.
  bool find_holder(NodeId coordinator, const Key& key, const ReplicaSet& replicas,
                   std::size_t down_replica_index, NodeId& holder) const {
    holder = coordinator;
    return (!sloppy_ && !is_router(coordinator)) ||
           find_fallback(coordinator, key, replicas, down_replica_index, holder);
  }

  /// Sends a write for `target` to the fallback node request.to, which stores the hint and
  /// acknowledges to `quorum`.
  Process write_to_fallback(ReplicaRequest request, NodeId target, Version version,
                            Join<Reply>::Branch quorum);

  /// The newest version of a record among `holder`'s hints; 0 if there is none.
  Version newest_hinted_version(Versions::Index record, NodeId holder) const;
  /// The newest version of each record in any node's stored hints, indexed by record.
  std::vector<Version> newest_hinted_versions() const;

  /// Drops all hints of a node that has lost its disk.
  void drop_hints_on_disk_loss(NodeId holder);

  void report(RepairReport& report) const;
  /// Whether hints are pending for a node that is up.
  bool has_deliverable_hints() const;

 private:
  struct Hint {
    Versions::Index record{};
    Version version{};
    Bytes value{};
  };
  /// A node's pending hints for one replica, oldest first.
  struct HintQueue {
    std::deque<Hint> hints;
    bool delivery_running{};
    Time filled_since{};
    // The hints of skipped writes, which become copies of the others just before their delivery.
    std::uint64_t skipped{};
    Bytes skipped_bytes{};
  };
  struct Holder {
    std::map<NodeId, HintQueue> for_target;
    std::uint32_t disk{};  ///< how many disks the node has lost
  };
  struct HintSummary {
    Version newest{};
    std::uint32_t hints{};
  };
  static std::uint64_t record_and_holder_key(Versions::Index record, NodeId holder) {
    return (static_cast<std::uint64_t>(holder.value) << 32) | record;
  }
  struct SampledHint {
    NodeId holder{};  ///< kNoNode if it has expired
    NodeId target{};
    Hint hint{};
  };
  void store_hint(NodeId holder, NodeId target, const Hint& hint);
  void enqueue_hint(NodeId holder, HintQueue& queue, const Hint& hint);
  /// Fills the next batch with copies, and keeps one more hint to copy from.
  void copy_skipped_hints(NodeId holder, HintQueue& queue);
  /// Stores the hints of the last sample again, `times` in all, for the writes that are skipped.
  void repeat_sampled_hints(double times);
  void release_hint(NodeId holder, const Hint& hint);
  /// Drops all hints for `target`, and adds their number to `dropped_hint_count`.
  void drop_hints(NodeId holder, NodeId target, std::uint64_t& dropped_hint_count);
  Process deliver_hints(NodeId holder, NodeId target);
  /// Delivers one batch of the oldest hints for `target`. Returns the bytes sent, or 0 on failure.
  Task<Bytes> send_hint_batch(NodeId holder, NodeId target);

  bool on_;
  bool sloppy_;
  std::vector<Holder> holders_;  ///< stored hints of each node
  /// The newest version and hint count per (fallback node, record); never iterated (unspecified
  /// order).
  std::unordered_map<std::uint64_t, HintSummary> summaries_;
  std::map<NodeId, Permits> threads_;  ///< per-node limit on concurrent hint deliveries
  std::uint64_t batches_{};
  RepairReport counters_{};
  CatchUpTime catch_up_time_;
  bool is_in_sample_{};
  std::vector<SampledHint> sampled_hints_;
  std::uint64_t repeated_hints_{};
};

}  // namespace shardsim
