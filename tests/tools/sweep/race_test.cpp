// Goal: `run` spends seeds and run length only where they can change the answer, and the answer
// stays right. Method: small sweeps whose best design is known. All seeds are fixed (1 unless a
// config sets one), so no test fails by chance; a test that depends on its seeds states the rate at
// which other seeds would fail it.
#include <gtest/gtest.h>

#include <cmath>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/pilot.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/runs/run_length.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using nlohmann::json;

/// Three placements on six nodes. One token per node balances far worse than 64 or 256 do.
json three_rings() {
  return json::parse(R"({"name": "rings", "cluster": {"nodes": 6, "node": {"cores": 2}},
      "store": {"placement": "ring", "replication": {"replicas": 1, "consistency": "ONE"}},
      "workload": {"arrivals": {"rate": "4k/s"}, "mix": {"get": 1},
                   "keys": {"count": 100000, "distribution": "uniform"}},
      "rank_by": "imbalance",
      "sweep": {"grid": {"/store/placement/virtual_nodes": [1, 64, 256]}}})");
}

json summary_of(const json& config, std::vector<std::string> options = {}) {
  std::ofstream{"c.json"} << config;
  options.insert(options.begin(), {"run", "c.json", "--json", "--out", "out"});
  const Spoken s = say(options);
  EXPECT_EQ(s.status, 0) << s.err;
  return json::parse(s.out);
}

std::optional<RunLength> length_chosen_for(const json& changes) {
  json text = three_rings();
  text.merge_patch(changes);
  const ConfigFile config = config_from_text(text.dump(), "c.json", {}, built_in());
  std::vector<RunEstimate> estimates;
  config_warnings(config, estimates);
  return shortest_run_length(config, estimates);
}

class Race : public testing::Test {
  InFreshFolder folder_{testing::UnitTest::GetInstance()->current_test_info()->name()};
};

TEST_F(Race, DesignThatIsClearlyBehindGetsFewerSeedsAndKeepsItsRow) {
  json config = three_rings();
  config["duration"] = "2s";
  config["matters"] = 0.01;
  config["sweep"]["grid"] = {{"/store/placement/strategy", {"jump", "rendezvous", "ring"}}};
  config["store"]["placement"] = {{"virtual_nodes", 1}};
  const json summary = summary_of(config);
  const json& designs = summary["compared"];
  ASSERT_EQ(designs.size(), 3u);
  EXPECT_EQ(designs[0]["runs"], designs[1]["runs"]);
  EXPECT_LT(designs[2]["runs"], designs[0]["runs"]);
  EXPECT_GE(designs[2]["runs"], 3);
  std::size_t runs = 0;
  for (const json& design : designs) runs += design["runs"].get<std::size_t>();
  EXPECT_EQ(summary["points"].size(), runs);
  EXPECT_EQ(std::ranges::count(read_entire_file("out/index.csv"), '\n'), runs + 1);
  for (const json& run : summary["points"])
    EXPECT_TRUE(std::filesystem::exists("out/" + run["file"].get<std::string>())) << run;
  EXPECT_EQ(say({"report", "out", "--data", "data.json"}).status, 0);
  EXPECT_EQ(say({"compare", "out", "out", "-q"}).out, "No significant difference\n");
}

TEST_F(Race, ExplicitDurationAndReplicationsAreHonored) {
  json config = three_rings();
  config["duration"] = "500ms";
  config["replications"] = 5;
  const json summary = summary_of(config);
  EXPECT_FALSE(summary.contains("run_length"));
  EXPECT_EQ(summary["points"].size(), 15u);
  const std::string file = summary["points"][14]["file"];
  EXPECT_EQ(json::parse(read_entire_file("out/" + file))["config"]["duration"], "500ms");
}

TEST_F(Race, SweepWithAChosenLengthRerunsBitIdenticallyOnAnyNumberOfThreads) {
  const json summary = summary_of(three_rings(), {"--jobs", "1", "--budget", "1000000"});
  ASSERT_TRUE(summary.contains("run_length"));
  const Spoken again = say({"run", "out", "--jobs", "3"});
  EXPECT_EQ(again.status, 0) << again.err;
  EXPECT_NE(
      again.out.find(fmt::format("{0} of {0} results are the same", summary["points"].size())),
      std::string::npos)
      << again.out;
  EXPECT_NE(again.out.find("/duration sets the length"), std::string::npos) << again.out;
  EXPECT_EQ(json::parse(read_entire_file("out_again/summary.json"))["compared"],
            summary["compared"]);
}

