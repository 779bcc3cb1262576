// Goal: changing clusters behave as calculated: node replacement, leader rebalancing, placement of
// new windows, resized nodes and growing tables. Method: compare full runs with analytical values.
// All runs use seed 1, so the tests are deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "sim/engine/error.h"
#include "tests/cli/bad_config.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json run(const std::string& text) {
  const ConfigFile file = config_from_text(text, "c.json", {}, built_in());
  return Json::parse(run_scenario(file.scenario(0)).metrics);
}

// 60,000 keys of 1 KiB with 3 replicas on 6 nodes: 30.7 MB per node. Each of three zones has two
// nodes and one replica of every record. The surviving node in the failed node's zone therefore
// takes over all of its data, streamed by the four nodes of the other zones at 6 MB/s each: 1.28 s.
// The `threshold` planner moves nothing else.
std::string replacement_config(const std::string& events,
                               const std::string& planner = R"("threshold", "threshold": 0.5)") {
  return R"({ "system": "kv_store", "duration": "12s", "cluster": { "nodes": 6 },
    "store": { "placement": { "strategy": "directory", "partitions": 600 },
               "rebalance": { "replace_after": "2s", "throttle": 6000000, "planner": )" +
         planner + R"( } },
    "workload": { "arrivals": { "rate": 500 }, "keys": { "count": 60000 }, "value_size": "1KiB",
                  "mix": { "get": 0.5, "put": 0.5 } },
    "events": [)" +
         events + "] }";
}

TEST(Replacement, NodeReplacementRebuildsLostReplicasAtThrottleRate) {
  const Json m = run(replacement_config(R"({ "at": "1s", "crash": [2] })"));
  const Json& r = m["replacement"];
  EXPECT_EQ(r["nodes"], 1);
  EXPECT_EQ(r["returned"], 0);
  EXPECT_NEAR(r["at_risk_s"].get<double>(), 2 + 1.28, 0.05);
  EXPECT_EQ(r["at_risk_s"], r["longest_at_risk_s"]);
  EXPECT_EQ(m["rebalance"]["operations"].size(), 1u);
  EXPECT_EQ(m["rebalance"]["operations"][0]["cause"], "1 node replaced");
  EXPECT_NEAR(m["rebalance"]["sent_bytes"].get<double>(), 30.7e6, 3e6);
  EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
}

TEST(Replacement, NodeReplacementCompletesDespiteSecondNodeFailure) {
  const Json m =
      run(replacement_config(R"({ "at": "1s", "crash": [2] }, { "at": "3500ms", "crash": [4] })"));
  EXPECT_EQ(m["replacement"]["nodes"], 2);
  for (const Json& move : m["rebalance"]["operations"]) EXPECT_TRUE(move["finished"]);
  EXPECT_EQ(m["faults"]["keys_without_replica_fraction"], 0);
  // Four nodes remain, and every record has three replicas again.
  EXPECT_LT(m["replacement"]["at_risk_s"].get<double>(), 8);
}

TEST(Replacement, DataIsRebalancedOntoANodeThatReturns) {
  const Json m =
      run(replacement_config(R"({ "at": "1s", "crash": [2], "for": "5s" })", R"("greedy")"));
  EXPECT_EQ(m["replacement"]["returned"], 1);
  EXPECT_EQ(m["rebalance"]["operations"].back()["cause"], "1 node joined");
  EXPECT_LT(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 1.05);
}

TEST(Replacement, ShortOutageDoesNotTriggerNodeReplacement) {
  const Json m = run(replacement_config(R"({ "at": "1s", "crash": [2], "for": "1500ms" })"));
  EXPECT_EQ(m["replacement"]["nodes"], 0);
  EXPECT_DOUBLE_EQ(m["replacement"]["at_risk_s"].get<double>(), 1.5);
  EXPECT_TRUE(m["rebalance"]["operations"].empty());
}

TEST(Leaders, LeadershipIsRebalancedAfterRecoveryOnlyIfConfigured) {
  const auto leader_imbalance = [](const std::string& setting) {
    const Json m = run(R"({ "system": "kv_store", "duration": "6s", "cluster": { "nodes": 3 },
      "store": { "placement": { "strategy": "directory", "partitions": 300 },
                 "replication": { "scheme": "raft")" +
                       setting + R"( } },
      "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 3000 }, "mix": { "put": 1 } },
      "events": [ { "at": "1s", "crash": [0], "for": "1s" } ] })");
    EXPECT_EQ(m["replication"]["leaders"]["dropped_writes"], 0);
    return m["replication"]["leaders"]["max_over_mean"].get<double>();
  };
  // Two nodes take over the third's replica groups: each leads half of all, 1.5 times the mean.
  EXPECT_GT(leader_imbalance(""), 1.35);
  EXPECT_LT(leader_imbalance(R"(, "return_leaders_every": "1s")"), 1.1);
}

// Reproduces Elasticsearch's issue 37638: 25 new shards a day, and new nodes beside 20 old ones.
Json run_with_added_nodes(const std::string& new_windows, const std::string& planner,
                          const std::string& retention = "10min") {
  return metrics_of("time_series",
                    R"("partition_by": "window", "window": "5s", "salts": 25, "retention": ")" +
                        retention + R"(", "new_windows": ")" + new_windows + "\"",
                    R"("duration": "12s", "warmup": "7600ms", "cluster": { "nodes": 20 },
      "store": { "placement": { "strategy": "directory" }, "rebalance": { "planner": ")" +
                        planner + R"(" },
                 "replication": { "replicas": 2, "read_quorum": 1, "write_quorum": 1 } },
      "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "write": 1 },
                    "keys": { "count": "10k", "distribution": "uniform" } },
      "events": [ { "at": "4s", "add_nodes": 5 } ])");
}

