#include "models/store/replication/leaderless.h"

#include <algorithm>
#include <utility>

namespace shardsim {

Leaderless::Leaderless(Shards& shards, std::uint64_t seed)
    : Replication(shards, seed),
      config_(shards.config().replication),
      route_(seed, Purpose::route),
      repair_(shards, seed),
      handoff_(shards, seed),
      anti_entropy_(shards, seed),
      choice_(config_.replica_choice, cluster_, route_) {
  views_.keeps_latencies = ReplicaChoice::needs_observed_latencies(config_.replica_choice);
}

bool Leaderless::choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const {
  const ReplicaSet& replicas = route.replicas;
  if (config_.has_regional_level()) [[unlikely]]
    return choose_in_client_region(attempt, replicas, coordinator);
  if (has_regions_ && choice_.choose_coordinator(attempt, untried_local_replicas(attempt, replicas),
                                                 coordinator)) [[unlikely]]
    return true;
  const ZoneId client = attempt.request.zone;
  const std::size_t up = count_believed_up(client, replicas);
  if (up == 0) {
    return handoff_.uses_sloppy_quorum() &&
           handoff_.find_fallback(client, route.key, replicas, 0, coordinator);
  }
  if (choice_.compares_replica_scores() || attempt.has_node_restrictions())
    return choice_.choose_coordinator(attempt, replicas, coordinator);
  const RandomBits bits =
      route_.bits(random_draw_key_for(attempt.random_draw_key(), DrawFor::choice));
  std::size_t skip = uniform_int_below(bits.a, up);
  if (up == replicas.size()) [[likely]] {
    coordinator = replicas[skip];
    return true;
  }
  for (const NodeId node : replicas) {
    if (!cluster_.is_believed_up(client, node)) continue;
    if (skip-- == 0) {
      coordinator = node;
      return true;
    }
  }
  return false;
}

Task<Reply> Leaderless::get(CoordinatedRequest coordinated, Route route, Bytes size) {
  const std::size_t need = restrict_to_read_level(coordinated.coordinator, route.replicas);
  if (reachable_replica_count(coordinated.coordinator, route.key, route.replicas) < need) {
    co_return unavailable_reply(coordinated, route.replicas, need);
  }
  const Versions::Index record = shards_.versions().find(route.key);
  const auto expected =
      observer_.min_versions_for_fresh_read(coordinated.request(), record, simulation_.now());

  Join<Reply> quorum{simulation_, need};
  const ReadRepair::Handle repair =
      send_reads(request_to_replica(coordinated, size, record), route, need, quorum);
  const Joined how = co_await quorum.first();
  if (how != Joined::reached) co_return quorum_failure_reply(how);
  const Time answered = simulation_.now();
  if (repair.differs()) [[unlikely]] {
    if (const bool repaired = co_await repair_.repair_stale_replicas(&repair); !repaired)
      co_return quorum_failure_reply(Joined::abandoned);
  }
  shards_.work_counters().read += size;
  co_return build_read_reply(coordinated.request(), route.key, expected, quorum, answered);
}

// Kept out of get() so that g++ does not store the reply in the coroutine frame.
Reply Leaderless::build_read_reply(const Request& request, const Key& key,
                                   const ConsistencyObserver::Expected& expected,
                                   const Join<Reply>& quorum, Time answered_at) {
  Reply reply = merge_quorum_replies(quorum);
  reply.parts.straggler += simulation_.now() - answered_at;
  reply.stale = observer_.record_read_staleness(request, key, expected, Version{reply.version},
                                                simulation_.now());
  return reply;
}

std::size_t Leaderless::reachable_replica_count(NodeId coordinator, const Key& key,
                                                const ReplicaSet& replicas) const {
  const std::size_t up = count_believed_up(coordinator, replicas);
  if (up == replicas.size() || !handoff_.uses_sloppy_quorum()) [[likely]]
    return up;
  return handoff_.sloppy_replicas(coordinator, key, replicas).size();
}

ReadRepair::Handle Leaderless::send_reads(const ReplicaRequest& request, const Route& route,
                                          std::size_t required_replies, Join<Reply>& quorum) {
  if (handoff_.uses_sloppy_quorum()) [[unlikely]] {
    return send_reads_to(request, route.key,
                         handoff_.sloppy_replicas(request.from, route.key, route.replicas),
                         required_replies, quorum);
  }
  return send_reads_to(request, route.key, route.replicas, required_replies, quorum);
}

ReadRepair::Handle Leaderless::send_reads_to(ReplicaRequest request, const Key& key,
                                             const ReplicaSet& replicas,
                                             std::size_t required_replies, Join<Reply>& quorum) {
  ReadRepair::Handle repair = repair_.track_read(request, key);
  request.context = with_hedge_cancellation(request.context);
  // Read from all replicas or only from a quorum. The coordinator comes first if it is a replica;
  // the others follow from a random offset.
  const std::size_t n = replicas.size();
  std::size_t left = config_.read_from == ReadFrom::all ? n : required_replies;
  if (choice_.compares_replica_scores() && left < n) {
    for (const std::uint16_t replica :
         choice_.choose_read_replicas(request.from, request.draws, replicas, left, views_)) {
      request.draws.replica = replica;
      request.to = replicas[replica];
      // A multi-key batch is slow on any node, so exclude it from the response times that guide
      // replica selection.
      if (messages_.is_batching()) [[unlikely]] {
        read_replica_batched(request, key, quorum.branch(), repair.new_reference());
      } else {
        read_replica(request, key, quorum.branch(), repair.new_reference(), true);
      }
    }
    return repair;
  }
  const std::size_t start =
      uniform_int_below(route_.bits(random_draw_key_for(request.draws, DrawFor::choice)).b, n);
  for (std::size_t pass = 0; pass < 2; ++pass) {
    for (std::size_t i = 0; i < n && left > 0; ++i) {
      const std::size_t replica = start + i < n ? start + i : start + i - n;
      request.to = replicas[replica];
      if ((pass == 0) != (request.to == request.from) ||
          !cluster_.is_believed_up(request.from, request.to))
        continue;
      --left;
      request.draws.replica = static_cast<std::uint16_t>(replica);
      if (messages_.is_batching()) [[unlikely]] {
        read_replica_batched(request, key, quorum.branch(), repair.new_reference());
      } else {
        read_replica(request, key, quorum.branch(), repair.new_reference(), false);
      }
    }
  }
  return repair;
}

void Leaderless::send_read(ReplicaRequest request, const Key& key, const ReplicaSet& replicas,
                           std::uint16_t replica, Join<Reply>& quorum, ReadRepair::Handle& repair) {
  request.draws.replica = replica;
  request.to = replicas[replica];
  request.context = with_hedge_cancellation(request.context);
  if (messages_.is_batching()) {
    read_replica_batched(request, key, quorum.branch(), repair.new_reference());
  } else {
    read_replica(request, key, quorum.branch(), repair.new_reference(),
                 choice_.compares_replica_scores());
  }
}

Process Leaderless::read_replica(ReplicaRequest request, Key key, Join<Reply>::Branch quorum,
                                 ReadRepair::Handle repair, bool is_watched) {
  // A coordinator always prefers its own replica, so it needs no statistics of itself.
  if (is_watched && request.to != request.from)
    views_.record_request(request.from.index(), request.to);
  std::uint64_t back{};
  const Time sent = simulation_.now();
  Network::Message hop = send_request(request, kHeader, back);
  if (const bool arrived = co_await hop; !arrived) {
    if (is_watched) abandon_watched_read(request, std::move(quorum));
    co_return;
  }
  cluster_.count_request(request.to, request.context.origin);
  Node::Job job = cluster_[request.to].serve(draw_read_time(request), &request.context);
  pin_to_owning_core(job, request.to, key);
  add_read_io(job, request, key);
  if (request.to == request.from) job.prefetch_on_completion(quorum.waiter());
  co_await job;
  if (job.sends_no_reply() || node_left_cluster_during_disk_read(request.to)) {
    if (is_watched) abandon_watched_read(request, std::move(quorum));
    co_return;
  }
  shards_.versions().prefetch(key, request.record);
  if (job.served()) shards_.work_counters().fetched += request.size;
  hop = network_.send(request.to, request.from, job.served() ? kHeader + request.size : kHeader,
                      back, &request.context);
  hop.prefetch_on_arrival(quorum.waiter());
  const Version version = version_on_node(key, request.record, request.to);
  if (const bool arrived = co_await hop; !arrived) {
    if (is_watched) abandon_watched_read(request, std::move(quorum));
    co_return;
  }
  if (job.served()) repair.record_returned_version(request.to, version);
  if (is_watched) record_watched_reply(request, job, sent);
  answer_coordinator(reply_of(job, version), sent, quorum);
}

Process Leaderless::read_replica_batched(ReplicaRequest request, Key key,
                                         Join<Reply>::Branch quorum, ReadRepair::Handle repair) {
  const Time sent = simulation_.now();
  SharedMessages::Slot slot = messages_.reserve_batch_slot(request, key, costs_.get);
  if (const bool there = co_await slot.await_job(); !there) co_return;
  if (node_left_cluster_during_disk_read(request.to)) co_return;
  const bool served = slot.reply().is_success();
  if (served) shards_.work_counters().fetched += request.size;
  const Version version = version_on_node(key, request.record, request.to);
  if (const bool heard = co_await slot.await_reply(served ? request.size : Bytes{0}); !heard)
    co_return;
  if (served) repair.record_returned_version(request.to, version);
  Reply reply = slot.reply();
  reply.version = version.value;
  answer_coordinator(reply, sent, quorum);
}

void Leaderless::record_watched_reply(const ReplicaRequest& request, const Node::Job& job,
                                      Time sent_at) {
  if (request.to == request.from) return;
  if (!job.served()) return views_.record_abandoned_request(request.from.index(), request.to);
  views_.record_reply(request.from.index(), request.to, simulation_.now() - sent_at,
                      job.service_time(), job.queue_length_at_end());
}

Process Leaderless::abandon_watched_read(ReplicaRequest request,
                                         [[maybe_unused]] Join<Reply>::Branch quorum) {
  const Time deadline = request.context.deadline;
  if (deadline > simulation_.now() && deadline != kNever) co_await simulation_.until(deadline);
  if (request.to != request.from) views_.record_abandoned_request(request.from.index(), request.to);
}

Task<Reply> Leaderless::put(CoordinatedRequest coordinated, Route route, Bytes size) {
  if (needs_row_lock(coordinated)) [[unlikely]]
    return write_quorum_under_row_lock(coordinated, route, size);
  return write_at_level(coordinated, route, size);
}

// Without a leader, one lock per record stands for the whole cluster, and taking it sends no
// message.
Task<Reply> Leaderless::write_quorum_under_row_lock(CoordinatedRequest coordinated, Route route,
                                                    Bytes size) {
  RowLock lock;
  RowLocks::Request request =
      row_lock_request(coordinated, route.key, kNoNode, coordinated.coordinator);
  // A delay before the write would miss the batch, so a batched write holds its lock afterwards.
  const Duration hold_after =
      messages_.is_batching() ? std::exchange(request.extra_hold, 0ns) : 0ns;
  const Failure failure = co_await row_locks_->acquire(lock, request);
  if (failure != Failure::none) co_return Reply{.failure = failure};
  shards_.refresh_replicas(route);
  Reply reply = co_await write_at_level(coordinated, route, size);
  if (hold_after > 0ns) co_await simulation_.delay(hold_after);
  reply.parts.lock = lock.acquisition_delay() + hold_after;
  co_return reply;
}

Task<Reply> Leaderless::write_quorum(CoordinatedRequest coordinated, Route route, Bytes size) {
  const std::size_t n = route.replicas.size();
  const std::size_t need = std::min<std::size_t>(config_.write_quorum, n);
  if (reachable_replica_count(coordinated.coordinator, route.key, route.replicas) < need) {
    co_return unavailable_reply(coordinated, route.replicas, need);
  }
  const Version version{++last_version_};
  const Versions::Index record = shards_.versions().find_or_add(route.key);
  Join<Reply> quorum{simulation_, need};
  send_writes(request_to_replica(coordinated, size, record), route, version, quorum);
  const Joined how = co_await quorum.first();
  if (how != Joined::reached) co_return quorum_failure_reply(how);
  observer_.record_acknowledged_write(record, version, simulation_.now());
  shards_.work_counters().written += size;
  co_return merge_quorum_replies(quorum);
}

void Leaderless::send_writes(ReplicaRequest request, const Route& route, Version version,
                             Join<Reply>& quorum) {
  std::size_t down = 0;
  for (std::size_t i = 0; i < route.replicas.size(); ++i) {
    request.draws.replica = static_cast<std::uint16_t>(i);
    request.to = route.replicas[i];
    if (cluster_.is_believed_up(request.from, request.to)) {
      if (messages_.is_batching()) [[unlikely]] {
        write_replica_batched(request, version, shards_.membership_epoch_number(), quorum.branch());
      } else {
        write_replica(request, version, shards_.membership_epoch_number(), quorum.branch());
      }
    } else if (handoff_.is_enabled() && handoff_.should_store_hint(request.to)) {
      send_hint(request, route, down++, version, handoff_.uses_sloppy_quorum() ? &quorum : nullptr);
    }
  }
}

Process Leaderless::write_replica(ReplicaRequest request, Version version, std::uint32_t epoch,
                                  Join<Reply>::Branch quorum) {
  std::uint64_t back{};
  const Time sent = simulation_.now();
  Network::Message hop = send_request(request, kHeader + request.size, back);
  if (const bool arrived = co_await hop; !arrived)
    co_return schedule_hint_for_missed_write(request, version, sent);
  cluster_.count_request(request.to, request.context.origin);
  Node::Job job =
      cluster_[request.to].serve_ignoring_queue_limit(draw_write_time(request), &request.context);
  pin_to_owning_core(job, request.to, request.record);
  add_write_io(job, request);
  co_await job;
  if (job.sends_no_reply()) co_return schedule_hint_for_missed_write(request, version, sent);
  const bool applied = job.served() && apply_if_owner(request, version, epoch);
  if (NodeId new_owner; applied && find_new_owner(request.record, request.to, new_owner)) {
    if (const bool ok = co_await forward_write(request, new_owner, version); !ok)
      co_return schedule_hint_for_missed_write(request, version, sent);
  }
  hop = network_.send(request.to, request.from, kHeader, back, &request.context);
  hop.prefetch_on_arrival(quorum.waiter());
  if (const bool arrived = co_await hop; !arrived)
    co_return schedule_hint_for_missed_write(request, version, sent);
  if (applied) {
    answer_coordinator(reply_of(job, version), sent, quorum);
  } else {
    quorum.refuse();
    if (!job.served()) schedule_hint_for_missed_write(request, version, sent);
  }
}

Process Leaderless::write_replica_batched(ReplicaRequest request, Version version,
                                          std::uint32_t epoch, Join<Reply>::Branch quorum) {
  const Time sent = simulation_.now();
  SharedMessages::Slot slot = messages_.reserve_batch_slot(
      request, shards_.versions().key(request.record), costs_.put, true);
  if (const bool there = co_await slot.await_job(); !there)
    co_return schedule_hint_for_missed_write(request, version, sent);
  Reply reply = slot.reply();
  reply.version = version.value;
  const bool applied = reply.is_success() && apply_if_owner(request, version, epoch);
  bool heard = false;
  if (NodeId new_owner; applied && find_new_owner(request.record, request.to, new_owner)) {
    heard = co_await forward_write(request, new_owner, version);
    // The batched reply has already been sent, so acknowledge this write in its own message.
    if (heard) {
      heard = co_await network_.send(request.to, request.from, kHeader,
                                     network_random_bits(request).b, &request.context);
    }
  } else {
    heard = co_await slot.await_reply(Bytes{0});
  }
  if (!heard) co_return schedule_hint_for_missed_write(request, version, sent);
  if (applied) {
    answer_coordinator(reply, sent, quorum);
  } else {
    quorum.refuse();
    if (!reply.is_success()) schedule_hint_for_missed_write(request, version, sent);
  }
}

bool Leaderless::apply_if_owner(const ReplicaRequest& request, Version version,
                                std::uint32_t epoch) {
  const Versions::Index record = request.record;
  if (epoch != shards_.membership_epoch_number() &&
      !shards_.route(shards_.versions().key(record)).replicas.contains(request.to)) {
    return false;
  }
  shards_.versions().apply(record, request.to, version);
  shards_.work_counters().stored += request.size;
  return true;
}

void Leaderless::schedule_hint_for_missed_write(const ReplicaRequest& request, Version version,
                                                Time sent_at) {
  if (handoff_.is_enabled()) store_hint_after_timeout(request, version, sent_at);
}

Process Leaderless::store_hint_after_timeout(ReplicaRequest request, Version version,
                                             Time sent_at) {
  const std::uint32_t incarnation = cluster_[request.from].incarnation();
  co_await simulation_.until(std::max(simulation_.now(), sent_at + HintedHandoff::kWriteTimeout));
  if (!cluster_[request.from].is_up() || cluster_[request.from].incarnation() != incarnation)
    co_return;
  const NodeId target = request.to;
  const Key key = shards_.versions().key(request.record);
  const ReplicaSet replicas = shards_.route(key).replicas;
  if (!replicas.contains(target) || !handoff_.should_store_hint(target)) co_return;
  if (!handoff_.find_holder(request.from, key, replicas, 0, request.to)) co_return;
  request.context = {.origin = request.context.origin};  // the client's deadline has passed
  handoff_.write_to_fallback(request, target, version, {});
}

void Leaderless::send_hint(ReplicaRequest request, const Route& route,
                           std::size_t down_replica_index, Version version,
                           Join<Reply>* sloppy_quorum) {
  const NodeId target = request.to;
  if (!handoff_.find_holder(request.from, route.key, route.replicas, down_replica_index,
                            request.to))
    return;
  handoff_.write_to_fallback(
      request, target, version,
      sloppy_quorum != nullptr ? sloppy_quorum->branch() : Join<Reply>::Branch{});
}

Version Leaderless::version_on_node(const Key& key, Versions::Index record, NodeId node) const {
  const Versions& versions = shards_.versions();
  if (record == Versions::kAbsent)
    record = versions.find(key);  // the key may have been written meanwhile
  if (record == Versions::kAbsent) return {};
  const Version own = versions.version_on_node(record, node);
  return handoff_.uses_sloppy_quorum() ? std::max(own, handoff_.newest_hinted_version(record, node))
                                       : own;
}

void Leaderless::report(SystemReport& report) const {
  report.repair.reads_that_differed += repair_.mismatched_read_count();
  report.repair.read_repairs += repair_.repair_count();
  handoff_.report(report.repair);
  anti_entropy_.report(report.repair);
  if (handoff_.is_enabled() || config_.repair.has_anti_entropy || config_.max_replicas() == 1 ||
      last_version_ == 0)
    return;
  CatchUpTime catch_up;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i)
    catch_up.add_unfinished(cluster_, NodeId{i}, kStart);
  catch_up.report(report.repair);
}

}  // namespace shardsim
