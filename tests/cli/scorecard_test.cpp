// Goal: `run` and `sweep` print and store the scorecard, and skip the same runs however the sweep
// is divided. Method: a tiny problem under seed 1 whose outcomes follow from arithmetic. 600
// requests/s of 1 ms load six cores to 10%, and of 30 ms to 300%. A seventh node moves 6/7 of the
// keys under modulo and 1/7 under jump. No seed comes near these margins.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

class ScorecardCommand : public testing::Test {
 protected:
  ScorecardCommand() {
    std::ofstream{"c.json"} << R"({
      "system": "kv_store", "seed": 1,
      "cluster": { "nodes": 6, "node": { "cores": 1, "service": "1ms" } },
      "store": { "replication": { "replicas": 1 } },
      "workload": { "arrivals": { "rate": "600/s" },
                    "keys": { "count": 2000, "distribution": "uniform" } },
      "designs": { "slow": { "service": "30ms" }, "modulo": { "strategy": "modulo" },
                   "jump": { "strategy": "jump" } },
      "challenge": { "at": "100ms", "adapt": "100ms", "window": "1s", "min_requests": 100 },
      "challenges": { "join": { "events": [{ "add_nodes": 1 }] } } })";
  }

  static Spoken run_with(std::vector<std::string> options, const char* command = "run") {
    options.insert(options.begin(), {command, "c.json", "--jobs", "1"});
    return say(std::move(options));
  }

  static std::set<std::string> files_in(const char* folder) {
    std::set<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator{folder})
      names.insert(entry.path().filename().string());
    return names;
  }

 private:
  InFreshFolder folder_{"scorecard"};
};

TEST_F(ScorecardCommand, SelectedCellShowsItsMetricsEvenIfItFails) {
  const Spoken said =
      run_with({"--design", "modulo", "--challenge", "join", "--rank-by", "storage imbalance"});
  EXPECT_TRUE(has_printed(said, "imbalance data moved"));
  EXPECT_TRUE(std::regex_search(said.out, std::regex{R"(modulo +moves 8.* 1\.\d+x +8\d\.\d% in )"}))
      << said.out;
}

TEST_F(ScorecardCommand, SweptSettingOfTheDesignsReplacesThem) {
  const Spoken said = run_with({"--over", "strategy=modulo,rendezvous"});
  EXPECT_TRUE(has_printed(said, "instead of the designs"));
  EXPECT_TRUE(has_printed(said, R"(recommended: "rendezvous", the only design)"));
}

TEST_F(ScorecardCommand, SaysWhereDataIsStillMoving) {
  const char* const note = R"(still moves in "join")";
  std::vector<std::string> options{"--design", "jump", "--set", "store.rebalance.throttle=1KB"};
  EXPECT_TRUE(has_printed(run_with(options), note));
  options.insert(options.end(), {"--set", "store.rebalance.instant=true"});
  EXPECT_FALSE(has_printed(run_with(options), note));
}

// A new replica that misses an append in flight serves stale reads until the end of the run.
TEST_F(ScorecardCommand, InstantMigrationForwardsTheWritesInFlight) {
  std::ofstream{"c.json"} << R"({ "extends": "analytics",
    "cluster": { "nodes": 10, "node": { "cores": 2 } }, "workload": { "largest": { "share": 0.9 } },
    "store": { "rebalance": { "instant": true } },
    "designs": { "salted": { "partition_by": "client", "analytics": { "salts": 16 } } },
    "challenges": { "double": { "adapt": "0s", "events": [{ "add_nodes": 10 }] } } })";
  EXPECT_TRUE(has_printed(run_with({"--design", "salted", "--challenge", "double"}),
                          "fresh reads not guaranteed"));  // none was stale
}

TEST_F(ScorecardCommand, SaysThatARateReplacesThatOfTheDevices) {
  std::ofstream{"c.json"} << R"({ "extends": "time_series", "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": 100 } }, "challenge": { "min_requests": 0 } })";
  const char* const note = "the load follows rate, not devices";
  std::vector<std::string> options{"--design", "device", "--challenge", "normal"};
  EXPECT_TRUE(has_printed(run_with(options), note));
  options.insert(options.end(), {"--set", "devices=500"});
  EXPECT_FALSE(has_printed(run_with(options), note));
  options.insert(options.end(), {"--set", "rate=200"});
  EXPECT_TRUE(has_printed(run_with(options), note));
}

