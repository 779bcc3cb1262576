// Goal: writes to one row take turns, for exactly the hold time that the manual states. Method:
// compare whole runs with the Pollaczek-Khinchine formula and with 1 / hold time. All runs use seed
// 1. Statistical tolerances are 5 standard errors, so a test fails by chance less than once in a
// million seeds; the other runs have constant times.
#include "sim/cluster/row_locks.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "sim/engine/random.h"
#include "tests/support/allocations_in_run.h"
#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::contention_test {
namespace {

// One row on one node with many cores. A write takes 100 us, and nothing else takes time.
constexpr const char* kOneRow = R"({
  "duration": "2s", "warmup": "1s",
  "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
    "network": { "same_rack": "0s", "same_zone": "0s", "jitter": "0s", "bandwidth": 0 },
    "node": { "servers": 64, "contention": "row_locks",
              "service": { "coordinate": "0s", "put": "100us", "get": "100us", "write_kib": "0s",
                           "read_kib": "0s" } } },
  "store": { "replication": { "scheme": "raft", "replicas": 1 } },
  "workload": { "arrivals": { "process": "closed_loop", "clients": 16 },
                "keys": { "count": 1, "distribution": "uniform" }, "mix": { "put": 1 } } })";
constexpr const char* kGoodput = "/requests/goodput_per_s";

std::string poisson_arrivals(double rate) {
  return fmt::format(R"(workload.arrivals={{ "rate": {} }})", rate);
}

TEST(RowLock, OneRowIsAnMG1QueueWhoseServiceTimeIsTheHoldTime) {
  // The hold time S is 100 us plus an exponential 200 us, so E[S] = 300 us and E[S^2] = 0.13 ms^2.
  // At 2,000 writes/s the utilization is 0.6, and the mean wait is 2000 E[S^2] / (2 x 0.4) = 325
  // us. Over 200,000 writes its standard error is below that of M/M/1, which is 1.4%.
  const Metrics m{kOneRow,
                  {poisson_arrivals(2000), "duration=101s",
                   R"(cluster.node.lock_hold={ "exponential": "200us" })"}};
  EXPECT_NEAR(m["/locks/hold_mean_us"], 300, 2.3);
  EXPECT_NEAR(m["/locks/wait_mean_us"], 325, 0.07 * 325);
  EXPECT_NEAR(m["/hotspot/lock_max"], 0.6, 0.009);
  // Poisson arrivals see the time average.
  EXPECT_NEAR(m["/locks/contended_fraction"], 0.6, 0.015);
  EXPECT_NEAR(m["/hotspot/max_throughput_per_s"], 1e6 / 300, 26);
  // The lock part of the latency is the wait plus lock_hold, and the parts add up.
  const double lock_part = m["/requests/latency_parts_us/all/lock"];
  EXPECT_NEAR(lock_part, m["/locks/wait_mean_us"] + m["/locks/hold_mean_us"] - 100, 0.1);
  EXPECT_NEAR(lock_part + 100, m["/requests/latency_us/completed/mean"], 0.01);
}

