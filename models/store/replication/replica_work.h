#pragma once

#include <algorithm>
#include <cstdint>

#include "models/store/records/coordinated_request.h"
#include "models/store/records/request_sizes.h"
#include "models/store/shards/shards.h"
#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Base class of the components that send requests to replicas. Provides the table, the random
/// streams, service-time draws, and the latency breakdown of replies.
class ReplicaWork {
 public:
  ReplicaWork(Shards& shards, std::uint64_t seed)
      : shards_(shards),
        cluster_(shards.cluster()),
        network_(shards.cluster().network()),
        simulation_(shards.cluster().simulation()),
        costs_(shards.service_times()),
        stores_(shards.cluster().shared_storage_state() != nullptr),
        has_shard_per_core_(shards.cluster().has_shard_per_core()),
        row_locks_(shards.row_locks()),
        service_(seed, Purpose::service),
        network_random_(seed, Purpose::network) {}
  ReplicaWork(const ReplicaWork&) = delete;
  ReplicaWork& operator=(const ReplicaWork&) = delete;
  Simulation& simulation() { return simulation_; }

  static constexpr Bytes kHeader = kReplicaMessageHeader;

 protected:
  ~ReplicaWork() = default;

  /// A request from a coordinator to one replica.
  struct ReplicaRequest {
    DrawKey draws{};  ///< key of the request's random draws; see random_draw_key_for()
    NodeId from{};    ///< the coordinator
    NodeId to{};      ///< the replica
    JobContext context{};
    Bytes size{};  ///< size of the value, or of each row of a scan
    /// The record's index; kAbsent if it has never been written.
    Versions::Index record{Versions::kAbsent};
    std::uint32_t records{1};  ///< records in this message; `size` is their total
  };
  /// Builds a replica request; the caller fills in `to`.
  static ReplicaRequest request_to_replica(const CoordinatedRequest& coordinated, Bytes size,
                                           Versions::Index record = Versions::kAbsent) {
    return {.draws = coordinated.random_draw_key(),
            .from = coordinated.coordinator,
            .to = kNoNode,
            .context = coordinated.context(),
            .size = size,
            .record = record,
            .records = coordinated.records};
  }
  /// The job context for a replica read. For a hedged pair of attempts, the job that starts first
  /// cancels the other.
  static JobContext with_hedge_cancellation(JobContext context) {
    context.claims = context.tie != JobContext::kNoTie;
    return context;
  }

  /// Builds a replica's reply from its finished job. The network time is added on arrival.
  static Reply reply_of(const Node::Job& job, Version version = {}) {
    Reply reply{.failure = job.served() ? Failure::none : Failure::rejected};
    reply.parts.queue = job.queue_time();
    reply.parts.service = job.service_time();
    reply.version = version.value;
    reply.waiting = job.queue_length_at_end();
    return reply;
  }
  // These functions add a job's storage I/O if nodes model a log, memory or disk
  // (sim/cluster/node_storage.h). Call them before awaiting the job.
  /// Adds the I/O for reading the record of `key`, or several adjacent records.
  void add_read_io(Node::Job& job, const ReplicaRequest& request, const Key& key) {
    if (stores_) [[unlikely]]
      add_storage_read(job, request.to, key.hash, request.size);
  }
  /// Adds the I/O for writing the request's record.
  void add_write_io(Node::Job& job, const ReplicaRequest& request) {
    cluster_[request.to].count_written(request.size);
    if (stores_) [[unlikely]]
      add_storage_write(job, request.to, request.record, request.size);
  }
  /// Adds sequential bulk I/O: a read, or a write if `modifies_data`.
  void add_sequential_io(Node::Job& job, NodeId node, Bytes size, bool modifies_data = false) {
    if (stores_) [[unlikely]]
      add_stream_io(job, node, size, modifies_data);
  }

