// Goal: a product behaves as its documentation says that it does by default. Method: short runs
// with seed 1, against the documented or measured value in each test's comment. Bounds on counts
// are at least five standard deviations wide, so each fails for under one seed in a million.
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

constexpr const char* kFarmPages = R"({ "system": "table", "duration": "1s",
  "table": { "rows": "50k", "row_size": "400B",
             "columns": { "farm": { "distinct": 1000 }, "id": "unique" },
             "queries": { "page": { "where": ["farm"], "rows": 20 } }, "shard_key": ["farm"] },
  "workload": { "arrivals": { "rate": 500 } } })";

// MongoDB 8.3 with four shards read 1.00 shards per query of this table.
TEST(MongoDb, SmallTenantOfACompoundKeyIsOnOneShard) {
  Settings settings{"product=mongodb", R"(table.sort_key=["id"])"};
  EXPECT_NEAR((Metrics{kFarmPages, settings}["/ops/page/partitions_touched"]), 1, 0.03);
  settings.emplace_back("store.placement.partitions=4096");
  EXPECT_GT((Metrics{kFarmPages, settings}["/ops/page/partitions_touched"]), 2.5);
}

TEST(MongoDb, LocalIndexDoesNotStopACompoundKeyFromSplitting) {
  const Scenario scenario =
      scenario_of(kFarmPages, {"product=mongodb", R"(table.sort_key=["id"])",
                               R"(table.indexes=[{ "columns": ["id"], "kind": "local" }])"});
  EXPECT_EQ(scenario.system_properties().placement->name, "range");
}

// On MongoDB 8.3, a query by an indexed field went to all four shards.
TEST(MongoDb, IndexIsLocalUnlessTheConfigSaysOtherwise) {
  const auto shards_read = [](const std::string& index) {
    return Metrics{kFarmPages,
                   {"product=mongodb", R"(table.queries={ "get": { "where": ["id"] } })",
                    "table.indexes=[" + index + "]"}}["/ops/get/partitions_touched"];
  };
  EXPECT_EQ(shards_read(R"({ "columns": ["id"] })"), 4);
  EXPECT_LE(shards_read(R"({ "columns": ["id"], "kind": "global" })"), 2);
}

// "A shard can participate in at most one migration at a time" (manual, Sharded Cluster Balancer).
TEST(MongoDb, EachNewShardReceivesFromOneShardAtATime) {
  const auto sending_shards = [](const std::string& added_nodes) {
    return Metrics{R"({ "product": "mongodb", "duration": "100ms", "cluster": { "shards": 6 },
                        "workload": { "arrivals": { "rate": 100 }, "keys": { "count": 20000 } } })",
                   {R"(events=[{ "at": "0s", "add_nodes": )" + added_nodes +
                    " }]"}}["/rebalance/most_at_once"] /
           3;
  };
  EXPECT_EQ(sending_shards("3"), 1);
  EXPECT_EQ(sending_shards("6"), 2);
}

// 24 cores give 48 ranges, so 47 of the 1,000 tenants span two.
TEST(CockroachDb, SmallTenantIsInOneRange) {
  const Metrics m{kFarmPages,
                  {"product=cockroachdb", "cluster.nodes=6", R"(table.shard_key=["farm","id"])"}};
  EXPECT_LE(m["/ops/page/partitions_touched"], 1.047 + 0.05);
}

// range_max_bytes is 512 MiB: 60 GiB are 120 ranges.
TEST(CockroachDb, RangesFollowFromTheDataSize) {
  const Scenario scenario = scenario_of(R"({ "product": "cockroachdb", "cluster": { "nodes": 6 },
    "workload": { "keys": { "count": 62914560 }, "value_size": "1KiB" } })");
  EXPECT_EQ(scenario.system_part<RunEstimates>()
                .size(scenario.cluster, *build_scenario_workload(scenario), scenario.duration)
                .partitions,
            120);
}

