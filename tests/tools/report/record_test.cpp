// Goal: a report's data has what its decision record needs, for runs, sweeps and capacity searches.
// Method: short runs under the default seed, and `report --data`; no assertion is statistical. The
// tests in report/test/ check the page and the Markdown.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class DecisionRecord : public testing::Test {
 protected:
  DecisionRecord() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    write_atomically("c.json", R"({ "name": "c", "duration": "200ms", "warmup": "20ms",
      "cluster": { "nodes": 5, "node": { "servers": 1 } },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 } } })");
  }

  /// Runs a command with `--out`, and returns its section of the report.
  static nlohmann::json section_of(std::vector<std::string> command, const std::string& out) {
    command.insert(command.end(), {"--quiet", "--out", out});
    const Spoken run = say(std::move(command));
    EXPECT_EQ(run.status, 0) << run.err;
    EXPECT_EQ(say({"report", out, "--data", "data.json"}).err, "");
    return nlohmann::json::parse(read_entire_file("data.json"))["sections"][0];
  }

 private:
  InFreshFolder folder_;
};

TEST_F(DecisionRecord, SingleRunSaysWhatWasSimulatedAndAssumed) {
  const auto setup = section_of({"run", "c.json"}, "a.json")["setup"];
  EXPECT_TRUE(setup["simulated"].get<std::string>().starts_with("kv_store, 5 nodes x 1 core"));
  EXPECT_NE(setup["assumed"].get<std::string>().find("service times"), std::string::npos);
}

TEST_F(DecisionRecord, SweepHasTheTerminalsVerdictAlsoFromCachedRuns) {
  const std::vector<std::string> command{
      "sweep", "c.json", "--over", "store.placement.strategy=ring,jump", "--set", "replications=2"};
  const auto section = section_of(command, "sweep");
  EXPECT_EQ(section["decision"]["names"], nlohmann::json::array({"ring", "jump"}));
  EXPECT_EQ(section["decision"]["designs"]["rows"].size(), 2U);
  EXPECT_TRUE(section["setup"].contains("assumed"));
  EXPECT_EQ(section_of(command, "sweep"), section);
}

TEST_F(DecisionRecord, ClusterSizeWithASpareNodeIsReported) {
  auto section = section_of(
      {"capacity", "c.json", "--seeds", "2", "--rate", "2k/s", "--spare", "1"}, "n.json");
  EXPECT_EQ(section["question"], "How many nodes are needed for 2.00k ops/s with 1 node down?");
  EXPECT_GE(section["points"][0]["metrics"]["nodes"]["value"], 3) << "the replication factor";
  EXPECT_EQ(section["setup"]["failure"], "permanent and worst-case");
  EXPECT_FALSE(section.contains("load"));
}

TEST_F(DecisionRecord, MaxThroughputWithASpareNodeHasNoCurveOfTheHealthyCluster) {
  auto section = section_of({"capacity", "c.json", "--seeds", "2", "--spare", "1"}, "n.json");
  EXPECT_EQ(section["question"], "What is the max throughput with 1 node down?");
  EXPECT_GT(section["points"][0]["metrics"]["/metrics/hotspot/max_throughput_per_s"]["value"], 0);
  EXPECT_FALSE(section.contains("load"));
}

TEST_F(DecisionRecord, MarkdownIsOnlyForResults) {
  EXPECT_EQ(say({"report", "--atlas", "--format", "markdown"}).status, 2);
  EXPECT_EQ(say({"report", "--laboratory", "--format", "markdown"}).status, 2);
  EXPECT_EQ(say({"report", "c.json", "--format", "csv"}).status, 2);
}

}  // namespace
}  // namespace shardsim
