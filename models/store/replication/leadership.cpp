#include "models/store/replication/leadership.h"

#include <algorithm>
#include <limits>
#include <map>

#include "sim/cluster/run_history.h"

namespace shardsim {

Leadership::Leadership(Shards& shards, std::uint64_t seed,
                       std::function<void(std::uint32_t)> on_new_leader)
    : shards_(shards),
      cluster_(shards.cluster()),
      config_(shards.config().replication),
      random_(seed, Purpose::election),
      on_new_leader_(std::move(on_new_leader)),
      epoch_(shards.membership_epoch_number()) {
  cluster_.counters().call_when_warmup_ends([this] {
    counters_ = {};
    measured_from_ = cluster_.simulation().now();
  });
  cluster_.on_liveness_change([this](NodeId node) {
    if (!hopeless_groups_.empty() && !cluster_.condition(node).is_unresponsive())
      retry_elections_after_return(node);
  });
}

std::size_t Leadership::GroupHash::operator()(const GroupId& id) const {
  std::uint64_t h = id.partition.value;
  for (const NodeId node : id.members) {
    h = (h ^ node.value) * 0x9e3779b97f4a7c15u;
    h ^= h >> 29;
  }
  return h;
}

std::uint32_t Leadership::find_replica_group(const Located& partition_location) const {
  if (groups_.empty()) return kNone;
  const auto found = index_.find(group_id_of(partition_location));
  return found == index_.end() ? kNone : found->second;
}

std::uint32_t Leadership::find_or_add_replica_group(const Located& partition_location) {
  if (const std::uint32_t found = find_replica_group(partition_location); found != kNone)
    return found;
  add_replica_group(group_id_of(partition_location));
  return static_cast<std::uint32_t>(groups_.size() - 1);
}

ReplicaGroup& Leadership::add_replica_group(const GroupId& id) {
  index_.emplace(id, static_cast<std::uint32_t>(groups_.size()));
  ReplicaGroup& g = *groups_.emplace_back(std::make_unique<ReplicaGroup>());
  g.partition = id.partition;
  g.members = id.members;
  g.term = first_term_;
  g.life = incarnation_at_epoch_start(id.members[0]);
  return g;
}

void Leadership::update_cached_leader(const Located& partition_location, NodeId node) {
  const std::uint32_t group = find_replica_group(partition_location);
  if (group == kNone || !groups_[group]->members.contains(node)) return;
  groups_[group]->known = static_cast<std::uint8_t>(groups_[group]->index_of(node));
}

bool Leadership::find_leader(const Located& partition_location, NodeId& node) const {
  if (const std::uint32_t group = find_replica_group(partition_location); group != kNone) {
    const ReplicaGroup& g = *groups_[group];
    node = g.members[g.leader];
    return has_active_leader(g);
  }
  node = partition_location.replicas[0];
  return cluster_[node].is_up() &&
         cluster_[node].incarnation() == incarnation_at_epoch_start(node) &&
         !should_step_down(partition_location.replicas, 0, 0);
}

bool Leadership::are_connected(NodeId a, NodeId b) const {
  if (!cluster_[a].is_up() || !cluster_[b].is_up()) return false;
  if (a == b || !cluster_.network().has_partition()) return true;
  const NetworkFaults& faults = cluster_.network().faults();
  const NetworkEndpoint one{cluster_[a]};
  const NetworkEndpoint other{cluster_[b]};
  return !faults.is_blocked(one, other) && !faults.is_blocked(other, one);
}

Time Leadership::quorum_lost_at(const ReplicaSet& members, std::size_t leader) const {
  const NetworkFaults& faults = cluster_.network().faults();
  const NetworkEndpoint self{cluster_[members[leader]]};
  std::array<Time, kMaxReplicas> silent{};  // when each other member became unreachable, ascending
  std::size_t others = 0;
  for (std::size_t m = 0; m < members.size(); ++m) {
    if (m == leader) continue;
    const Node& node = cluster_[members[m]];
    const NetworkEndpoint end{node};
    Time since = std::min(faults.blocked_since(self, end), faults.blocked_since(end, self));
    if (!node.is_up()) since = std::min(since, cluster_.down_since(members[m]));
    std::size_t at = others++;
    for (; at > 0 && silent[at - 1] > since; --at) silent[at] = silent[at - 1];
    silent[at] = since;
  }
  const std::size_t may_miss = members.size() - majority_size(members.size());
  return others > may_miss ? silent[may_miss] : kNever;
}

std::size_t Leadership::count_members_within_leader_lease(const ReplicaSet& members) const {
  const Time now = cluster_.simulation().now();
  std::size_t n = 0;
  for (const NodeId node : members) {
    const bool recently = now < cluster_.down_since(node) + config_.leader.election_timeout_min;
    n += cluster_[node].is_up() || recently ? 1 : 0;
  }
  return n;
}

Time Leadership::leadership_confirmation_time(std::uint32_t replica_group) {
  ReplicaGroup& g = *groups_[replica_group];
  const Time now = cluster_.simulation().now();
  if (now < g.round_begins) return g.round_ends;
  const NodeId self = g.members[g.leader];
  std::array<Duration, kMaxReplicas> latencies{};
  latencies.fill(Duration::max());
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    const NodeId node = g.members[m];
    if (!are_connected(self, node)) continue;
    latencies[m] = node == self ? Duration{0}
                                : cluster_.topology().latency(cluster_[self].setup().rack,
                                                              cluster_[node].setup().rack);
  }
  std::ranges::sort(latencies);
  const Duration latency = latencies[majority_size(g.members.size()) - 1];
  if (latency == Duration::max()) return kNever;
  g.round_begins = std::max(now, g.round_ends);
  g.round_ends = g.round_begins + 2 * latency;
  return g.round_ends;
}

