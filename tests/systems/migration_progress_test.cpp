// Goal: a node that stays down neither stalls a migration unseen nor keeps a later one from
// starting, and an unfinished migration's estimate is its duration. Method: runs with seed 1, paced
// by throttles. No check depends on chance.
#include <gtest/gtest.h>

#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::contention_test {
namespace {

constexpr const char* kSlowMigration =
    R"({ "duration": "60s", "warmup": "0s", "cluster": { "nodes": 9 },
  "store": { "rebalance": { "throttle": "200KB", "chunk": "4KiB", "senders": "source" } },
  "workload": { "arrivals": { "rate": 50 }, "keys": { "count": "10k" }, "mix": { "get": 0.5, "put": 0.5 } } })";

TEST(MigrationProgress, GoesOnWithoutASourceThatIsMarkedDown) {
  for (const char* events :
       {R"(events=[{ "at": "1s", "add_nodes": 1 }, { "at": "2s", "crash": [0] }])",
        R"(events=[{ "at": "1s", "add_nodes": 1 }, { "at": "2s", "cut_off": [0] }])",
        R"(events=[{ "at": "1s", "crash": [0] }, { "at": "5s", "remove": [0] }])"}) {
    const Metrics m{kSlowMigration, {events}};
    EXPECT_EQ(m["/rebalance/count"], 1) << events;
    EXPECT_EQ(m["/rebalance/unfinished"], 0) << events;
    EXPECT_EQ(m["/replication/acknowledged_writes_lost"], 0) << events;
  }
}

TEST(MigrationProgress, StoppedJoinNamesItsNodeAndYieldsToItsRemoval) {
  const std::string stopped =
      R"(events=[{ "at": "1s", "add_nodes": 1 }, { "at": "2s", "crash": [9] })";
  EXPECT_EQ(Metrics(kSlowMigration, {stopped + "]"})["/rebalance/operations/0/stopped_by"], 9);
  const Metrics m{kSlowMigration, {stopped + R"(, { "at": "10s", "remove": [9] }])"}};
  EXPECT_EQ(m["/rebalance/count"], 2);
  EXPECT_EQ(m["/rebalance/unfinished"], 0);
  EXPECT_EQ(m["/replication/acknowledged_writes_lost"], 0);
}

TEST(MigrationProgress, RemovalOfADownNodeDeliversTheWritesMadeMeanwhile) {
  const Metrics m{
      kSlowMigration,
      {R"(events=[{ "at": "0s", "crash": [0] }, { "at": "2s", "remove": [0] }])",
       R"(store.replication={ "replicas": 2, "consistency": "ONE" })",
       "store.rebalance.throttle=20KB", "workload.keys.distribution=uniform", "warmup=40s"}};
  EXPECT_LT(m["/rebalance/duration_s"], 38);
  EXPECT_EQ(m["/replication/stale_reads"], 0);
}

TEST(MigrationProgress, KeysWithoutALiveReplicaStopIt) {
  const Metrics m{
      kSlowMigration,
      {R"(events=[{ "at": "0s", "crash": [0, 1, 2] }, { "at": "2s", "remove": [0] }])"}};
  EXPECT_EQ(m["/rebalance/operations/0/stopped_by"], 0);
}

TEST(MigrationProgress, NetworkPartitionStopsIt) {
  const Metrics m{kSlowMigration,
                  {R"(events=[{ "at": "1s", "add_nodes": 1 },
                  { "at": "2s", "partition": { "from": ["9"] } }])",
                   "duration=5s"}};
  EXPECT_EQ(m["/rebalance/operations/0/stopped_by"], 9);
}

TEST(MigrationProgress, QueuedChangeIsCountedAndThenReportsItsWait) {
  const char* events = R"(events=[{ "at": "1s", "add_nodes": 1 }, { "at": "2s", "add_nodes": 1 }])";
  EXPECT_EQ(Metrics(kSlowMigration, {events, "duration=3s"})["/rebalance/queued/count"], 1);
  const Metrics m{kSlowMigration, {events}};
  EXPECT_NEAR(m["/rebalance/operations/1/queued_s"], m["/rebalance/operations/0/duration_s"] - 1,
              1e-6);
}

// With few tokens, the two leaving nodes have unequal shares, so the early rate is too high.
TEST(MigrationProgress, EstimateFollowsTheNodeThatFinishesLast) {
  Settings settings{R"(events=[{ "at": "1s", "remove": [0, 1] }])",
                    "store.placement.virtual_nodes=2"};
  const double duration_s = Metrics(kSlowMigration, settings)["/rebalance/duration_s"];
  settings.emplace_back("duration=2s");
  const Metrics early{kSlowMigration, settings};
  EXPECT_NEAR(1 + early["/rebalance/operations/0/remaining_s"], duration_s, 0.01 * duration_s);
  EXPECT_LT(early["/rebalance/planned_bytes"] / early["/rebalance/sent_bytes"], 0.95 * duration_s);
}

}  // namespace
}  // namespace shardsim::contention_test