// The p99 is the service time of 100 ms plus about 2 ms in the network.
TEST_F(ScorecardCommand, CautionsIfTheRecommendedDesignBarelyMeetsABound) {
  const auto run_with_slo = [](const std::string& slo) {
    return run_with({"--design", "jump", "--challenge", "normal", "--set", "cores=64", "--set",
                     "service=100ms", "--set", "slo=[\"" + slo + "\"]"});
  };
  EXPECT_TRUE(
      has_printed(run_with_slo("p99 < 120ms"), R"(in "normal", close to the bound of 120ms)"));
  EXPECT_FALSE(has_printed(run_with_slo("p99 < 135ms"), "close to the bound"));
}

TEST_F(ScorecardCommand, WarnsOfAnOptionThatAChallengeOverrides) {
  const Spoken said = run_with({"--design", "jump", "--over", "value_size=1,2", "--set",
                                R"(challenges.large={"workload": {"value_size": 9}})"});
  EXPECT_TRUE(has_printed(said, R"(it changes nothing in "large")"));
  EXPECT_TRUE(has_printed(said, "sets it to 9"));
}

TEST_F(ScorecardCommand, ReportReadsASweepThatRemovesInheritedSettings) {
  std::ofstream{"own.json"} << R"({"extends": "c.json", "slo": null, "matters": null})";
  ASSERT_EQ(say({"run", "own.json", "--design", "jump", "--out", "own"}).status, 0);
  const Spoken said = say({"report", "own", "--data", "data.json"});
  EXPECT_EQ(said.status, 0) << said.err;
}

TEST_F(ScorecardCommand, RunsEachNeededCellOnceAndAgreesInAllFormats) {
  const Spoken said = run_with({});
  ASSERT_EQ(said.status, 0) << said.err;
  const char* const verdict = R"(recommended: "jump", the only design that holds, with)";
  EXPECT_TRUE(has_printed(said, verdict));
  EXPECT_TRUE(has_printed(said, "✗ moves 8"));
  EXPECT_EQ(
      files_in("results/c"),
      (std::set<std::string>{".shardsim-trials", "000_slow_normal.json", "002_modulo_normal.json",
                             "003_modulo_join.json", "004_jump_normal.json", "005_jump_join.json",
                             "index.csv", "points.csv", "summary.json"}));
  EXPECT_FALSE(nlohmann::json::parse(read_entire_file("results/c/004_jump_normal.json"))
                   .contains("max_throughput"));

  const Spoken markdown = run_with({"--format", "markdown"});
  EXPECT_TRUE(
      has_printed(markdown, "| overall | fails | fails | recommended | | p99 | unbounded |"))
      << markdown.out;
  EXPECT_TRUE(has_printed(markdown, verdict));
  const std::string csv = run_with({"--format", "csv"}).out;
  EXPECT_TRUE(csv.contains("\njump,join,") && !csv.contains("\nslow,join,")) << csv;
  const auto summary = nlohmann::json::parse(run_with({"--json"}).out);
  EXPECT_EQ(summary.at("summary").size(), 5U);
  for (const auto& cell : summary.at("summary"))
    EXPECT_EQ(cell.at("rank"), cell.at("design") == "jump" ? 1 : 2) << cell;
  EXPECT_EQ(summary.at("scorecards").at(0).at("recommended"), "jump");
  EXPECT_TRUE(has_printed(say({"run", "results/c/003_modulo_join.json"}), R"(fails in "join": 8)"));
}

TEST_F(ScorecardCommand, MergedPartsGiveTheFilesOfOneSweep) {
  ASSERT_EQ(run_with({"--out", "whole"}, "sweep").status, 0);
  for (const char* part : {"2/2", "1/2"})
    ASSERT_EQ(run_with({"--out", "parts", "--shard", part}, "sweep").status, 0);
  ASSERT_EQ(run_with({"--out", "parts", "--merge"}, "sweep").status, 0);
  EXPECT_EQ(files_in("parts"), files_in("whole"));
  for (const std::string file : {"/index.csv", "/points.csv", "/summary.json"})
    EXPECT_EQ(read_entire_file("parts" + file), read_entire_file("whole" + file));
}