// Elections.

bool Leadership::begin_election(std::uint32_t replica_group) {
  ReplicaGroup& g = *groups_[replica_group];
  const auto is_worth_waiting = [&] {
    const Time resumes = time_when_leader_resumes(g);
    return resumes == kNever || resumes <= simulation().now();
  };
  if (g.electing) return is_worth_waiting();
  const Node& leader = cluster_[g.members[g.leader]];
  const bool cut_off = leader.is_up() && leader.incarnation() == g.life;
  const bool is_planned = g.lost_at == kNever && can_hand_over(g);
  if (g.lost_at == kNever) {
    g.lost_at = is_planned ? simulation().now()
                : cut_off  ? quorum_lost_at(g.members, g.leader)
                           : cluster_.down_since(g.members[g.leader]);
    if (RunHistory* history = simulation().history())
      history->activity_began(Activity::without_leader, ActivitySubject{&g}.id, g.lost_at, 1);
  }
  if (is_planned) {
    g.electing = true;
    hand_over(replica_group);
    return true;
  }
  if (time_when_leader_resumes(g) == kNever && !can_elect_leader(g)) {
    if (cut_off) g.lost_at = kNever;  // the leader may resume when the partition heals
    mark_hopeless(replica_group);
    return false;
  }
  g.electing = true;
  run_election(replica_group);
  return is_worth_waiting();
}

void Leadership::mark_hopeless(std::uint32_t replica_group) {
  ReplicaGroup& g = *groups_[replica_group];
  g.hopeless_at = simulation().now();
  if (!std::exchange(g.is_hopeless, true)) hopeless_groups_.push_back(replica_group);
}

