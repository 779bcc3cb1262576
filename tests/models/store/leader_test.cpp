// Goal: leader-based replication meets its guarantees. Writes are acknowledged in log order. No
// committed write is lost while a majority of disks survives. Elections finish within their
// timeouts, and follower reads meet the staleness bound. Asynchronous replication loses writes on
// failover. Method: a small cluster, single requests, and crashes at many instants. Latencies and
// failover times are compared with closed forms (two-sided bounds of 4.9 standard errors: 1e-6).
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string>

#include "tests/models/store/leader_fixture.h"

namespace shardsim {
namespace {

// Acknowledgements.

std::size_t inversions(const std::vector<LeaderReply>& answers) {
  std::size_t n = 0;
  std::uint64_t newest{};
  for (const LeaderReply& a : answers) {
    if (a.reply.failure != Failure::none) continue;
    n += a.reply.version < newest ? 1 : 0;
    newest = std::max(newest, a.reply.version);
  }
  return n;
}

TEST(Leader, AcknowledgesInLogOrderThoughFollowersAnswerOutOfOrder) {
  // All writes go to one key, so to one replica group, and several are always in flight.
  LeaderFixture fixture{
      {.nodes = 5, .replicas = 5, .keys = 1, .jitter = Durations{Distribution::exponential(50e3)}}};
  fixture.load(3000, 1, kStart + 2s);
  fixture.run_until(kStart + 3s);
  ASSERT_EQ(fixture.puts.size(), fixture.sent());
  EXPECT_EQ(inversions(fixture.puts), 0u);
  // Count writes acknowledged at the same instant as their predecessor: log order held them back.
  std::size_t together = 0;
  for (std::size_t i = 1; i < fixture.puts.size(); ++i) {
    together += fixture.puts[i].at == fixture.puts[i - 1].at ? 1 : 0;
  }
  EXPECT_GT(together, fixture.puts.size() / 20);
}

/// Sends `n` non-overlapping writes to the leader and records their latencies.
// NOLINTBEGIN(*-avoid-reference-coroutine-parameters): the arguments outlive the simulation
Process write_sequentially(LeaderFixture& fixture, std::uint64_t n,
                           std::vector<double>& latencies) {
  // NOLINTEND(*-avoid-reference-coroutine-parameters)
  const Key key = fixture.key(0);
  const NodeId leader = fixture.leader(key);
  for (std::uint64_t i = 0; i < n; ++i) {
    const Time sent = fixture.simulation().now();
    fixture.send(true, key, i, leader);
    co_await fixture.simulation().delay(100ms);  // far longer than a write takes
    EXPECT_EQ(fixture.puts.size(), 1u);
    latencies.push_back(seconds(fixture.puts[0].at - sent));
    fixture.puts.clear();
  }
}

TEST(Leader, CommitLatencyIsLeaderWritePlusFollowerOrderStatistic) {
  struct Case {
    LeaderSetup setup;
    double services;  // mean latency, in mean service times
    double round_trips;
  };
  LeaderSetup three{.put = Durations{Distribution::exponential(1e6)}};
  LeaderSetup five = three;
  five.nodes = five.replicas = 5;
  LeaderSetup all = three;
  all.scheme = ReplicationScheme::primary_backup;
  LeaderSetup none = all;
  none.commit = PrimaryCommit::none;
  // The k-th of n exponentials of mean 1 is 1/n + … + 1/(n-k+1) on average.
  for (const Case& c : {Case{three, 1 + 1.0 / 2, 1}, Case{five, 1 + 1.0 / 4 + 1.0 / 3, 1},
                        Case{all, 1 + 1.0 / 2 + 1.0, 1}, Case{none, 1, 0}}) {
    LeaderFixture fixture{c.setup};
    std::vector<double> latencies;
    constexpr std::uint64_t kWrites = 20'000;
    write_sequentially(fixture, kWrites, latencies);
    fixture.run_until(kStart + 100ms * kWrites + 1s);
    ASSERT_EQ(latencies.size(), kWrites);
    double mean = 0;
    for (const double x : latencies) mean += x / kWrites;
    double variance = 0;
    for (const double x : latencies) variance += (x - mean) * (x - mean) / (kWrites - 1);
    EXPECT_NEAR(mean, c.services * 1e-3 + c.round_trips * 100e-6,
                4.9 * std::sqrt(variance / kWrites));
  }
}

// Elections.

/// The time from a leader's crash to the reply to a write that had to wait for the next leader.
Duration failover_time(std::uint64_t seed) {
  LeaderFixture fixture{
      {.seed = seed, .latency = 1us, .put = Durations{Distribution::constant(1e3)}}};
  const Key key = fixture.key(0);
  const NodeId first = fixture.leader(key);
  fixture.run_until(kStart + 1s);
  fixture.cluster().crash(first);
  const NodeId follower = fixture.where(key).replicas[1];
  fixture.send(true, key, 1, follower);
  fixture.run_until(kStart + 4s);
  EXPECT_EQ(fixture.puts.size(), 1u);
  if (fixture.puts.size() != 1) return Duration{};
  EXPECT_EQ(fixture.puts[0].reply.failure, Failure::none);
  EXPECT_NE(fixture.leader(key), first);
  EXPECT_EQ(fixture.report().elections, 1u);
  return fixture.puts[0].at - (kStart + 1s);
}

TEST(Leader, FailoverTimeIsTheShorterOfTheTwoFollowersRandomElectionTimeouts) {
  constexpr std::size_t kTrials = 2000;
  // Message overhead: votes, possibly a forward and its reply, and the write on the leader and a
  // follower.
  constexpr Duration kMessageOverhead = 10us;
  double sum = 0;
  double squares = 0;
  for (std::uint64_t seed = 1; seed <= kTrials; ++seed) {
    const Duration took = failover_time(seed);
    ASSERT_GE(took, 150ms);
    ASSERT_LE(took, 300ms + kMessageOverhead);
    sum += seconds(took);
    squares += seconds(took) * seconds(took);
  }
  const double mean = sum / kTrials;
  const double variance = squares / kTrials - mean * mean;
  // The minimum of two uniforms on [0, 1] has mean 1/3 and variance 1/18.
  EXPECT_NEAR(mean, 0.150 + 0.150 / 3, 4.9 * 0.150 * std::sqrt(1.0 / 18 / kTrials) + 8e-6);
  // The minimum's kurtosis is 2.4, which gives the standard error of the sample variance.
  EXPECT_NEAR(variance, 0.150 * 0.150 / 18, 4.9 * std::sqrt(1.4 / kTrials) * 0.150 * 0.150 / 18);
}

TEST(Leader, RestartedLeaderBecomesFollowerAndLosesUncommittedWrites) {
  LeaderFixture fixture{{.latency = 1ms, .put = Durations{Distribution::constant(1e3)}}};
  const Key key = fixture.key(0);
  const NodeId first = fixture.leader(key);
  fixture.send(true, key, 1, first);
  fixture.run_until(kStart + 1s);
  ASSERT_EQ(fixture.puts.size(), 1u);
  const std::uint64_t committed = fixture.puts[0].reply.version;
  fixture.send(true, key, 2, first);
  fixture.run_until(kStart + 1s + 500us);  // appended on the leader, in flight to the followers
  Versions& versions = fixture.shards().versions();
  const Versions::Index record = versions.find(key);
  ASSERT_GT(versions.version_on_node(record, first), Version{committed});
  fixture.cluster().crash(first);
  // In-flight messages still arrive, so crash the followers too to drop them.
  for (const NodeId node : fixture.where(key).replicas) fixture.cluster().crash(node);
  fixture.run_until(kStart + 1100ms);
  for (const NodeId node : fixture.where(key).replicas) {
    if (node != first) fixture.cluster().restore(node);
  }
  fixture.send(false, key, 3, fixture.where(key).replicas[1]);
  fixture.run_until(kStart + 3s);
  ASSERT_EQ(fixture.gets.size(), 1u);
  EXPECT_EQ(fixture.gets[0].reply.version, committed);
  fixture.cluster().restore(first);
  fixture.run_until(kStart + 5s);
  EXPECT_NE(fixture.leader(key), first);
  EXPECT_EQ(versions.version_on_node(record, first), Version{committed});
  EXPECT_EQ(fixture.puts.size(), 1u) << "the second write was never acknowledged";
}

TEST(Leader, GroupIsUnavailableUntilMajorityReturns) {
  LeaderFixture fixture{{}};
  const Key key = fixture.key(0);
  const ReplicaSet members = fixture.where(key).replicas;
  fixture.cluster().crash(members[1]);
  fixture.cluster().crash(members[2]);
  fixture.run_until(kStart + 1s);
  fixture.send(true, key, 1, members[0]);
  fixture.send(false, key, 2, members[0]);
  fixture.run_until(kStart + 2s);
  ASSERT_EQ(fixture.puts.size(), 1u);
  EXPECT_EQ(fixture.puts[0].reply.failure, Failure::unavailable);
  ASSERT_EQ(fixture.gets.size(), 1u);
  EXPECT_EQ(fixture.gets[0].reply.failure, Failure::unavailable)
      << "the leader's lease has expired";
  fixture.cluster().restore(members[2]);
  fixture.send(true, key, 3, members[0]);
  fixture.run_until(kStart + 3s);
  ASSERT_EQ(fixture.puts.size(), 2u);
  EXPECT_EQ(fixture.puts[1].reply.failure, Failure::none);
}

TEST(Leader, LeadershipDoesNotReturnToRestartedNode) {
  LeaderFixture fixture{{.nodes = 6, .keys = 2000}};
  const double at_first = fixture.leadership().leader_imbalance();
  EXPECT_LT(at_first, 1.5) << "leaders are as even as the placement's first replicas";
  fixture.load(2000, 0.5, kStart + 4s);
  fixture.run_until(kStart + 1s);
  fixture.cluster().crash(NodeId{0});
  fixture.run_until(kStart + 3s);
  fixture.cluster().restore(NodeId{0});
  fixture.run_until(kStart + 5s);
  std::size_t led = 0;
  for (std::uint64_t i = 0; i < 2000; ++i) {
    NodeId node;
    const bool someone = fixture.leadership().find_leader(fixture.where(fixture.key(i)), node);
    led += someone && node == NodeId{0} ? 1 : 0;
  }
  EXPECT_EQ(led, 0u) << "the restarted node leads no group";
  EXPECT_GT(fixture.leadership().leader_imbalance(), at_first);
  EXPECT_GT(fixture.report().elections, 50u);
  EXPECT_GT(fixture.report().without_leader, 150ms * fixture.report().elections);
}

// Durability.

TEST(Leader, CommittedWritesSurviveCrashesAtAnyOf200Instants) {
  for (std::uint64_t i = 0; i < 200 && !testing::Test::HasFatalFailure(); ++i) {
    crash_under_load({.strategy = i % 2 == 0 ? "ring" : "rendezvous",
                      .seed = i + 1,
                      .nodes = 5,
                      .jitter = Durations{Distribution::exponential(100e3)}},
                     i, 1 + i % 3);
  }
}
TEST(Leader, AcknowledgedWritesOfASynchronousPrimarySurviveCrashesAtAnyOf100Instants) {
  for (std::uint64_t i = 0; i < 100 && !testing::Test::HasFatalFailure(); ++i) {
    crash_under_load(
        {.scheme = ReplicationScheme::primary_backup, .seed = i + 1, .nodes = 4, .replicas = 2}, i,
        1 + i % 2);
  }
}

TEST(Leader, AsynchronousFailoverLosesAndCountsAcknowledgedWrites) {
  const auto lost = [](ReplicationScheme scheme, PrimaryCommit commit) {
    LeaderFixture fixture{{.scheme = scheme, .commit = commit, .latency = 5ms}};
    fixture.load(4000, 1, kStart + 1s);
    fixture.run_until(kStart + 1s);
    fixture.cluster().crash(NodeId{0});
    fixture.run_until(kStart + 1s + 3ms);
    // Restarts both nodes, so that writes in the backup's queue are lost as well.
    fixture.cluster().crash(NodeId{1});
    fixture.cluster().crash(NodeId{2});
    fixture.run_until(kStart + 1100ms);
    fixture.cluster().restore(NodeId{1});
    fixture.cluster().restore(NodeId{2});
    for (std::uint64_t i = 0; i < 500; ++i) {
      fixture.send(false, fixture.key(i), 1'000'000 + i, NodeId{1});
    }
    fixture.run_until(kStart + 4s);
    fixture.cluster().restore(NodeId{0});
    fixture.run_until(kStart + 6s);
    EXPECT_EQ(fixture.gets.size(), 500u);
    const std::uint64_t gone = fixture.shards().lost_write_count();
    EXPECT_GE(fixture.report().dropped_writes, gone) << "later writes of a key may hide a loss";
    return gone;
  };
  EXPECT_GT(lost(ReplicationScheme::primary_backup, PrimaryCommit::none), 0u);
  EXPECT_EQ(lost(ReplicationScheme::primary_backup, PrimaryCommit::all), 0u);
  EXPECT_EQ(lost(ReplicationScheme::raft, PrimaryCommit::all), 0u);
}

TEST(Leader, RestartedFollowerCatchesUpWithoutNewWrites) {
  LeaderFixture fixture{{}};
  const Key key = fixture.key(0);
  const NodeId follower = fixture.where(key).replicas[2];
  fixture.cluster().crash(follower);
  fixture.load(1000, 1, kStart + 2s);
  fixture.run_until(kStart + 3s);
  Versions& versions = fixture.shards().versions();
  std::size_t missing = 0;
  const auto count = [&] {
    missing = 0;
    for (Versions::Index i = 0; i < versions.size(); ++i) {
      missing +=
          versions.version_on_node(i, follower) < versions.newest_acknowledged_version(i) ? 1 : 0;
    }
  };
  count();
  EXPECT_GT(fixture.puts.size(), 1000u);
  EXPECT_EQ(missing, versions.size());
  const std::uint64_t bytes =
      static_cast<std::uint64_t>(fixture.cluster().network().counters().bytes);
  fixture.cluster().restore(follower);
  fixture.run_until(kStart + 8s);
  count();
  EXPECT_EQ(missing, 0u);
  EXPECT_GE(static_cast<std::uint64_t>(fixture.cluster().network().counters().bytes) - bytes,
            fixture.puts.size() * 1000)
      << "the missed writes were sent over the network";
}

// ReadIndex reads.

TEST(ReadIndex, ConcurrentReadsShareTheNextHeartbeatRound) {
  LeaderFixture fixture{{.reads = LeaderReads::read_index, .latency = 5ms}};
  const Key key = fixture.key(0);
  std::uint64_t id = 0;
  for (const Duration at : {1ms, 3ms, 7ms, 30ms}) {
    fixture.run_until(kStart + at);
    fixture.send(false, key, ++id, fixture.leader(key));
  }
  fixture.run_until(kStart + 1s);
  std::vector<Duration> waits;
  for (const LeaderReply& get : fixture.gets) waits.push_back(get.reply.parts.straggler);
  std::ranges::sort(waits);
  // Heartbeat rounds take 10 ms, and begin at 1, 11 and 30 ms.
  EXPECT_EQ(waits, (std::vector<Duration>{10ms, 10ms, 14ms, 18ms}));
}

TEST(ReadIndex, ReadFailsWithoutMajorityWhileLeaseReadSucceeds) {
  for (const LeaderReads reads : {LeaderReads::read_index, LeaderReads::leader}) {
    LeaderFixture fixture{{.reads = reads}};
    const Key key = fixture.key(0);
    const NodeId leader = fixture.leader(key);
    for (const NodeId node : fixture.where(key).replicas) {
      if (node != leader) fixture.cluster().crash(node);
    }
    fixture.send(false, key, 1, leader);
    fixture.run_until(kStart + 1s);
    ASSERT_EQ(fixture.gets.size(), 1u);
    EXPECT_EQ(fixture.gets[0].reply.failure,
              reads == LeaderReads::leader ? Failure::none : Failure::unavailable);
  }
}

// Follower reads.

struct FollowerReads {
  std::size_t reads{};
  std::size_t stale{};
  std::uint64_t redirects{};
};
FollowerReads read_followers(Duration bound) {
  LeaderFixture fixture{{.reads = LeaderReads::follower,
                         .max_staleness = bound,
                         .keys = 50,
                         .latency = 2ms,
                         .jitter = Durations{Distribution::exponential(1e6)}}};
  fixture.load(3000, 0.5, kStart + 4s);
  fixture.run_until(kStart + 1s);
  fixture.cluster().crash(NodeId{1});
  fixture.run_until(kStart + 2s);
  fixture.cluster().restore(NodeId{1});
  fixture.run_until(kStart + 6s);
  FollowerReads found;
  found.redirects = fixture.report().redirects;
  for (const LeaderReply& get : fixture.gets) {
    if (get.reply.failure != Failure::none) continue;
    std::uint64_t newest{};
    std::uint64_t due{};  // newest version acknowledged before the staleness bound
    for (const LeaderReply& put : fixture.puts) {
      if (!(put.key == get.key) || put.reply.failure != Failure::none) continue;
      // A forwarded read shows the state at the time when the reply left the leader.
      if (put.at < get.at - get.reply.parts.network) {
        newest = std::max(newest, put.reply.version);
      }
      if (put.at < get.at - get.reply.parts.network - bound) {
        due = std::max(due, put.reply.version);
      }
    }
    ++found.reads;
    found.stale += get.reply.version < newest ? 1 : 0;
    EXPECT_GE(get.reply.version, due);
  }
  return found;
}

TEST(Leader, FollowerReadsMeetStalenessBoundOrAreForwarded) {
  const FollowerReads loose = read_followers(500ms);
  const FollowerReads tight = read_followers(60ms);
  EXPECT_GT(loose.reads, 4000u);
  EXPECT_GT(loose.stale, 50u) << "some are stale, within the bound";
  EXPECT_GT(tight.redirects, loose.redirects) << "a tighter bound forwards more";
}

// Rebalancing.

void move_under_load(std::uint64_t i, bool join, bool crash) {
  SCOPED_TRACE("move " + std::to_string(i));
  LeaderFixture fixture{
      {.strategy = i % 2 == 0 ? "ring" : "modulo", .seed = i + 1, .nodes = 5, .keys = 2000}};
  fixture.load(4000, 0.6, kStart + 1500ms);
  fixture.run_until(kStart + 300ms);
  NodeId moving{2};
  if (join) {
    moving = fixture.cluster().add_node();
    fixture.shards().change_membership(std::array{moving}, {});
  } else {
    fixture.shards().change_membership({}, std::array{moving});
  }
  if (crash) {
    const RandomBits bits = RandomStream{2026, Purpose::test}.bits({i});
    fixture.run_until(kStart + 300ms +
                      Duration{static_cast<std::int64_t>(uniform_int_below(bits.a, 200'000'000))});
    const NodeId old{static_cast<std::uint32_t>(bits.b >> 1) % 5};
    const NodeId crashed = (bits.b & 1) != 0 ? moving : old;
    fixture.cluster().crash(crashed);
    fixture.run_until(fixture.simulation().now() + 400ms);
    fixture.cluster().restore(crashed);
  }
  fixture.run_until(kStart + 6s);
  ASSERT_FALSE(fixture.shards().rebalancer().is_migrating());
  ASSERT_EQ(fixture.count_stale_on_read_back(), 0u);
  ASSERT_EQ(fixture.shards().lost_write_count(), 0u);
  ASSERT_EQ(fixture.report().dropped_writes, 0u);
  if (!crash) {
    ASSERT_EQ(fixture.puts.size() + fixture.gets.size() > 0, true);
    for (const LeaderReply& a : fixture.puts) ASSERT_EQ(a.reply.failure, Failure::none);
  }
}

TEST(Leader, NoWritesAreLostOrFailWhenNodesJoinAndLeaveUnderLoad) {
  for (std::uint64_t i = 0; i < 4 && !HasFatalFailure(); ++i) move_under_load(i, i < 2, false);
}
TEST(Leader, CommittedWritesSurviveACrashDuringMigrationAtAnyOf200Instants) {
  for (std::uint64_t i = 0; i < 200 && !HasFatalFailure(); ++i) move_under_load(i, i % 4 < 2, true);
}

// Network partitions.

std::ptrdiff_t acknowledged(const LeaderFixture& fixture) {
  return std::ranges::count(fixture.puts, Failure::none,
                            [](const LeaderReply& a) { return a.reply.failure; });
}

TEST(CutOffLeader, IsolatedLeaderStepsDownAndTheMajorityElectsAnother) {
  LeaderFixture fixture{{.nodes = 5, .replicas = 5, .keys = 1}};
  const Key key = fixture.key(0);
  const NodeId old = fixture.leader(key);
  fixture.send(true, key, 1, old);
  fixture.run_until(kStart + 1s);
  ASSERT_EQ(acknowledged(fixture), 1);

  fixture.cluster().begin_fault(old, NodeFault::cut_off, FaultId{1});
  fixture.send(true, key, 2,
               old);  // accepted by the old leader, never replicated
  fixture.run_until(kStart + 1s + 100ms);
  EXPECT_EQ(fixture.leader(key), old) << "the lease holds for the minimum election timeout";
  fixture.run_until(kStart + 3s);
  const NodeId next = fixture.leader(key);
  EXPECT_NE(next, old);
  EXPECT_EQ(acknowledged(fixture), 1) << "a write without a majority is not acknowledged";
  fixture.send(true, key, 3, next);
  fixture.run_until(kStart + 4s);
  ASSERT_EQ(acknowledged(fixture), 2);

  fixture.cluster().end_fault(old, FaultId{1});
  fixture.run_until(kStart + 6s);
  EXPECT_EQ(fixture.leader(key), next) << "leadership does not move back";
  EXPECT_EQ(fixture.count_stale_on_read_back(), 0u);
  EXPECT_EQ(fixture.report().dropped_writes, 0u);
}

TEST(CutOffMinority, LeaderKeepsServingWithoutElection) {
  LeaderFixture fixture{{.nodes = 5, .replicas = 5, .keys = 1}};
  const Key key = fixture.key(0);
  const NodeId leader = fixture.leader(key);
  const ReplicaSet members = fixture.where(key).replicas;
  for (std::uint32_t i = 3; i < 5; ++i) {
    fixture.cluster().begin_fault(members[i], NodeFault::cut_off, FaultId{i});
  }
  fixture.run_until(kStart + 3s);
  EXPECT_EQ(fixture.leader(key), leader);
  fixture.send(true, key, 1, leader);
  fixture.run_until(kStart + 4s);
  EXPECT_EQ(fixture.puts.size(), 1u);
  EXPECT_EQ(fixture.report().elections, 0u);
}

}  // namespace
}  // namespace shardsim
