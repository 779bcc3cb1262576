// Goal: with leader-based replication, no committed write is lost when a member loses its disk. The
// member catches up and cannot vote until then. Method: a small cluster and single requests.
#include <gtest/gtest.h>

#include "tests/models/store/leader_fixture.h"

namespace shardsim {
namespace {

TEST(LostDisk, CommittedWritesSurviveDiskLossAtAnyOf100Instants) {
  for (std::uint64_t i = 0; i < 100 && !testing::Test::HasFatalFailure(); ++i) {
    crash_under_load({.strategy = i % 2 == 0 ? "ring" : "rendezvous",
                      .seed = i + 1,
                      .nodes = 5,
                      .jitter = Durations{Distribution::exponential(100e3)}},
                     i, 1, Disk::lost);
  }
}

std::size_t records_held_by(LeaderFixture& fixture, NodeId node) {
  const Versions& versions = fixture.shards().versions();
  std::size_t held = 0;
  for (Versions::Index i = 0; i < versions.size(); ++i) {
    held += versions.version_on_node(i, node) == Version{} ? 0 : 1;
  }
  return held;
}

TEST(LostDisk, LeadersRestoreAllRecordsWithoutNewWrites) {
  LeaderFixture fixture{{.keys = 300}};
  fixture.load(3000, 1, kStart + 2s);
  fixture.run_until(kStart + 3s);
  const std::size_t all = fixture.shards().versions().size();
  ASSERT_EQ(records_held_by(fixture, NodeId{1}), all);
  fixture.crash_and_lose_disk(NodeId{1});
  ASSERT_EQ(records_held_by(fixture, NodeId{1}), 0u);
  fixture.cluster().restore(NodeId{1});
  fixture.run_until(kStart + 20s);
  EXPECT_EQ(records_held_by(fixture, NodeId{1}), all);
}

// Node 0 is the leader and crashes. Node 2 has all committed writes and needs one more vote. Node 1
// is up, but has lost its disk and so does not know how it voted.
TEST(LostDisk, MemberCannotVoteUntilCaughtUp) {
  LeaderFixture fixture{{.keys = 300}};
  fixture.load(3000, 1, kStart + 2s);
  fixture.run_until(kStart + 3s);
  std::vector<Key> led;
  for (std::uint64_t i = 0; i < 300; ++i) {
    const bool written = fixture.shards().versions().find(fixture.key(i)) != Versions::kAbsent;
    if (written && fixture.leader(fixture.key(i)) == NodeId{0}) led.push_back(fixture.key(i));
  }
  ASSERT_GT(led.size(), 50u);
  const auto writes = [&](std::uint64_t first) {
    fixture.puts.clear();
    for (std::size_t i = 0; i < led.size(); ++i) fixture.send(true, led[i], first + i, NodeId{2});
    fixture.run_until(fixture.simulation().now() + 5s);
    return static_cast<std::size_t>(std::ranges::count(
        fixture.puts, Failure::none, [](const LeaderReply& a) { return a.reply.failure; }));
  };
  fixture.crash_and_lose_disk(NodeId{1});
  fixture.cluster().crash(NodeId{0});
  fixture.cluster().restore(NodeId{1});
  EXPECT_EQ(writes(1'000'000), 0u);

  fixture.cluster().restore(NodeId{0});
  EXPECT_EQ(writes(2'000'000), led.size());
  fixture.run_until(fixture.simulation().now() + 20s);  // node 1 catches up
  fixture.cluster().crash(NodeId{0});
  EXPECT_EQ(writes(3'000'000), led.size()) << "its vote counts again";
}

}  // namespace
}  // namespace shardsim