TEST(RowLock, WaitingWritesOccupyNoCore) {
  const Metrics m{kOneRow, {}};
  EXPECT_NEAR(m[kGoodput], 10'000, 20);
  EXPECT_NEAR(m["/hotspot/node/max"], 1.0 / 64, 1e-4);
  EXPECT_NEAR(Metrics(kOneRow, {"cluster.node.contention=none"})[kGoodput], 160'000, 20);
}

TEST(RowLock, ReadsDoNotWait) {
  EXPECT_NEAR(Metrics(kOneRow, {R"(workload.mix={ "get": 1 })"})[kGoodput], 160'000, 20);
}

TEST(RowLock, IsHeldDuringTheLogFlush) {
  const Metrics m{kOneRow, {R"(cluster.node.log={ "flush": "400us" })"}};
  EXPECT_NEAR(m["/locks/hold_mean_us"], 500, 0.01);
  EXPECT_NEAR(m["/storage/writes_per_flush"], 1, 0.001) << "one row prevents group commit";
}

TEST(RowLock, IsHeldDuringSynchronousReplicationUnderEveryScheme) {
  // A round trip between nodes takes 400 us. A leader writes before its followers do, whereas
  // leaderless replicas write in parallel.
  for (const auto& [replication, hold_us] :
       {std::pair{R"({ "scheme": "raft" })", 600},
        {R"({ "scheme": "primary_backup" })", 600},
        {R"({ "scheme": "primary_backup", "commit": "none" })", 100},
        {R"({ "scheme": "leaderless" })", 500}}) {
    const Metrics m{
        kOneRow,
        {"cluster.nodes=3", "cluster.network.same_rack=200us", "cluster.network.same_zone=200us",
         fmt::format("store.replication={}", replication)}};
    EXPECT_NEAR(m["/locks/hold_mean_us"], hold_us, 0.01) << replication;
    EXPECT_NEAR(m[kGoodput], 1e6 / hold_us, 20) << replication;
  }
}

TEST(RowLock, IsHeldDuringAllStepsOfATwoPhaseCommit) {
  // The writes of the order and its index are followed by the five steps of the commit. Without a
  // transaction, each table locks its row for one write.
  const auto hold_us = [](const char* commit) {
    return Metrics(kOneRow, {"system=orders", R"(workload.mix={ "place": 1 })",
                             "cluster.node.service.multi_put=0s", "duration=1100ms",
                             R"(orders={ "partition_by": "customer", "by_order": "global" })",
                             fmt::format("orders.commit={}", commit)})["/locks/hold_mean_us"];
  };
  EXPECT_NEAR(hold_us("two_phase"), 700, 0.01);
  EXPECT_NEAR(hold_us("one_by_one"), 100, 0.01);
}

TEST(RowLock, BatchedWritesToOneRowAreSerializedByItsLock) {
  for (const char* scheme : {"raft", "leaderless"}) {
    const Metrics m{
        kOneRow,
        {R"(workload.mix={ "multi_put": 1 })", "workload.multi_keys=4",
         fmt::format(R"(store.replication={{ "scheme": "{}", "replicas": 3 }})", scheme),
         "cluster.nodes=3"}};
    EXPECT_NEAR(4 * m[kGoodput] * m["/locks/hold_mean_us"], 1e6, 0.02e6) << scheme;
  }
}

TEST(RowLock, HoldTimeDoesNotBreakUpBatches) {
  // Ten records cost 100 us + 9 x 10 us in one message, and 1 ms in ten.
  for (const char* scheme : {R"({ "scheme": "raft", "replicas": 1 })",
                             R"({ "replicas": 1, "read_quorum": 1, "write_quorum": 1 })"}) {
    const Metrics m{kOneRow,
                    {R"(workload.mix={ "multi_put": 1 })", "workload.multi_keys=10",
                     "workload.keys.count=1000M", "workload.arrivals.clients=1",
                     "cluster.node.service.multi_put=10us", "cluster.node.lock_hold=50us",
                     fmt::format("store.replication={}", scheme)}};
    EXPECT_NEAR(m["/requests/latency_parts_us/all/service"], 190, 0.01) << scheme;
    EXPECT_NEAR(m["/locks/hold_mean_us"], 240, 0.01) << scheme;
  }
}

TEST(RowLock, FullQueueRejectsWrites) {
  const Metrics m{kOneRow,
                  {poisson_arrivals(20'000), "cluster.node.queue=10", "clients.retries=0"}};
  EXPECT_NEAR(m[kGoodput], 10'000, 30);
  EXPECT_NEAR(m["/locks/rejected"], m["/requests/failed/rejected"], 11);
  EXPECT_LE(m["/requests/latency_us/completed/max"], 1100);
}

TEST(RowLock, CrashOfTheHolderFreesTheRowForTheNextLeader) {
  // Every node crashes once while it holds the lock or waits for it.
  for (const char* scheme : {"raft", "leaderless"}) {
    const Metrics m{kOneRow,
                    {"cluster.nodes=3", "cluster.node.lock_hold=800us", "duration=6s", "warmup=5s",
                     fmt::format(R"(store.replication={{ "scheme": "{}" }})", scheme),
                     R"(events=[{ "at": "1s", "crash": [0], "for": "500ms" },
                                { "at": "2s", "crash": [1], "for": "500ms" },
                                { "at": "3s", "crash": [2], "for": "500ms" }])"}};
    EXPECT_NEAR(m[kGoodput] * m["/locks/hold_mean_us"], 1e6, 0.02e6) << scheme;
    EXPECT_EQ(m["/requests/failed/total"], 0) << scheme;
  }
}

TEST(RowLock, CheckWarnsOfASaturatedRowOnAnIdleNode) {
  const auto warning_at = [](double rate) {
    return warnings_about("/cluster/node/contention", kOneRow, {poisson_arrivals(rate)});
  };
  EXPECT_EQ(warning_at(9000), "");
  EXPECT_NE(warning_at(20'000).find("row lock would need 200% utilization"), std::string::npos);
}

TEST(RowLock, SampledRunMatchesMD1LockWaitAndUtilization) {
  // M/D/1 at utilization 0.5 waits 50 us on average. The samples hold over 100,000 writes, so the
  // standard errors are below 1.9% for the wait and 0.32% for the utilization.
  const Metrics m{kOneRow, {poisson_arrivals(5000), "duration=1h", "detail=1500k"}};
  EXPECT_NEAR(m["/requests/latency_parts_us/all/lock"], 50, 5);
  EXPECT_NEAR(m["/hotspot/lock_max"], 0.5, 0.008);
}

TEST(RowLock, SteadyStateAllocatesNothing) {
  const Scenario scenario = scenario_of(
      kOneRow, {"workload.keys.count=8", "duration=4s", R"(store.replication={ "replicas": 1,
                "read_quorum": 1, "write_quorum": 1 })"});
  const AllocationsInRun counted = allocations_in_run(scenario, 2s, 3s);
  EXPECT_GT(counted.requests, 10'000u);
  EXPECT_EQ(counted.between, 0u);
}

TEST(LockHoldTimes, FindsARowThatTurnsHotAmongAMillionColdOnes) {
  LockHoldTimes times;
  for (std::uint64_t row = 1; row <= 500'000; ++row) times.add(mix64(row, 1), 1ms);
  times.end_warmup();
  EXPECT_EQ(times.hottest_row_hold_time(), 1ms);
  // The hot row gets 1% of the writes, and misses at most two before it is admitted.
  for (std::uint64_t row = 500'001; row <= 1'000'000; ++row) {
    times.add(mix64(row % 100 == 0 ? 0 : row, 1), 1ms);
  }
  EXPECT_NEAR(seconds(times.hottest_row_hold_time_after_warmup()), 5, 0.0021);
}

TEST(LockHoldTimes, OmitsTheWarmupOfAHoldThatEntersAFullSetAfterIt) {
  constexpr std::uint64_t kSameSet = 1u << 20;
  LockHoldTimes times;
  for (std::uint64_t row = 1; row <= 4; ++row) times.add(row * kSameSet, 5ms);
  times.end_warmup();
  times.add(5 * kSameSet, 6ms, 4ms);
  EXPECT_EQ(times.hottest_row_hold_time_after_warmup(), 2ms);
  times.add(4 * kSameSet, 7ms, 4ms);
  EXPECT_EQ(times.hottest_row_hold_time_after_warmup(), 3ms);
  EXPECT_EQ(times.hottest_row_hold_time(), 12ms);
}

TEST(LockHoldTimes, HottestRowHoldTimeIsNotInflatedByOtherEquallyHotRows) {
  for (const std::uint64_t rows : {64u, 1000u, 20'000u}) {
    LockHoldTimes times;
    for (std::uint64_t i = 0; i < 10 * rows; ++i) times.add(mix64(i % rows, 1), 1ms);
    EXPECT_EQ(times.hottest_row_hold_time(), 10ms) << rows;
  }
}

class ContentionInEverySystem : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Of, ContentionInEverySystem,
                         testing::Values("kv_store", "time_series", "feed", "video", "analytics",
                                         "orders"),
                         [](const auto& test) { return std::string{test.param}; });

TEST_P(ContentionInEverySystem, RowLocksAreAcquiredAndShardPerCoreLoadsCoresUnevenly) {
  const std::string config = fmt::format(
      R"({{ "system": "{}", "duration": "2500ms", "cluster": {{ "nodes": 4 }},
            "workload": {{ "arrivals": {{ "rate": 400 }}, "keys": {{ "count": 1000 }} }} }})",
      GetParam());
  EXPECT_GT(Metrics(config, {"cluster.node.contention=row_locks"})["/locks/acquired"], 0);
  const Metrics sharded{config, {"cluster.node.contention=shard_per_core"}};
  EXPECT_GT(sharded["/hotspot/core_max"], sharded["/hotspot/node/max"]);
}

}  // namespace
}  // namespace shardsim::contention_test
