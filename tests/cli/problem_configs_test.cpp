// Goal: `extends`, `designs` and `challenges` give the points that the manual's rules predict, and
// their results rerun without the configs. No test here is statistical.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/shorthands.h"
#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

class ProblemConfigs : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  static constexpr const char* kProblem = R"(
    "cluster": {"nodes": 4}, "workload": {"rates": {"get": 900, "put": 100}, "keys": {"count": 100}},
    "challenge": {"at": "20ms", "adapt": "20ms", "window": "50ms", "min_requests": 10},
    "designs": {"ring": {}, "jump, RF 2": {"strategy": "jump", "store": {"replication": {"replicas": 2}}}},
    "challenges": {"twice the load": {"rate_factor": 2, "window": "60ms"}})";

  static void write(const std::string& file, const std::string& members) {
    std::filesystem::create_directories(std::filesystem::absolute(file).parent_path());
    std::ofstream{file} << "{" << members << "}";
  }
  static ConfigFile load(const std::string& members, const Words& set = {},
                         const Words& over = {}) {
    write("c.json", members);
    ConfigOverrides overrides{.set = set, .seed = {}};
    add_swept_values(over, overrides);
    return load_config("c.json", overrides, built_in());
  }
  static ConfigFile extend(const std::string& base, const std::string& members,
                           const Words& set = {}) {
    write("base.json", base);
    return load(R"("extends": "base.json", )" + members, set);
  }
  static Words column(const ConfigFile& config, const std::string& setting) {
    Words values;
    for (const Point& point : config.points) values.push_back(setting_text(point, setting));
    return values;
  }
  static void expect_error(const std::string& members, const char* part, const Words& set = {}) {
    try {
      load(members, set);
      ADD_FAILURE() << "accepted, but expected: " << part;
    } catch (const UsageError& e) {
      EXPECT_NE(std::string{e.what()}.find(part), std::string::npos) << e.what();
    }
  }

  InFreshFolder folder_{"problem_configs"};
};

TEST_F(ProblemConfigs, ExtendingMergesObjectsAndReplacesMixesAndDistributions) {
  const ConfigFile config = extend(
      R"("name": "base", "question": "Why?", "expect": ["p99 < 1us"], "clients": {"retries": 7},
         "cluster": {"nodes": 5, "node": {"cores": 2, "service": "1ms"}}, "store": {"placement": "ring"},
         "workload": {"mix": {"get": 1, "scan": 1}, "value_size": {"exponential": "1KiB"}})",
      R"("cluster": {"node": {"servers": 3, "service": {"put": "2ms"}}}, "clients": {"retries": null},
         "store": {"placement": {"virtual_nodes": 9}},
         "workload": {"mix": {"put": 1}, "value_size": {"uniform": ["1KiB", "2KiB"]}})");
  EXPECT_EQ(config.name, "c");
  EXPECT_TRUE(config.question.empty() && config.expectations.empty());
  EXPECT_EQ(config.points[0].cores, 15);
  EXPECT_EQ(column(config, "/cluster/node/service/get"), Words{"1ms"});
  EXPECT_EQ(column(config, "/cluster/node/service/put"), Words{"2ms"});
  EXPECT_EQ(column(config, "/clients/retries"), Words{""});
  EXPECT_EQ(column(config, "/store/placement"), Words{"ring, virtual nodes 9"});
  EXPECT_EQ(column(config, kMixTarget), Words{"put 1"});
}