TEST_F(Race, StoredSweepOfTheDefaultLengthRerunsAtThatLength) {
  json config = three_rings();
  config["workload"]["arrivals"]["rate"] = "1500/s";
  ASSERT_TRUE(length_chosen_for(config));
  std::ofstream{"c.json"} << config;
  ASSERT_EQ(say({"sweep", "c.json", "-q", "--out", "out"}).status, 0);
  const Spoken again = say({"run", "out", "--budget", "1000"});
  EXPECT_EQ(again.status, 0) << again.err;
  EXPECT_NE(again.out.find("3 of 3 results are the same"), std::string::npos) << again.out;
}

TEST_F(Race, SweepRunsOneSeedOfTheLengthThatRunChooses) {
  std::ofstream{"c.json"} << three_rings();
  const json summary = json::parse(say({"sweep", "c.json", "--json", "--out", "out"}).out);
  ASSERT_EQ(summary["points"].size(), 3u);
  const std::string file = summary["points"][0]["file"];
  const double requests =
      json::parse(read_entire_file("out/" + file))["metrics"]["requests"]["offered"];
  // Another seed deviates by five standard deviations once in a million.
  const double expected = 4000 * seconds(length_chosen_for(json::object()).value().measured);
  EXPECT_NEAR(requests, expected, 5 * std::sqrt(expected));
}

TEST_F(Race, ProvisionalRecommendationChangesNoStoredResult) {
  const ConfigFile config = config_from_text(
      R"({"cluster": {"nodes": 10, "node": {"cores": 1}},
          "workload": {"arrivals": {"rate": "1k/s"}, "keys": {"count": 2000}},
          "challenge": {"at": "200ms", "adapt": "300ms", "window": "500ms", "min_requests": 100},
          "designs": {"impatient": {"/clients/timeout": "10us"}, "patient": {}},
          "challenges": {"slow": {"events": [{"slow": [1], "factor": 2}]}}})",
      "c.json", {}, built_in());
  const auto metrics_in = [](const std::string& folder) {
    std::map<std::string, json> all;
    for (const auto& file : std::filesystem::directory_iterator{folder}) {
      if (file.path().extension() == ".json")
        all[file.path().filename()] = json::parse(read_entire_file(file.path()))["metrics"];
    }
    return all;
  };
  std::vector<std::string> notes;
  execute_sweep(config, {.folder = "early",
                         .so_far = [&](const std::string& note) { notes.push_back(note); }});
  execute_sweep(config, {.folder = "plain"});
  ASSERT_EQ(notes.size(), 1u);
  EXPECT_TRUE(notes[0].contains("\"patient\"")) << notes[0];
  EXPECT_GE(metrics_in("plain").size(), 3u);
  EXPECT_EQ(metrics_in("early"), metrics_in("plain"));
}

