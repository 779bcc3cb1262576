// The part of Service that sends a request from its client to a coordinator, and the reply back.
#include "models/store/service.h"

#include <algorithm>
#include <utility>

#include "models/store/config/store_config.h"
#include "models/store/records/request_sizes.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/wait_log.h"

namespace shardsim {

namespace {

bool has_replica_crashed_since(const Cluster& cluster, const Route& route, Time since) {
  return std::ranges::any_of(route.replicas, [&](NodeId node) {
    return cluster.condition(node)[NodeFault::crash] && cluster.down_since(node) >= since;
  });
}

/// A lower bound on the live replicas that a request needs of its first record.
std::size_t min_replicas_needed(const ReplicationConfig& config, Access access,
                                std::size_t replicas) {
  const bool writes = is_write_access(access);
  if (!config.is_leaderless()) {
    const bool needs_leader = writes || config.leader.reads != LeaderReads::follower;
    return needs_leader && config.commits_on_majority() ? replicas / 2 + 1 : 1;
  }
  if (config.repair.sloppy_quorum) return 0;
  if ((writes ? config.write_level : config.read_level) != QuorumLevel::count) return 1;
  return writes ? config.write_quorum : config.read_quorum;
}

Priority priority_of(Access access) {
  if (access == Access::scan) return Priority::scan;
  return access == Access::read ? Priority::read : Priority::write;
}

Bytes client_request_size(const Operation& operation, const Request& request) {
  const std::int64_t written =
      is_write_access(operation.access) ? (operation.several ? request.rows : 1) : 0;
  return kClientMessageHeader + Bytes{request.written_size().count * written};
}

Bytes client_reply_size(Access access, const Request& request, const Reply& reply) {
  return !reply.is_success() || is_write_access(access)
             ? kClientMessageHeader
             : kClientMessageHeader + total_size_of_requested_rows(request);
}

}  // namespace

void Service::prefetch(const Request& request, PrefetchStage cpu_cache_stage) {
  const Route route = home(request);
  route.table->shards().placement().prefetch(route.key, cpu_cache_stage);
}

NodeId Service::serve(const Attempt& attempt, Join<Reply>::Branch client) {
  RouterStep* const first = has_page_readers_ ? look_up_page(attempt.request) : nullptr;
  if (first == nullptr) [[likely]]
    return send_attempt(attempt, std::move(client));
  last_coordinator_ = kNoNode;
  first->serve(attempt, std::move(client));
  return last_coordinator_;
}

void Service::Path::serve(const Attempt& attempt, Join<Reply>::Branch client) {
  service_.mitigations_.current_page().handling.reaches_store = true;
  if (auto* const missed_part = service_.mitigations_.current_page().missed_part) {
    service_.last_coordinator_ = kNoNode;
    missed_part->emplace(std::move(client));
    return;
  }
  service_.last_coordinator_ = service_.send_attempt(attempt, std::move(client));
}

NodeId Service::send_attempt(const Attempt& attempt, Join<Reply>::Branch client) {
  Route route = home(attempt.request);
  route.refresh_replicas();
  if (!cluster_.all_nodes_reachable()) [[unlikely]] {
    cluster_.waits().record_needed_replicas(
        attempt.context.waits, route.replicas,
        min_replicas_needed(route.table->shards().config().replication, access_of(attempt.request),
                            route.replicas.size()));
  }
  if (has_sending_options_) [[unlikely]]
    return send_attempt_with_options(attempt, route, std::move(client));
  const bool reads = !is_write_access(access_of(attempt.request));
  NodeId coordinator{kNoNode};
  if (route.table->choose_coordinator(attempt, route, reads, coordinator)) {
    simulate_attempt(attempt, route, coordinator, std::move(client));
  } else {
    cluster_.waits().record_unavailable_replicas(attempt, route.replicas);
    client.answer(Reply{.failure = Failure::unavailable});
  }
  return coordinator;
}

NodeId Service::send_attempt_with_options(const Attempt& attempt, const Route& route,
                                          Join<Reply>::Branch client) {
  NodeId coordinator{kNoNode};
  if (config_.replication.leader.may_stop_whole_cluster() &&
      !route.table->accepts_requests(route)) {
    client.answer(Reply{.failure = Failure::unavailable});
  } else if (routers_ != nullptr) {
    coordinator = routers_->choose(attempt);
    simulate_attempt(attempt, route, coordinator, std::move(client));
  } else {
    send_until_connected(attempt, route, &coordinator, std::move(client));
  }
  return coordinator;
}

Process Service::send_until_connected(Attempt attempt, Route route, NodeId* first_coordinator,
                                      Join<Reply>::Branch client) {
  const bool reads = !is_write_access(access_of(attempt.request));
  for (std::size_t tries = 0; tries <= route.replicas.size(); ++tries) {
    NodeId coordinator{kNoNode};
    if (!route.table->choose_coordinator(attempt, route, reads, coordinator)) break;
    if (tries == 0) *first_coordinator = coordinator;
    const Time sent = simulation().now();
    Join<Reply> reply{simulation(), 1};
    simulate_attempt(attempt, route, coordinator, reply.branch());
    if (const Joined how = co_await reply.first(); how == Joined::reached)
      co_return client.answer(reply.answers()[0]);
    const bool is_coordinator_down = cluster_.condition(coordinator)[NodeFault::crash];
    if (!config_.connection_resets || simulation().now() >= attempt.context.deadline ||
        !(is_coordinator_down || has_replica_crashed_since(cluster_, route, sent)))
      co_return;
    if (is_coordinator_down) {
      if (!attempt.context.second) attempt.avoid = attempt.failed;
      attempt.failed = coordinator;
    }
    route.refresh_replicas();
  }
  cluster_.waits().record_unavailable_replicas(attempt, route.replicas);
  client.answer(Reply{.failure = Failure::unavailable});
}

// Thousands of these coroutine frames are alive at once, and g++ stores every local variable in the
// frame, so keep locals to a minimum.
Process Service::simulate_attempt(Attempt attempt, Route route, NodeId coordinator,
                                  Join<Reply>::Branch client) {
  std::uint64_t back{};
  Network::Message hop = send_to_coordinator(coordinator, attempt, back);
  if (const bool there = co_await hop; !there) co_return;

  const Time arrived = simulation().now();
  const std::uint32_t incarnation = cluster_[coordinator].incarnation();
  Node::Job routing =
      cluster_[coordinator].serve(draw_coordinator_cpu_time(attempt), &attempt.context);
  // Shard-aware clients connect to the core that owns their key.
  if (has_shard_per_core_ && routers_ == nullptr) [[unlikely]]
    routing.pin_to_core(route.table->shards().core_of(coordinator, route.key));
  route.table->prefetch(route.key);
  // Skip the queue if coordination takes no CPU time.
  if (routing.service_time() > 0ns) co_await routing;
  if (routing.sends_no_reply()) co_return;
  record_coordination_time(route, attempt, routing.service_time());
  Reply reply{.failure = Failure::rejected};
  if (routing.served()) {
    if (!has_capacity_ || admit_writes(attempt)) {
      const CoordinatedRequest coordinated{
          .attempt = &attempt, .route = &route, .coordinator = coordinator};
      Task<Reply> work = perform(coordinated);
      reply = co_await work;
      performed(coordinated, reply);
      if (has_page_readers_) [[unlikely]]
        log_write_of_request_key(attempt.request, reply);
    } else {
      reply.failure = Failure::throttled;
    }
  }
  // Send no reply if the coordinator has crashed meanwhile or is waiting for unresponsive replicas.
  if (reply.sends_no_reply() || cluster_[coordinator].incarnation() != incarnation) co_return;

  reply.parts.queue += routing.queue_time();
  reply.parts.service += routing.service_time();
  if (routers_ != nullptr && attempt.subrequests > 0) [[unlikely]] {
    routing = cluster_[coordinator].serve_ignoring_queue_limit(routers_->merge_time(attempt),
                                                               &attempt.context);
    if (const bool merged = co_await routing; !merged) co_return;
    routers_->count_work(routing.service_time());
    reply.parts.queue += routing.queue_time();
    reply.parts.service += routing.service_time();
  }

  reply.parts.network += arrived - attempt.sent;
  attempt.sent = simulation().now();  // now the send time of the reply
  reply.waiting = cluster_[coordinator].queue_length();
  hop = send_reply(coordinator, attempt, reply, back);
  hop.prefetch_on_arrival(client.waiter());
  if (const bool heard = co_await hop; !heard) co_return;
  reply.parts.network += simulation().now() - attempt.sent;
  client.answer(reply);
}

Network::Message Service::send_to_coordinator(NodeId coordinator, Attempt& attempt,
                                              std::uint64_t& reply_random_bits) {
  const Request& r = attempt.request;
  attempt.context.priority = priority_of(access_of(r));
  const RandomBits bits = network_random_.bits(
      random_draw_key_for(attempt.random_draw_key(attempt.steps), DrawFor::coordination));
  reply_random_bits = bits.b;
  return cluster_.network().send(r.zone, coordinator,
                                 client_request_size(operations_[r.operation.index()], r), bits.a,
                                 &attempt.context);
}

Network::Message Service::send_reply(NodeId coordinator, const Attempt& attempt, const Reply& reply,
                                     std::uint64_t network_random_bits) {
  const Request& r = attempt.request;
  const Access access = access_of(r);
  return cluster_.network().send(coordinator, r.zone, client_reply_size(access, r, reply),
                                 network_random_bits, &attempt.context);
}

Duration Service::draw_coordinator_cpu_time(const Attempt& attempt) const {
  if (routers_ != nullptr) [[unlikely]]
    return routers_->routing_time();
  const RandomBits bits = service_.bits(
      random_draw_key_for(attempt.random_draw_key(attempt.steps), DrawFor::coordination));
  return cluster_.config().node.service.coordinate.draw(bits.a);
}

void Service::record_coordination_time(const Route& route, const Attempt& attempt,
                                       Duration service_time) {
  if (routers_ != nullptr) [[unlikely]] {
    routers_->count_request();
    return routers_->count_work(service_time);
  }
  cluster_.work().charge(attempt.context.origin, ServiceCost::coordinate, service_time);
  const bool reads = !is_write_access(access_of(attempt.request));
  route.table->shards().work_counters().routed[reads ? 1 : 0] += service_time;
}

}  // namespace shardsim
