#pragma once

#include <cstdint>
#include <vector>

#include "models/store/anti_entropy.h"
#include "models/store/hinted_handoff.h"
#include "models/store/read_repair.h"
#include "models/store/replica_choice.h"
#include "models/store/replication.h"
#include "sim/cluster/node_views.h"

namespace shardsim {

/// Replication by quorums without leaders (Dynamo, SOSP 2007, section 4.5). Any replica may
/// coordinate a request. A read takes the newest version of read_quorum answers; a write goes to
/// all replicas and waits for write_quorum of them. Read repair, hinted handoff and anti-entropy
/// update replicas that missed writes.
class Leaderless final : public Replication {
 public:
  Leaderless(Shards& shards, std::uint64_t seed);

  /// Chooses at random one of the key's replicas that are believed to be up.
  bool choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const override;

  void start() override { anti_entropy_.start(); }
  Task<Reply> get(CoordinatedRequest coordinated, Route route, Bytes size) override;
  Task<Reply> put(CoordinatedRequest coordinated, Route route, Bytes size) override;
  void disk_lost(NodeId node) override { handoff_.disk_lost(node); }
  std::vector<Version> kept_for_others() const override { return handoff_.held_anywhere(); }
  bool recovering() const override { return handoff_.delivering(); }
  void report(SystemReport& report) const override;

 private:
  /// The number of nodes that can answer for a key: replicas that are believed to be up, and with
  /// sloppy quorums also stand-ins for the others.
  std::size_t reachable(NodeId self, const Key& key, const ReplicaSet& replicas) const;
  /// Asks the record's replicas for its version. With sloppy quorums, stand-ins answer for replicas
  /// that are down.
  ReadRepair::Handle send_reads(const ReplicaRequest& request, const Route& route, std::size_t need,
                                Join<Reply>& quorum);
  ReadRepair::Handle send_reads_to(ReplicaRequest request, const Key& key,
                                   const ReplicaSet& replicas, std::size_t need,
                                   Join<Reply>& quorum);
  /// The reply to a read whose quorum had answered at the time `answered`; counts whether it is
  /// stale.
  Reply reply_to_read(const Request& request, const Key& key,
                      const ConsistencyObserver::Expected& expected, const Join<Reply>& quorum,
                      Time answered);
  Process read_replica(ReplicaRequest request, Key key, Join<Reply>::Branch quorum,
                       ReadRepair::Handle repair);
  /// Does what read_replica() does, in a message that the request's records share.
  Process read_replica_batched(ReplicaRequest request, Key key, Join<Reply>::Branch quorum,
                               ReadRepair::Handle repair);
  /// Does what read_replica() does, and notes how fast the replica answers, for coordinators that
  /// choose replicas by their speed.
  Process read_replica_timed(ReplicaRequest request, Key key, Join<Reply>::Branch quorum,
                             ReadRepair::Handle repair);
  /// Sends a write to all replicas, and hints for those that are down.
  void send_writes(ReplicaRequest request, const Route& route, Version version,
                   Join<Reply>& quorum);
  Process write_replica(ReplicaRequest request, Version version, std::uint32_t epoch,
                        Join<Reply>::Branch quorum);
  /// Does what write_replica() does, in a message that the request's records share.
  Process write_replica_batched(ReplicaRequest request, Version version, std::uint32_t epoch,
                                Join<Reply>::Branch quorum);
  /// Writes the version at request.to, unless that node no longer owns the key: its coordinator may
  /// have chosen the replicas in an earlier epoch.
  bool apply_if_owner(const ReplicaRequest& request, Version version, std::uint32_t epoch);
  /// Called when a replica will never acknowledge a write. The coordinator finds that out when the
  /// write times out, and leaves a hint then.
  void on_write_timeout(const ReplicaRequest& request, Version version, Time sent);
  Process hint_after_timeout(ReplicaRequest request, Version version, Time sent);
  void send_hint(ReplicaRequest request, const Route& route, std::size_t down, Version version,
                 Join<Reply>& quorum);

  /// The version of a key that `node` has. `record` may be kAbsent, where nobody had written the
  /// key when the read began.
  Version version_at(const Key& key, Versions::Index record, NodeId node) const;

  const ReplicationConfig& config_;
  RandomStream route_;
  ReadRepair repair_;
  HintedHandoff handoff_;
  AntiEntropy anti_entropy_;
  ReplicaChoice choice_;
  NodeViews views_{};  ///< what each coordinator knows of the replicas
  std::uint64_t last_version_{};
};

}  // namespace shardsim
