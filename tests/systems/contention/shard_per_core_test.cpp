// Goal: with shard per core, each core is a queue of its own, and a key never leaves its core.
// Method: compare whole runs with M/M/1 and with one core's service rate. All runs use seed 1.
// Statistical tolerances are 5 standard errors, so a test fails by chance less than once in a
// million seeds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/systems/contention/run_metrics_of.h"

namespace shardsim::contention_test {
namespace {

constexpr const char* kEightCores = R"({
  "duration": "11s", "warmup": "1s",
  "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
    "network": { "same_rack": "0s", "same_zone": "0s", "jitter": "0s", "bandwidth": 0 },
    "node": { "servers": 8, "contention": "shard_per_core",
              "service": { "coordinate": "0s", "get": { "exponential": "200us" }, "put": "200us",
                           "scan": "200us", "scan_row": "0s", "read_kib": "0s", "write_kib": "0s" } } },
  "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "workload": { "arrivals": { "rate": "20k/s" }, "keys": { "count": "10M", "distribution": "uniform" },
                "mix": { "get": 1 } } })";
constexpr const char* kSaturatingClients =
    R"(workload.arrivals={ "process": "closed_loop", "clients": 64 })";

TEST(ShardPerCore, UniformKeysGiveIndependentMM1Queues) {
  // Each core is at utilization 0.5, so the mean response time is 200 us / (1 - 0.5), with a
  // standard error of 0.8% over 200,000 requests. One shared queue (M/M/8) would give 203 us.
  const Metrics m{kEightCores, {}};
  EXPECT_NEAR(m["/requests/latency_us/mean"], 400, 16);
  EXPECT_NEAR(m["/hotspot/node/max"], 0.5, 0.008);
  EXPECT_NEAR(m["/hotspot/core_max"], 0.5, 0.023);
}

TEST(ShardPerCore, HotKeySaturatesOneCoreOfAnIdleNodeUnderEveryScheme) {
  for (const char* scheme : {"leaderless", "raft", "primary_backup"}) {
    const Metrics m{
        kEightCores,
        {kSaturatingClients, "workload.keys.count=1", R"(workload.mix={ "put": 1 })", "duration=2s",
         "cluster.nodes=3", fmt::format(R"(store.replication={{ "scheme": "{}" }})", scheme)}};
    EXPECT_NEAR(m["/requests/goodput_per_s"], 5000, 65) << scheme;
    EXPECT_NEAR(m["/hotspot/core_max"], 1, 0.001) << scheme;
    EXPECT_NEAR(m["/hotspot/node/max"], 1.0 / 8, 0.001) << scheme;
  }
}

TEST(ShardPerCore, AllRowsOfAPartitionKeyShareACore) {
  const Metrics m{
      kEightCores,
      {kSaturatingClients, "workload.keys.count=1000", R"(workload.mix={ "put": 1 })",
       "duration=2s", R"(store.key_scheme={ "scheme": "composite", "sort_keys": 1000 })"}};
  EXPECT_NEAR(m["/requests/goodput_per_s"], 5000, 65);
}

TEST(ShardPerCore, ScatterGatherPartsUseAllCores) {
  const Metrics m{kEightCores,
                  {kSaturatingClients, R"(workload.mix={ "scan": 1 })", "duration=2s"}};
  EXPECT_NEAR(m["/requests/goodput_per_s"], 40'000, 65);
}

TEST(ShardPerCore, CoresRecoverFromACrashAPauseAndAResize) {
  // Twice the cores halve the utilization: 200 us / (1 - 0.25), with a standard error of 0.7%.
  const Metrics m{kEightCores,
                  {"warmup=6s", "clients.retries=0",
                   R"(events=[{ "at": "1s", "crash": [0], "for": "100ms" },
                              { "at": "2s", "pause": [0], "for": "100ms" },
                              { "at": "3s", "resize": [0], "servers": 16 }])"}};
  EXPECT_EQ(m["/requests/failed/total"], 0);
  EXPECT_NEAR(m["/requests/latency_us/mean"], 267, 9.5);
}

TEST(ShardPerCore, CheckWarnsOfASaturatedCoreOnAnIdleNode) {
  EXPECT_EQ(warnings_about("/cluster/node/contention", kEightCores, {}), "");
  EXPECT_NE(warnings_about("/cluster/node/contention", kEightCores, {"workload.keys.count=1"})
                .find("the most loaded core would need"),
            std::string::npos);
}

TEST(ShardPerCore, SampledRunMatchesMM1LatencyAndCoreUtilization) {
  // The samples hold over 100,000 requests, so the standard errors are 1.4 times those above.
  const Metrics m{kEightCores, {"duration=1h", "detail=1500k"}};
  EXPECT_NEAR(m["/requests/latency_us/mean"], 400, 23);
  EXPECT_NEAR(m["/hotspot/core_max"], 0.5, 0.033);
}

}  // namespace
}  // namespace shardsim::contention_test