Process Leadership::run_election(std::uint32_t replica_group) {
  const std::uint32_t generation = generation_;
  ElectionState election =
      initial_election_state(*groups_[replica_group], groups_[replica_group]->lost_at);
  // Yield once, so that the caller is on the wait list before the election can finish.
  co_await simulation().delay(Duration{0});
  if (config_.leader.failover == Failover::failure_detection && generation == generation_) {
    const ReplicaGroup& g = *groups_[replica_group];
    const Time marked_down = leader_marked_down_at(g);
    // A leader that restarts before it is marked down has lost its state, and says so.
    while (simulation().now() < marked_down && !has_active_leader(g) && !has_leader_restarted(g)) {
      co_await simulation().until(
          std::min(marked_down, simulation().now() + config_.leader.heartbeat));
      if (generation != generation_) co_return;
    }
    const Time noticed =
        has_leader_restarted(g) ? cluster_.up_since(g.members[g.leader]) : simulation().now();
    election = initial_election_state(g, std::min(marked_down, noticed));
  }
  for (;;) {
    if (generation != generation_) co_return;
    ReplicaGroup& g = *groups_[replica_group];
    if (has_active_leader(g)) break;  // the leader was only unreachable; no election needed
    if (const Time resumes = time_when_leader_resumes(g); resumes <= simulation().now()) {
      co_return become_leader(replica_group, g.leader, g.term + 1, resumes);
    } else if (resumes != kNever) {
      co_await simulation().until(resumes);
      continue;
    }
    if (!can_elect_leader(g)) {
      mark_hopeless(replica_group);
      break;
    }
    std::size_t candidate = kMaxReplicas;
    for (std::size_t m = 0; m < g.members.size(); ++m) {
      if (!cluster_[g.members[m]].is_up()) continue;
      if (!config_.commits_on_majority() && !can_become_leader(g, m)) continue;
      if (candidate == kMaxReplicas || election.timer[m] < election.timer[candidate]) candidate = m;
    }
    if (election.timer[candidate] > simulation().now()) {
      co_await simulation().until(election.timer[candidate]);
      continue;
    }
    Time won_at{};
    if (!request_votes(g, election, candidate, won_at)) continue;
    const std::uint32_t incarnation = cluster_[g.members[candidate]].incarnation();
    if (won_at > simulation().now()) {
      co_await simulation().until(won_at);
      if (generation != generation_) co_return;
    }
    const Node& winner = cluster_[groups_[replica_group]->members[candidate]];
    if (!winner.is_up() || winner.incarnation() != incarnation) continue;
    become_leader(replica_group, candidate, election.term[candidate], won_at);
    co_return;
  }
  groups_[replica_group]->electing = false;
  if (has_active_leader(*groups_[replica_group]))
    end_loss_of_returned_leader(*groups_[replica_group]);
  resume_waiters(replica_group);
}

Leadership::ElectionState Leadership::initial_election_state(const ReplicaGroup& group,
                                                             Time timers_start) const {
  ElectionState election;
  Time lost = std::max(timers_start, group.hopeless_at);
  if (const Duration rest = config_.leader.lease - config_.leader.election_timeout_min;
      rest > 0ns && group.lost_at != kNever)
    lost = std::max(lost, group.lost_at + rest);
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    election.term[m] = election.voted[m] = group.term;
    election.timer[m] = lost + election_timeout(group, m, group.term + 1);
  }
  // The old leader has just restarted, so its timeout expires after the others'.
  election.timer[group.leader] += config_.leader.election_timeout_max;
  return election;
}

bool Leadership::request_votes(const ReplicaGroup& group, ElectionState& election,
                               std::size_t candidate, Time& won_at) const {
  const std::size_t n = group.members.size();
  const std::size_t need = config_.commits_on_majority() ? majority_size(n) : 1;
  const NodeId self = group.members[candidate];
  const Time asked = election.timer[candidate];
  const std::uint32_t term = ++election.term[candidate];
  election.voted[candidate] = term;
  election.timer[candidate] = asked + election_timeout(group, candidate, term + 1);
  std::array<Time, kMaxReplicas> votes{};
  std::size_t granted = 0;
  votes[granted++] = asked;
  for (std::size_t m = 0; m < n && config_.commits_on_majority(); ++m) {
    const NodeId node = group.members[m];
    if (m == candidate) continue;
    // The vote request and reply are sent for traffic accounting only; their latency is computed
    // below.
    static_cast<void>(cluster_.network().send(self, node, Bytes{100}, 0));
    if (!are_connected(self, node)) continue;
    const Duration latency =
        cluster_.topology().latency(cluster_[self].setup().rack, cluster_[node].setup().rack);
    if (election.timer[m] < asked + latency && election.term[m] < term)
      continue;  // this member times out and becomes a candidate first
    if (election.term[m] > term) {
      election.term[candidate] = std::max(election.term[candidate], election.term[m]);
      continue;
    }
    election.term[m] = term;
    static_cast<void>(cluster_.network().send(node, self, Bytes{100}, 0));
    if ((group.empty >> m & 1u) != 0) continue;  // the member lost its vote history with its disk
    if (election.voted[m] == term ||
        group.log.stored_end_index(m) > group.log.stored_end_index(candidate))
      continue;
    election.voted[m] = term;
    election.timer[m] = asked + latency + election_timeout(group, m, term + 1);
    // Keep the votes sorted by arrival time.
    std::size_t at = granted++;
    for (; votes[at - 1] > asked + 2 * latency; --at) votes[at] = votes[at - 1];
    votes[at] = asked + 2 * latency;
  }
  if (granted < need || !can_become_leader(group, candidate)) return false;
  won_at = votes[need - 1];
  return true;
}