// Load-based splitting divides a hot range, but not sequential inserts (manual, Hash-sharded
// Indexes). One of six nodes leads the last range, and three replicate it.
TEST(CockroachDb, HotRangeSplitsByLoadButSequentialInsertsDoNot) {
  constexpr const char* kRecentRows = R"({ "system": "table", "product": "cockroachdb",
    "duration": "1s", "cluster": { "nodes": 6 },
    "table": { "rows": "100M", "columns": { "id": "growing" },
               "queries": { "get": { "where": ["id"], "recent": 20000 } } },
    "workload": { "arrivals": { "rate": 6000 } } })";
  constexpr const char* kImbalance = "/hotspot/node_requests/max_over_mean";
  EXPECT_LT((Metrics{kRecentRows, {}}[kImbalance]), 1.2);
  EXPECT_NEAR((Metrics{kRecentRows, {"store.placement.load_splits_per_core=0"}}[kImbalance]), 6,
              0.01);
  const Metrics inserts{
      kRecentRows,
      {R"(table.queries={ "add": { "insert": true } })", "workload.arrivals.rate=1000"}};
  EXPECT_NEAR(inserts[kImbalance], 2, 0.05);
}

// A leader lease lasts 3 s, and elections start within another 2 s (pkg/base/config.go).
TEST(CockroachDb, FailoverWaitsForTheLease) {
  const Metrics m{R"({ "product": "cockroachdb", "duration": "10s", "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": 400 }, "mix": { "get": 0.5, "put": 0.5 },
                  "keys": { "distribution": "uniform" } },
    "clients": { "timeout": "30s" }, "events": [{ "at": "1s", "crash": [0] }] })",
                  {}};
  EXPECT_GE(m["/replication/failover/longest_s"], 3);
  EXPECT_LE(m["/replication/failover/longest_s"], 5.01);
  EXPECT_EQ(m["/requests/failed/total"], 0);
  EXPECT_LE(m["/requests/in_flight"], 10) << "no request waits for its timeout";
}

constexpr const char* kCassandraReads = R"({ "product": "cassandra", "duration": "3s",
  "cluster": { "nodes": 6 }, "clients": { "retries": 0 },
  "workload": { "arrivals": { "rate": 3000 }, "mix": { "get": 1 },
                "keys": { "distribution": "uniform" } } })";

// With rapid read protection, Cassandra drops no read when a node is killed. Otherwise, a sixth of
// the reads have it as their coordinator, and as many as their second replica.
TEST(Cassandra, NoReadFailsAfterACrashAlthoughTheNodeIsNotYetMarkedDown) {
  Settings settings{R"(events=[{ "at": "0s", "crash": [0] }])"};
  const Metrics m{kCassandraReads, settings};
  EXPECT_EQ(m["/faults/suspected"], 0) << "phi reaches 8 after 18 s";
  EXPECT_EQ(m["/requests/failed/total"], 0);
  settings.insert(settings.end(),
                  {"store.replication.speculative_retry=0", "store.connection_resets=false"});
  // The reads of the last second have not timed out yet.
  EXPECT_NEAR((Metrics{kCassandraReads, settings}["/requests/failed/total"]), 6000.0 / 3, 230);
}

// The delay is rounded up, so somewhat fewer than 1% of the reads ask a third replica.
TEST(Cassandra, AtMostOneReadInAHundredIsRetriedSpeculatively) {
  const Metrics m{kCassandraReads, {}};
  const double reads = m["/requests/completed"];
  const double extra = m["/hotspot/node_requests/mean"] * 6 - 2 * reads;
  EXPECT_GT(extra, 0.002 * reads);
  EXPECT_LT(extra, 0.01 * reads + 5 * std::sqrt(0.01 * reads));
}

TEST(Cassandra, FailureDetectionTimeReplacesPhiAccrual) {
  EXPECT_EQ(scenario_of(kCassandraReads).cluster.detector, DetectorKind::phi_accrual);
  EXPECT_EQ(scenario_of(kCassandraReads, {"cluster.failure_detection=2s"}).cluster.detector,
            DetectorKind::timeout);
}

