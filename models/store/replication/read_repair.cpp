#include "models/store/replication/read_repair.h"

#include <algorithm>
#include <new>

namespace shardsim {

ReadRepair::ReadRepair(Shards& shards, std::uint64_t seed)
    : ReplicaWork(shards, seed), on_(shards.config().replication.repair.read_repair) {
  cluster_.counters().add(reads_that_differed_, repairs_);
}

ReadRepair::Handle ReadRepair::start_tracking_read(const ReplicaRequest& request, const Key& key) {
  void* memory = simulation_.coroutine_frame_pool().allocate(sizeof(Read));
  return Handle{new (memory) Read{.owner = this,
                                  .simulation = &simulation_,
                                  .request = request,
                                  .incarnation = cluster_[request.from].incarnation(),
                                  .key = key}};
}

ReadRepair::Handle ReadRepair::Handle::new_reference() const {
  if (read_ != nullptr) ++read_->references;
  return Handle{read_};
}

void ReadRepair::Handle::record_answer(NodeId node, Version version) {
  if (read_->answers < kMaxReplicas) read_->answer[read_->answers++] = {node, version};
}

void ReadRepair::Handle::release_reference() {
  Read* read = std::exchange(read_, nullptr);
  if (--read->references > 0) return;
  // At the end of a run, the store is destroyed before the remaining coroutines.
  if (!read->simulation->is_shutting_down()) read->owner->repair_in_background(*read);
  read->~Read();
  FramePool::release(read);
}

Version ReadRepair::Read::newest() const {
  Version newest{};
  for (const Answer& a : received()) newest = std::max(newest, a.version);
  return newest;
}

bool ReadRepair::Read::differs() const {
  return std::ranges::any_of(received(),
                             [newest = newest()](const Answer& a) { return a.version < newest; });
}

ReplicaSet ReadRepair::stale_replicas(const Read& read) const {
  // Only replicas are repaired, not fallback nodes.
  const ReplicaSet replicas = shards_.route(read.key).replicas;
  ReplicaSet stale;
  for (const Answer& a : read.received()) {
    if (a.version < read.newest() && replicas.contains(a.node)) stale.push_back(a.node);
  }
  return stale;
}

Task<bool> ReadRepair::repair_stale_replicas(const Handle* handle) {
  Read& read = *handle->read_;
  count_replica_version_mismatch(read);
  const ReplicaSet replicas = stale_replicas(read);
  Join<char> written{simulation_, replicas.size()};
  for (const NodeId replica : replicas) repair_replica(read, replica, written.branch());
  const Joined how = co_await written.first();
  co_return how == Joined::reached;
}

void ReadRepair::repair_in_background(Read& read) {
  const NodeId self = read.request.from;
  if (!cluster_[self].is_up() || cluster_[self].incarnation() != read.incarnation ||
      !read.differs())
    return;
  count_replica_version_mismatch(read);
  for (const NodeId replica : stale_replicas(read)) repair_replica(read, replica, {});
}

void ReadRepair::count_replica_version_mismatch(Read& read) {
  if (!std::exchange(read.counted, true)) ++reads_that_differed_;
}

void ReadRepair::repair_replica(Read& read, NodeId replica, Join<char>::Branch completion) {
  const Version newest = read.newest();
  std::ranges::find(read.answer, replica, &Answer::node)->version = newest;
  const ReplicaSet replicas = shards_.route(read.key).replicas;
  ReplicaRequest request = read.request;
  request.draws.replica =
      static_cast<std::uint16_t>(std::ranges::find(replicas, replica) - replicas.begin());
  request.to = replica;
  write_newest_version(request, read.key, newest, std::move(completion));
}

Process ReadRepair::write_newest_version(ReplicaRequest request, Key key, Version version,
                                         Join<char>::Branch completion) {
  const RandomBits bits = network_random_bits(request, DrawFor::read_repair);
  Network::Message hop = network_.send(request.from, request.to, kHeader + request.size, bits.a);
  if (const bool arrived = co_await hop; !arrived) co_return;
  Node::Job job = cluster_[request.to].serve_ignoring_queue_limit(
      draw_write_time(request, DrawFor::read_repair));
  pin_to_owning_core(job, request.to, key);
  if (stores_) add_storage_write(job, request.to, shards_.versions().find(key), request.size);
  co_await job;
  if (!job.served()) co_return;
  // The key may have moved to another node meanwhile.
  if (shards_.route(key).replicas.contains(request.to)) {
    shards_.versions().apply(shards_.versions().find(key), request.to, version);
    shards_.work_counters().stored += request.size;
    ++repairs_;
  }
  hop = network_.send(request.to, request.from, kHeader, bits.b);
  if (const bool arrived = co_await hop; arrived) completion.answer('w');
}

}  // namespace shardsim