bool Leadership::can_become_leader(const ReplicaGroup& group, std::size_t member) const {
  if (config_.commits_on_majority())
    return group.log.stored_end_index(member) >= group.log.committed_end_index();
  if (config_.leader.commit == PrimaryCommit::all) {
    return (group.out >> member & 1u) == 0 &&
           group.log.stored_end_index(member) >= group.log.committed_end_index();
  }
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    if (cluster_[group.members[m]].is_up() &&
        group.log.stored_end_index(m) > group.log.stored_end_index(member))
      return false;
  }
  return true;
}

bool Leadership::can_elect_leader(const ReplicaGroup& group) {
  if (!primaries_can_vote()) return false;
  const std::size_t n = group.members.size();
  const std::size_t need = config_.commits_on_majority() ? majority_size(n) : 1;
  for (std::size_t c = 0; c < n; ++c) {
    if (!cluster_[group.members[c]].is_up() || !can_become_leader(group, c)) continue;
    std::size_t votes = 0;
    for (std::size_t m = 0; m < n; ++m) {
      const bool may_vote = (group.empty >> m & 1u) == 0 &&
                            group.log.stored_end_index(m) <= group.log.stored_end_index(c);
      votes += may_vote && are_connected(group.members[c], group.members[m]) ? 1 : 0;
    }
    if (votes >= need) return true;
  }
  return false;
}

Duration Leadership::election_timeout(const ReplicaGroup& group, std::size_t member,
                                      std::uint32_t term) const {
  const Duration min_timeout = config_.leader.election_timeout_min;
  const Duration width = config_.leader.election_timeout_max - min_timeout;
  const std::uint64_t who =
      (std::uint64_t{group.partition.value} << 32) | group.members[member].value;
  const RandomBits bits = random_.bits({.request = who, .entity = term});
  return min_timeout + Duration{static_cast<std::int64_t>(uniform_int_below(
                           bits.a, static_cast<std::uint64_t>(width.count()) + 1))};
}

void Leadership::become_leader(std::uint32_t replica_group, std::size_t member, std::uint32_t term,
                               Time elected_at) {
  ReplicaGroup& g = *groups_[replica_group];
  if (member != g.leader || time_when_leader_resumes(g) == kNever) ++counters_.elections;
  truncate_log_to(g, member);
  // A transfer of leadership ends no loss.
  if (RunHistory* history = simulation().history(); history != nullptr && g.lost_at != kNever)
    history->activity_ended(Activity::without_leader, ActivitySubject{&g}.id, elected_at, 1);
  add_leaderless_time(g.lost_at, elected_at, counters_);
  g.leader = static_cast<std::uint8_t>(member);
  g.life = cluster_[g.members[member]].incarnation();
  g.term = term;
  g.out = static_cast<MemberMask>(g.out & ~(1u << member));
  g.lost_at = kNever;
  g.hopeless_at = kStart;
  g.electing = false;
  // The new leader knows the log positions only of the members that it can reach.
  g.log.clear_acknowledgments();
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    if (are_connected(g.members[member], g.members[m]))
      g.log.acknowledge(m, g.log.stored_end_index(m));
  }
  on_new_leader_(replica_group);
  resume_waiters(replica_group);
}