TEST(Cassandra, AllocatedTokensBalanceUniformKeys) {
  EXPECT_NEAR((Metrics{kCassandraReads, {"duration=10ms"}}["/hotspot/storage/max_over_mean"]), 1,
              0.01);
}

TEST(Cassandra, IndexIsLocalUnlessTheConfigSaysOtherwise) {
  const auto nodes_read = [](const std::string& index) {
    return Metrics{kFarmPages,
                   {"product=cassandra", "duration=100ms", "cluster.nodes=6",
                    R"(table.queries={ "get": { "where": ["id"] } })",
                    "table.indexes=[" + index + "]"}}["/ops/get/partitions_touched"];
  };
  EXPECT_EQ(nodes_read(R"({ "columns": ["id"] })"), 6);
  EXPECT_LE(nodes_read(R"({ "columns": ["id"], "kind": "global" })"), 2);
}

TEST(GlobalIndex, IsWrittenAfterTheReplyOnDynamoDbAndScyllaDb) {
  for (const std::string product : {"dynamodb", "scylladb"}) {
    const auto insert_us = [&](const std::string& kind) {
      return Metrics{
          kFarmPages,
          {"product=" + product, "duration=200ms", R"(table.queries={ "add": { "insert": true } })",
           R"(table.indexes=[{ "columns": ["id"])" + kind + "}]"}}["/ops/add/latency_us/mean"];
    };
    EXPECT_EQ(insert_us(""), insert_us(R"(, "kind": "async")")) << product;
    EXPECT_LT(insert_us(""), insert_us(R"(, "kind": "global")")) << product;
  }
}

constexpr const char* kOneDynamoKey = R"({ "system": "table", "product": "dynamodb",
  "duration": "10ms",
  "table": { "rows": "1M", "row_size": "1KB", "shard_key": ["farm"],
             "columns": { "farm": { "distinct": 1 }, "id": "unique" },
             "queries": { "page": { "where": ["farm"], "rows": 200 } } },
  "workload": { "arrivals": { "rate": 1000 } } })";

// Developer Guide: a query of 200 KB is 49 units of 4 KB, and an item of 20 KB is 20 of 1 KB.
TEST(DynamoDb, UnitsCountBytes) {
  EXPECT_NEAR((Metrics{kOneDynamoKey, {}}["/limits/key_reads/value"]), 49'000, 1);
  const Metrics writes{kOneDynamoKey,
                       {"table.row_size=20KB", R"(table.queries={ "add": { "insert": true } })"}};
  EXPECT_NEAR(writes["/limits/key_writes/value"], 20'000, 1);
  const Metrics values{R"({ "product": "dynamodb", "duration": "10ms", "workload": {
    "arrivals": { "rate": 1000 }, "keys": { "count": 1 }, "value_size": "10KiB",
    "mix": { "get": 0.5, "put": 0.5 } } })",
                       {}};
  EXPECT_NEAR(values["/limits/key_reads/value"], 500 * 3, 1);
  EXPECT_NEAR(values["/limits/key_writes/value"], 500 * 10, 1);
}

// Developer Guide, Local Secondary Indexes: a new item takes one write for each index.
TEST(DynamoDb, LocalIndexesUseTheWriteUnitsOfTheirPartitionKey) {
  const auto units = [](const std::string& kind) {
    const std::string index = R"({ "columns": ["id"], "kind": ")" + kind + R"(" })";
    return Metrics{kOneDynamoKey,
                   {R"(table.queries={ "add": { "insert": true } })",
                    "table.indexes=[" + index + "," + index + "]"}}["/limits/key_writes/value"];
  };
  EXPECT_NEAR(units("local"), 3000, 1);
  EXPECT_NEAR(units("async"), 1000, 1);
}

TEST(DynamoDb, SortKeysShareThePartitionsLimitUntilItSplits) {
  Settings settings{R"(table.sort_key=["id"])",
                    R"(table.queries={ "get": { "where": ["farm", "id"] } })"};
  EXPECT_NEAR((Metrics{kOneDynamoKey, settings}["/limits/key_reads/value"]), 1000, 1);
  settings.emplace_back("store.limits.after_splits=true");
  EXPECT_LT((Metrics{kOneDynamoKey, settings}["/limits/key_reads/value"]), 1);
}

