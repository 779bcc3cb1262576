// The part of LeaderBased that writes to the log of a group, and commits what its members have.
#include <algorithm>

#include "models/store/leader_based.h"
#include "sim/cluster/node_storage.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {
// How long entries stay in the log after their commit. By then, every member has heard of the
// commit.
constexpr Duration kHeardByAll{1'000'000'000};
}  // namespace

Version LeaderBased::append(ReplicaRequest request, const Key& key, std::uint16_t turn,
                            const Located& where, CommitWait& wait) {
  const NodeId leader = request.from;
  const GroupRef ref = ref_of(where);
  ReplicaGroup& g = leadership_[ref.group];
  Versions& versions = shards_.versions();
  request.record = versions.find_or_add(key);
  // The log needs the entry even where the client has given up, so this work has no deadline.
  request.context = {.priority = Priority::write, .traced = request.context.traced};
  constexpr unsigned kTermFrom =
      34;  // the term is above the number of the write, so writes of a later term are newer
  const Version version{(std::uint64_t{g.term} << kTermFrom) | ++last_write_};
  SHARDSIM_CHECK(last_write_ >> kTermFrom == 0, "leaders write at most 2^34 times in a run");
  SHARDSIM_CHECK(version.value >> Versions::kBits == 0, "a group has at most 2^14 terms");
  g.log.trim(g.members.size(), simulation_.now() - kHeardByAll);
  g.log.append({.version = version,
                .previous = versions.held(request.record, leader),
                .record = request.record,
                .size = request.size,
                .waiting = &wait});
  versions.apply(request.record, leader, version);
  shards_.work().stored += request.size;
  NodeStorage* const storage = cluster_[leader].storage();
  if (storage != nullptr) storage->note_write(key.hash, request.size);
  if (storage != nullptr && storage->has_log()) {
    flush_own(request, key, version, ref);
  } else {
    g.log.hold(g.log.end() - 1, g.leader);
  }
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    const NodeId node = g.members[m];
    request.draws.replica = in_turn(turn, where.replicas, node);
    request.to = node;
    NodeId heir;
    if (m != g.leader && cluster_.believed_up(leader, node)) {
      if (messages_.collecting()) [[unlikely]] {
        follow_with_others(request, key, version, ref);
      } else {
        write_follower(request, key, version, ref);
      }
    } else if (m != g.leader) {
      fall_behind(ref.group, node);
    } else if (has_heir(request.record, leader, heir)) {
      LogEntry& entry = g.log[g.log.end() - 1];
      entry.owed = static_cast<std::uint8_t>(1u << m);
      hand_on(request, key, version, ref, heir);
    }
  }
  leader_holds(ref);
  return version;
}

Process LeaderBased::flush_own(ReplicaRequest request, Key key, Version version, GroupRef ref) {
  const bool flushed = co_await cluster_[request.from].storage()->flushed();
  group_of(ref, key);
  if (!flushed) {
    fall_behind(ref.group, request.from);
    co_return;
  }
  const ReplicaGroup& g = leadership_[ref.group];
  if (hold(ref, request.from, version) == 0 || !leadership_.in_office(g)) co_return;
  if (g.members[g.leader] == request.from) leader_holds(ref);
}

Process LeaderBased::hand_on(ReplicaRequest request, Key key, Version version, GroupRef ref,
                             NodeId heir) {
  for (;;) {
    bool passed = false;
    if (cluster_[request.to].up()) passed = co_await pass_on(request, heir, version);
    group_of(ref, key);
    if (leadership_[ref.group].log.find(version) == leadership_[ref.group].log.end()) co_return;
    if (passed) break;
    request.draws = in_background();
    co_await simulation_.delay(config_.leader.heartbeat);
    if (!shards_.rebalancer().moving()) {
      // The groups of the new epoch find out which nodes have the entry. If it is not committed,
      // its client's request starts again.
      leadership_.refresh();
      co_return;
    }
  }
  ReplicaGroup& g = group_of(ref, key);
  const std::size_t place = g.place_of(request.to);
  if (place == g.members.size()) co_return;
  LogEntry& entry = g.log[g.log.find(version)];
  entry.owed = static_cast<std::uint8_t>(entry.owed & ~(1u << place));
  if (place == g.leader && leadership_.in_office(g)) leader_holds(ref);
}