TEST(NewWindows, PlacingNewTimeWindowsByFewestPartitionsOverloadsNewNodes) {
  const auto imbalance_of = [](const Json& m) {
    return m["hotspot"]["node_requests"]["max_over_mean"].get<double>();
  };
  // The window's 50 replicas go to 5 of 25 nodes, 10 each: 5 times the mean, up to random variation
  // in the devices per shard.
  EXPECT_NEAR(imbalance_of(run_with_added_nodes("fewest_partitions", "minimal")), 5, 0.4);
  // With only five retained windows, an old node has 12.5 replicas, which weigh as much as 5.6 new
  // ones (0.45 each). A new node thus gets 6 or 7, against a mean of 2.
  EXPECT_NEAR(imbalance_of(run_with_added_nodes("fewest_partitions", "minimal", "25s")), 3.25, 0.6);
  // With a planner that fills the new nodes first, every node gets 2 replicas. The load is even up
  // to the random variation of 800 devices and 700 requests per node (5%).
  EXPECT_LT(imbalance_of(run_with_added_nodes("fewest_partitions", "greedy")), 1.3);
}

TEST(LargerNodes, ResizedNodesGetDataInProportionToTheirNewWeight) {
  const Json m = run(R"({ "system": "kv_store", "duration": "6s", "cluster": { "nodes": 4 },
    "store": { "placement": { "strategy": "directory" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": 1000 }, "keys": { "count": 10000 } },
    "events": [ { "at": "1s", "resize": [3], "servers": 8, "weight": 3 } ] })");
  // The node's share of the data grows from 1/4 to 3/6.
  EXPECT_NEAR(m["rebalance"]["keys_moved_over_all"].get<double>(), 0.25, 0.01);
  EXPECT_LT(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 1.1);
}

class BadGrowth : public testing::TestWithParam<BadConfig> {};
TEST_P(BadGrowth, InvalidGrowthSettingsGiveExactErrorMessages) {
  expect_answered_in_full(GetParam());
}

// clang-format off
const BadConfig kBadGrowth[] = {
    {"no node to replace another", R"x({"cluster": {"nodes": 3},
 "store": {"rebalance": {"replace_after": "5min"}}})x",
     {R"x(c.json:2: /store/rebalance/replace_after: 3 nodes have a replica of every record, so no spare node can replace one (/cluster/nodes); at least 4)x"}},
    {"replaced before it is missed", R"x({"store": {"rebalance": {"replace_after": "500ms"}}})x",
     {R"x(c.json:1: /store/rebalance/replace_after: after 500ms an unresponsive node is not yet marked down (/cluster/failure_detection); at least 1s)x"}},
    {"smaller nodes", R"x({"events": [{"at": "1s", "resize": [0], "servers": 2}]})x",
     {R"x(c.json:1: /events/0/servers: node 0 has 4 cores at that time, and nodes can only scale up; at least 4)x"}},
    {"resized to what", R"x({"events": [{"at": "1s", "resize": [0]}]})x",
     {R"x(c.json:1: /events/0/resize: the resize changes nothing; set servers, speed or weight)x"}},
    {"places of devices are not created", R"x({"system": "time_series",
 "time_series": {"partition_by": "device", "new_windows": "fewest_partitions"}})x",
     {R"x(c.json:2: /time_series/new_windows: this requires partitions that are created per window and shared by all devices; "hashed", or /time_series/partition_by "window" without /time_series/fixed_salts)x"}},
};
// clang-format on
INSTANTIATE_TEST_SUITE_P(Every, BadGrowth, testing::ValuesIn(kBadGrowth), name_of_config);

// A config whose table of 10,000 records of 1 KiB gets 2,000 inserts/s.
std::string growing_table_config(const std::string& placement, const std::string& events) {
  return R"({ "system": "kv_store", "duration": "10s", "cluster": { "nodes": 4 },
    "store": { "placement": ")" +
         placement + R"(", "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "process": "constant", "rate": 4000 },
                  "mix": { "get": 0.5, "insert": 0.5 }, "keys": { "count": 10000 },
                  "value_size": "1KiB" },
    "events": [)" +
         events + "] }";
}

// After 8 s there are 26,000 records, of which a fifth moves to the fifth node. The standard
// deviation is 1.3% from hashing and 0.4% from the number of inserts.
TEST(GrowingTable, RebalancingMovesInsertedRecordsToo) {
  const Json m = run(growing_table_config("jump", R"({ "at": "8s", "add_nodes": 1 })"));
  EXPECT_NEAR(m["rebalance"]["sent_bytes"].get<double>(), 26'000 * 1024 / 5.0, 3e5);
}

// New keys sort after all others, so the node with the last range has 2,500 + 20,000 records,
// against a mean of 7,500.
TEST(GrowingTable, InsertsAccumulateInLastRange) {
  const Json m = run(growing_table_config("range", ""));
  EXPECT_NEAR(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 3, 0.03);
}

}  // namespace
}  // namespace shardsim
