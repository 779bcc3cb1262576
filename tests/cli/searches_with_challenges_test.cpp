// Goal: `capacity`, `advise`, `breakeven`, `why` and `compare` agree with the scorecard. Method:
// eight one-core nodes serve gets of 10 ms, so at most 800/s, and half as many in a surge of twice
// the rate. A join moves 8/9 of the data under modulo. The seed is fixed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/built_in.h"
#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

class SearchWithChallenges : public testing::Test {
 protected:
  SearchWithChallenges() {
    std::ofstream{"c.json"} << R"({
      "cluster": { "nodes": 8, "node": { "cores": 1,
                   "service": { "coordinate": "0s", "get": "10ms", "read_kib": "0s" } } },
      "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
      "workload": { "arrivals": { "rate": "200/s" }, "mix": { "get": 1 }, "value_size": 10,
                    "keys": { "count": "4k", "distribution": "uniform" } },
      "challenge": { "min_requests": 2000 },
      "designs": { "modulo": { "strategy": "modulo" }, "jump": { "strategy": "jump" } },
      "challenges": { "surge": { "rate_factor": 2 }, "join": { "events": [{ "add_nodes": 1 }] } } })";
  }
  static nlohmann::json json_from(std::vector<std::string> arguments) {
    arguments.emplace_back("--json");
    const Spoken said = say(std::move(arguments));
    EXPECT_FALSE(said.out.empty()) << said.err;
    return nlohmann::json::parse(said.out);
  }
  static bool jump_holds(double rate, double nodes) {
    return json_from(
        {"run", "c.json", "--design=jump", fmt::format("--set=rate={}", rate),
         fmt::format("--set=nodes={}", nodes)})["scorecards"][0]["designs"][0]["holds"];
  }
  static void expect_text(const std::string& output, const char* text) {
    EXPECT_NE(output.find(text), std::string::npos) << output;
  }

  const InFreshFolder folder_{"search_with_challenges"};
};

TEST_F(SearchWithChallenges, HighestRateHoldsInRunAndTheNextOneFails) {
  const auto found = json_from({"capacity", "c.json"});
  const auto& modulo = found["strategies"][0];
  expect_text(modulo["error"], "of the data moves");
  EXPECT_EQ(modulo["trials"].size(), 3u);  // two short runs, and the failing one in full
  const auto& jump = found["strategies"][1];
  const double rate = jump["rate_per_s"]["value"];
  EXPECT_EQ(found["best"], 1);
  EXPECT_EQ(jump["limiting_challenge"], "surge");
  // The most loaded node gets about 10% more than the mean of 250 requests.
  EXPECT_NEAR(rate, 360, 40);
  EXPECT_LE(jump["fails_at"].get<double>(), 1.05 * rate);
  EXPECT_TRUE(jump_holds(rate, 8));
  EXPECT_FALSE(jump_holds(jump["fails_at"], 8));
}

TEST_F(SearchWithChallenges, FewestNodesHoldInRunAndOneFewerFails) {
  const auto found = json_from({"capacity", "c.json", "--design=jump", "--rate=210/s"});
  EXPECT_EQ(found["strategies"][0]["nodes"]["value"], 5);  // for 4.2 cores of work
  EXPECT_TRUE(jump_holds(210, 5));
  EXPECT_FALSE(jump_holds(210, 4));
}

TEST_F(SearchWithChallenges, SloOfTheCommandLineBoundsTheSelectedChallenge) {
  const Spoken said = say({"capacity", "c.json", "-q", "--design=jump", "--challenge=surge",
                           "--slo=p99 < 40ms", "--tolerance=30%"});
  expect_text(said.out, "above the bound of 40.0ms");
  expect_text(said.out, "may still fail the 2 other challenges");
}

TEST_F(SearchWithChallenges, CommandsRefuseWhatTheyCannotAnswer) {
  expect_text(say({"capacity", "c.json", "--tolerance=20"}).err, "from 1% to 100%");
  expect_text(say({"advise", "c.json"}).err, "add --challenge");
  expect_text(say({"breakeven", "c.json", "--over=nodes=8..9"}).err, "add --challenge");
}

TEST_F(SearchWithChallenges, AdviseAndBreakevenRejectADesignThatMovesTooMuch) {
  const Spoken advice = say({"advise", "c.json", "-q", "--challenge=join", "--seeds=2"});
  expect_text(advice.out, "of the data moves");
  expect_text(advice.out, "Best change: strategy jump");
  const Spoken map =
      say({"breakeven", "c.json", "-q", "--challenge=join", "--seeds=2", "--over=nodes=8..9"});
  expect_text(map.out, "Does not hold: modulo");
  expect_text(map.out, R"("jump" has the lowest peak utilization)");
}

TEST_F(SearchWithChallenges, WhyDiagnosesEachDesignInItsLimitingChallenge) {
  const auto points = json_from({"why", "c.json"})["points"];
  ASSERT_EQ(points.size(), 2u);
  expect_text(points[0]["challenge"], R"(fails "join")");
  expect_text(points[1]["challenge"], R"(holds in "surge")");
}

TEST_F(SearchWithChallenges, WhyDiagnosesTheWorstSeedOfTheScorecard) {
  const auto json_of_seeds = [](const char* command) {
    return json_from(
        {command, "c.json", "--design=jump", "--challenge=normal", "--set=replications=4"});
  };
  const auto seed = json_of_seeds("run")["scorecards"][0]["designs"][0]["cells"][0]["seed"];
  ASSERT_NE(seed, 1);
  expect_text(json_of_seeds("why")["points"][0]["challenge"],
              fmt::format("under seed {},", seed.dump()).c_str());
}

TEST_F(SearchWithChallenges, CompareNamesTheChallengeThatNoLongerHolds) {
  say({"run", "c.json", "--out=before"});
  say({"run", "c.json", "--out=after", "--design=jump", "--set=nodes=3"});
  const Spoken said = say({"compare", "before", "after", "-q"});
  expect_text(said.out, "[jump, surge] No longer holds: ");
  expect_text(said.out, "Not compared: 3 scorecard cells");
}

// Chance makes some node's demand in one second of 1,800 requests a few percent too high.
TEST(EmptyChallenge, LeavesTheTrialsOfASteadyLoadTheSame) {
  const auto trials = [](const std::vector<std::string>& settings) {
    const Spoken said = command_on_config({"capacity", "--json", "--rate", "3k"}, R"({
      "cluster": { "nodes": 2, "topology": { "zones": 1 }, "node": { "cores": 1 } },
      "store": { "replication": { "replicas": 1 }, "placement": { "strategy": "modulo" } },
      "workload": { "mix": { "get": 1 }, "keys": { "distribution": "uniform" } } })",
                                          settings);
    return nlohmann::json::parse(said.out)["strategies"][0]["trials"];
  };
  const nlohmann::json plain = trials({});
  EXPECT_FALSE(plain.empty());
  EXPECT_EQ(trials({R"(challenges={"normal": {}})"}), plain);
}

}  // namespace
}  // namespace shardsim