TEST_F(ProblemConfigs, ExtendingReplacesEitherFormOfAQuantity) {
  const std::string shorthands = R"("system": "orders", "orders": {"customers": 100},
      "workload": {"largest": {"count": 1, "share": 0.5}})";
  const std::string plain =
      R"("system": "orders", "workload": {"keys": {"count": 70, "distribution": {"zipf": 1}}})";
  EXPECT_EQ(column(extend(shorthands, plain), "/workload/keys"),
            Words{"count 70, distribution zipf 1"});
  EXPECT_EQ(column(extend(plain, shorthands), "/workload/keys/distribution/hotspot/hot_keys"),
            Words{"0.01"});
  const std::string rates = R"("workload": {"rates": {"get": 30, "put": 10}})";
  const std::string rate = R"("workload": {"arrivals": {"rate": 500}})";
  EXPECT_EQ(column(extend(rate, rates), kRateTarget), Words{"40"});
  const ConfigFile scaled = extend(rates, rate);
  EXPECT_EQ(column(scaled, kRateTarget), Words{"500"});
  EXPECT_EQ(column(scaled, "/workload/mix/get"), Words{"0.75"});
}

TEST_F(ProblemConfigs, SchemeWithALeaderOverridesAnInheritedConsistencyLevel) {
  const ConfigFile config = extend(R"("consistency": "ALL")",
                                   R"("store": {"replication": {"scheme": "primary_backup"}})");
  EXPECT_EQ(column(config, "/store/replication"), Words{"primary backup"});
}

TEST_F(ProblemConfigs, ErrorsOfExtendedConfigsNameTheFileAndLine) {
  write("in/base.json", "\n\n\"cluster\": {\"nodes\": -1}");
  expect_error(R"("extends": "in/base.json")", "in/base.json:3: /cluster/nodes");
  expect_error("\"extends\": \"in/base\",\n\"cluster\": {\"nodes\": -2}",
               "c.json:2: /cluster/nodes");
  write("in/base.json", R"("extends": "../c.json")");
  expect_error(R"("extends": "in/base.json")",
               "in/base.json:1: /extends: a cycle: c.json extends in/base.json extends c.json");
  expect_error(R"("extends": "hot_kees")", R"(did you mean "hot_keys"?)");
  expect_error(R"("extends": 3)", "names no config");
}

TEST_F(ProblemConfigs, RelativePathsStartFromTheFileThatHasThem) {
  write("a/b/base.json", R"("sweep": {"grid": {"workload.arrivals.rate": ["rates.csv"]}})");
  write("a/middle.json", R"("extends": "b/base.json")");
  EXPECT_EQ(column(load(R"("extends": "a/middle.json")"), kRateTarget), Words{"a/b/rates.csv"});
}

TEST_F(ProblemConfigs, ConfigExtendsTheBuiltInScenarioOfItsOwnName) {
  for (const char* file : {"ycsb_a.json", "configs/ycsb_a.json"}) {
    write(file, R"("extends": "ycsb_a")");
    EXPECT_EQ(column(load_config(file, {}, built_in()), "/workload/preset").at(0), "ycsb_a");
  }
}

TEST_F(ProblemConfigs, EveryDesignMeetsEveryChallengeWithTheUsersNumbers) {
  const ConfigFile config = load(kProblem, {}, {"rate=10,30"});
  EXPECT_EQ(config.challenges, (Words{"normal", "twice the load"}));
  EXPECT_EQ(column(config, kRateTarget), (Words{"10", "20", "30", "60", "10", "20", "30", "60"}));
  EXPECT_EQ(config.points[7].challenge_rate_factor, 2);
  EXPECT_EQ(full_selection_text(config.points[7].values),
            "name jump, RF 2, strategy jump, replicas 2, rate 30, challenge twice the load");
}

TEST_F(ProblemConfigs, ExtendingAddsChangesAndRemovesDesignsAndChallenges) {
  const ConfigFile config = extend(kProblem, R"("challenges": null, "designs": {
      "mine": {"replicas": 1}, "ring": null, "jump, RF 2": {"store": {"placement": {"strategy": null}}}})");
  EXPECT_EQ(column(config, "/store/replication/replicas"), (Words{"2", "1"}));
  EXPECT_EQ(column(config, "/store/placement"), (Words{"", ""}));
  EXPECT_FALSE(config.first->challenge.on);
}