TEST_F(ScorecardCommand, VerdictCoversOnlyTheSelectedChallenges) {
  const Spoken said = run_with({"--challenge", "normal", "--quiet"});
  EXPECT_TRUE(has_printed(said, R"("modulo", the simplest design that holds in "normal")"));
  EXPECT_TRUE(has_printed(said, "not tested: join"));
}

TEST_F(ScorecardCommand, FailingDesignSetsTheStatusOnlyThroughAnExpectation) {
  const Spoken said = run_with({"--design", "slow"});
  EXPECT_EQ(said.status, 0);
  EXPECT_TRUE(has_printed(said, "shardsim capacity c.json --design slow"));
  // The expectation selects a run that would be skipped.
  for (const int holds : {0, 1}) {
    const std::string expect =
        fmt::format(R"(expect=[{{"metric": "challenge.holds", "equals": {}, )"
                    R"("of": {{"/challenge/name": "join"}}}}])",
                    holds);
    const Spoken judged = run_with({"--design", "slow", "--set", expect});
    EXPECT_EQ(judged.status, holds == 0 ? 0 : 3) << judged.err;
    EXPECT_TRUE(has_printed(judged, R"(slow in "join")"));
  }
}

TEST_F(ScorecardCommand, InvalidChallengeSaysHowToLeaveItOut) {
  const Spoken said = run_with({"--set", R"(challenges.leave={"events": [{"remove_random": 6}]})"});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(has_printed(said, R"(to leave out the challenge "leave")"));
  EXPECT_FALSE(has_printed(run_with({"--set", "cores=0"}), "to leave out"));
}

TEST_F(ScorecardCommand, ElectionFailsADesignOnlyIfTheTimeToAdaptIsFixed) {
  const char* const slow_raft = R"(store.replication={"replicas": 3, "scheme": "raft", )"
                                R"("election_timeout_min": "2s", "election_timeout_max": "3s"})";
  std::vector<std::string> options{
      "--design",    "jump",
      "--challenge", "crash",
      "--set",       R"(challenges.crash={"events": [{"crash": [0]}]})",
      "--set",       slow_raft,
      "--set",       "clients.timeout=100ms"};
  const Spoken derived = run_with(options);
  EXPECT_TRUE(has_printed(derived, R"("jump" holds in "crash")"));
  EXPECT_TRUE(has_printed(derived, "time to adapt 3.10s"));

  options.insert(options.end(), {"--set", "challenges.crash.adapt=100ms"});
  const Spoken fixed = run_with(options);
  EXPECT_TRUE(has_printed(fixed, "failover take up to 3.00s"));
  EXPECT_TRUE(has_printed(fixed, "/challenges/crash/adapt=3.1s"));
  EXPECT_FALSE(has_printed(fixed, "shardsim capacity"));
  const auto summary = nlohmann::json::parse(read_entire_file("results/c/summary.json"));
  EXPECT_TRUE(summary.at("scorecards")
                  .at(0)
                  .at("verdict")
                  .back()
                  .get<std::string>()
                  .starts_with("Cause: "));
}

