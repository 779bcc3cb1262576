// Goal: changing clusters behave as calculated: node replacement, leader rebalancing, placement of
// new windows, resized nodes, growing tables and imported shard lists. Method: compare full runs
// with analytical values. All runs use seed 1, so the tests are deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "models/store/shard_list.h"
#include "sim/engine/error.h"
#include "tests/cli/bad_config.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json run(const std::string& text, const std::string& folder = "") {
  const ConfigFile file = config_from_text(text, folder + "c.json", {}, built_in());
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
  EXPECT_NEAR(m["rebalance"]["moved_bytes"].get<double>(), 30.7e6, 3e6);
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

class ListedShards : public testing::Test {
 protected:
  ListedShards() : folder_(fmt::format("{}listed_shards_{}/", testing::TempDir(), ::getpid())) {
    std::filesystem::create_directories(folder_);
  }
  ~ListedShards() override { std::filesystem::remove_all(folder_); }
  ShardList read(const std::string& text) {
    std::ofstream{folder_ + "list"} << text;
    return read_shard_list(folder_ + "list", "list");
  }
  std::string folder_;
};

TEST_F(ListedShards, ImportsElasticsearchCatShardsOutput) {
  const ShardList list = read(R"(index shard prirep state       docs  store ip        node
logs  0     r      STARTED     3014 31.1mb 10.0.0.2  data-10
logs  0     p      STARTED     3014 31.1mb 10.0.0.1  data-9
logs  1     p      RELOCATING   100    1kb 10.0.0.1  data-9 -> 10.0.0.3 x8 data-11
logs  1     r      UNASSIGNED
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].name, "logs/0");
  EXPECT_DOUBLE_EQ(list.shards[0].size, 31.1 * 1024 * 1024);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"data-9", "data-10"}));
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1})) << "the primary first";
  EXPECT_EQ(list.shards[1].size, 1024);
  EXPECT_EQ(list.shards[1].nodes, (std::vector<std::uint32_t>{0}));
}

TEST_F(ListedShards, AcceptInitializingReplicasWithoutSize) {
  const ShardList list = read(R"(index shard prirep state        docs  store ip        node
logs  0     p      STARTED      3014 31.1mb 10.0.0.1  data-9
logs  0     r      INITIALIZING             10.0.0.12 data-10
)");
  ASSERT_EQ(list.shards.size(), 1u);
  EXPECT_DOUBLE_EQ(list.shards[0].size, 31.1 * 1024 * 1024);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"data-9", "data-10"}));
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1}));
}

TEST_F(ListedShards, ParseCockroachShowRanges) {
  const ShardList list =
      read(R"(  start_key | end_key | range_id | range_size_mb | lease_holder | replicas
------------+---------+----------+---------------+--------------+-----------
  …/1       | …/5     |       51 |          12.5 |            3 | {1,3,10}
  …/5       | …/9     |       52 |          25.0 |            1 | {1,2,3}
(2 rows)
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"1", "2", "3", "10"}));
  EXPECT_EQ(list.copies, 3u);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{2, 0, 3})) << "the leaseholder first";
  EXPECT_NEAR(static_cast<double>(list.hash_upper_bounds()[0]) * 0x1p-64, 1.0 / 3, 1e-9);
}

TEST_F(ListedShards, ParseRedisClusterShardsInResp3AndJson) {
  for (const char* printed :
       {R"(1) 1# "slots" =>
      1) (integer) 0
      2) (integer) 5460
   2# "nodes" =>
      1) 1# "id" => "aaa"
         2# "port" => (integer) 6379
         3# "ip" => "10.0.0.1"
         4# "role" => "master"
2) 1# "slots" =>
      1) (integer) 5461
      2) (integer) 16383
   2# "nodes" =>
      1) 1# "id" => "bbb"
         2# "port" => (integer) 6379
         3# "ip" => "10.0.0.2"
         4# "role" => "master"
)",
        R"([{"slots":[0,5460],"nodes":[{"id":"aaa","port":6379,"ip":"10.0.0.1","role":"master"}]},
{"slots":[5461,16383],"nodes":[{"id":"bbb","port":6379,"ip":"10.0.0.2","role":"master"}]}])"}) {
    const ShardList list = read(printed);
    ASSERT_EQ(list.shards.size(), 2u) << printed;
    EXPECT_EQ(list.nodes, (std::vector<std::string>{"10.0.0.1:6379", "10.0.0.2:6379"})) << printed;
    EXPECT_EQ(list.shards[0].size, 5461) << printed;
    EXPECT_EQ(list.shards[1].size, 10923) << printed;
  }
}