bool Leadership::restore_preferred_leader(std::uint32_t replica_group) {
  const ReplicaGroup& g = *groups_[replica_group];
  if (g.leader == 0) return true;
  const bool complete = ((g.empty | g.out) & 1u) == 0 && g.log.stored_end_index(0) == g.log.end();
  if (g.electing || !complete || !has_active_leader(g) || cluster_.is_stopping(g.members[0]) ||
      !are_connected(g.members[g.leader], g.members[0])) {
    return false;
  }
  become_leader(replica_group, 0, g.term + 1, simulation().now());
  return true;
}

void Leadership::truncate_log_to(ReplicaGroup& group, std::size_t member) {
  std::vector<CommitWait*> dropped;
  while (group.log.end() > group.log.stored_end_index(member)) {
    const LogEntry entry = group.log.drop_last();
    shards_.versions().roll_back_write(entry.record, entry.version, entry.previous);
    if (entry.committed_at != kNever) ++counters_.dropped_writes;
    if (entry.waiting != nullptr) dropped.push_back(entry.waiting);
  }
  for (CommitWait* waiting : dropped) waiting->resume_with_outcome(false);
}

void Leadership::resume_waiters(std::uint32_t replica_group) {
  for (const std::coroutine_handle<> process : std::exchange(groups_[replica_group]->waiting, {})) {
    process.resume();
  }
}

// Disk loss.

std::vector<std::uint32_t> Leadership::handle_disk_loss(NodeId node) {
  refresh_replica_groups_for_epoch();
  const Versions& versions = shards_.versions();
  // The trimmed log entries to restore, by replication group; every group with writes is a key.
  std::map<std::uint32_t, std::vector<LogEntry>> forgotten;
  for (Versions::Index record = 0; record < versions.size(); ++record) {
    const Located where = shards_.placement().locate(versions.key(record));
    if (!where.replicas.contains(node)) continue;
    const std::uint32_t group = find_or_add_replica_group(where);
    std::vector<LogEntry>& entries = forgotten[group];
    Version version{};
    for (const NodeId other : where.replicas) {
      version = std::max(version, versions.version_on_node(record, other));
    }
    const ReplicaLog& log = groups_[group]->log;
    for (std::uint64_t i = log.find(version); i != log.end(); i = log.find(version)) {
      version = log[i].previous;
    }
    if (version == Version{}) continue;
    entries.push_back({.version = version, .record = record, .size = shards_.record_size()});
  }
  std::vector<std::uint32_t> groups;
  for (auto& [group, entries] : forgotten) {
    ReplicaGroup& g = *groups_[group];
    if (g.members.size() == 1) continue;  // no other member has the lost data
    const std::size_t member_index = g.index_of(node);
    std::ranges::stable_sort(entries, {}, &LogEntry::version);
    g.log.restore_entries_after_disk_loss(member_index, g.members.size(), std::move(entries));
    g.empty = static_cast<MemberMask>(g.empty | 1u << member_index);
    groups.push_back(group);
  }
  return groups;
}

// Epoch changes.

void Leadership::begin_epoch() {
  epoch_ = shards_.membership_epoch_number();
  ++generation_;
  epoch_began_ = simulation().now();
  locations_.clear();
  epoch_incarnations_.clear();
  for (std::uint32_t i = 0; i < cluster_.size(); ++i) {
    epoch_incarnations_.push_back(cluster_[NodeId{i}].incarnation());
  }
  for (const auto& g : groups_) first_term_ = std::max(first_term_, g->term + 1);
  index_.clear();
  hopeless_groups_.clear();
  move_logs_to_new_replica_groups(std::exchange(groups_, {}));
}

