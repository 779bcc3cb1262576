// Goal: output that is no shard list is refused, and nothing in a shard list is misread or dropped
// silently. Method: parse samples in the products' formats.
#include <gtest/gtest.h>

#include <string>

#include "sim/engine/error.h"
#include "tests/models/shard_lists/listed_shards.h"

namespace shardsim {
namespace {

TEST_F(ListedShards, ListsOfNodesAreRefusedWithTheRightCommand) {
  for (const auto& [text, command] : {
           std::pair{"Datacenter: dc1\n===============\nStatus=Up/Down\n"
                     "--  Address   Load      Tokens  Owns (effective)  Host ID  Rack\n"
                     "UN  10.0.1.1  30.1 GiB  1       75.0%             0a       rack1\n",
                     "nodetool describering"},
           std::pair{"Address   Rack   Status State   Load      Owns    Token\n"
                     "10.0.1.1  rack1  Up     Normal  30.1 GiB  75.00%  -9\n",
                     "nodetool describering"},
           std::pair{"shards disk.indices ip node\n5 1gb 10.0.0.1 a\n5 2gb 10.0.0.2 b\n",
                     "_cat/shards"},
           std::pair{"id,address,is_available,is_live\n1,a:26257,true,true\n", "SHOW RANGES"},
       }) {
    try {
      read(text);
      ADD_FAILURE() << "accepted " << text;
    } catch (const UsageError& e) {
      EXPECT_NE(std::string{e.what()}.find(command), std::string::npos) << e.what();
    }
  }
}

TEST_F(ListedShards, SizesKeepTheirUnitsInSpaceAlignedTables) {
  const ShardList list = read("shard size node\na 1.5 GiB n1\nb 512 MiB n2\n");
  EXPECT_EQ(list.nodes, (Names{"n1", "n2"}));
  EXPECT_EQ(list.shards[0].size, 3 * list.shards[1].size);
}

TEST_F(ListedShards, ColorCodesAndNoBreakSpacesAreIgnored) {
  EXPECT_EQ(read("\x1b[32mindex\u00a0shard node\x1b[0m\na 0 n1\nb 0 n2\n").shards.size(), 2u);
  EXPECT_EQ(read("a\u00a0h:1@2 \x1b[31m\x1b[Kmaster\x1b[m - 0 0 1 connected 0-16383\n").nodes,
            Names{"h:1"});
}

TEST_F(ListedShards, CitusShardsAfterASplitAreGroupedOnTheirNodes) {
  const ShardList list = read(R"(table_name,shardid,colocation_id,nodename,shard_size
trees,9,1,w2,200
trees,10,1,w1,100
picks,12,1,w1,10
picks,14,1,w2,20
)");
  EXPECT_EQ(list.copies, 1u);
  ASSERT_EQ(leaders_of(list), (Names{"w2", "w1"}));
  EXPECT_EQ(list.shards[0].size, 220);
  EXPECT_EQ(list.shards[1].size, 110);
}

constexpr const char* kFailingRedis =
    R"(a 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-8191
b 10.0.0.2:6379@16379 master,fail? - 0 0 2 connected 8192-16383
c 10.0.0.3:6379@16379 slave b 0 0 2 connected
d 10.0.0.4:6379@16379 slave a 0 0 1 connected
e 10.0.0.5:6379@16379 slave,fail a 0 0 1 disconnected
)";
constexpr const char* kListedRedisConfig = R"({"duration": "1s", "cluster": {"nodes": 4},
    "store": {"shards": {"file": "list"}}, "workload": {"arrivals": {"rate": "4k/s"}}})";

TEST_F(ListedShards, FailingRedisNodesCauseAWarning) {
  EXPECT_EQ(read(kFailingRedis).failing_nodes,
            (Names{"10.0.0.2:6379 (fail?)", "10.0.0.5:6379 (fail; left out)"}));
  const ConfigFile file = config_from_text(kListedRedisConfig, folder_ + "c.json", {}, built_in());
  const Scenario scenario = file.scenario(0);
  const std::vector<Problem> warnings = scenario.system_model().warnings(
      *build_scenario_workload(scenario), scenario.duration, false);
  ASSERT_EQ(warnings.size(), 1u);
  EXPECT_NE(warnings[0].what.find("10.0.0.2:6379 (fail?)"), std::string::npos);

  EXPECT_EQ(read(R"([{"slots":[0,16383],"nodes":[
      {"id":"a","port":1,"ip":"h","role":"master","health":"fail"},
      {"id":"b","port":2,"ip":"h","role":"replica","health":"online"}]}])")
                .failing_nodes,
            Names{"h:1 (fail)"});
}

// Of 4,000 requests, one of two equal shards gets 10% more than the mean with a probability of
// 1e-9.
TEST_F(ListedShards, IdleRedisReplicasDoNotCountAsImbalance) {
  read(kFailingRedis);
  const Json hotspot = run(kListedRedisConfig, folder_)["hotspot"];
  EXPECT_EQ(hotspot["serving_nodes"]["count"], 2);
  EXPECT_LT(hotspot["serving_nodes"]["max_over_mean"], 1.1);
  EXPECT_GT(hotspot["node"]["max_over_mean"], 1.8);
}

TEST_F(ListedShards, NodesThatLeadDifferentShardsAreNoReplicaSet) {
  EXPECT_TRUE(
      read("shard,node\na,[n1; n2]\nb,[n2; n1]\n").dedicated_replica_set_of_each_node().empty());
  EXPECT_TRUE(
      read("shard,node\na,[n1; n2]\nb,[n3; n2]\n").dedicated_replica_set_of_each_node().empty());
  EXPECT_EQ(
      read("shard,node\na,[n1; n3]\nb,[n4; n2]\nc,[n1; n3]\n").dedicated_replica_set_of_each_node(),
      (std::vector<std::uint32_t>{0, 3, 0, 3}));
}

}  // namespace
}  // namespace shardsim