  /// On a shard-per-core node, lets only the core that owns the record serve the job.
  void pin_to_owning_core(Node::Job& job, NodeId node, const Key& key) const {
    if (has_shard_per_core_) [[unlikely]]
      job.pin_to_core(shards_.core_of(node, key));
  }
  void pin_to_owning_core(Node::Job& job, NodeId node, Versions::Index record) const {
    if (has_shard_per_core_) [[unlikely]]
      job.pin_to_core(shards_.core_of(node, shards_.versions().key(record)));
  }

  /// Whether a write of this request must take its record's row lock.
  bool needs_row_lock(const CoordinatedRequest& coordinated) const {
    return row_locks_ != nullptr && !coordinated.attempt->holds_transaction_lock;
  }
  /// The request for the record's lock at `lock_node`, by a write that runs on `writer_node`.
  RowLocks::Request row_lock_request(const CoordinatedRequest& coordinated, const Key& key,
                                     NodeId lock_node, NodeId writer_node) const;

  /// Whether a node has left the cluster, with all its data, while a read waited for its disk.
  bool node_left_cluster_during_disk_read(NodeId node) const {
    return stores_ && cluster_.time_when_node_left(node) != kNever;
  }
  /// Delivers an arriving replica reply to the quorum, adding the network time since `sent_at`.
  void answer_coordinator(Reply reply, Time sent_at, Join<Reply>::Branch& quorum) const {
    if (!reply.is_success()) return quorum.refuse();
    reply.parts.network = simulation_.now() - sent_at - reply.parts.queue - reply.parts.service;
    quorum.answer(reply);
  }
  /// Merges a quorum's replies: the newest version, the latency breakdown of the first reply, and
  /// the wait for the last reply as straggler time. All requests must have been sent at the same
  /// time.
  static Reply merge_quorum_replies(const Join<Reply>& quorum) {
    const std::span<const Reply> replies = quorum.answers();
    Reply reply = replies.front();
    reply.parts.straggler = replies.back().parts.sum() - replies.front().parts.sum();
    for (const Reply& other : replies) reply.version = std::max(reply.version, other.version);
    return reply;
  }
  /// The coordinator's reply when the quorum was not reached.
  static Reply quorum_failure_reply(Joined join_outcome) {
    return {.failure = join_outcome == Joined::refused ? Failure::rejected : Failure::timeout};
  }

  /// Whether a write just applied on `node` must be forwarded to the record's `new_owner` during a
  /// migration; see Rebalancer::must_forward_write().
  bool find_new_owner(Versions::Index record, NodeId node, NodeId& new_owner) {
    return shards_.rebalancer().is_migrating() &&
           shards_.rebalancer().must_forward_write(shards_.versions().key(record), record, node,
                                                   new_owner);
  }
  /// Forwards a write from request.to to `new_owner`. Yields true if it was acknowledged and
  /// request.to has not crashed meanwhile.
  Task<bool> forward_write(const ReplicaRequest& request, NodeId new_owner, Version version) {
    return forward_write_task(request, new_owner, version);
  }

  /// The reply to a request whose coordinator reaches too few of these replicas; see
  /// WaitLog::record_unavailable_replicas().
  Reply unavailable_reply(const CoordinatedRequest& coordinated, const ReplicaSet& replicas,
                          std::size_t needed = 0) const {
    cluster_.waits().record_unavailable_replicas(coordinated.context().waits,
                                                 coordinated.coordinator, replicas, needed);
    return {.failure = Failure::unavailable};
  }

  /// The number of these replicas that an observer (a node, or the clients of a zone) believes to
  /// be up.
  template <class Observer>
  std::size_t count_believed_up(Observer observer, const ReplicaSet& replicas) const {
    if (cluster_.all_nodes_reachable()) [[likely]]
      return replicas.size();
    std::size_t up = 0;
    for (const NodeId node : replicas) up += cluster_.is_believed_up(observer, node) ? 1 : 0;
    return up;
  }