void Leadership::move_logs_to_new_replica_groups(
    const std::vector<std::unique_ptr<ReplicaGroup>>& previous_groups) {
  // Committed entries carry over into each record's new group, since some replicas may still lack
  // them. Uncommitted entries are rolled back everywhere, and their requests are retried.
  Versions& versions = shards_.versions();
  std::vector<LogEntry> kept;
  std::vector<CommitWait*> dropped;
  std::vector<std::coroutine_handle<>> waiting;
  for (const auto& g : previous_groups) {
    for (std::uint64_t i = g->log.end(); i-- > g->log.begin();) {
      const LogEntry& entry = g->log[i];
      if (entry.committed_at != kNever) {
        kept.push_back(entry);
        continue;
      }
      versions.roll_back_write(entry.record, entry.version, entry.previous);
      if (entry.waiting != nullptr) dropped.push_back(entry.waiting);
    }
    waiting.insert(waiting.end(), g->waiting.begin(), g->waiting.end());
    if (g->lost_at != kNever) add_leaderless_time(g->lost_at, simulation().now(), counters_);
  }
  std::ranges::stable_sort(kept, {}, &LogEntry::version);
  for (LogEntry& entry : kept) {
    const Located where = shards_.placement().locate(versions.key(entry.record));
    ReplicaGroup& g = *groups_[find_or_add_replica_group(where)];
    entry.held = entry.owed = 0;
    g.log.append(entry);
    for (std::size_t m = 0; m < g.members.size(); ++m) {
      if (versions.version_on_node(entry.record, g.members[m]) >= entry.version) {
        g.log.mark_stored(g.log.end() - 1, m);
      }
    }
  }
  for (const auto& g : groups_) assign_initial_leader(*g);
  for (std::uint32_t i = 0; i < groups_.size(); ++i) on_new_leader_(i);
  for (CommitWait* wait : dropped) wait->resume_with_outcome(false);
  for (const std::coroutine_handle<> process : waiting) process.resume();
}

void Leadership::assign_initial_leader(ReplicaGroup& group) {
  // Choose the live member with the longest log, and treat it as having caught up before the epoch
  // began.
  std::size_t best = 0;
  for (std::size_t m = 1; m < group.members.size(); ++m) {
    const bool up = cluster_[group.members[m]].is_up();
    const bool best_up = cluster_[group.members[best]].is_up();
    if (up != best_up ? up : group.log.stored_end_index(m) > group.log.stored_end_index(best))
      best = m;
  }
  for (std::uint64_t i = group.log.stored_end_index(best); i < group.log.end(); ++i) {
    shards_.versions().apply(group.log[i].record, group.members[best], group.log[i].version);
    group.log.mark_stored(i, best);
  }
  while (group.log.committed_end_index() < group.log.end())
    group.log.commit_next(simulation().now());
  group.leader = group.known = static_cast<std::uint8_t>(best);
  group.life = cluster_[group.members[best]].incarnation();
  for (std::size_t m = 0; m < group.members.size(); ++m) {
    if (cluster_[group.members[m]].is_up()) group.log.acknowledge(m, group.log.stored_end_index(m));
  }
}

// Metrics.

ElectionCounters Leadership::counters() const {
  ElectionCounters c = counters_;
  for (const auto& g : groups_) {
    if (g->lost_at != kNever && !has_active_leader(*g)) {
      add_leaderless_time(g->lost_at, cluster_.simulation().now(), c);
    }
  }
  return c;
}

void Leadership::add_leaderless_time(Time from, Time to, ElectionCounters& counters) const {
  from = std::max(from, measured_from_);
  if (to <= from) return;
  counters.without_leader += to - from;
  counters.longest_without_leader = std::max(counters.longest_without_leader, to - from);
}

double Leadership::leader_imbalance() const {
  constexpr std::size_t kKeys = 1u << 17;
  std::vector<double> led(cluster_.size(), 0);
  double all = 0;
  double max_led = 0;
  for (const Key& key : shards_.key_sample(kKeys)) {
    NodeId node;
    if (!find_leader(shards_.placement().locate(key), node)) continue;
    all += 1;
    max_led = std::max(max_led, led[node.index()] += 1);
  }
  // The leader imbalance is undefined if no replication group has a leader.
  if (all == 0) return std::numeric_limits<double>::quiet_NaN();
  // Average over all members plus any leaving nodes that still lead groups.
  for (const Member& m : shards_.membership().members) led[m.node.index()] += 1;
  const auto nodes =
      static_cast<double>(led.size()) - static_cast<double>(std::ranges::count(led, 0.0));
  return max_led / (all / nodes);
}

}  // namespace shardsim