TEST(ChosenLength, CoversTheRarestOperationTheHighestPercentileAndEveryNode) {
  const auto requests = [](const char* changes) {
    json patch = json::parse(changes);
    patch["workload"]["arrivals"]["rate"] = "20k/s";
    if (!patch.contains("cluster")) patch["cluster"]["nodes"] = 12;
    patch["cluster"]["node"]["cores"] = 16;
    return 20'000 * seconds(length_chosen_for(patch).value().measured);
  };
  const auto expect_rounded_up = [](double actual, double needed) {
    EXPECT_GE(actual, 0.999 * needed);
    EXPECT_LE(actual, 1.1 * needed);
  };
  expect_rounded_up(requests("{}"), 15'000);
  expect_rounded_up(requests(R"({"workload": {"mix": {"get": 0.98, "put": 0.02}}})"), 50'000);
  expect_rounded_up(
      requests(R"({"workload": {"mix": {"get": 0.9, "put": 0.1}}, "slo": ["ops.get.p999 < 1s"]})"),
      100'000);
  expect_rounded_up(requests(R"({"slo": ["failed < 0.01%"]})"), 100'000);
  expect_rounded_up(requests(R"({"cluster": {"nodes": 200}})"), 200'000);
}

TEST(ChosenLength, IsNotChosenWhereTheLengthCouldChangeTheAnswer) {
  ASSERT_TRUE(length_chosen_for(json::object()));
  for (const char* changes :
       {R"({"duration": "60s"})", R"({"warmup": "1s"})",
        R"({"cluster": {"node": {"log": {"stall": "50ms"}}}})", R"({"replications": 3})",
        R"({"expect": ["p99 < 1s"]})", R"({"events": [{"at": "1s", "crash": [1]}]})",
        R"({"rank_by": "requests.latency_us.max"})", R"({"show": ["ops.get.p9999"]})",
        R"({"workload": {"arrivals": {"process": "on_off"}}})",
        R"({"workload": {"keys": {"distribution": "zipf", "drift": 0.5}}})",
        R"({"workload": {"arrivals": {"rate": "100/s"}}})"}) {
    EXPECT_FALSE(length_chosen_for(json::parse(changes))) << changes;
  }
}

TEST(CommonSeeds, DesignWithFurtherSeedsIsComparedInPairsOnTheCommonOnes) {
  const Series few{.values = {10, 20, 30}, .seeds = {1, 7, 9}};
  const Series many{.values = {11, 21.1, 30.9, 500, 0}, .seeds = {1, 7, 9, 4, 5}};
  // The differences are 1, 1.1 and 0.9, and t(2) is 4.303 at 95%.
  const Estimate difference = difference_of(many, few, 0.05);
  EXPECT_NEAR(difference.value, 1, 1e-9);
  EXPECT_NEAR(difference.within, 4.303 * 0.1 / std::sqrt(3), 1e-3);
  EXPECT_LT(p_value(few, many), 0.05);
  const Series unrelated{.values = many.values, .seeds = {2, 3, 4, 5, 6}};
  EXPECT_GT(p_value(few, unrelated), 0.05);
}

TEST(ShortRunBias, WidensIntervalsAndCancelsBetweenDesignsThatShareIt) {
  const Series low{.values = {10, 10.01, 9.99}};
  const Series high{.values = {11, 11.02, 10.98}};
  Series biased_low = low;
  Series biased_high = high;
  biased_low.bias = biased_high.bias = 1.5;
  EXPECT_DOUBLE_EQ(mean_of(biased_high, 0.05).within, mean_of(high, 0.05).within + 1.5);
  EXPECT_LT(p_value(high, low), 0.05);
  EXPECT_EQ(p_value(biased_high, low), 1);
  EXPECT_EQ(p_value(biased_high, biased_low), p_value(high, low));
}

TEST(SaturationPilot, FindsEverySaturatedClusterThatTheFullPilotFinds) {
  int saturated = 0;
  for (int seed = 1; seed <= 3; ++seed) {
    for (const int rate : {100'000, 200'000, 300'000, 450'000}) {
      const json text{{"seed", seed},
                      {"cluster", {{"nodes", 60}}},
                      {"workload", {{"arrivals", {{"rate", rate}}}}}};
      const ConfigFile config = config_from_text(text.dump(), "c.json", {}, built_in());
      const Scenario& scenario = *config.first;
      const double full = run_pilot(scenario, *build_scenario_workload(scenario)).max_utilization();
      const double quick =
          run_pilot(scenario, *build_scenario_workload(scenario), PilotGoal::detect_saturation)
              .max_utilization();
      EXPECT_EQ(quick >= 1, full >= 1) << text;
      saturated += full >= 1 ? 1 : 0;
    }
  }
  EXPECT_GT(saturated, 0);
  EXPECT_LT(saturated, 12);
}

// The reference has other seeds and runs of at least eight times the length. At 95% coverage, more
// than 6 of 32 intervals miss with a probability below 0.001.
TEST(RaceSlow, ChosenRunsAgreeWithLongRuns) {
  const InFreshFolder folder{"race_agreement"};
  const std::string imbalance = "/metrics/hotspot/serving_nodes/max_over_mean";
  int intervals = 0;
  int missed = 0;
  for (int seed = 1; seed <= 8; ++seed) {
    json config = three_rings();
    config["seed"] = seed;
    config["cluster"]["nodes"] = seed % 2 == 0 ? 15 : 6;
    config["cluster"]["node"]["cores"] = 4;
    config["workload"]["keys"]["distribution"] = {{"zipf", seed <= 4 ? 0.3 : 0.9}};
    config["sweep"]["grid"] = {{"/store/placement/strategy", {"ring", "jump"}}};
    config["store"]["placement"] = {{"virtual_nodes", 4}};
    config["show"] = {imbalance, "ops.get.p99"};
    const json chosen = summary_of(config);
    ASSERT_TRUE(chosen.contains("run_length")) << config;
    config["seed"] = 100 + seed;
    config["duration"] = "30s";
    config["replications"] = 10;
    const json reference = summary_of(config);
    const auto value = [](const json& summary, std::size_t design, const std::string& metric,
                          const char* part) -> double {
      return summary["compared"][design]["metrics"][metric][part];
    };
    for (std::size_t design = 0; design < 2; ++design) {
      for (const std::string& metric :
           {imbalance, std::string{"/metrics/ops/get/latency_us/p99"}}) {
        const double gap =
            value(chosen, design, metric, "value") - value(reference, design, metric, "value");
        ++intervals;
        missed += std::abs(gap) > std::hypot(value(chosen, design, metric, "within"),
                                             value(reference, design, metric, "within"));
      }
    }
    const json& group = chosen["ranking"]["groups"][0];
    if (group["result"] != "winner") continue;
    const std::size_t winner = group["order"][0];
    EXPECT_LE(0.9 * value(reference, winner, imbalance, "value"),
              value(reference, 1 - winner, imbalance, "value"))
        << config;
  }
  EXPECT_EQ(intervals, 32);
  EXPECT_LE(missed, 6);
}

}  // namespace
}  // namespace shardsim