TEST_F(ScorecardCommand, VerdictNamesTheChallengeThatTheClusterCannotFace) {
  const Spoken said =
      run_with({"--design", "jump", "--set", "zones=1", "--set",
                R"(challenges.outage={"events": [{"outage": ["region0/zone1"]}]})"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_TRUE(has_printed(said, "holds in the 2 possible challenges"));
  EXPECT_TRUE(has_printed(said, "whose outage no design survives"));
  ASSERT_EQ(say({"report", "results/c", "--metric", "p99", "--data", "data.json"}).status, 0);
  EXPECT_NE(read_entire_file("data.json").find("no design survives"), std::string::npos);
}

TEST_F(ScorecardCommand, SummaryWarnsOfUnevenZones) {
  const Spoken said = run_with({"--design", "jump", "--challenge", "normal", "--set", "nodes=4",
                                "--set", "replicas=3", "--json"});
  EXPECT_NE(
      nlohmann::json::parse(said.out).at("assessment").at("warnings").dump().find("uneven zones"),
      std::string::npos);
}

TEST_F(ScorecardCommand, GivenNumbersIncludeTheDataSize) {
  EXPECT_TRUE(
      has_printed(run_with({"--design", "jump", "--challenge", "normal", "--set", "data_size=2MB"}),
                  "data_size=2mb"));
}

TEST_F(ScorecardCommand, MaxThroughputIsLeftToCapacity) {
  const Spoken said = run_with({"--rank-by", "max throughput"});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(has_printed(said, "shardsim capacity"));
}

TEST_F(ScorecardCommand, StreamingCountsInUtilizationButNotInHeadroom) {
  const Spoken said = run_with({"--design", "jump", "--set", "keys=5M", "--set", "throttle=26MB/s",
                                "--set", R"(/challenges/join/events=[{"remove": [5]}])", "--json"});
  const auto card = nlohmann::json::parse(said.out)["scorecards"][0];
  const auto& cells = card["designs"][0]["cells"];
  // The leaving node sends 25,400 records/s at 30 us, beside 10% for its requests.
  EXPECT_GT(cells[1]["utilization"], 0.8);
  EXPECT_EQ(cells[1]["streaming"], true);
  EXPECT_NEAR(cells[1]["demand"].get<double>(), 0.1, 0.05);
  EXPECT_EQ(card["result"], "recommended");
  const double demand =
      std::max(cells[0]["demand"].get<double>(), cells[1]["demand"].get<double>());
  EXPECT_EQ(card["designs"][0]["headroom"], 1 - demand);
}

TEST_F(ScorecardCommand, AsksForMoreSeedsIfOneBarelyGivesTheHeadroom) {
  // One server at 1 ms. The utilization has a standard error of 0.4 points in 60 s.
  const auto asks = [](const char* rate, const char* seeds) {
    return has_printed(run_with({"--design", "jump", "--challenge", "normal", "--set", "nodes=1",
                                 "--set", "slo=p99 < 1s", "--set", "challenge.window=60s", "--set",
                                 rate, "--seeds", seeds}),
                       "confirm it with --seeds");
  };
  EXPECT_TRUE(asks("rate=775", "1"));
  EXPECT_FALSE(asks("rate=775", "2"));
  EXPECT_FALSE(asks("rate=700", "1"));
}

TEST_F(ScorecardCommand, LimitOnRunsCountsDesignsAndChallenges) {
  EXPECT_TRUE(has_printed(say({"run", "kv_store", "--seeds", "10000"}), "makes 700000 runs"));
}

TEST_F(ScorecardCommand, PriceWarnsOfStaleReadsUnlessTheSettingsExcludeThem) {
  const auto price_with = [](const std::vector<std::string>& settings) {
    std::vector<std::string> options{"--design", "jump",       "--challenge", "normal",
                                     "--set",    "replicas=3", "--set",       R"(mix={"get": 1})"};
    for (const std::string& setting : settings) options.insert(options.end(), {"--set", setting});
    return run_with(options);
  };
  EXPECT_FALSE(has_printed(price_with({"consistency=QUORUM"}), "price"));
  EXPECT_TRUE(has_printed(price_with({"consistency.reads=ONE"}), "fresh reads not guaranteed"));
  EXPECT_TRUE(has_printed(price_with({"mitigations=front_cache"}), "fresh reads not guaranteed"));
  EXPECT_FALSE(has_printed(price_with({"system=video", "video.by_tag=global"}), "price"));
  EXPECT_TRUE(has_printed(price_with({"system=video", "video.by_tag=async"}),
                          "fresh reads not guaranteed"));
}

TEST_F(ScorecardCommand, FlushIsNotApplicableToADesignWithoutACache) {
  const Spoken said = run_with(
      {"--set", R"(challenges={"flush": {"events": [{"flush_caches": ["all"]}]}})", "--set",
       R"(designs={"plain": {}, "cached": {"mitigations": "front_cache", "store": {"caches": {}}}})"});
  EXPECT_TRUE(has_printed(said, "plain 11% n/a"));
  EXPECT_TRUE(has_printed(said, "n/a it has no cache"));
  const auto designs =
      nlohmann::json::parse(read_entire_file("results/c/summary.json"))["scorecards"][0]["designs"];
  EXPECT_EQ(designs[0]["cells"][1]["state"], "holds");
  EXPECT_EQ(designs[0]["cells"][1]["applicable"], false);
  EXPECT_EQ(designs[1]["cells"][1]["applicable"], true);
  ASSERT_EQ(say({"report", "results/c", "--metric", "p99", "--data", "data.json"}).status, 0);
  EXPECT_NE(read_entire_file("data.json").find(R"("text":"n/a")"), std::string::npos);
}

}  // namespace
}  // namespace shardsim