Process LeaderBased::write_follower(ReplicaRequest request, Key key, Version version,
                                    GroupRef ref) {
  const RandomBits chance = network_chance(request);
  const Time sent = simulation_.now();
  Network::Message hop =
      network_.send(request.from, request.to, kHeader + request.size, chance.a, &request.context);
  if (const bool arrived = co_await hop; !arrived) {
    group_of(ref, key);
    fall_behind(ref.group, request.to);
    co_return;
  }
  cluster_[request.to].count_request();
  Node::Job job = cluster_[request.to].serve_beyond_queue(
      work(costs_.put, request) + costs_.writing(request.size), &request.context);
  writes(job, request);
  co_await job;
  if (job.served() && !takes(request, key, version, ref, sent)) co_return;
  bool stored = job.served();
  NodeId heir;
  if (stored && has_heir(request.record, request.to, heir)) {
    stored = co_await pass_on(request, heir, version);
  }
  group_of(ref, key);
  if (!stored) {
    fall_behind(ref.group, request.to);
    co_return;
  }
  const std::uint64_t upto = hold(ref, request.to, version);
  if (upto == 0) co_return;
  hop = network_.send(request.to, request.from, kHeader, chance.b, &request.context);
  if (const bool arrived = co_await hop; !arrived) {
    group_of(ref, key);
    fall_behind(ref.group, request.to);
    co_return;
  }
  hear_of(ref, request.from, request.to, upto);
}

Process LeaderBased::follow_with_others(ReplicaRequest request, Key key, Version version,
                                        GroupRef ref) {
  const Time sent = simulation_.now();
  SharedMessages::Place place = messages_.place(request, key, costs_.put, true);
  bool stored = co_await place.job();
  stored = stored && place.reply().good();
  bool moves = false;
  if (stored) {
    if (!takes(request, key, version, ref, sent)) co_return;
    NodeId heir;
    moves = has_heir(request.record, request.to, heir);
    if (moves) stored = co_await pass_on(request, heir, version);
  }
  group_of(ref, key);
  const std::uint64_t upto = stored ? hold(ref, request.to, version) : 0;
  if (stored) {
    if (upto == 0) co_return;
    if (!moves) {
      stored = co_await place.answer(Bytes{0});
    } else {
      // The others have been answered by now.
      stored = co_await network_.send(request.to, request.from, kHeader, network_chance(request).b,
                                      &request.context);
    }
  }
  if (stored) {
    hear_of(ref, request.from, request.to, upto);
  } else {
    group_of(ref, key);
    fall_behind(ref.group, request.to);
  }
}

bool LeaderBased::takes(const ReplicaRequest& request, const Key& key, Version version,
                        GroupRef& ref, Time sent) {
  ReplicaGroup& g = group_of(ref, key);
  const std::size_t place = g.place_of(request.to);
  if (place == g.members.size() || g.log.find(version) == g.log.end()) return false;
  g.heard[place] = std::max(g.heard[place], sent);
  shards_.versions().apply(request.record, request.to, version);
  shards_.work().stored += request.size;
  return true;
}

std::uint64_t LeaderBased::hold(GroupRef ref, NodeId node, Version version) {
  ReplicaGroup& g = leadership_[ref.group];
  const std::size_t place = g.place_of(node);
  const std::uint64_t i = g.log.find(version);
  if (place == g.members.size() || i == g.log.end()) return 0;
  g.log.hold(i, place);
  return g.log.stored(place) > i ? g.log.stored(place) : 0;
}

void LeaderBased::hear_of(GroupRef ref, NodeId leader, NodeId member, std::uint64_t upto) {
  if (ref.generation != leadership_.generation()) return;
  ReplicaGroup& g = leadership_[ref.group];
  if (!leadership_.in_office(g)) {
    // The leader was down meanwhile and has forgotten who waits for the entry. The next leader
    // decides about it, as soon as one can be elected.
    fall_behind(ref.group, member);
    return;
  }
  if (g.members[g.leader] != leader) return;
  const std::size_t place = g.place_of(member);
  g.log.acknowledge(place, std::min(upto, g.log.stored(place)));
  commit(ref);
}

void LeaderBased::leader_holds(GroupRef ref) {
  ReplicaGroup& g = leadership_[ref.group];
  g.log.acknowledge(g.leader, g.log.handed_on(g.leader));
  commit(ref);
}

bool LeaderBased::commits_next(const ReplicaGroup& g) const {
  const std::uint64_t next = g.log.committed();
  if (next >= g.log.end()) return false;
  std::size_t have = 0;
  bool all = true;
  for (std::size_t m = 0; m < g.members.size(); ++m) {
    const bool has = g.log.acknowledged(m) > next;
    have += has ? 1 : 0;
    all = all && (has || (g.out >> m & 1u) != 0);
  }
  if (config_.majority_commits()) return have >= Leadership::majority(g.members.size());
  return g.log.acknowledged(g.leader) > next &&
         (all || config_.leader.commit == PrimaryCommit::none);
}

void LeaderBased::commit(GroupRef ref) {
  // A process that is resumed here may begin a new epoch, which replaces the groups.
  while (ref.generation == leadership_.generation() && commits_next(leadership_[ref.group])) {
    CommitWait* wait = leadership_[ref.group].log.commit_next(simulation_.now());
    if (wait != nullptr) wait->decide(true);
  }
}

}  // namespace shardsim
