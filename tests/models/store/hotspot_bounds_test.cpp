// Goal: the imbalance baselines `best` (lower bound) and `chance` (random hash) respect the
// config's replica constraints. Method: closed forms, and pairs of equivalent configs.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

nlohmann::json hotspots(const std::string& cluster, const std::string& replication,
                        const std::string& workload) {
  const std::string text = fmt::format(
      R"({{"duration": "300ms", "cluster": {{{}}}, "store": {{"placement": "rendezvous",
          "replication": {{{}}}}}, "workload": {{"arrivals": {{"rate": "10k/s"}}, {}}}}})",
      cluster, replication, workload);
  const ConfigFile file = config_from_text(text, "c.json", {}, built_in());
  return nlohmann::json::parse(run_scenario(file.scenario(0), {}).metrics)["hotspot"];
}

constexpr const char* kEvenKeys = R"("keys": {"count": 100000, "distribution": "uniform"})";

// One of the five nodes is alone in its zone, so it holds a replica of every key: a third of all
// replicas, against a mean of a fifth.
TEST(HotspotBounds, ImbalanceBoundsAccountForZoneSpreadOverUnequalZones) {
  const auto h = hotspots(R"("nodes": 5)", R"("replicas": 3, "spread": "zone")", kEvenKeys);
  for (const char* load : {"node", "node_requests", "storage"}) {
    EXPECT_NEAR(h[load]["lower_bound"], 5.0 / 3, 1e-4) << load;
    EXPECT_GE(h[load]["random_hash"], 5.0 / 3 - 1e-4) << load;
    EXPECT_LT(h[load]["random_hash"], 1.01 * 5 / 3) << load;
  }
  EXPECT_NEAR(h["storage"]["max_over_mean"], 5.0 / 3, 1e-4);
  EXPECT_NEAR(hotspots(R"("nodes": 5)", R"("spread": "node")", kEvenKeys)["storage"]["lower_bound"],
              1, 1e-4);
}

// If leaders serve all reads, three replicas balance no better than one. `chance` is a mean over
// 500 or more hashes whose results differ by at most 0.3, so 4.9 standard errors of the difference
// of two such means are 0.1.
TEST(HotspotBounds, ImbalanceBoundsAccountForLeaderOnlyReads) {
  const char* hot =
      R"("keys": {"count": 100000, "distribution": {"zipf": 0.99}}, "mix": {"get": 1})";
  const auto leaders = hotspots("", R"("scheme": "raft")", hot);
  const auto followers =
      hotspots("", R"("scheme": "raft", "reads": "follower", "spread": "node")", hot);
  const auto one = hotspots("", R"("replicas": 1, "read_quorum": 1, "write_quorum": 1)", hot);
  const auto three = hotspots("", R"("spread": "node")", hot);
  for (const char* load : {"node", "node_requests"}) {
    EXPECT_NEAR(leaders[load]["random_hash"], one[load]["random_hash"], 0.1) << load;
    EXPECT_NEAR(followers[load]["random_hash"], three[load]["random_hash"], 0.1) << load;
    EXPECT_GT(one[load]["random_hash"], three[load]["random_hash"].get<double>() + 0.2) << load;
  }
}

// The hottest of a million keys gets 0.05% of the load, 100 of 200,000 requests. A top-k sketch
// with 1,000 counters can't distinguish that from noise.
TEST(HotspotBounds, PerKeyImbalanceIsAtLeast80PercentOfItsLowerBound) {
  const ConfigFile file = config_from_text(R"({"duration": "5s", "cluster": {"nodes": 20},
      "workload": {"arrivals": {"rate": "40k/s"},
                   "keys": {"count": "1M", "distribution": {"zipf": 0.5}}}})",
                                           "c.json", {}, built_in());
  const auto key =
      nlohmann::json::parse(run_scenario(file.scenario(0), {}).metrics)["hotspot"]["key"];
  EXPECT_GE(key["max_over_mean"].get<double>(), 0.8 * key["lower_bound"].get<double>());
}

// Every node serves a part of every scan, whatever the key.
TEST(HotspotBounds, ImbalanceLowerBoundIsOneForScatterGatherScans) {
  const auto h =
      hotspots(R"("nodes": 100)", "",
               R"("keys": {"count": 100000, "distribution": {"zipf": 1.2}}, "mix": {"scan": 1})");
  EXPECT_LE(h["node_requests"]["lower_bound"], h["node_requests"]["max_over_mean"]);
  EXPECT_NEAR(h["node_requests"]["lower_bound"], 1, 1e-9);
}

}  // namespace
}  // namespace shardsim
