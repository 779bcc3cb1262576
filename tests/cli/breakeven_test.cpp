// Goal: `breakeven` finds crossovers that are known in closed form.
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/tools/results/metric_labels.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

TEST(Breakeven, LocalVersusGlobalIndexCrossoverMatchesAnalyticValue) {
  const InFreshFolder folder{"breakeven"};
  std::ofstream{"c.json"} << R"({ "system": "video", "duration": "3s", "cluster": { "nodes": 25 },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "video": { "tags_per_video": 10 },
    "workload": { "arrivals": { "rate": "3k/s" }, "keys": { "count": "20k" },
                  "mix": { "upload": 1, "tag": 1 } },
    "sweep": { "grid": { "/video/by_tag": ["local", "global"] } } })";
  const Spoken said = say({"breakeven", "c.json", "--over", "workload.mix.tag=0.1..1.5", "--metric",
                           "hotspot.node_requests.mean", "--seeds", "4", "--json"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto turns = nlohmann::json::parse(said.out)["turns"];
  ASSERT_EQ(turns.size(), 1u) << said.out;
  EXPECT_EQ(turns[0]["before"], "local");
  EXPECT_EQ(turns[0]["after"], "global");
  // With q tag queries per upload, a local index costs 25 q + 1 node requests (scatter-gather). A
  // global one costs q + 1 + n, where the 10 tags are on n different nodes. They are equal at
  // q = n / 24. With 36,000 requests the share of queries has a standard deviation of 0.003, which
  // moves q by 0.007.
  const double q = 25 * (1 - std::pow(24.0 / 25, 10)) / 24;
  EXPECT_NEAR(turns[0]["at"].get<double>(), q, 5 * 0.007);
  EXPECT_LT(turns[0]["low"], turns[0]["at"]);
  EXPECT_GT(turns[0]["high"], turns[0]["at"]);
}

TEST(Breakeven, AvailabilityCrossoverIsFoundAtAnIntegerReadQuorum) {
  const InFreshFolder folder{"breakeven_availability"};
  // A zone with 4 of 12 nodes is out. If replicas are spread over zones, each key has lost one of
  // three: reads of all three fail, and others don't. Spread over nodes, 4 of 220 choices have lost
  // all replicas, 52 have lost two or more, and 164 have lost any.
  std::ofstream{"c.json"} << R"({ "duration": "2s",
    "cluster": { "nodes": 12, "failure_detection": "10ms" },
    "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "get": 1 },
                  "keys": { "count": "10k", "distribution": "uniform" } },
    "clients": { "timeout": "50ms", "retries": 0 },
    "events": [{ "at": "0s", "outage": ["region0/zone1"] }],
    "sweep": { "grid": { "/store/replication/spread": ["node", "zone"] } } })";
  const std::vector<std::string> asked{"breakeven", "c.json",
                                       "--over",    "store.replication.read_quorum=1..3",
                                       "--metric",  "replication.availability",
                                       "--seeds",   "3"};
  std::vector<std::string> json = asked;
  json.emplace_back("--json");
  const Spoken said = say(json);
  ASSERT_EQ(said.status, 0) << said.err;
  const auto turns = nlohmann::json::parse(said.out)["turns"];
  ASSERT_EQ(turns.size(), 1u) << said.out;
  EXPECT_EQ(turns[0]["before"], "zone");
  EXPECT_EQ(turns[0]["after"], "node");
  for (const char* value : {"low", "at", "high"}) EXPECT_EQ(turns[0][value], 2) << value;
  json.back() = "--quiet";
  const std::string summary = say(json).out;
  EXPECT_NE(
      summary.find("\"zone\" has the highest " + metric_label("/metrics/replication/availability")),
      std::string::npos)
      << summary;
  EXPECT_TRUE(
      summary.ends_with("\nCrossover at read_quorum 2: zone is ahead up to there, node above\n"))
      << summary;
}

TEST(Breakeven, VaryingTwoSettingsPrintsAGridOfTheBestDesign) {
  const InFreshFolder folder{"breakeven_map"};
  // A quorum read saves the work of the third replica, whatever the other service times are.
  std::ofstream{"c.json"} << R"({ "duration": "300ms", "cluster": { "nodes": 10 },
    "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": "10k" } },
    "sweep": { "grid": { "/store/replication/read_from": ["all", "quorum"] } } })";
  const std::vector<std::string> asked{"breakeven", "c.json",
                                       "--over",    "cluster.nodes=5..9",
                                       "--over",    "workload.mix.get=0.8..0.9",
                                       "--metric",  "hotspot.node.mean",
                                       "--seeds",   "2"};
  const Spoken said = say(asked);
  ASSERT_EQ(said.status, 0) << said.err;
  // The map of the best design has five rows and five columns.
  std::size_t best = 0;
  for (std::size_t at = 0; (at = said.out.find(" quorum", at)) != std::string::npos; ++at) ++best;
  EXPECT_GE(best, 25u) << said.out;
  std::vector<std::string> json = asked;
  json.emplace_back("--json");
  const auto found = nlohmann::json::parse(say(json).out);
  EXPECT_EQ(found["second"], "/workload/mix/get");
  ASSERT_EQ(found["rows"].size(), 5u);
  EXPECT_EQ(found["rows"][4]["second_at"], 0.9);
  EXPECT_EQ(found["rows"][0]["values"][4]["at"], 9);
  json.back() = "--format=csv";
  EXPECT_TRUE(say(json).out.starts_with("\"get, by nodes\",5,6,7,8,9,crossover\n0.8,quorum"));
}

// Searches compute the random hash baseline (`chance`) only on request, because it is expensive.
TEST(Breakeven, ComputesTheRandomHashBaselineOnRequest) {
  const InFreshFolder folder{"breakeven_chance"};
  std::ofstream{"c.json"} << R"({ "duration": "100ms", "workload": { "keys": {
      "distribution": "uniform" } },
    "sweep": { "grid": { "/workload/keys/count": [20, 10000] } } })";
  const Spoken said = say({"breakeven", "c.json", "--over", "cluster.nodes=9..20", "--metric",
                           "hotspot.node_requests.random_hash", "--seeds", "2", "--json"});
  ASSERT_EQ(said.status, 0) << said.err;
  for (const auto& row : nlohmann::json::parse(said.out)["values"]) {
    const auto& figures = row["figures"];
    EXPECT_GT(figures[0]["value"], figures[1]["value"]) << "few keys are spread less evenly";
    EXPECT_GT(figures[1]["value"], 1) << row;
  }
}

TEST(Breakeven, RejectsInvalidRangesAndSingleDesigns) {
  const InFreshFolder folder{"bad_breakeven"};
  std::ofstream{"one.json"} << R"({ "duration": "1s" })";
  const auto error = [](const char* over) {
    return say({"breakeven", "one.json", "--over", over}).err;
  };
  EXPECT_EQ(error("cluster.nodes"),
            "shardsim: error: --over: \"cluster.nodes\" must be a setting and a range, such as "
            "workload.mix.scan=0.01..0.5 or clients.timeout=5ms..1s\n");
  EXPECT_EQ(error("cluster.nodes=20..10"),
            "shardsim: error: --over: the range is empty: 20 is not below 10\n");
  EXPECT_EQ(
      error("cluster.nodes=10..20"),
      "shardsim: error: one.json: there is only one design; add a /sweep to compare several\n");
  EXPECT_EQ(error("cluster.nods=10..20"),
            "shardsim: error: --set: /cluster/nods: there is no such setting; did you mean "
            "\"nodes\"?\n");
}

}  // namespace
}  // namespace shardsim