TEST_F(ListedShards, ParseSpreadsheetSizeFormats) {
  const ShardList list = read("Shard;Node;Size\na;n1;1,5 GB\nb;n2;512 MB\nc;n3;0.5gb\n");
  ASSERT_EQ(list.shards.size(), 3u);
  EXPECT_DOUBLE_EQ(list.shards[0].size, 1.5 * 1024 * 1024 * 1024);
  EXPECT_DOUBLE_EQ(list.shards[1].size, 512.0 * 1024 * 1024);
  EXPECT_DOUBLE_EQ(list.shards[2].size, 512.0 * 1024 * 1024);
  const ShardList grouped = read("shard,node,size\na,n1,\"1,234\"\nb,n2,617\n");
  EXPECT_DOUBLE_EQ(grouped.shards[0].size, 2 * grouped.shards[1].size);
}

TEST_F(ListedShards, ParseRedisClusterShards) {
  const ShardList list = read(R"(1) 1) "slots"
   2) 1) (integer) 0
      2) (integer) 8191
   3) "nodes"
   4) 1)  1) "id"
          2) "b"
          3) "role"
          4) "replica"
      2)  1) "id"
          2) "a"
          3) "role"
          4) "master"
2) 1) "slots"
   2) 1) (integer) 8192
      2) (integer) 16383
   3) "nodes"
   4) 1)  1) "id"
          2) "b"
          3) "role"
          4) "master"
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].name, "0-8191");
  EXPECT_EQ(list.shards[0].size, 8192);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{0, 1}));
}

// Redis 6 has no CLUSTER SHARDS. A failed master has no slots, and a failed replica no data.
TEST_F(ListedShards, ParseRedisClusterNodes) {
  const ShardList list = read(R"(a1 10.0.0.10:6379@16379 slave c3 0 1426238317239 4 connected
b2 10.0.0.2:6379@16379,host-2 master - 0 1426238316232 2 connected 8192-16383 [93-<-c3]
c3 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-92 94-8191
d4 10.0.0.4:6379@16379 master,fail - 0 1426238316232 3 connected
e5 10.0.0.5:6379@16379 slave,fail b2 0 1426238316232 2 disconnected
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes,
            (std::vector<std::string>{"10.0.0.1:6379", "10.0.0.2:6379", "10.0.0.10:6379"}));
  EXPECT_EQ(list.shards[0].size, 8192);
  EXPECT_EQ(list.shards[0].nodes, (std::vector<std::uint32_t>{1}));
  EXPECT_EQ(list.shards[1].size, 8191);
  EXPECT_EQ(list.shards[1].nodes, (std::vector<std::uint32_t>{0, 2})) << "the master first";
}

TEST_F(ListedShards, ParseElasticsearchJson) {
  const ShardList list =
      read(R"([{"index":"logs","shard":"0","prirep":"p","store":"2gb","node":"n1"},
{"index":"logs","shard":"1","prirep":"p","store":"1gb","node":"n2 -> 10.0.0.3 x8 n3"},
{"index":"logs","shard":"1","prirep":"r","store":null,"node":null}])");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.nodes, (std::vector<std::string>{"n1", "n2"}));
  EXPECT_EQ(list.shards[0].size, 2 * list.shards[1].size);
}

TEST_F(ListedShards, ParseRequestCountsOfRelocatingShards) {
  const ShardList list = read(R"(GET _cat/shards?v&h=index,shard,prirep,store,node,search*
index shard prirep store node                   search.query_time search.query_total
logs  0     p        1gb n1                                  5.1m                100
logs  1     p        1gb n2 -> 10.0.0.3 x8 n3                 10s               9700
)");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].load, 100);
  EXPECT_EQ(list.shards[1].load, 9700);
}

TEST_F(ListedShards, AcceptTotalRowAndDotsAsThousandsSeparators) {
  const ShardList list = read("shard;node;size\na;n1;900.527\nb;n2;1.480.804\nTotal;;2.381.331\n");
  ASSERT_EQ(list.shards.size(), 2u);
  EXPECT_EQ(list.shards[0].size, 900527);
  EXPECT_EQ(list.shards[1].size, 1480804);
}