// 100 random keys are in 16,384 (1 - (1 - 1/16,384)^100) = 99.7 slots. SCAN goes to each master.
TEST(RedisCluster, BatchTakesOneCommandPerSlot) {
  constexpr const char* kBatches = R"({ "product": "redis_cluster", "duration": "1s",
    "workload": { "arrivals": { "rate": 200 }, "multi_keys": 100, "mix": { "multi_get": 1 },
                  "keys": { "distribution": "uniform" } } })";
  const auto commands = [&](const Settings& settings) {
    const Metrics m{kBatches, settings};
    return m["/hotspot/node_requests/mean"] * 8 / m["/requests/completed"];
  };
  EXPECT_NEAR(commands({}), 99.7, 1.5);
  EXPECT_NEAR(commands({R"(workload.mix={ "scan": 1 })"}), 4, 0.1);
}

// redis.conf: with cluster-require-full-coverage, nodes stop accepting queries if a slot is
// uncovered, and resume when all are covered again.
TEST(RedisCluster, RefusesAllRequestsWhileASlotIsUncovered) {
  constexpr const char* kLostShard = R"({ "product": "redis_cluster", "duration": "24s",
    "warmup": "21s", "events": [{ "at": "0s", "crash": [0, 1] }],
    "workload": { "arrivals": { "rate": 300 }, "keys": { "distribution": "uniform" } } })";
  EXPECT_EQ((Metrics{kLostShard, {}}["/requests/completed"]), 0);
  EXPECT_NEAR(
      (Metrics{kLostShard, {"store.replication.full_coverage=false"}}["/requests/completed"]),
      0.75 * 900, 130);
  const Metrics failover{kLostShard, {R"(events=[{ "at": "0s", "crash": [0] }])"}};
  EXPECT_EQ(failover["/requests/failed/total"], 0);
}

// The masters are nodes 0, 3 and 4. Requests are measured from 6 s on.
constexpr const char* kThreeMasters = R"({ "product": "redis_cluster", "duration": "8s",
  "warmup": "6s", "cluster": { "shards": 3, "failure_detection": "1s" }, "clients": { "retries": 0 },
  "workload": { "arrivals": { "rate": 200 }, "keys": { "distribution": "uniform" } } })";

// Redis cluster specification: a replica needs the votes of a majority of the masters.
TEST(RedisCluster, StaysDownWithoutAMajorityOfMasters) {
  for (const std::string coverage : {"true", "false"}) {
    Settings settings{R"(events=[{ "at": "0s", "crash": [0, 3] }])",
                      "store.replication.full_coverage=" + coverage};
    EXPECT_EQ((Metrics{kThreeMasters, settings}["/requests/completed"]), 0) << coverage;
    settings.emplace_back("store.replication.majority_of_primaries=false");
    EXPECT_EQ((Metrics{kThreeMasters, settings}["/requests/failed/total"]), 0) << coverage;
  }
  EXPECT_EQ((Metrics{kThreeMasters,
                     {"cluster.shards=2",
                      R"(events=[{ "at": "0s", "crash": [0] }])"}}["/requests/completed"]),
            0)
      << "half is no majority";
}

TEST(RedisCluster, FailsOverWheneverAMajorityOfMastersIsUp) {
  for (const std::string events :
       {R"({ "at": "0s", "crash": [0], "for": "3s" }, { "at": "0s", "crash": [3] })",
        R"({ "at": "0s", "crash": [0] }, { "at": "2.5s", "crash": [3] })",
        R"({ "at": "0s", "crash": [0, 2, 5] })"}) {
    const Metrics m{kThreeMasters, {"events=[" + events + "]"}};
    EXPECT_EQ(m["/requests/failed/total"], 0) << events;
    EXPECT_GT(m["/requests/completed"], 300) << events;
  }
}

}  // namespace
}  // namespace shardsim::products_test
