// Goal: data moves as in a real cluster, in every system: one operation over all tables, under the
// throttles of each node. Method: compare the bytes, shares and durations of whole runs with
// arithmetic. Rendezvous hashing divides at least 20,000 partition keys among the nodes, so the
// share that moves has a standard error below 1%. Tolerances are at least five standard errors,
// so a check fails by chance with a probability below 1e-6. All runs use seed 1.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::migration {
namespace {

using Json = nlohmann::json;
using Overrides = std::vector<std::string>;

constexpr double kKeys = 20'000;
constexpr double kValue = 1000;
constexpr double kNodes = 12;
constexpr double kReplicas = 3;

struct Design {
  const char* name;
  const char* system;
  const char* settings;  ///< the system's section; null if it has none
  const char* read;      ///< an operation that stores nothing
  double bytes;          ///< of all tables, without replicas
};

constexpr const char* kOnePointPerDevice =
    R"("window": "2h", "retention": "2h", "interval": "2h", "resolution": "2h", "compression": 1)";

// A view counter and a dashboard row have 16 bytes, an entry of a video index has 100, and a
// user takes 20 bytes for each end of 20 edges, and in the timeline for 2 tweets of 20 followees.
constexpr std::array kDesigns{
    Design{"kv_store", "kv_store", nullptr, "get", kValue * kKeys},
    Design{"time_series", "time_series", kOnePointPerDevice, "last", kValue * kKeys},
    Design{"feed", "feed", R"("fan_out": "read", "page": 2, "followers": { "mean": 20 })", "tweet",
           (2 * kValue + 2 * 20 * 20) * kKeys},
    Design{"feed_with_timelines", "feed",
           R"("fan_out": "write", "page": 2, "followers": { "mean": 20 })", "tweet",
           (2 * kValue + 2 * 20 * 20 + 20 * 2 * 20) * kKeys},
    Design{"video", "video", "", "get", (kValue + 16) * kKeys},
    Design{"video_with_index", "video",
           R"("by_creator": "global", "creators": 20000, "creator_exponent": 0)", "get",
           (kValue + 16 + 100) * kKeys},
    Design{"analytics", "analytics", R"("partitions": 4096)", "dashboard", (kValue + 16) * kKeys},
    Design{"orders", "orders", R"("past_orders": 2)", "list", 2 * kValue * kKeys},
    Design{"orders_with_index", "orders", R"("past_orders": 2, "by_order": "global")", "list",
           2 * 2 * kValue * kKeys},
};
constexpr const Design& kKvStore = kDesigns[0];
constexpr const Design& kTimeSeries = kDesigns[1];
constexpr const Design& kAnalytics = kDesigns[6];
constexpr const Design& kIndexedOrders = kDesigns[8];

constexpr const char* kJoin = R"({ "at": "1s", "add_nodes": 3 })";
constexpr const char* kDiskLoss = R"({ "at": "1s", "crash": [0], "for": "1s", "disk": "lost" })";

/// An operation ends when its senders' throttles are free again, up to this long after its last
/// chunk: 4 KiB at the lowest throttle.
constexpr double kChunkTime = 4096 / 500e3;

/// The throttle at which 12 nodes send a fifth of the design's replicas in 2 s.
double throttle_of(const Design& design) { return kReplicas * design.bytes / 5 / kNodes / 2; }

Json run(const Design& design, const char* events, const Overrides& set = {}) {
  const std::string text = fmt::format(
      R"({{ "system": "{}", {} "duration": "6s", "warmup": "0s",
      "cluster": {{ "nodes": {}, "topology": {{ "zones": 1, "racks": 1 }} }},
      "store": {{ "placement": {{ "strategy": "rendezvous" }},
                 "rebalance": {{ "throttle": {:.0f}, "chunk": "4KiB" }} }},
      "workload": {{ "arrivals": {{ "rate": 200 }}, "value_size": {}, "mix": {{ "{}": 1 }},
                    "keys": {{ "count": {}, "distribution": "uniform" }} }},
      "events": [{}] }})",
      design.system,
      design.settings == nullptr
          ? ""
          : fmt::format(R"("{}": {{ {} }},)", design.system, design.settings),
      kNodes, throttle_of(design), kValue, design.read, kKeys, events);
  const ConfigFile file = config_from_text(text, "c.json", {.set = set, .seed = {}}, built_in());
  return Json::parse(run_scenario(file.scenario(0)).metrics);
}

Json only_operation(const Json& metrics) {
  EXPECT_EQ(metrics["rebalance"]["count"], 1);
  return metrics["rebalance"]["operations"].at(0);
}
double ratio_to(const Json& value, double expected) { return value.get<double>() / expected; }

class EverySystem : public testing::TestWithParam<Design> {};
INSTANTIATE_TEST_SUITE_P(Migration, EverySystem, testing::ValuesIn(kDesigns),
                         [](const auto& design) { return design.param.name; });

