#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "models/store/replication/consistency_observer.h"
#include "models/store/replication/read_targets.h"
#include "models/store/replication/replica_work.h"
#include "models/store/replication/shared_messages.h"

namespace shardsim {

/// Interface of a replication scheme (leaderless or leader-based). The coordinator runs get() and
/// put(); the caller keeps the attempt alive while it awaits them. `route` is the record's replica
/// set at the start of the operation.
class Replication : public ReplicaWork {
 public:
  Replication(Shards& shards, std::uint64_t seed);
  virtual ~Replication() = default;

  /// Starts background work that does not depend on requests.
  virtual void start() {}

  /// Chooses the coordinator for a client that knows the record's replicas. Returns false if all
  /// are marked down.
  virtual bool choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const = 0;

  /// Chooses the coordinator of a read; schemes with follower reads allow more nodes.
  virtual bool choose_reader(const Attempt& attempt, const Route& route,
                             NodeId& coordinator) const {
    return choose(attempt, route, coordinator);
  }

  /// Reads a record of `size` bytes from the replicas in `route`.
  virtual Task<Reply> get(CoordinatedRequest coordinated, Route route, Bytes size) = 0;
  /// Writes a record of `size` bytes to the replicas in `route`.
  virtual Task<Reply> put(CoordinatedRequest coordinated, Route route, Bytes size) = 0;

  /// Takes the scheme to the current placement epoch, which may resume waiting requests at once.
  /// Call it before add_read_targets(), while no shared buffer is in use.
  void refresh() { enter_current_epoch(); }
  /// Adds the replicas that a scan asks for the partition of `key`: those that get() would.
  virtual ReadTargets::Status add_read_targets(const ReadOrigin& origin, const Located& location,
                                               const Key& key, ReadTargets& targets) = 0;
  /// Waits for the partition's election. Yields false at once if no member could win.
  virtual Task<bool> await_leader(CoordinatedRequest coordinated, Located location);
  /// The version of a record that a read at `node` would return now.
  virtual Version version_read_at(const Key& key, NodeId node) = 0;
  void set_acknowledgment_listener(AcknowledgmentListener* listener) {
    observer_.set_listener(listener);
  }

  /// See Table::lock_for_transaction().
  Task<Reply> lock_for_transaction(RowLock* lock, CoordinatedRequest coordinated, Key key);

  /// The node that leads the record's replica group, or led it last; kNoNode without leaders.
  NodeId leader_of(const Key& key) { return row_lock_node(key); }

  /// False while lost leaders stop the whole cluster; see LeaderConfig::may_stop_whole_cluster().
  virtual bool accepts_requests(const Route& /*route*/) { return true; }

  /// Called when a node has lost its disk, including its hints.
  virtual void disk_lost(NodeId node) { static_cast<void>(node); }
  /// The newest version of each record held in hinted-handoff hints; empty if the scheme has no
  /// hints.
  virtual std::vector<Version> kept_for_others() const { return {}; }

  SharedMessages& message_batcher() { return messages_; }
  const ConsistencyCounters& consistency_counters() const { return observer_.counters(); }
  /// Whether missed writes are still being delivered to recovered nodes.
  virtual bool recovering() const { return false; }
  /// Adds the scheme's own counters to the report.
  virtual void report([[maybe_unused]] SystemReport& report) const {}

 protected:
  /// The node that keeps the record's row lock: its leader, or kNoNode in a scheme without leaders.
  virtual NodeId row_lock_node([[maybe_unused]] const Key& key) { return kNoNode; }
  virtual void enter_current_epoch() {}

  ReplicaSet replicas_believed_up(NodeId observer, const ReplicaSet& replicas) const;
  /// The live replicas in the client's region that the request has not tried. Empty after two
  /// failed coordinators, since the whole region may be down.
  ReplicaSet untried_local_replicas(const Attempt& attempt, const ReplicaSet& replicas) const;

  const bool has_regions_{cluster_.config().topology.regions > 1};
  /// Every scheme tells the observer when a read begins, when it is answered, and when a write is
  /// acknowledged.
  ConsistencyObserver observer_;
  SharedMessages messages_;
};

/// Makes the replication scheme that the table's config names.
std::unique_ptr<Replication> make_replication(Shards& shards, std::uint64_t seed);

}  // namespace shardsim
