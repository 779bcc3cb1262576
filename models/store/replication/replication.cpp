#include "models/store/replication/replication.h"

#include "models/store/replication/leader_based.h"
#include "models/store/replication/leaderless.h"
#include "models/store/replication/regional_quorums.h"
#include "models/store/replication/replica_work.h"
#include "models/store/replication/speculative_retry.h"
#include "sim/cluster/node_storage.h"

namespace shardsim {

namespace {
ConsistencyObserver::Sessions session_tracking_mode_of(const Shards& shards) {
  using Sessions = ConsistencyObserver::Sessions;
  if (!shards.config().replication.repair.observe_sessions) return Sessions::none;
  return shards.has_closed_loop_clients() ? Sessions::of_clients : Sessions::of_zones;
}
}  // namespace

Replication::Replication(Shards& shards, std::uint64_t seed)
    : ReplicaWork(shards, seed),
      observer_(shards.versions(), session_tracking_mode_of(shards), shards.simulation().history()),
      messages_(shards, seed) {
  cluster_.counters().add(observer_.counters());
}

ReplicaSet Replication::untried_local_replicas(const Attempt& attempt,
                                               const ReplicaSet& replicas) const {
  ReplicaSet local;
  if (attempt.number > 1 || (attempt.failed != kNoNode && attempt.avoid != kNoNode)) return local;
  const ZoneId client = attempt.request.zone;
  for (const NodeId node : replicas) {
    if (node != attempt.failed && node != attempt.avoid && cluster_.is_believed_up(client, node) &&
        cluster_.topology().in_same_region(client, cluster_[node].setup().zone))
      local.push_back(node);
  }
  return local;
}

std::unique_ptr<Replication> make_replication(Shards& shards, std::uint64_t seed) {
  if (!shards.config().replication.is_leaderless())
    return std::make_unique<LeaderBased>(shards, seed);
  const ReplicationConfig& config = shards.config().replication;
  if (config.read_level == QuorumLevel::each_quorum)
    return std::make_unique<EachQuorumLeaderless>(shards, seed);
  if (config.speculative_retry > 0 && config.read_from == ReadFrom::quorum &&
      !config.reads_wait_for_all())
    return std::make_unique<SpeculatingLeaderless>(shards, seed);
  return std::make_unique<Leaderless>(shards, seed);
}

RowLocks::Request ReplicaWork::row_lock_request(const CoordinatedRequest& coordinated,
                                                const Key& key, NodeId lock_node,
                                                NodeId writer_node) const {
  const RandomBits bits =
      service_.bits(random_draw_key_for(coordinated.random_draw_key(), DrawFor::lock_hold));
  return {.row = shards_.row_lock_id(key),
          .lock_node = lock_node,
          .writer_node = writer_node,
          .deadline = coordinated.context().deadline,
          .extra_hold = cluster_.config().node.contention.lock_hold.draw(bits.a),
          .waits = coordinated.context().waits};
}

Task<Reply> Replication::lock_for_transaction(RowLock* lock, CoordinatedRequest coordinated,
                                              Key key) {
  if (!needs_row_lock(coordinated)) co_return Reply{};
  const RowLocks::Request request =
      row_lock_request(coordinated, key, row_lock_node(key), coordinated.coordinator);
  Reply reply;
  reply.failure = co_await row_locks_->acquire(*lock, request);
  if (!reply.is_success()) co_return reply;
  reply.parts.lock = lock->acquisition_delay();
  coordinated.attempt->holds_transaction_lock = true;
  co_return reply;
}

void ReplicaWork::add_storage_read(Node::Job& job, NodeId node, std::uint64_t record, Bytes size) {
  cluster_[node].storage()->read(job, record, size);
}

void ReplicaWork::add_storage_write(Node::Job& job, NodeId node, Versions::Index record,
                                    Bytes size) {
  cluster_[node].storage()->write(job, shards_.versions().key(record).hash, size);
}

void ReplicaWork::add_stream_io(Node::Job& job, NodeId node, Bytes size, bool modifies_data) {
  cluster_[node].storage()->add_sequential_io(job, size, modifies_data);
}

Task<bool> ReplicaWork::forward_write_task(ReplicaRequest request, NodeId new_owner,
                                           Version version) {
  const RandomBits bits = network_random_bits(request, DrawFor::pass_on);
  const std::uint32_t incarnation = cluster_[request.to].incarnation();
  const std::uint32_t epoch = shards_.membership_epoch_number();
  if (const bool ok = co_await network_.send(request.to, new_owner, kHeader + request.size, bits.a,
                                             &request.context);
      !ok)
    co_return false;
  const Duration demand = draw_write_time(request, DrawFor::pass_on);
  Node::Job job = cluster_[new_owner].serve_ignoring_queue_limit(demand, &request.context);
  pin_to_owning_core(job, new_owner, request.record);
  if (stores_) add_storage_write(job, new_owner, request.record, request.size);
  if (const bool served = co_await job; !served) co_return false;
  shards_.versions().apply(request.record, new_owner, version);
  shards_.work_counters().stored += request.size;
  // The next migration may have begun meanwhile, and may take the record from its new owner.
  if (epoch != shards_.membership_epoch_number()) {
    if (NodeId next_owner; find_new_owner(request.record, new_owner, next_owner)) {
      ReplicaRequest onward = request;
      onward.to = new_owner;
      if (const bool ok = co_await forward_write(onward, next_owner, version); !ok) co_return false;
    } else if (!shards_.route(shards_.versions().key(request.record))
                    .replicas.contains(new_owner)) {
      co_return false;  // that migration has ended too
    }
  }
  if (const bool ok =
          co_await network_.send(new_owner, request.to, kHeader, bits.b, &request.context);
      !ok)
    co_return false;
  co_return cluster_[request.to].incarnation() == incarnation;
}

}  // namespace shardsim
