// Goal: with dedicated replica sets, a shard's nodes hold the same keys and nothing else, fail over
// together, and join or leave together. Method: inspect placements, and short runs with seed 1.
// Counts and bounds on times are exact, so no test fails by chance.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <set>

#include "models/placement/dedicated_replica_sets.h"
#include "models/placement/registry.h"
#include "sim/engine/random.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

TEST(DedicatedReplicaSets, EveryStrategyPutsAKeyOnAllNodesOfOneSet) {
  PlacementInput input{.membership = {}, .replicas = 3, .sorted_positions = {}};
  for (std::uint32_t node = 0; node < 12; ++node)
    input.membership.members.push_back({.node = NodeId{node}});
  for (const PlacementStrategy* strategy : built_in_placements()) {
    const std::unique_ptr<Placement> placement = place_on_dedicated_replica_sets(
        input, [&](const PlacementInput& primaries) { return strategy->make()->build(primaries); });
    std::set<std::uint32_t> primaries;
    for (std::uint64_t i = 0; i < 400; ++i) {
      const ReplicaSet replicas = placement->locate({mix64(i, 1), mix64(i, 2)}).replicas;
      primaries.insert(replicas[0].value);
      const std::uint32_t first = replicas[0].value / 3 * 3;
      ASSERT_EQ(replicas.size(), 3u);
      for (const std::uint32_t node : {first, first + 1, first + 2})
        ASSERT_TRUE(replicas.contains(NodeId{node})) << strategy->name;
    }
    EXPECT_EQ(primaries, (std::set<std::uint32_t>{0, 4, 8, 9})) << strategy->name;
  }
}

constexpr const char* kMongo = R"({ "product": "mongodb", "duration": "16s",
  "cluster": { "shards": 2 },
  "workload": { "arrivals": { "rate": 100 }, "keys": { "count": 3000 }, "mix": { "put": 1 } } })";

TEST(DedicatedReplicaSets, AllPartitionsOfAShardFailOverInOneElection) {
  const Metrics m{kMongo, {R"(events=[{ "at": "1s", "crash": [0] }])"}};
  EXPECT_EQ(m["/replication/leaders/elections"], 1);
  EXPECT_GE(m["/replication/leaders/without_leader_s"], 10);
  EXPECT_LE(m["/replication/leaders/without_leader_s"], 12.01);
  EXPECT_EQ(m["/replication/acknowledged_writes_lost"], 0);
}

TEST(DedicatedReplicaSets, OneShardIsAllowed) {
  const Metrics m{kMongo, {"cluster.shards=1", "duration=1s"}};
  EXPECT_EQ(m["/requests/failed/total"], 0);
  EXPECT_EQ(m["/hotspot/storage/max_over_mean"], 1);
}

TEST(DedicatedReplicaSets, NewShardGetsTheSameDataOnEachOfItsNodes) {
  const Metrics m{kMongo, {"duration=2s", R"(events=[{ "at": "0s", "add_nodes": 3 }])"}};
  EXPECT_GT(m["/hotspot/storage/loads/6"], 0);
  EXPECT_EQ(m["/hotspot/storage/loads/6"], m["/hotspot/storage/loads/7"]);
  EXPECT_EQ(m["/hotspot/storage/loads/6"], m["/hotspot/storage/loads/8"]);
  EXPECT_EQ(m["/replication/acknowledged_writes_lost"], 0);
}

TEST(DedicatedReplicaSets, ChangesOfSingleNodesAreRefusedWithAValidAlternative) {
  for (const auto& [setting, expected] :
       {std::pair{"cluster.nodes=10", "use 12 nodes"},
        {"cluster.shards=0", "not a number of shards"},
        {R"(events=[{ "at": "1s", "add_nodes": 1 }])", "a multiple of 3"},
        {R"(events=[{ "at": "1s", "remove": [3, 4] }])", "nodes 3 to 5 together"},
        {"cluster.autoscaling={}", "adds single nodes"},
        {"store.rebalance.planner=greedy", "moves single replicas"},
        {"store.rebalance.replace_after=5s", "replica set on its own nodes"}}) {
    const std::string errors = errors_of(kMongo, {setting});
    EXPECT_TRUE(contains(errors, expected)) << setting << ": " << errors;
  }
  EXPECT_EQ(errors_of(kMongo, {R"(events=[{ "at": "1s", "remove": [3, 4, 5] }])"}), "");
}

}  // namespace
}  // namespace shardsim::products_test