TEST_P(EverySystem, JoinIsOneOperationThatMovesTheNewNodesShareAtTheNodesThrottle) {
  const Json join = only_operation(run(GetParam(), kJoin));
  EXPECT_EQ(join["cause"], "3 nodes joined");
  EXPECT_NEAR(join["least_fraction"], 3.0 / 15, 1e-9);
  EXPECT_NEAR(join["keys_moved_fraction"], 3.0 / 15, 0.01);
  EXPECT_NEAR(ratio_to(join["sent_bytes"], kReplicas * GetParam().bytes / 5), 1, 0.05);
  EXPECT_NEAR(ratio_to(join["duration_s"], 2), 1, 0.05);
}

TEST_P(EverySystem, JoinSpreadsEveryTableWithAPlanner) {
  const Json m = run(GetParam(), kJoin,
                     {R"(store.placement={ "strategy": "slots", "slots": 1200 })",
                      "store.rebalance.planner=greedy"});
  EXPECT_NEAR(ratio_to(only_operation(m)["sent_bytes"], kReplicas * GetParam().bytes / 5), 1, 0.07);
  EXPECT_LT(m["hotspot"]["storage"]["max_over_mean"], 1.1);
}

TEST_P(EverySystem, NodeThatLostItsDiskGetsItsShareBackFromAllOtherNodes) {
  const Json m = run(GetParam(), kDiskLoss);
  const Json rebuild = only_operation(m);
  const double bytes = kReplicas * GetParam().bytes / kNodes;
  const double duration_s = bytes / ((kNodes - 1) * throttle_of(GetParam()));
  EXPECT_EQ(rebuild["cause"], "1 node rebuilt");
  EXPECT_EQ(rebuild["start_s"], 2);
  EXPECT_NEAR(ratio_to(rebuild["sent_bytes"], bytes), 1, 0.06);
  EXPECT_NEAR(ratio_to(rebuild["duration_s"], duration_s), 1, 0.06);
  EXPECT_NEAR(m["replacement"]["at_risk_s"], 1 + rebuild["duration_s"].get<double>(), kChunkTime);
}

TEST_P(EverySystem, JoinMovesNothingIfDataStays) {
  const Json m = run(GetParam(), kJoin, {"store.rebalance.on_join=stay"});
  EXPECT_EQ(only_operation(m)["sent_bytes"], 0);
  EXPECT_EQ(m["hotspot"]["storage"]["loads"].back(), 0);
}

TEST(Migration, ReceiveThrottleLimitsEachNewNodeOverAllTables) {
  const double limit = kReplicas * kIndexedOrders.bytes / 15 / 4;  // a new node's share in 4 s
  const Json join = only_operation(
      run(kIndexedOrders, kJoin, {fmt::format("store.rebalance.receive_throttle={:.0f}", limit)}));
  EXPECT_GT(join["duration_s"], ratio_to(join["sent_bytes"], 3 * limit) - 0.01);
  EXPECT_NEAR(ratio_to(join["duration_s"], 4), 1, 0.1);
}

TEST(Migration, RebuildAndJoinShareTheThrottles) {
  const std::string events = fmt::format(R"({}, {{ "at": "2s", "add_nodes": 3 }})", kDiskLoss);
  const Json m = run(kIndexedOrders, events.c_str());
  ASSERT_EQ(m["rebalance"]["count"], 2);
  double end_s = 0;
  for (const Json& operation : m["rebalance"]["operations"])
    end_s = std::max(end_s, 2 + operation["duration_s"].get<double>());
  const double bytes_per_s = m["rebalance"]["sent_bytes"].get<double>() / (end_s - 2);
  EXPECT_LT(bytes_per_s, kNodes * throttle_of(kIndexedOrders));
  EXPECT_GT(bytes_per_s, 0.9 * (kNodes - 1) * throttle_of(kIndexedOrders));
}

TEST(Migration, WritesSurviveTheLossOfEveryDiskInTurn) {
  for (const char* scheme : {"leaderless", "raft", "primary_backup"}) {
    SCOPED_TRACE(scheme);
    const Json m =
        run(kKvStore,
            R"({ "at": "1s", "crash": [0], "for": "1s", "disk": "lost" },
                          { "at": "5s", "crash": [1], "for": "1s", "disk": "lost" },
                          { "at": "9s", "crash": [2], "for": "1s", "disk": "lost" })",
            {"cluster.nodes=3", "duration=14s", R"(workload.mix={ "put": 1 })",
             "store.rebalance.throttle=10MB", fmt::format("store.replication.scheme={}", scheme)});
    EXPECT_EQ(m["rebalance"]["count"], 3);
    EXPECT_GT(m["ops"]["put"]["completed"], 2000);
    EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
  }
}