  RandomBits network_random_bits(const ReplicaRequest& request,
                                 DrawFor purpose = DrawFor::operation) const {
    return network_random_.bits(random_draw_key_for(request.draws, purpose));
  }
  /// Sends a request to its replica. `reply_random_bits` receives the random bits for the reply
  /// message, which keeps the caller's coroutine frame small.
  Network::Message send_request(const ReplicaRequest& request, Bytes size,
                                std::uint64_t& reply_random_bits) {
    const RandomBits bits = network_random_bits(request);
    reply_random_bits = bits.b;
    return network_.send(request.from, request.to, size, bits.a, &request.context);
  }
  /// Draws a replica's service time for a request: `distribution` for the first record, plus the
  /// marginal cost of each further record in the message.
  Duration draw_service_time(const Durations& distribution, const ReplicaRequest& request,
                             DrawFor purpose = DrawFor::operation) const {
    return draw_total_service_time(request.records, distribution, request, purpose);
  }
  /// Draws the service time of `operation_count` lookups, rows or KiB, each sampled independently,
  /// and charges it to the request's origin.
  Duration draw_total_service_time(std::uint64_t operation_count, const Durations& distribution,
                                   const ReplicaRequest& request,
                                   DrawFor purpose = DrawFor::operation) const {
    OfferedWork& offered = cluster_.work()[request.context.origin];
    if (&distribution == &costs_.put) offered.replica_writes += operation_count;
    if (&distribution == &costs_.get || &distribution == &costs_.scan)
      offered.replica_reads += operation_count;
    const std::uint64_t bits = service_time_random_bits(request, purpose);
    const ServiceCost cost = costs_.cost_of(distribution);
    if (operation_count == 1) [[likely]]
      return charge(request, cost, distribution.draw(bits));
    const Durations& further = costs_.time_per_additional_record(distribution);
    if (&further == &distribution || operation_count == 0)
      return charge(request, cost, distribution.draw_sum(operation_count, bits));
    return charge(request, cost, distribution.draw(bits)) +
           charge(request, costs_.cost_of(further),
                  further.draw_sum(operation_count - 1, mix64(bits, 1)));
  }
  /// The service time to read or write the request's records, with the cost of their size.
  Duration draw_read_time(const ReplicaRequest& request) const {
    return draw_service_time(costs_.get, request) +
           charge(request, ServiceCost::read_kib, costs_.read_time_for_size(request.size));
  }
  Duration draw_write_time(const ReplicaRequest& request,
                           DrawFor purpose = DrawFor::operation) const {
    return draw_service_time(costs_.put, request, purpose) +
           charge(request, ServiceCost::write_kib, costs_.write_time_for_size(request.size));
  }
  Duration charge(const ReplicaRequest& request, ServiceCost cost, Duration time) const {
    return cluster_.work().charge(request.context.origin, cost, time);
  }
  std::uint64_t service_time_random_bits(const ReplicaRequest& request, DrawFor purpose) const {
    return service_.bits(random_draw_key_for(request.draws, purpose)).a;
  }

  Shards& shards_;
  Cluster& cluster_;
  Network& network_;
  Simulation& simulation_;
  const ServiceConfig& costs_;
  const bool stores_;  ///< whether nodes model a log, memory or disk
  const bool has_shard_per_core_;
  RowLocks* const row_locks_;  ///< null if the table's writes take no locks

  void add_storage_read(Node::Job& job, NodeId node, std::uint64_t record, Bytes size);
  void add_storage_write(Node::Job& job, NodeId node, Versions::Index record, Bytes size);

 private:
  void add_stream_io(Node::Job& job, NodeId node, Bytes size, bool modifies_data);
  // Call only through forward_write(). This coroutine takes `request` by value, and a coroutine
  // that called it directly would reserve room for the copy in its own frame.
  Task<bool> forward_write_task(ReplicaRequest request, NodeId new_owner, Version version);

  RandomStream service_;
  RandomStream network_random_;
};

}  // namespace shardsim