TEST_F(ProblemConfigs, ChallengeAddsItsEventsAndBounds) {
  const ConfigFile config = load(R"("events": [{"at": "1ms", "crash": [0]}], "slo": ["p99 < 1s"],
      "challenges": {"crash": {"events": [{"crash": [1]}], "slo": ["p50 < 9ms"]}})");
  EXPECT_EQ(column(config, "/events/0/crash"), (Words{"0", "0"}));
  EXPECT_EQ(column(config, "/events/1/crash"), (Words{"", "1"}));
  EXPECT_EQ(config.scenario(1).challenge.slo, (Words{"p99 < 1s", "p50 < 9ms"}));
}

TEST_F(ProblemConfigs, ChattyDevicesOfAChallengeAddToAnyRate) {
  const std::string fleet =
      R"("system": "time_series", "time_series": {"devices": 100, "interval": "1s"},
      "workload": {"mix": {"write": 1}}, "challenges": {"chatty": {"chatty": {"count": 1, "times": 51}}})";
  EXPECT_EQ(column(load(fleet, {"devices=200", "zipf=1"}), kRateTarget), (Words{"200", "250"}));
  EXPECT_EQ(column(load(fleet, {"rate=1000"}), kRateTarget), (Words{"1000", "1500"}));
}

TEST_F(ProblemConfigs, InvalidDesignsAndChallengesAreRefused) {
  expect_error(R"("challenges": {"x": {"replicas": 1}})",
               "a challenge cannot set /store/replication/replicas");
  expect_error(R"("challenges": {"x": {"cluster": {"nodes": 9}}})",
               "a challenge cannot set /cluster/nodes");
  expect_error(R"("designs": {"x": {"store": {"plaement": "ring"}}})",
               "/designs/x: there is no setting");
  expect_error(R"("system": "lab", "challenges": {})", "a study of the lab has no requests");
  expect_error(kProblem, "--challenge selects one", {"challenge.name=x"});
  expect_error(R"("designs": ["ring"])", "a list is not an object");
  expect_error(kProblem, R"(no design "x"; one of "ring", "jump, RF 2")", {"design=x"});
}

TEST_F(ProblemConfigs, SettingsWithoutEffectGetAWarningUnlessInherited) {
  const std::string idle = R"("challenges": {"x": {"workload": {"multi_keys": 3}}})";
  EXPECT_EQ(load(idle).without_effect.size(), 1U);
  EXPECT_TRUE(extend(idle, "").without_effect.empty());
  const std::string swept = R"("sweep": {"grid": {"/cluster/nodes": [4, 5]}})";
  EXPECT_EQ(extend(swept, R"("cluster": {"nodes": 9})").without_effect.size(), 1U);
}

TEST_F(ProblemConfigs, OneDesignIsASingleRunThatTheCommandLineOverrides) {
  const ConfigFile config =
      extend(kProblem, R"("design": "jump, RF 2", "challenges": null)", {"replicas=1"});
  EXPECT_FALSE(config.swept);
  EXPECT_TRUE(config.points.at(0).values.empty());
  EXPECT_EQ(column(config, "/store/placement/strategy"), Words{"jump"});
  EXPECT_EQ(column(config, "/store/replication/replicas"), Words{"1"});
}

TEST_F(ProblemConfigs, PointsOfDesignsKeepTheirOwnNamesCountsAndColumns) {
  const ConfigFile config = extend(kProblem, R"("challenges": null, "sweep": {
      "columns": ["/name", "/cluster/nodes", "/store/replication/replicas"], "zip": {"/cluster/nodes": [6]},
      "list": [{"/design": "jump, RF 2", "/name": "old", "/store/replication/replicas": 4}, {"/design": "ring"}]})");
  EXPECT_EQ(config.swept_settings(),
            (Words{"/name", "/cluster/nodes", "/store/replication/replicas"}));
  EXPECT_EQ(column(config, "/name"), (Words{"old", "ring"}));
  EXPECT_EQ(column(config, "/store/placement/strategy"), (Words{"jump", ""}));
  EXPECT_EQ(column(config, "/store/replication/replicas"), (Words{"4", ""}));
}

