// Goal: each system's scaling and operations scenario shows what it claims. Method: small versions
// run here, and the full operations scenarios as slow tests; shipped_configs_test.cpp runs the
// scaling scenarios on up to 200 nodes. All have seed 1 and are deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <numeric>
#include <span>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/search/max_rate.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

std::string large_scenario(const std::string& system, const char* kind) {
  return source_path(fmt::format("configs/{0}/{0}_{1}.json", system, kind));
}

nlohmann::json metrics_with(const std::string& file, std::vector<std::string> settings) {
  const ConfigFile config = load_config(file, {.set = std::move(settings), .seed = {}}, built_in());
  return nlohmann::json::parse(run_scenario(config.scenario(0)).metrics);
}

const auto kSixSystems =
    testing::Values("kv_store", "time_series", "feed", "video", "analytics", "orders");
std::string name_of_system(const testing::TestParamInfo<std::string>& i) { return i.param; }

class SmallVersion : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Of, SmallVersion, kSixSystems, name_of_system);

class ScalingSlow : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Of, ScalingSlow, kSixSystems, name_of_system);

TEST_P(ScalingSlow, FirstDesignOnTwentyNodesHasTheMaxThroughputOfTheReferenceResult) {
  const ConfigFile config = load_config(large_scenario(GetParam(), "scaling"), {}, built_in());
  ASSERT_EQ(config.first->cluster.nodes, 20u);
  const auto reference = nlohmann::json::parse(read_entire_file(
      source_path(fmt::format("results/reference/{0}/{0}_scaling.json", GetParam()))));
  const auto& section = reference.contains("sections") ? reference["sections"][0] : reference;
  const double stored = section["points"][0]["metrics"][kMaxThroughput]["value"];
  EXPECT_NEAR(measure_max_throughput({config, 0}, 0).rate / stored, 1, 1e-3);
}

TEST_P(SmallVersion, ReferenceResultHasTheScenariosAnswerAndMeetsAllItsExpectations) {
  const auto scenario = nlohmann::json::parse(
      read_entire_file(large_scenario(GetParam(), "scaling")), nullptr, true, true);
  const auto reference = nlohmann::json::parse(read_entire_file(
      source_path(fmt::format("results/reference/{0}/{0}_scaling.json", GetParam()))));
  const auto& section = reference.contains("sections") ? reference["sections"][0] : reference;
  EXPECT_EQ(section["answer"], scenario["answer"]);
  ASSERT_EQ(section["expect"].size(), scenario["expect"].size());
  for (const auto& verdict : section["expect"]) EXPECT_EQ(verdict.at("passed"), true) << verdict;
}

TEST_P(SmallVersion, OperationsScenarioIsASingleRunWithoutAChallenge) {
  const ConfigFile config = load_config(large_scenario(GetParam(), "operations"), {}, built_in());
  EXPECT_FALSE(config.swept);
  EXPECT_FALSE(config.first->challenge.on);
  EXPECT_EQ(config.first->name, GetParam() + "_operations");
}

TEST_P(SmallVersion, TimelineShowsTheOutageAndThenTheJoin) {
  const nlohmann::json metrics = metrics_with(
      large_scenario(GetParam(), "operations"),
      {"cluster.nodes=100", "workload.arrivals.rate=250/s", "workload.keys.count=20k",
       R"(events=[{"at": "3s", "outage": ["region0/zone1"], "for": "3s"}, {"at": "8s", "add_nodes": 5}])"});
  const nlohmann::json& timeline = metrics["timeline"];
  ASSERT_EQ(timeline["interval_s"], 0.5);
  const auto moved = timeline["moved_bytes"].get<std::vector<double>>();
  EXPECT_EQ(std::ranges::max(std::span{moved}.first(16)), 0);
  EXPECT_GT(moved[16], 0);
  EXPECT_EQ(std::accumulate(moved.begin(), moved.end(), 0.0),
            metrics["rebalance"]["sent_bytes"].get<double>());
  // A request to the dead zone waits for the timeout of 250 ms, also if it began just before.
  EXPECT_LT(timeline["p99_us"][4].get<double>(), 250e3);
  const auto is_slow = [](const nlohmann::json& us) { return us == "Infinity" || us > 235e3; };
  EXPECT_TRUE(is_slow(timeline["p99_us"][6]) || is_slow(timeline["p99_us"][7]));
  EXPECT_EQ(metrics["replication"]["acknowledged_writes_lost"], 0);
}

class OperationsSlow : public testing::TestWithParam<std::string> {};
INSTANTIATE_TEST_SUITE_P(Of, OperationsSlow, kSixSystems, name_of_system);

TEST_P(OperationsSlow, BusiestNodeIsHalfLoadedBeforeTheEventsAndExpectationsPass) {
  const std::string file = large_scenario(GetParam(), "operations");
  const nlohmann::json calm =
      metrics_with(file, {"events=[]", "workload.keys.flash=[]", "duration=3s"});
  EXPECT_GE(calm["hotspot"]["node"]["max"].get<double>(), 0.5);
  const InFreshFolder folder{"operations_" + GetParam()};
  const Spoken said = say({"run", file, "--quiet"});
  EXPECT_EQ(said.status, 0) << said.out << said.err;
}

}  // namespace
}  // namespace shardsim
