// Goal: a run has the nodes, replicas and leaders of its shard list. Method: compare short runs
// with the shares that follow from the list. All use seed 1; tolerances are five standard errors,
// which another seed exceeds with a probability below 1e-6.
#include <gtest/gtest.h>

#include <string>

#include "models/placement/partition_map.h"
#include "tests/models/shard_lists/listed_shards.h"

namespace shardsim {
namespace {

class ListedCluster : public ListedShards {
 protected:
  /// A config for the last list that was read, with the members of `patch` merged in.
  ConfigFile config_with(const std::string& patch) const {
    Json config =
        Json::parse(R"({"duration": "1s", "warmup": "0s", "store": {"shards": {"file": "list"}},
      "workload": {"arrivals": {"rate": 2000}, "keys": {"count": 1000}}})");
    config.merge_patch(Json::parse("{" + patch + "}"));
    return config_from_text(config.dump(), folder_ + "c.json", {}, built_in());
  }
  Json run_with(const std::string& patch) const {
    return Json::parse(run_scenario(config_with(patch).scenario(0)).metrics);
  }
};

constexpr const char* kUnequalShards = "shard,node\na,n0\nb,n1;n2\nc,n3;n4\nd,n5;n6;n7\n";
constexpr const char* kPrimariesOnOneNode =
    "index shard prirep node\na 0 r n1\na 0 p n2\na 1 r n1\na 1 p n2\n";

TEST_F(ListedCluster, EachPartitionHasExactlyItsListedReplicas) {
  const ShardList list = read(kUnequalShards);
  const PartitionMap map{partitions_from_shard_list(list), false};
  for (const Placement::Piece& piece : map.pieces()) {
    std::vector<std::uint32_t> nodes;
    for (const NodeId node : piece.located.replicas) nodes.push_back(node.value);
    EXPECT_EQ(nodes, list.shards[piece.located.partition.index()].nodes);
    EXPECT_EQ(map.locate({.hash = piece.last}).replicas, piece.located.replicas);
    EXPECT_EQ(map.replicas_of(piece.located.partition), piece.located.replicas);
  }
  EXPECT_TRUE(list.summary().starts_with(
      "1 shard with 3 replicas, 2 shards with 2 replicas, 1 shard with 1 replica, on 8 nodes"));
}

TEST_F(ListedCluster, OnlyAShardWithoutBackupsIsLostWithItsPrimary) {
  read(kUnequalShards);
  const auto errors_without = [&](const std::string& nodes) {
    return run_with(R"("duration": "2s", "warmup": "1s", "cluster": {"failure_detection": "100ms"},
      "store": {"replication": {"scheme": "primary_backup"}},
      "events": [{"at": "1ms", "crash": )" +
                    nodes + "}]")["requests"]["error_fraction"]
        .get<double>();
  };
  EXPECT_NEAR(errors_without("[0]"), 0.25, 0.05);
  EXPECT_EQ(errors_without("[1, 5, 6]"), 0);
}

TEST_F(ListedCluster, MembershipChangesKeepEachReplicaCount) {
  read(kUnequalShards);
  const auto moved_by = [&](const std::string& change) {
    return run_with(R"("store": {"replication": {"spread": "node"}}, "events": [{"at": "1ms", )" +
                    change + "}]")["rebalance"]["operations"][0]["keys_moved_fraction"]
        .get<double>();
  };
  EXPECT_EQ(moved_by(R"("add_nodes": 1)"), 0);
  EXPECT_NEAR(moved_by(R"("remove": [0, 7])"), 2.0 / 8, 1e-6);
}

TEST_F(ListedCluster, ElasticsearchUpdatesReadAtThePrimaryAndSearchesAtAnyReplica) {
  read(kPrimariesOnOneNode);
  const auto imbalance_of = [&](const std::string& operation) {
    return run_with(R"("workload": {"mix": {")" + operation +
                    R"(": 1}})")["hotspot"]["node_requests"]["max_over_mean"]
        .get<double>();
  };
  // The primary serves a read and a write, and the backup only the write.
  EXPECT_NEAR(imbalance_of("read_modify_write"), 4.0 / 3, 0.01);
  EXPECT_NEAR(imbalance_of("get"), 1, 0.12);
}

TEST_F(ListedCluster, ElasticsearchStaysLeaderlessWithQuorumsOrNetworkPartitions) {
  read(kPrimariesOnOneNode);
  for (const char* patch : {R"("store": {"replication": {"read_quorum": 1}})",
                            R"("store": {"replication": {"consistency": "ONE"}})",
                            R"("events": [{"at": "1ms", "cut_off": [0]}])"}) {
    const Scenario scenario = config_with(patch).scenario(0);
    EXPECT_FALSE(scenario.system_properties().has_leaders) << patch;
    EXPECT_NE(
        build_scenario_workload(scenario)->files_read().at(0).text.find("leaders have no effect"),
        std::string::npos);
  }
}

TEST_F(ListedCluster, NodeCountDefaultsToTheListedNodes) {
  std::string list = "shard,node\n";
  for (std::uint32_t nodes = 1; nodes <= 12; ++nodes) {
    read(list += fmt::format("s{0},n{0}\n", nodes));
    EXPECT_EQ(config_with("").scenario(0).cluster.nodes, nodes);
  }
  EXPECT_EQ(config_with(R"("cluster": {"nodes": 15})").scenario(0).cluster.nodes, 15u);
}

TEST_F(ListedCluster, NamingAnUnlistedNodeKeepsTenNodesWithAWarning) {
  read(kPrimariesOnOneNode);
  const ConfigFile config = config_with(R"("events": [{"at": "1ms", "crash": [5]}])");
  EXPECT_EQ(config.scenario(0).cluster.nodes, 10u);
  ASSERT_EQ(config.without_effect.size(), 1u);
  EXPECT_EQ(config.without_effect[0].setting, "/cluster/nodes");
}

}  // namespace
}  // namespace shardsim