TEST_F(ProblemConfigs, DesignOptionSelectsUnnamedPointsByDisplayedName) {
  const std::string grid = R"("sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"],
      "/store/replication/replicas": [1, 2]}})";
  const ConfigFile one = load(grid, {R"(select.designs=["jump, RF 2"])"});
  EXPECT_EQ(one.omitted_designs, (Words{"ring, RF 1", "ring, RF 2", "jump, RF 1"}));
  EXPECT_EQ(one.first->system_properties().replicas, 2U);
  EXPECT_EQ(load(grid, {R"(select.designs=["ring"])"}).points.size(), 2U);
  expect_error(grid, R"(--design: there is no design "x"; one of "ring, RF 1")",
               {R"(select.designs=["x"])"});
}

TEST_F(ProblemConfigs, CommandsListTheKnownChallenges) {
  write("c.json", kProblem);
  for (const char* command : {"run", "sweep", "check", "why", "capacity", "advise"})
    EXPECT_TRUE(has_printed(say({command, "c.json", "--challenge", "x"}),
                            R"(one of "normal", "twice the load")"));
  EXPECT_EQ(option_for_override(R"(/select/designs=["a, b", "c"])"), "--design 'a, b' --design c");
}

TEST_F(ProblemConfigs, SelectedResultsRerunWithoutTheirConfigs) {
  write("base.json", kProblem);
  write("c.json", R"("extends": "base.json", "workload": {"arrivals": {"rate": 500}})");
  const Spoken said = say({"run", "c.json", "--design", "jump, RF 2", "--challenge",
                           "twice the load", "--set", "nodes=5", "--seeds", "1", "-o", "r"});
  ASSERT_EQ(said.status, 0) << said.err;
  std::filesystem::remove("base.json");
  std::filesystem::remove("c.json");
  EXPECT_TRUE(has_printed(say({"run", "r"}), "1 of 1 results are the same"));
  const std::string file =
      "r/" + nlohmann::json::parse(std::ifstream{"r/summary.json"})["points"][0].value("file", "");
  EXPECT_TRUE(has_printed(say({"run", file}), "bit-identical"));
  const auto rate_with = [&](const char* set) {
    return column(load_config(file, {.set = {set}, .seed = {}}, built_in()), kRateTarget);
  };
  EXPECT_EQ(rate_with("nodes=6"), Words{"1000"});
  EXPECT_EQ(rate_with("rate=300"), Words{"600"});
}

TEST_F(ProblemConfigs, RatioOfNamedDesignsPairsThemByChallenge) {
  write("c.json",
        std::string{kProblem} + R"(, "replications": 1, "expect": [{"metric": "requests.offered",
      "of": {"/name": "jump, RF 2"}, "than": {"/name": "ring"}, "at_least_times": 1, "at_most_times": 1}])");
  const Spoken said = say({"run", "c.json"});
  EXPECT_EQ(said.status, 0) << said.out << said.err;
}

TEST_F(ProblemConfigs, SettingOfADesignCanBeSweptOnlyWithoutThatDesign) {
  EXPECT_THROW(load(kProblem, {R"(designs.one={"replicas": 1})", R"(select.designs=["one"])"},
                    {"replicas=1,3"}),
               UsageError);
  EXPECT_EQ(load(kProblem, {}, {"replicas=1,3"}).points.size(), 4U);
  EXPECT_EQ(load(kProblem, {R"(select.designs=["ring"])"}, {"replicas=1,3"}).points.size(), 4U);
}

TEST_F(ProblemConfigs, HintsNameValidSettings) {
  expect_error("", "7 is not a list; each entry is one of", {"mitigations=7"});
  EXPECT_TRUE(has_printed(say({"explain", "follows"}), "short name of feed.followers.mean"));
}

}  // namespace
}  // namespace shardsim
