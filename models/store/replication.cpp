#include "models/store/replication.h"

#include "models/store/leader_based.h"
#include "models/store/leaderless.h"
#include "models/store/replica_work.h"
#include "sim/cluster/node_storage.h"

namespace shardsim {

namespace {
ConsistencyObserver::Sessions session_tracking_of(const Shards& shards) {
  using Sessions = ConsistencyObserver::Sessions;
  if (!shards.config().replication.repair.observe_sessions) return Sessions::none;
  return shards.has_closed_loop_clients() ? Sessions::of_clients : Sessions::of_zones;
}
}  // namespace

Replication::Replication(Shards& shards, std::uint64_t seed)
    : ReplicaWork(shards, seed),
      observer_(shards.versions(), session_tracking_of(shards)),
      messages_(shards, seed) {
  cluster_.counters().add(observer_.counters());
}

std::unique_ptr<Replication> make_replication(Shards& shards, std::uint64_t seed) {
  if (!shards.config().replication.leaderless()) return std::make_unique<LeaderBased>(shards, seed);
  return std::make_unique<Leaderless>(shards, seed);
}

void ReplicaWork::add_storage_read(Node::Job& job, NodeId node, std::uint64_t record, Bytes size) {
  cluster_[node].storage()->read(job, record, size);
}

void ReplicaWork::add_storage_write(Node::Job& job, NodeId node, Versions::Index record,
                                    Bytes size) {
  cluster_[node].storage()->write(job, shards_.versions().key(record).hash, size);
}

void ReplicaWork::add_stream_io(Node::Job& job, NodeId node, Bytes size, bool modifies_data) {
  cluster_[node].storage()->stream(job, size, modifies_data);
}

Task<bool> ReplicaWork::forward_write_task(ReplicaRequest request, NodeId new_owner,
                                           Version version) {
  const RandomBits bits = network_random_bits(request, DrawFor::pass_on);
  const std::uint32_t incarnation = cluster_[request.to].incarnation();
  if (const bool ok = co_await network_.send(request.to, new_owner, kHeader + request.size, bits.a,
                                             &request.context);
      !ok)
    co_return false;
  const Duration demand = draw_service_time(costs_.put, request, DrawFor::pass_on) +
                          costs_.write_time_for_size(request.size);
  Node::Job job = cluster_[new_owner].serve_beyond_queue(demand, &request.context);
  if (stores_) add_storage_write(job, new_owner, request.record, request.size);
  if (const bool served = co_await job; !served) co_return false;
  shards_.versions().apply(request.record, new_owner, version);
  shards_.work().stored += request.size;
  if (const bool ok =
          co_await network_.send(new_owner, request.to, kHeader, bits.b, &request.context);
      !ok)
    co_return false;
  co_return cluster_[request.to].incarnation() == incarnation;
}

}  // namespace shardsim
