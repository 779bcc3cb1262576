// Goal: by default, replicas survive the outage of the widest domain, and clients stay in their
// region. Method: short runs with seed 1, in which a hop between regions takes 35 ms. No check
// depends on chance.
#include <gtest/gtest.h>

#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

constexpr const char* kThreeRegions = R"({ "duration": "4s", "warmup": "2s",
  "cluster": { "nodes": 18, "topology": { "regions": 3 }, "network": { "cross_region": "35ms" } },
  "workload": { "arrivals": { "rate": 300 }, "keys": { "count": "10k", "distribution": "uniform" } } })";

TEST(DefaultSpread, FiveReplicasKeepAQuorumWithoutAnyRegionOrZone) {
  for (const Settings& outage :
       std::vector<Settings>{{R"(events=[{ "at": "0s", "outage": ["region1"] }])"},
                             {R"(events=[{ "at": "0s", "outage": ["region0/zone1"] }])",
                              "cluster.topology.regions=1"}}) {
    Settings settings = outage;
    settings.emplace_back(R"(store.replication={ "replicas": 5, "consistency": "QUORUM" })");
    EXPECT_EQ(Metrics(kThreeRegions, settings)["/requests/failed/total"], 0) << outage[0];
  }
}

TEST(DefaultSpread, RegionalQuorumWithTooFewReplicasGetsAWarningWithTheCount) {
  const auto warning = [](const char* replicas) {
    return warnings_about("/store/replication/replicas", kThreeRegions,
                          {replicas, "store.replication.consistency=LOCAL_QUORUM"});
  };
  EXPECT_TRUE(contains(warning("store.replication.replicas=8"), "leave a region only 2"));
  EXPECT_EQ(warning("store.replication.replicas=9"), "");
}

TEST(DefaultSpread, RegionWithoutNodesGetsAWarning) {
  EXPECT_TRUE(
      contains(warnings_about("/cluster/topology/regions", kThreeRegions, {"cluster.nodes=6"}),
               "only 2 of 3"));
  EXPECT_EQ(warnings_about("/cluster/topology/regions", kThreeRegions, {}), "");
}

TEST(LocalCoordinator, ReadCrossesRegionsOnlyForItsQuorum) {
  const auto round_trips = [](Settings settings) {
    return static_cast<int>(Metrics(kThreeRegions, std::move(settings))["/ops/get/latency_us/p99"] /
                            68'000);
  };
  EXPECT_EQ(round_trips({"store.replication.consistency=ONE"}), 0);
  EXPECT_EQ(round_trips({"store.replication.consistency=QUORUM"}), 1);
  EXPECT_EQ(round_trips({R"(store.replication={ "scheme": "raft", "reads": "follower" })"}), 0);
  for (const char* routers :
       {"cluster.routers.count=3", "cluster.routers.count=9", "cluster.routers.count=13"})
    EXPECT_EQ(round_trips({"store.replication.consistency=LOCAL_ONE", routers}), 0) << routers;
}

}  // namespace
}  // namespace shardsim::products_test
