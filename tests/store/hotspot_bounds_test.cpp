// Goal: `best` and `chance` of a run respect what a config demands of copies. Method: closed forms,
// and pairs of runs whose settings differ but mean the same.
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

// One of the five nodes is alone in its zone, so it has a copy of every key: a third of all copies,
// where the mean is a fifth.
TEST(HotspotBounds, AccountForZoneSpreadOverUnequalZones) {
  const auto h = hotspots(R"("nodes": 5)", R"("replicas": 3, "spread": "zone")", kEvenKeys);
  for (const char* load : {"node", "node_requests", "storage"}) {
    EXPECT_NEAR(h[load]["best"], 5.0 / 3, 1e-4) << load;
    EXPECT_GE(h[load]["chance"], 5.0 / 3 - 1e-4) << load;
    EXPECT_LT(h[load]["chance"], 1.01 * 5 / 3) << load;
  }
  EXPECT_NEAR(h["storage"]["max_over_mean"], 5.0 / 3, 1e-4);
  EXPECT_NEAR(hotspots(R"("nodes": 5)", R"("spread": "node")", kEvenKeys)["storage"]["best"], 1,
              1e-4);
}

// Where leaders answer all reads, three copies are as good as one. `chance` is a mean over 500 or
// more hashes whose results differ by 0.3 at most, so 4.9 standard errors of the difference of two
// such means are 0.1.
TEST(HotspotBounds, AccountForLeaderOnlyReads) {
  const char* hot =
      R"("keys": {"count": 100000, "distribution": {"zipf": 0.99}}, "mix": {"get": 1})";
  const auto leaders = hotspots("", R"("scheme": "raft")", hot);
  const auto followers =
      hotspots("", R"("scheme": "raft", "reads": "follower", "spread": "node")", hot);
  const auto one = hotspots("", R"("replicas": 1, "read_quorum": 1, "write_quorum": 1)", hot);
  const auto three = hotspots("", R"("spread": "node")", hot);
  for (const char* load : {"node", "node_requests"}) {
    EXPECT_NEAR(leaders[load]["chance"], one[load]["chance"], 0.1) << load;
    EXPECT_NEAR(followers[load]["chance"], three[load]["chance"], 0.1) << load;
    EXPECT_GT(one[load]["chance"], three[load]["chance"].get<double>() + 0.2) << load;
  }
}

// The hottest of a million keys has a share of 0.0005, a hundred of 200,000 requests. A thousand
// counters of the hottest keys can't tell that from chance.
TEST(HotspotBounds, KeyLowerBoundDoesNotExceedMeasuredImbalance) {
  const ConfigFile file = config_from_text(R"({"duration": "5s", "cluster": {"nodes": 20},
      "workload": {"arrivals": {"rate": "40k/s"},
                   "keys": {"count": "1M", "distribution": {"zipf": 0.5}}}})",
                                           "c.json", {}, built_in());
  const auto key =
      nlohmann::json::parse(run_scenario(file.scenario(0), {}).metrics)["hotspot"]["key"];
  EXPECT_GE(key["max_over_mean"].get<double>(), 0.8 * key["best"].get<double>());
}

// Every node serves a part of every scan, whatever the key.
TEST(HotspotBounds, LowerBoundIsOneForScatterGatherScans) {
  const auto h =
      hotspots(R"("nodes": 100)", "",
               R"("keys": {"count": 100000, "distribution": {"zipf": 1.2}}, "mix": {"scan": 1})");
  EXPECT_LE(h["node_requests"]["best"], h["node_requests"]["max_over_mean"]);
  EXPECT_NEAR(h["node_requests"]["best"], 1, 1e-9);
}

}  // namespace
}  // namespace shardsim
