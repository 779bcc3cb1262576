// Goal: the output blames uneven failure domains exactly when they cause the imbalance. Method:
// short runs, with seed 1 unless one is printed. The one tolerance is five standard deviations,
// which fails for under one seed in a million.
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

constexpr const char* kFourNodes = R"({ "product": "cassandra", "duration": "200ms",
  "cluster": { "nodes": 4 },
  "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "put": 1 },
                "keys": { "count": 10000, "distribution": "uniform" } } })";

/// The output of a command, without the line breaks and indentation of word wrapping.
std::string unwrapped_output(std::vector<std::string> arguments) {
  const Spoken said = say(std::move(arguments));
  std::istringstream words{said.out + said.err};
  std::string text;
  for (std::string word; words >> word;) text += word + " ";
  return text;
}

// Each of three zones does a third of the work, so a zone's only node has 4/3 of the mean. The
// tolerance allows for the 1.6% standard deviation of 1,000 requests' service times.
TEST(UnevenDomains, LoadFactorFollowsFromTheNodeCounts) {
  const Metrics m{kFourNodes, {}};
  EXPECT_NEAR(m["/hotspot/uneven_zones/load_factor"], 4.0 / 3, 0.08);
  EXPECT_EQ(m["/hotspot/uneven_zones/smallest"], 1);
  EXPECT_EQ(m["/hotspot/uneven_zones/largest"], 2);
}

// Under these seeds, the leader of the only key is in large zones and in small ones.
TEST(UnevenDomains, AreNotBlamedForAHotLeader) {
  for (int seed = 1; seed <= 6; ++seed) {
    const Scenario scenario =
        scenario_of(kFourNodes, {"product=generic", "store.replication.scheme=raft",
                                 R"(workload.mix={ "get": 1 })", "workload.keys.count=1",
                                 "seed=" + std::to_string(seed)});
    EXPECT_FALSE(contains(run_scenario(scenario).metrics, "uneven_")) << "seed " << seed;
  }
}

TEST(UnevenDomains, RunNamesTheLevelThatLimitsIt) {
  const InFreshFolder folder{"uneven_run"};
  write_atomically("c.json", kFourNodes);
  const auto output = [](const char* setting) {
    return unwrapped_output({"run", "c.json", "--set", setting});
  };
  EXPECT_TRUE(contains(output("cluster.nodes=4"), "uneven zones"));
  EXPECT_TRUE(
      contains(output(R"(cluster={ "nodes": 6, "topology": { "zones": 1 } })"), "uneven racks"));
  EXPECT_TRUE(
      contains(output(R"(cluster={ "nodes": 4, "topology": { "regions": 3, "zones": 1 } })"),
               "uneven regions"));
  for (const char* setting :
       {"cluster.nodes=6", "store.replication.replicas=1",
        R"(cluster.topology={ "zones": 1, "racks": 1 })", R"(accept=["/cluster/topology"])"})
    EXPECT_FALSE(contains(output(setting), "uneven")) << setting;
}

TEST(UnevenDomains, SweepListsTheAffectedSizesAndCapacityNamesTheCause) {
  const InFreshFolder folder{"uneven_sweep"};
  write_atomically("c.json", kFourNodes);
  const std::string sweep =
      unwrapped_output({"sweep", "c.json", "--over", "cluster.nodes=3,4,5", "--set",
                        "replications=1", "--rank-by", "p99", "--jobs", "1"});
  EXPECT_TRUE(contains(sweep, "with 4 nodes (1 to 2 per zone)")) << sweep;
  EXPECT_TRUE(contains(sweep, "with 5 nodes (1 to 2 per zone)")) << sweep;
  EXPECT_FALSE(contains(sweep, "with 3 nodes")) << sweep;
  const std::string capacity =
      unwrapped_output({"capacity", "c.json", "--set", "cluster.node.cores=1", "--set",
                        "replications=1", "--jobs", "1"});
  EXPECT_TRUE(contains(capacity, "uneven zones of 1 to 2 nodes")) << capacity;
  EXPECT_FALSE(contains(capacity, "/store/placement")) << capacity;
}

}  // namespace
}  // namespace shardsim::products_test