TEST(Migration, SecondDiskLossRestartsTheRebuild) {
  const std::string events = fmt::format(
      R"({}, {{ "at": "2500ms", "crash": [0], "for": "500ms", "disk": "lost" }})", kDiskLoss);
  const Json m = run(kKvStore, events.c_str());
  const Json& operations = m["rebalance"]["operations"];
  ASSERT_EQ(operations.size(), 2u);
  EXPECT_EQ(operations[0]["cause"], "1 node rebuilt, interrupted");
  EXPECT_NEAR(ratio_to(operations[1]["sent_bytes"], kReplicas * kKvStore.bytes / kNodes), 1, 0.06);
  EXPECT_NEAR(m["replacement"]["at_risk_s"], 2 + operations[1]["duration_s"].get<double>(),
              kChunkTime);
}

/// The share of all requests that the three new nodes served.
double request_share_of_new_nodes(const Json& metrics) {
  double all = 0;
  double own = 0;
  const Json& loads = metrics["hotspot"]["node_requests"]["loads"];
  for (std::size_t node = 0; node < loads.size(); ++node) {
    all += loads[node].get<double>();
    own += node >= 12 ? loads[node].get<double>() : 0;
  }
  return own / all;
}

TEST(Migration, NewPointsUseANewNodeAtOnceAndNewWindowsFromTheirStart) {
  const auto share = [](const Overrides& own) {
    Overrides set{"store.rebalance.on_join=stay", R"(workload.mix={ "write": 1 })",
                  "workload.arrivals.rate=2000", "warmup=1s"};
    set.insert(set.end(), own.begin(), own.end());
    return request_share_of_new_nodes(run(kTimeSeries, kJoin, set));
  };
  EXPECT_NEAR(share({}), 3.0 / 15, 0.02);
  // The run starts in the middle of a window, so the next one covers 2 of the 5 s after the join.
  EXPECT_NEAR(share({"time_series.partition_by=device_and_window", "time_series.window=8s",
                     "time_series.interval=8s", "time_series.resolution=8s"}),
              3.0 / 15 * 2 / 5, 0.02);
}

TEST(Migration, PresetsThatMoveNothingOnAJoinCanBeOverridden) {
  for (const auto& [design, preset] : {std::pair{kTimeSeries, "time_series.preset=mimir"},
                                       std::pair{kAnalytics, "cluster.node.database=kafka"}}) {
    EXPECT_EQ(run(design, kJoin, {preset})["rebalance"]["planned_bytes"], 0);
    EXPECT_GT(
        run(design, kJoin, {preset, "store.rebalance.on_join=move"})["rebalance"]["planned_bytes"],
        0);
  }
}

TEST(Migration, RecordsWrittenInTheRunMoveToo) {
  // 20,000 records are written in the 4 s before the join, give or take 0.7%.
  struct Case {
    const Design& design;
    const char* insert;
    double bytes_each;
  };
  for (const Case& c :
       {Case{kDesigns[2], "post", kValue}, Case{kDesigns[4], "upload", kValue},
        Case{kAnalytics, "event", kValue}, Case{kIndexedOrders, "place", 2 * kValue}}) {
    SCOPED_TRACE(c.design.name);
    const Json m = run(c.design, R"({ "at": "4s", "add_nodes": 3 })",
                       {"duration=4100ms", "workload.arrivals.rate=5000",
                        fmt::format(R"(workload.mix={{ "{}": 1 }})", c.insert)});
    const double stored = c.design.bytes + 20'000 * c.bytes_each;
    EXPECT_NEAR(ratio_to(m["rebalance"]["planned_bytes"], kReplicas * stored / 5), 1, 0.05);
  }
}

TEST(Migration, LogStoresTheEventsOfItsRetention) {
  for (const double retention_s : {2.0, 86'400.0}) {
    const Json m =
        run(kAnalytics, R"({ "at": "4s", "add_nodes": 3 })",
            {"duration=4100ms", "workload.arrivals.rate=5000", R"(workload.mix={ "event": 1 })",
             fmt::format("analytics.retention={}s", retention_s)});
    const double stored = 5000 * retention_s * kValue + 16 * kKeys;
    EXPECT_NEAR(ratio_to(m["rebalance"]["planned_bytes"], kReplicas * stored / 5), 1, 0.06);
  }
}

TEST(Migration, HashedPartitionKeyIsNeverSplitBetweenItsSortKeys) {
  // All records have one partition key, and both its size and its load are above the limits.
  const auto splits = [](const char* placement) {
    return run(
        kKvStore, "",
        {placement, R"(store.key_scheme={ "scheme": "composite", "sort_keys": 20000 })",
         "store.rebalance.planner=greedy", "store.rebalance.interval=1s",
         R"(store.rebalance.split={ "above_bytes": "6MB", "above_rate": 150 })"})["rebalance"]
                                                                                 ["splits"];
  };
  EXPECT_EQ(splits(R"(store.placement={ "strategy": "slots", "slots": 12 })"), 0);
  EXPECT_EQ(splits(R"(store.placement={ "strategy": "range", "partitions": 1 })"), 3);
}

}  // namespace
}  // namespace shardsim::migration
