#include "models/store/replication/leader_based.h"

#include <algorithm>
#include <cmath>

#include "models/store/replication/sync_backup_wait.h"

namespace shardsim {

namespace {
// Max redirects, elections and retries before serve_at_leader() fails a request.
constexpr std::uint16_t kMaxLeaderTries = 16;
}  // namespace

LeaderBased::LeaderBased(Shards& shards, std::uint64_t seed)
    : Replication(shards, seed),
      config_(shards.config().replication),
      route_(seed, Purpose::route),
      transfer_random_(seed, Purpose::catch_up),
      leadership_(shards, seed,
                  [this](std::uint32_t group) { resume_replication_after_election(group); }) {
  cluster_.counters().add(redirects_);
  cluster_.counters().add_skipped_state(
      {.begin_sample = [] {},
       .end_sample = [this] { skipped_requests_ = 0; },
       .extrapolate = [this](double, double requests) { find_leaders_in_skipped_time(requests); }});
}

Located LeaderBased::locate_replica_group(const Route& route) const {
  // During a migration, a route lists the record's current holders, but its group still follows the
  // old placement.
  if (route.epoch == shards_.membership_epoch_number() && !shards_.rebalancer().is_migrating())
      [[likely]]
    return {route.partition, route.replicas};
  return shards_.placement().locate(route.key);
}

ReplicaGroup& LeaderBased::current_replica_group_of(GroupRef& ref, const Key& key) {
  leadership_.refresh_replica_groups_for_epoch();
  if (ref.generation != leadership_.placement_epoch_count())
    ref = replica_group_ref_at(shards_.placement().locate(key));
  return leadership_[ref.group];
}

NodeId LeaderBased::row_lock_node(const Key& key) {
  leadership_.refresh_replica_groups_for_epoch();
  NodeId leader{kNoNode};
  leadership_.find_leader(shards_.placement().locate(key), leader);
  return leader;  // during an election, the last leader
}

bool LeaderBased::covers_all_partitions() {
  if (simulation_.now() < coverage_.valid_until) return coverage_.is_full;
  leadership_.refresh_replica_groups_for_epoch();
  coverage_.valid_until = simulation_.now() + config_.leader.heartbeat;
  bool has_all_leaders = true;
  for (const Located& group : leadership_.group_locations()) {
    NodeId leader;
    if (leadership_.find_leader(group, leader) || cluster_[leader].is_up() ||
        simulation_.now() <
            cluster_.failure_detector().time_when_marked_down(leader, cluster_.down_since(leader)))
      continue;
    const std::uint32_t index = leadership_.find_or_add_replica_group(group);
    has_all_leaders = has_all_leaders && leadership_.can_hand_over(leadership_[index]);
    leadership_.begin_election(index);
  }
  coverage_.is_full =
      has_all_leaders || (!config_.leader.full_coverage &&
                          leadership_.has_majority_of_primaries(Leadership::Liveness::believed));
  return coverage_.is_full;
}

// Request handling.

std::uint16_t LeaderBased::random_draw_index(std::uint16_t try_number, const ReplicaSet& members,
                                             NodeId node) {
  const auto index = std::ranges::find(members, node) - members.begin();
  // The stride is independent of kMaxReplicas, so that raising the limit changes no result.
  constexpr std::size_t kMinStride = 8;
  const std::size_t stride = std::max(kMinStride, members.size());
  return static_cast<std::uint16_t>(try_number * stride + static_cast<std::size_t>(index));
}

bool LeaderBased::choose(const Attempt& attempt, const Route& route, NodeId& coordinator) const {
  const Located where = locate_replica_group(route);
  const std::uint32_t group = leadership_.find_replica_group(where);
  const std::size_t first =
      attempt.number + (attempt.context.second ? std::size_t{1} : std::size_t{0}) +
      (group == Leadership::kNone ? std::size_t{0} : std::size_t{leadership_[group].known});
  const std::size_t n = where.replicas.size();
  bool only_failed = false;
  for (std::size_t i = 0; i < n; ++i) {
    coordinator = where.replicas[(first + i) % n];
    if (!cluster_.is_believed_up(attempt.request.zone, coordinator)) continue;
    if (coordinator != attempt.failed) return true;
    only_failed = true;
  }
  if (only_failed) coordinator = attempt.failed;
  return only_failed;
}

bool LeaderBased::choose_reader(const Attempt& attempt, const Route& route,
                                NodeId& coordinator) const {
  if (config_.leader.reads != LeaderReads::follower) return choose(attempt, route, coordinator);
  ReplicaSet members = locate_replica_group(route).replicas;
  if (has_regions_) [[unlikely]] {
    if (const ReplicaSet local = untried_local_replicas(attempt, members); !local.empty())
      members = local;
  }
  ReplicaSet up;
  bool only_failed = false;
  for (const NodeId node : members) {
    if (!cluster_.is_believed_up(attempt.request.zone, node)) continue;
    if (node == attempt.failed) {
      only_failed = true;
    } else {
      up.push_back(node);
    }
  }
  if (up.empty()) {
    coordinator = attempt.failed;
    return only_failed;
  }
  const RandomBits bits =
      route_.bits(random_draw_key_for(attempt.random_draw_key(), DrawFor::choice));
  coordinator = up[uniform_int_below(bits.a, up.size())];
  return true;
}

Task<Reply> LeaderBased::get(CoordinatedRequest coordinated, Route route, Bytes size) {
  if (messages_.is_batching() && config_.leader.reads != LeaderReads::read_index) [[unlikely]]
    return serve_batched(coordinated, route, size, false);
  if (config_.leader.reads != LeaderReads::follower) {
    return serve_at_leader(coordinated, route, size, false, 0);
  }
  if (is_router(coordinated.coordinator)) return send_read_to_follower(coordinated, route, size);
  return read_at_follower(coordinated, route, size);
}

Task<Reply> LeaderBased::put(CoordinatedRequest coordinated, Route route, Bytes size) {
  if (messages_.is_batching()) [[unlikely]]
    return serve_batched(coordinated, route, size, true);
  return serve_at_leader(coordinated, route, size, true, 0);
}

Task<Reply> LeaderBased::serve_at_leader(CoordinatedRequest coordinated, Route route, Bytes size,
                                         bool is_write, std::uint16_t try_number) {
  const Expected expected = is_write ? Expected{} : expected_read_versions(coordinated, route.key);
  Reply reply{.failure = Failure::unavailable};
  NodeId here = coordinated.coordinator;
  for (; try_number < kMaxLeaderTries; ++try_number) {
    leadership_.refresh_replica_groups_for_epoch();
    Time since = simulation_.now();
    Located where = locate_replica_group(route);
    NodeId leader;
    if (!leadership_.find_leader(where, leader)) {
      const std::uint32_t group = leadership_.find_or_add_replica_group(where);
      const std::uint32_t incarnation = cluster_[here].incarnation();
      cluster_[leader].announce_wait(coordinated.context().waits, WaitCause::election, since);
      const bool has_leader = co_await leadership_.await_election(group);
      cluster_[leader].record_wait(coordinated.context().waits, WaitCause::election, since,
                                   simulation_.now());
      if (!has_leader) {
        cluster_.waits().record_unavailable_replicas(coordinated.context().waits, here,
                                                     where.replicas);
        break;
      }
      if (cluster_[here].incarnation() != incarnation)
        co_return quorum_failure_reply(Joined::abandoned);
      reply.parts.queue += simulation_.now() - since;
      continue;
    }
    if (!has_quorum(here, where.replicas, is_write)) {
      cluster_.waits().record_unavailable_replicas(coordinated.context().waits, here,
                                                   where.replicas);
      break;
    }
    ReplicaRequest request = request_to_replica(coordinated, size);
    request.draws.replica = random_draw_index(try_number, where.replicas, leader);
    request.from = here;
    request.to = leader;
    if (leader != here) {
      if (!is_router(here)) ++redirects_;
      const RandomBits bits = network_random_bits(request, DrawFor::forward);
      Network::Message hop = network_.send(here, leader, is_write ? kHeader + size : kHeader,
                                           bits.a, &coordinated.context());
      if (const bool arrived = co_await hop; !arrived)
        co_return quorum_failure_reply(Joined::abandoned);
      reply.parts.network += simulation_.now() - since;
      here = leader;
      continue;
    }
    if (!is_write && config_.leader.reads == LeaderReads::read_index) {
      const Time confirmed =
          leadership_.leadership_confirmation_time(leadership_.find_or_add_replica_group(where));
      if (confirmed == kNever) break;
      const std::uint32_t incarnation = cluster_[here].incarnation();
      co_await simulation_.until(confirmed);
      if (cluster_[here].incarnation() != incarnation)
        co_return quorum_failure_reply(Joined::abandoned);
      reply.parts.straggler += simulation_.now() - since;
    }
    RowLock lock;
    if (is_write && needs_row_lock(coordinated)) [[unlikely]] {
      RowLocks::Acquisition acquisition =
          row_locks_->acquire(lock, row_lock_request(coordinated, route.key, here, here));
      const Failure failure = co_await acquisition;
      if (failure == Failure::timeout) co_return quorum_failure_reply(Joined::abandoned);
      if (failure != Failure::none) {
        reply.failure = failure;
        break;
      }
      reply.parts.lock += lock.acquisition_delay();
    }
    cluster_.count_request(here, coordinated.context().origin);
    const bool merges = !is_write && config_.leader.merges_reads;
    if (MergedReads::Read* same = merges ? merged_reads_.find(route.key, here) : nullptr) {
      since = simulation_.now();
      const std::uint32_t incarnation = cluster_[here].incarnation();
      co_await same->waiters.wait();
      if (cluster_[here].incarnation() != incarnation || !cluster_[here].is_up())
        co_return quorum_failure_reply(Joined::abandoned);
      cluster_[here].record_wait(coordinated.context().waits, WaitCause::cpu, since,
                                 simulation_.now());
      reply.parts.queue += simulation_.now() - since;
      leadership_.refresh_replica_groups_for_epoch();
      where = locate_replica_group(route);
      if (!same->is_served || !leadership_.find_leader(where, leader) || leader != here) continue;
      reply.version = readable_version(where, route.key, here, simulation_.now()).value;
      reply.failure = Failure::none;
      break;
    }
    MergedReads::Read shared;
    if (merges) merged_reads_.begin(route.key, here, shared);
    Node::Job job = cluster_[here].serve(
        is_write ? draw_write_time(request) : draw_read_time(request), &coordinated.context());
    pin_to_owning_core(job, here, route.key);
    if (!is_write) add_read_io(job, request, route.key);
    co_await job;
    if (merges) merged_reads_.end(route.key, shared, job.served());
    if (job.sends_no_reply()) co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.queue += job.queue_time();
    if (!job.served()) {
      reply.failure = Failure::rejected;
      break;
    }
    reply.parts.service += job.service_time();
    if (!is_write) {
      shards_.work_counters().led += job.service_time();
      ++shards_.work_counters().led_reads;
    }
    leadership_.refresh_replica_groups_for_epoch();
    where = locate_replica_group(route);
    if (!leadership_.find_leader(where, leader) || leader != here) continue;
    if (!is_write) {
      shards_.work_counters().fetched += size;
      reply.version = readable_version(where, route.key, here, simulation_.now()).value;
      reply.failure = Failure::none;
      break;
    }
    since = simulation_.now();
    const std::uint32_t incarnation = cluster_[here].incarnation();
    CommitWait wait;
    reply.version = append_and_replicate(request, route.key, try_number, where, wait).value;
    SyncBackupWait backups{cluster_, config_, leadership_, where};
    const bool committed = co_await wait;
    backups.end(cluster_, where, coordinated.context().waits, since);
    if (cluster_[here].incarnation() != incarnation)
      co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.straggler += simulation_.now() - since;
    // A leader or placement change dropped the log entry, so retry the write.
    if (!committed) continue;
    reply.failure = Failure::none;
    record_acknowledged_write_and_bytes(route.key, size, Version{reply.version});
    break;
  }
  if (here != coordinated.coordinator) {
    const Time since = simulation_.now();
    const bool value = !is_write && reply.failure == Failure::none;
    const RandomBits bits =
        network_random_bits(request_to_replica(coordinated, size), DrawFor::back);
    Network::Message hop =
        network_.send(here, coordinated.coordinator, value ? kHeader + size : kHeader, bits.a,
                      &coordinated.context());
    if (const bool arrived = co_await hop; !arrived)
      co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.network += simulation_.now() - since;
    leadership_.update_cached_leader(locate_replica_group(route), here);
  }
  if (reply.failure == Failure::none && !is_write)
    record_read_bytes_and_staleness(coordinated, route.key, size, expected, reply);
  co_return reply;
}

Task<Reply> LeaderBased::serve_batched(CoordinatedRequest coordinated, Route route, Bytes size,
                                       bool is_write) {
  leadership_.refresh_replica_groups_for_epoch();
  const NodeId from = coordinated.coordinator;
  Located where = locate_replica_group(route);
  const bool follows = !is_write && config_.leader.reads == LeaderReads::follower &&
                       is_within_max_staleness(where, from);
  NodeId to = from;
  bool can_batch =
      follows || (leadership_.find_leader(where, to) && has_quorum(from, where.replicas, is_write));
  RowLock lock;
  Duration hold_after_commit{};
  // A write that must wait for its row lock would miss the batch, so it travels alone.
  if (can_batch && is_write && needs_row_lock(coordinated)) [[unlikely]] {
    const RowLocks::Request wanted = row_lock_request(coordinated, route.key, to, to);
    can_batch = row_locks_->try_acquire(lock, wanted);
    hold_after_commit = wanted.extra_hold;
  }
  if (!can_batch) {
    Reply alone = co_await serve_at_leader(coordinated, route, size, is_write, 0);
    co_return alone;
  }
  const Expected expected = is_write ? Expected{} : expected_read_versions(coordinated, route.key);
  ReplicaRequest request = request_to_replica(coordinated, size);
  request.draws.replica = random_draw_index(0, where.replicas, to);
  request.to = to;
  const Time sent = simulation_.now();
  SharedMessages::Slot slot =
      messages_.reserve_batch_slot(request, route.key, is_write ? costs_.put : costs_.get);
  if (const bool there = co_await slot.await_job(); !there)
    co_return quorum_failure_reply(Joined::abandoned);
  Reply reply = slot.reply();
  leadership_.refresh_replica_groups_for_epoch();
  where = locate_replica_group(route);
  NodeId leader{kNoNode};
  const bool serves =
      reply.is_success() && (follows ? is_within_max_staleness(where, to)
                                     : leadership_.find_leader(where, leader) && leader == to);
  if (serves && is_write) {
    const std::uint32_t incarnation = cluster_[to].incarnation();
    reply.parts.network = simulation_.now() - sent - reply.parts.queue - reply.parts.service;
    const Time since = simulation_.now();
    request.from = to;
    CommitWait wait;
    reply.version = append_and_replicate(request, route.key, 0, where, wait).value;
    SyncBackupWait backups{cluster_, config_, leadership_, where};
    const bool committed = co_await wait;
    backups.end(cluster_, where, coordinated.context().waits, since);
    reply.parts.straggler += simulation_.now() - since;
    if (committed && hold_after_commit > 0ns) {
      co_await simulation_.delay(hold_after_commit);
      reply.parts.lock += hold_after_commit;
    }
    lock.release();
    if (cluster_[to].incarnation() != incarnation)
      co_return quorum_failure_reply(Joined::abandoned);
    if (committed) record_acknowledged_write_and_bytes(route.key, size, Version{reply.version});
    const Time answered = simulation_.now();
    const std::uint64_t bits =
        network_random_bits(request_to_replica(coordinated, size), DrawFor::back).a;
    // Each write is acknowledged at its own commit, so these replies are not batched.
    const bool heard = co_await network_.send(to, from, kHeader, bits, &coordinated.context());
    if (!heard) co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.network += simulation_.now() - answered;
    if (committed) co_return reply;
  } else {
    if (serves) {
      if (!follows) {
        shards_.work_counters().led += reply.parts.service / slot.records();
        ++shards_.work_counters().led_reads;
      }
      shards_.work_counters().fetched += size;
      reply.version = readable_version(where, route.key, to,
                                       follows ? last_leader_contact(where, to) : simulation_.now())
                          .value;
    }
    lock.release();
    const bool back = co_await slot.await_reply(serves ? size : Bytes{0});
    if (!back) co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.network = simulation_.now() - sent - reply.parts.queue - reply.parts.service;
    if (serves) record_read_bytes_and_staleness(coordinated, route.key, size, expected, reply);
    if (serves || !reply.is_success()) co_return reply;
  }
  const Reply again = co_await serve_at_leader(coordinated, route, size, is_write, 1);
  co_return again.plus_latency_of(reply);
}

bool LeaderBased::has_quorum(NodeId node_id, const ReplicaSet& members, bool is_write) const {
  if (!config_.commits_on_majority()) return true;
  const std::size_t there = is_write ? count_believed_up(node_id, members)
                                     : leadership_.count_members_within_leader_lease(members);
  return there >= Leadership::majority_size(members.size());
}

LeaderBased::Expected LeaderBased::expected_read_versions(const CoordinatedRequest& coordinated,
                                                          const Key& key) const {
  return observer_.min_versions_for_fresh_read(coordinated.request(), shards_.versions().find(key),
                                               simulation_.now());
}

void LeaderBased::record_read_bytes_and_staleness(const CoordinatedRequest& coordinated,
                                                  const Key& key, Bytes size,
                                                  const Expected& expected_versions, Reply& reply) {
  shards_.work_counters().read += size;
  reply.stale = observer_.record_read_staleness(coordinated.request(), key, expected_versions,
                                                Version{reply.version}, simulation_.now());
}

void LeaderBased::record_acknowledged_write_and_bytes(const Key& key, Bytes size,
                                                      Version written_version) {
  const Versions::Index record = shards_.versions().find(key);
  observer_.record_acknowledged_write(record, written_version, simulation_.now());
  shards_.work_counters().written += size;
}

Version LeaderBased::readable_version(const Located& location, const Key& key, NodeId node,
                                      Time commits_known_until) const {
  const Versions::Index record = shards_.versions().find(key);
  if (record == Versions::kAbsent) return {};
  const Version held = shards_.versions().version_on_node(record, node);
  const std::uint32_t group = leadership_.find_replica_group(location);
  if (group == Leadership::kNone) return held;
  const ReplicaGroup& g = leadership_[group];
  // Followers may commit an entry before the leader has flushed it. The leader can still serve it
  // from memory.
  const bool knows_all = stores_ && g.members[g.leader] == node && leadership_.has_active_leader(g);
  return g.log.newest_readable_version(
      held, knows_all ? g.log.end() : g.log.stored_end_index(g.index_of(node)),
      commits_known_until);
}

// Follower reads.

Task<Reply> LeaderBased::send_read_to_follower(CoordinatedRequest coordinated, Route route,
                                               Bytes size) {
  const NodeId router = coordinated.coordinator;
  NodeId replica{kNoNode};
  if (!choose_reader(*coordinated.attempt, route, replica))
    co_return unavailable_reply(coordinated, route.replicas);
  const RandomBits bits =
      network_random_bits(request_to_replica(coordinated, size), DrawFor::router);
  const Time sent = simulation_.now();
  Network::Message hop = network_.send(router, replica, kHeader, bits.a, &coordinated.context());
  if (const bool arrived = co_await hop; !arrived)
    co_return quorum_failure_reply(Joined::abandoned);
  const std::uint32_t incarnation = cluster_[replica].incarnation();
  coordinated.coordinator = replica;
  Reply reply = co_await read_at_follower(coordinated, route, size);
  if (reply.sends_no_reply() || cluster_[replica].incarnation() != incarnation)
    co_return quorum_failure_reply(Joined::abandoned);
  hop = network_.send(replica, router, reply.is_success() ? kHeader + size : kHeader, bits.b,
                      &coordinated.context());
  if (const bool arrived = co_await hop; !arrived)
    co_return quorum_failure_reply(Joined::abandoned);
  reply.parts.network += simulation_.now() - sent - reply.parts.sum();
  co_return reply;
}

Task<Reply> LeaderBased::read_at_follower(CoordinatedRequest coordinated, Route route, Bytes size) {
  leadership_.refresh_replica_groups_for_epoch();
  const NodeId here = coordinated.coordinator;
  Reply reply;
  if (const Located group = locate_replica_group(route); is_within_max_staleness(group, here)) {
    const Expected expected = expected_read_versions(coordinated, route.key);
    cluster_.count_request(here, coordinated.context().origin);
    ReplicaRequest request = request_to_replica(coordinated, size);
    request.draws.replica = random_draw_index(0, group.replicas, here);
    Node::Job job = cluster_[here].serve(draw_read_time(request), &coordinated.context());
    pin_to_owning_core(job, here, route.key);
    if (stores_) [[unlikely]]
      add_storage_read(job, here, route.key.hash, size);
    co_await job;
    if (job.sends_no_reply()) co_return quorum_failure_reply(Joined::abandoned);
    reply.parts.queue = job.queue_time();
    if (!job.served()) {
      reply.failure = Failure::rejected;
      co_return reply;
    }
    reply.parts.service = job.service_time();
    leadership_.refresh_replica_groups_for_epoch();
    const Located where = locate_replica_group(route);
    if (is_within_max_staleness(where, here)) {
      shards_.work_counters().fetched += size;
      reply.version =
          readable_version(where, route.key, here, last_leader_contact(where, here)).value;
      record_read_bytes_and_staleness(coordinated, route.key, size, expected, reply);
      co_return reply;
    }
  }
  Reply forwarded = co_await serve_at_leader(coordinated, route, size, false, 1);
  forwarded.parts.queue += reply.parts.queue;
  forwarded.parts.service += reply.parts.service;
  co_return forwarded;
}

Time LeaderBased::last_leader_contact(const Located& location, NodeId node) const {
  const Time now = simulation_.now();
  NodeId leader;
  const bool in_office = leadership_.find_leader(location, leader);
  if (in_office && leader == node) return now;
  const std::uint32_t group = leadership_.find_replica_group(location);
  Time written{};
  if (group != Leadership::kNone) {
    const ReplicaGroup& g = leadership_[group];
    leader = g.members[g.leader];
    written = g.heard[g.index_of(node)];
  }
  // Heartbeats are not simulated as messages; compute when the last one would have arrived.
  const Duration latency =
      cluster_.topology().latency(cluster_[leader].setup().rack, cluster_[node].setup().rack);
  const std::int64_t beat = config_.leader.heartbeat.count();
  const std::int64_t phase = std::int64_t{location.partition.value} * 7919 % beat;
  Time last = now - latency;
  if (!in_office) last = std::min(last, cluster_.down_since(leader));
  if (cluster_.network().has_partition()) {
    last = std::min(last, cluster_.network().faults().blocked_since(
                              NetworkEndpoint{cluster_[leader]}, NetworkEndpoint{cluster_[node]}));
  }
  const std::int64_t since = std::max<std::int64_t>((last - kStart).count() - phase, 0);
  return std::max(written, kStart + Duration{since / beat * beat + (since > 0 ? phase : 0)});
}

bool LeaderBased::is_within_max_staleness(const Located& location, NodeId node) const {
  if (!location.replicas.contains(node)) return false;
  Time until = last_leader_contact(location, node);
  if (const std::uint32_t group = leadership_.find_replica_group(location);
      group != Leadership::kNone) {
    const ReplicaGroup& g = leadership_[group];
    until = g.log.replica_up_to_date_as_of(g.log.stored_end_index(g.index_of(node)), until);
  }
  return simulation_.now() - until <= config_.leader.max_staleness;
}

// Catch-up of lagging members.

void LeaderBased::disk_lost(NodeId node) {
  for (const std::uint32_t group : leadership_.handle_disk_loss(node))
    mark_replica_lagging(group, node);
}

void LeaderBased::resume_replication_after_election(std::uint32_t replica_group) {
  ReplicaGroup& g = leadership_[replica_group];
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    const bool current = g.log.stored_end_index(m) == g.log.end() &&
                         g.log.acknowledged_end_index(m) == g.log.end() &&
                         cluster_[g.members[m]].is_up();
    if (m != g.leader && !current) mark_replica_lagging(replica_group, g.members[m]);
  }
  has_moved_leaders_ = has_moved_leaders_ || g.leader != 0;
  if (g.leader != 0 && config_.leader.return_leaders_every && !restoring_leaders_)
    restore_preferred_leaders();
  commit_ready_entries({replica_group, leadership_.placement_epoch_count()});
}

// Metrics.

void LeaderBased::report(SystemReport& report) const {
  const ElectionCounters c = leadership_.counters();
  // The leader imbalance is NaN if no replication group has a leader, and std::fmax() ignores NaN.
  if (!report.leaders) report.leaders = LeaderReport{.max_over_mean = NAN};
  report.leaders->elections += c.elections;
  report.leaders->without_leader += c.without_leader;
  report.leaders->longest_without_leader =
      std::max(report.leaders->longest_without_leader, c.longest_without_leader);
  report.leaders->redirects += redirects_;
  report.leaders->dropped_writes += c.dropped_writes;
  report.leaders->max_over_mean =
      std::fmax(report.leaders->max_over_mean, leadership_.leader_imbalance());
  CatchUpTime catch_up = catch_up_time_;
  for (std::uint32_t i = 0; i < catching_up_since_.size(); ++i)
    catch_up.add_unfinished(cluster_, NodeId{i}, catching_up_since_[i]);
  catch_up.report(report.repair);
}

}  // namespace shardsim