// Three keys in four are on the first shard.
TEST_F(ListedShards, ImportedShardsUseReadRoutingOfSourceDatabase) {
  const auto node_requests = [&](const std::string& text) {
    std::ofstream{folder_ + "shards.txt"} << text;
    const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 2 },
      "store": { "shards": { "file": "shards.txt" } },
      "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 8000 }, "mix": { "get": 1 } } })",
                       folder_);
    return m["hotspot"]["node_requests"]["max_over_mean"].get<double>();
  };
  // Redis reads go to masters only. Elasticsearch reads go to any replica, and each node has both
  // shards.
  EXPECT_NEAR(node_requests("a1 10.0.0.1:6379@1 master - 0 0 1 connected 0-12287\n"
                            "b2 10.0.0.2:6379@1 master - 0 0 2 connected 12288-16383\n"),
              1.5, 0.05);
  EXPECT_NEAR(node_requests("index shard prirep store node\nlogs 0 p 3gb n1\nlogs 0 r 3gb n2\n"
                            "logs 1 p 1gb n2\nlogs 1 r 1gb n1\n"),
              1, 0.05);
}

TEST_F(ListedShards, ImportedShardsDetermineStorageAndLoadPerNode) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node,size,requests\n"
                                           "a,n1,30GB,10\nb,n2,10GB,70\nc,n3,20GB,20\n";
  const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 3 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 6000 } } })",
                     folder_);
  EXPECT_NEAR(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 1.5, 0.01);
  // With 10,000 requests, the share has a standard error of 0.0046.
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 2.1, 0.06);
}

TEST_F(ListedShards, TinyShardStillGetsItsShareOfRequests) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node,size,requests\n"
                                           "a,n1,30GB,10\nb,n2,1KB,70\nc,n3,30GB,20\n";
  const Json m = run(R"({ "system": "kv_store", "duration": "5s", "cluster": { "nodes": 3 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": 2000 }, "keys": { "count": 6000 } } })",
                     folder_);
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 2.1, 0.06);
}

TEST_F(ListedShards, EventsCanReferToImportedNodesByName) {
  std::ofstream{folder_ + "shards.csv"}
      << "shard,node,size\na,10.0.0.2:6379,1\nb,10.0.0.10:6379,2\nc,10.0.0.9:6379,3\n";
  const auto with = [&](const std::string& events) {
    return run(R"({ "duration": "1s", "cluster": { "nodes": 4 },
      "store": { "shards": { "file": "shards.csv" } },
      "workload": { "arrivals": { "rate": 500 }, "keys": { "count": 600 } }, "events": [)" +
                   events + "] }",
               folder_);
  };
  EXPECT_EQ(with(R"({ "at": "200ms", "crash": ["10.0.0.10:6379", 3] },
                    { "at": "600ms", "partition": { "from": ["10.0.0.9:6379"] } })"),
            with(R"({ "at": "200ms", "crash": [2, 3] },
                    { "at": "600ms", "partition": { "from": [1] } })"));
  try {
    with(R"({ "at": "200ms", "crash": ["10.0.0.9"] })");
    FAIL() << "it was taken";
  } catch (const UsageError& e) {
    EXPECT_NE(std::string{e.what()}.find(
                  "/events/0/crash: the list of shards (/store/shards/file) has no node "
                  "\"10.0.0.9\"; a number, or a name from \"10.0.0.2:6379\" to \"10.0.0.10:6379\""),
              std::string::npos)
        << e.what();
  }
}

TEST_F(ListedShards, RejectTooManyNodesAndMalformedRows) {
  std::ofstream{folder_ + "shards.csv"} << "shard,node\na,n1\nb,n2\nc,n3\n";
  const std::string config = R"({ "cluster": { "nodes": 2 },
    "store": { "shards": { "file": "shards.csv" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } } })";
  try {
    run(config, folder_);
    FAIL() << "it was taken";
  } catch (const UsageError& e) {
    EXPECT_NE(std::string{e.what()}.find("there are shards on 3 nodes, from n1 to n3, and the "
                                         "cluster has 2 (/cluster/nodes); at least 3"),
              std::string::npos)
        << e.what();
  }
  EXPECT_THROW(read("shard,size\n1,5GB\n"), UsageError);
  EXPECT_THROW(read("shard,node,size\n1,n1,large\n"), UsageError);
  EXPECT_THROW(read("shard,node\n1,\n"), UsageError);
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
  EXPECT_NEAR(m["rebalance"]["moved_bytes"].get<double>(), 26'000 * 1024 / 5.0, 3e5);
}

// New keys sort after all others, so the node with the last range has 2,500 + 20,000 records,
// against a mean of 7,500.
TEST(GrowingTable, InsertsAccumulateInLastRange) {
  const Json m = run(growing_table_config("range", ""));
  EXPECT_NEAR(m["hotspot"]["storage"]["max_over_mean"].get<double>(), 3, 0.03);
}

}  // namespace
}  // namespace shardsim
