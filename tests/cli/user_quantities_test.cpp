// Goal: a user's quantities become the settings that arithmetic gives, from a file, a sweep or the
// command line, and the commands that hints suggest work. No test here is statistical.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class UserQuantities : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  static constexpr const char* kFleet =
      R"("system": "time_series", "time_series": {"devices": "2M", "interval": "10s"})";
  static constexpr const char* kByRate = R"("workload": {"rates": {"get": "9k/s", "put": "1k/s"}})";
  static constexpr const char* kByMix =
      R"("workload": {"arrivals": {"rate": 10000}, "mix": {"get": 9, "put": 1}})";

  static ConfigFile load(const std::string& members, const Words& set = {},
                         const Words& over = {}) {
    ConfigOverrides overrides{.set = set, .seed = {}};
    add_swept_values(over, overrides);
    return config_from_text("{" + members + "}", "c.json", overrides, built_in());
  }
  static std::string text(const ConfigFile& config, const char* setting, std::size_t point = 0) {
    const JsonValue* value = value_at(config.points.at(point).config, setting);
    return value == nullptr ? "" : compact_json_text(*value);
  }
  static double number(const ConfigFile& config, const std::string& setting,
                       std::size_t point = 0) {
    return std::stod(text(config, setting.c_str(), point));
  }
  static double rate_of(const ConfigFile& config, const std::string& operation) {
    double total = 0;
    for (const auto& share : value_at(config.points[0].config, kMixTarget)->members)
      total += share.second.number();
    return number(config, kRateTarget) * number(config, "/workload/mix/" + operation) / total;
  }
  static void expect_error(const std::string& members, const Words& set, const char* part) {
    try {
      load(members, set);
      ADD_FAILURE() << "accepted, but expected: " << part;
    } catch (const UsageError& e) {
      EXPECT_NE(std::string{e.what()}.find(part), std::string::npos) << e.what();
    }
  }
  /// Runs a command line whose only quotes are single ones.
  static Spoken shell(const std::string& line) {
    Words words{""};
    bool quoted = false;
    for (const char c : line) {
      if (c == '\'') {
        quoted = !quoted;
      } else if (c == ' ' && !quoted) {
        words.emplace_back();
      } else {
        words.back() += c;
      }
    }
    std::erase(words, "");
    return say(words);
  }
  static nlohmann::json json_of_command(const std::string& line) {
    const Spoken said = shell(line + " --json");
    EXPECT_EQ(said.status, 0) << line << "\n" << said.err;
    return nlohmann::json::parse(said.out);
  }
  static void write_small_config() {
    std::ofstream{"c.json"} << R"({"duration": "200ms", "warmup": "0s",
        "cluster": {"nodes": 3, "node": {"cores": 1}}, "workload": {"keys": {"count": 100}}})";
  }
};

TEST_F(UserQuantities, DevicesGiveTheWriteRateAndEqualKeys) {
  const ConfigFile config = load(kFleet);
  EXPECT_EQ(number(config, kKeyCountTarget), 2e6);
  EXPECT_EQ(text(config, kDistributionTarget), R"("uniform")");
  EXPECT_DOUBLE_EQ(number(config, kRateTarget), 200'000 / 0.95);  // the default share of writes
  const ConfigFile batched =
      load(kFleet, {"time_series.write_devices=100", R"(rates={"last": 7})"});
  EXPECT_DOUBLE_EQ(rate_of(batched, "write"), 2000);
  EXPECT_DOUBLE_EQ(rate_of(batched, "last"), 7);
  EXPECT_DOUBLE_EQ(number(load(kFleet, {"keys=950"}), kRateTarget), 100);
  EXPECT_DOUBLE_EQ(number(load(kFleet, {"workload.arrivals=constant"}), kRateTarget), 2e5 / 0.95);
  EXPECT_EQ(number(load(kFleet, {"rate=5"}), kRateTarget), 5);
}

TEST_F(UserQuantities, DevicesReplaceAFilesCountAndRateButKeepItsDistribution) {
  const ConfigFile config = load(R"("system": "time_series", "workload": {"arrivals": {"rate": 1},
      "keys": {"count": 7, "distribution": {"zipf": 0.5}}, "mix": {"write": 3, "last": 1}})",
                                 {"devices=150k", "interval=10s", "nodes=48"});
  EXPECT_DOUBLE_EQ(rate_of(config, "write"), 15'000);
  EXPECT_DOUBLE_EQ(rate_of(config, "last"), 5000);
  EXPECT_EQ(number(config, "/workload/keys/distribution/zipf"), 0.5);
  EXPECT_EQ(config.first->cluster.nodes, 48U);
}

TEST_F(UserQuantities, ChattyDevicesAddWritesButNoQueries) {
  const ConfigFile config = load(kFleet, {R"(chatty={"share": 0.01, "times": 100})"});
  EXPECT_NEAR(rate_of(config, "write"), (1'980'000 + 20'000 * 100) / 10.0, 1e-6);
  EXPECT_NEAR(rate_of(config, "dashboard"), 200'000 / 95.0, 1e-6);
  EXPECT_DOUBLE_EQ(number(config, "/workload/keys/distribution/hotspot/hot_requests"), 1 / 1.99);
  EXPECT_EQ(text(load(kFleet, {"chatty.share=0"}), "/workload"), text(load(kFleet), "/workload"));
}

TEST_F(UserQuantities, EachSystemCountsItsOwnKeys) {
  for (const auto& [system, noun] : {std::pair{"feed", "users"},
                                     {"video", "videos"},
                                     {"analytics", "clients"},
                                     {"orders", "customers"}}) {
    const std::string members =
        fmt::format(R"("system": "{0}", "{0}": {{"{1}": "3k"}})", system, noun);
    EXPECT_EQ(number(load(members), kKeyCountTarget), 3000);
    EXPECT_EQ(number(load(members, {fmt::format("{}=4k", noun)}), kKeyCountTarget), 4000);
    EXPECT_EQ(number(load(members, {"keys=5000"}), kKeyCountTarget), 5000);
  }
  EXPECT_EQ(load("", {"users=5"}).without_effect.size(), 1U);
  EXPECT_EQ(number(load("", {R"(clients={"retries": 4})"}), "/clients/retries"), 4);
}

TEST_F(UserQuantities, CommandLineChangesRatesAndMixesAlike) {
  for (const char* members : {kByRate, kByMix}) {
    EXPECT_DOUBLE_EQ(rate_of(load(members), "get"), 9000);
    EXPECT_DOUBLE_EQ(rate_of(load(members, {"rate=20000"}), "put"), 2000);
    const ConfigFile one = load(members, {"rates.put=3k"});
    EXPECT_DOUBLE_EQ(rate_of(one, "get"), 9000);
    EXPECT_DOUBLE_EQ(rate_of(one, "put"), 3000);
    EXPECT_DOUBLE_EQ(rate_of(load(members, {"mix.put=0"}), "get"), 10'000);
    EXPECT_EQ(number(load(members, {R"(rates={"put": 5})"}), kRateTarget), 5);
    EXPECT_DOUBLE_EQ(number(load(members, {}, {"rates.put=0,2k"}), kRateTarget, 1), 11'000);
  }
}

TEST_F(UserQuantities, LargestKeysHaveTheirShareInSystemsAndInPartition) {
  const InFreshFolder folder{"largest_keys"};
  write_small_config();
  const auto run = json_of_command("run c.json --set largest.count=5 --set largest.share=0.4");
  EXPECT_NEAR(run["metrics"]["workload"]["top_1_share"]["expected"].get<double>(), 0.08, 1e-9);
  EXPECT_NE(run.dump().find("two groups of equal keys (hottest key 8.00%)"), std::string::npos);
  // On 100 nodes, no placement beats the 8% of one key.
  EXPECT_NE(shell("partition --keys 1k --nodes 100 --largest 5=0.4").out.find(" 8.00x"),
            std::string::npos);
  const ConfigFile table = load(
      R"("system": "table", "table": {"columns": {"id": "unique", "shop": {"distinct": 100}},
          "queries": {"get": {"where": ["id"]}}})",
      {R"(largest={"count": 5, "share": 0.4, "column": "shop"})"});
  EXPECT_DOUBLE_EQ(number(table, "/table/columns/shop/distribution/measured/hottest/4/share"),
                   0.08);
}

TEST_F(UserQuantities, SolvedExponentGivesBothTheMeanAndTheCelebrity) {
  const std::string feed = R"("system": "feed", "feed": {"users": "100k"})";
  const auto mean = [](const ConfigFile& config, double top) {
    const double power = -1 / (number(config, kFollowerExponentTarget) - 1);
    double edges = 0;
    for (int rank = 1; rank <= 100'000; ++rank) edges += std::floor(top * std::pow(rank, power));
    return edges / 100'000;
  };
  const ConfigFile both = load(feed, {"follows=200", "celebrity=90k"});
  EXPECT_DOUBLE_EQ(number(both, kTopFollowersTarget), 0.9);
  EXPECT_NEAR(mean(both, 90'000), 200, 0.1);  // the exponent has four decimals
  EXPECT_TRUE(both.without_effect.empty());
  EXPECT_NEAR(mean(load(feed, {"follows=200"}), 20'000), 200, 0.1);
  EXPECT_EQ(text(load(feed, {"follows=30"}), kFollowerExponentTarget), "");
}

TEST_F(UserQuantities, OneServiceTimeSetsReadsAndWritesAndKeepsTheOthers) {
  const auto times = [](const char* service, const Words& set) {
    return text(load(fmt::format(R"("cluster": {{"node": {{"service": {}}}}})", service), set),
                kNodeServiceSetting);
  };
  EXPECT_EQ(times(R"("1ms")", {"service.put=2ms"}), times(R"({"get": "1ms", "put": "2ms"})", {}));
  EXPECT_EQ(times(R"({"scan": "3ms"})", {"service=1ms"}),
            times(R"({"scan": "3ms", "get": "1ms", "put": "1ms"})", {}));
  EXPECT_EQ(times(R"({"exponential": "1ms"})", {}),
            times(R"({"get": {"exponential": "1ms"}, "put": {"exponential": "1ms"}})", {}));
}

TEST_F(UserQuantities, NumberIsAConstantScanLength) {
  const InFreshFolder folder{"scan_length"};
  write_small_config();
  const auto metrics = [](const std::string& length) {
    return json_of_command("run c.json --set mix.scan=1 --set workload.scan_length=" +
                           length)["metrics"];
  };
  EXPECT_EQ(metrics("20"), metrics(R"({"constant":20})"));
  EXPECT_NE(metrics("20"), metrics("5"));
}

TEST_F(UserQuantities, RateOnTheCommandLineScalesItsOtherRates) {
  EXPECT_DOUBLE_EQ(rate_of(load(kByRate, {"rates.get=3k", "rate=400"}), "get"), 300);
  const ConfigFile fleet = load(kFleet, {"devices=5000", "rate=70"});
  EXPECT_EQ(number(fleet, kRateTarget), 70);
  EXPECT_EQ(number(fleet, kKeyCountTarget), 5000);
}

TEST_F(UserQuantities, ShareOfTheTopUserHoldsBesideTheMeanForAnyNumberOfUsers) {
  const auto exponent = [](const char* users, const char* top_user) {
    return text(load(R"("system": "feed")", {users, "follows=200", top_user}),
                "/feed/followers/exponent");
  };
  EXPECT_EQ(exponent("users=3M", "feed.followers.most=0.2"),
            exponent("users=3M", "celebrity=600k"));
  EXPECT_EQ(exponent("users=300M", "feed.followers.most=0.2"),
            exponent("users=300M", "celebrity=60M"));
}

TEST_F(UserQuantities, ImpossibleQuantitiesAreRefused) {
  expect_error(kFleet, {"devices=0"}, "/time_series/devices: 0 is out of range");
  expect_error(R"("workload": {"rates": {"get": 5}, "arrivals": {"rate": 5}})", {},
               "conflicts with /workload/arrivals/rate");
  expect_error(kFleet, {"devices=5", "chatty.share=0.01"}, "is less than one");
  expect_error(kFleet, {"chatty.count=3M"}, "there are only 2000000 devices");
  expect_error(kFleet, {"mix.write=0"}, "the mix has no writes");
  expect_error("", {"rates.gett=5"}, R"(did you mean "get"?)");
  expect_error("", {"system=orders", "orders.customer=5"}, R"(did you mean "customers"?)");
  expect_error("", {"rates={}"}, "no operation has a rate above 0");
  expect_error("", {"largest.count=5"}, R"(has no "share")");
  expect_error("", {"keys=10", "largest.share=0.01"}, "smaller than the others");
  expect_error("", {"system=feed", "celebrity=2M"}, "there are only 1000000 users");
  expect_error("", {"system=feed", "celebrity=100", "follows=200"}, "no power law has this mean");
  expect_error("", {"system=feed", "celebrity=9k", "follows=2", "feed.followers.exponent=2"},
               "keep only two");
}

TEST_F(UserQuantities, DevicesWithAnIntervalAreEqualUnlessTheirSkewIsStated) {
  const auto are_equal = [](const Words& set) {
    return setting_text(load(R"("system": "time_series")", set).points[0],
                        "/workload/keys/distribution") == "uniform";
  };
  EXPECT_TRUE(are_equal({"interval=10s"}));
  EXPECT_FALSE(are_equal({"interval=10s", "zipf=1"}));
  EXPECT_TRUE(are_equal({"interval=10s", "devices=2M"}));
  EXPECT_FALSE(are_equal({}));
}

TEST_F(UserQuantities, IntervalAndWriteRateGiveTheNumberOfDevices) {
  const Words set{"interval=10s", "rate=500", R"(mix={ "write": 4, "last": 1 })"};
  EXPECT_EQ(setting_text(load(R"("system": "time_series")", set).points[0], "/workload/keys/count"),
            "4000");
}

TEST_F(UserQuantities, ShortNamesAreDocumentedSettingsAndHideNoOther) {
  const KnownSettings known{built_in(), JsonValue::of_object()};
  const std::string page = read_entire_file("docs/configs.md");
  for (const ShortSettingName& entry : short_setting_names()) {
    const std::string name{entry.name};
    EXPECT_EQ(full_setting_name(name, entry.system), entry.setting);
    EXPECT_TRUE(known.has(std::string{entry.setting})) << name;
    EXPECT_TRUE(name == "clients" || !known.has("/" + name)) << name;
    EXPECT_NE(page.find("`" + name + "`", page.find("## Short names")), page.npos) << name;
  }
}

TEST_F(UserQuantities, CommandLineReplacesAnyFormOfASweptSetting) {
  const std::string members = R"("workload": {"largest": {"share": 0.5}},
      "sweep": {"grid": {"workload.keys.distribution": ["uniform", "latest"]}})";
  const ConfigFile swept = load(members, {}, {"zipf=0,0.9,1.2"});
  ASSERT_EQ(swept.points.size(), 3U);
  EXPECT_EQ(number(swept, "/workload/keys/distribution/zipf", 2), 1.2);
  const ConfigFile pinned = load(members, {"largest.share=0.2"});
  ASSERT_EQ(pinned.points.size(), 1U);
  EXPECT_TRUE(pinned.points[0].values.empty());
  EXPECT_THROW(load("", {}, {"nodes=3,4", "cluster.nodes=5,6"}), UsageError);
}

TEST_F(UserQuantities, ControlsEqualTheRunWithoutTheFeature) {
  const InFreshFolder folder{"natural_controls"};
  write_small_config();
  const nlohmann::json plain = json_of_command("run c.json")["metrics"];
  for (const std::string set :
       {"mitigations=none", R"(mitigations=["none"])", R"(workload.keys.flash=[{"share":0}])"})
    EXPECT_TRUE(json_of_command("run c.json --set " + set)["metrics"] == plain) << set;
}

TEST_F(UserQuantities, ResultDerivesItsSettingsAgain) {
  const InFreshFolder folder{"quantities_of_result"};
  write_small_config();
  const std::string run = "run c.json --set system=time_series --set devices=9k";
  ASSERT_EQ(shell(run + " --out r.json").status, 0);
  EXPECT_EQ(shell("run r.json").status, 0);
  for (const std::string set : {" --set interval=5s", " --set devices=3k"})
    EXPECT_EQ(json_of_command("run r.json" + set)["config"], json_of_command(run + set)["config"]);
}

TEST_F(UserQuantities, IndirectlyChangedValuesGetAColumn) {
  const InFreshFolder folder{"indirect_columns"};
  write_small_config();
  const std::string sweep = "sweep c.json --rank-by p99 --format markdown ";
  const Spoken feed = shell(sweep + "--set system=feed --over celebrity=1,90 --out f");
  EXPECT_NE(feed.out.find("followees per user"), std::string::npos) << feed.out << feed.err;
  EXPECT_NE(feed.out.find(" 0.01 |"), std::string::npos) << "one edge among 100 users";
  shell(sweep +
        "--set system=time_series --set devices=950 --over interval=1s,2s --seeds 2 --out t");
  const std::string csv = read_entire_file("t/points.csv");
  EXPECT_NE(csv.find(",workload.arrivals.rate,runs,"), csv.npos) << csv;
  EXPECT_NE(csv.find(",500,", csv.find("interval 2s")), csv.npos) << csv;
}

TEST_F(UserQuantities, ListOfSaltsGivesTheResultOfEachSalt) {
  const InFreshFolder folder{"list_of_salts"};
  const std::string study = "partition --keys 1k --strategies modulo --salt ";
  ASSERT_EQ(shell(study + "4 --out one.json").status, 0);
  EXPECT_NE(shell(study + "1,4 --out all --quiet").out.find("\n  4 "), std::string::npos);
  EXPECT_EQ(nlohmann::json::parse(read_entire_file("all/001_salt-4.json"))["metrics"],
            nlohmann::json::parse(read_entire_file("one.json"))["metrics"]);
  EXPECT_EQ(json_of_command(study + "1,4 --over nodes=3,4,5 --seeds 2").size(), 12U);
}

TEST_F(UserQuantities, CompareRunsConfigsWithTheGivenSeeds) {
  const InFreshFolder folder{"seeds_of_compare"};
  write_small_config();
  const Spoken said = shell("compare c.json c.json --seeds 2");
  ASSERT_EQ(said.status, 0) << said.err;
  EXPECT_EQ(std::ranges::count(read_entire_file("results/compared/2_c/index.csv"), '\n'), 3);
  EXPECT_EQ(shell("compare results/compared/2_c c.json --seeds 2").status, 2);
}

TEST_F(UserQuantities, SuggestedValuesAndOptionsWork) {
  const InFreshFolder folder{"suggestions"};
  write_small_config();
  struct FirstGuess {
    std::string command;
    std::string before;  ///< the text around the suggestion in the output
    std::string after;
    std::string retry;  ///< {} is the suggestion
  };
  const std::string check = "check c.json --set ";
  std::vector<FirstGuess> mistakes{
      {check + "regions=2", "did you mean \"", "\"?", check + "{}=2"},
      {check + "rates.gett=5", "did you mean ", "?", check + "rates={{{}:5}}"},
      {check + "largest.count=5", "such as ", "\n", check + "'largest={}'"},
      {check + "largest.share=0.001", "at least ", ",", check + "largest.share={}"},
      {check + "nodes", "such as ", "\n", check + "{}"},
      {"check c.json --over nodes", "such as ", "\n", "check c.json --over {}"},
      {"c.json", "did you mean \"shardsim ", "\"?", "{}"},
      {"sweep c.json", "nothing; ", " says", "sweep c.json --rank-by p99 {}"},
      {"partition --largest 5", "such as ", "\n", "partition --keys 100 --largest {}"},
      {"check c.json --sets nodes=4", "did you mean \"", "\"?", "check c.json {} nodes=4"}};
  for (const std::string set :
       {"workload.keys=200", "store.replication=2", "store.replication=raft", "workload=ycsb_a",
        "workload.arrivals=500/s", "clients.hedge=true", "accept=/duration",
        "mitigations=front_cach", "strategy=rnig"}) {
    const std::string name = set.substr(0, set.find('='));
    mistakes.push_back({check + set, "did you mean ", "?", check + "'" + name + "={}'"});
  }
  for (const FirstGuess& m : mistakes) {
    const Spoken first = shell(m.command);
    const std::string said = first.err + first.out;
    ASSERT_NE(said.find(m.before), said.npos) << m.command << "\n" << said;
    const std::string rest = said.substr(said.find(m.before) + m.before.size());
    const std::string retry =
        fmt::format(fmt::runtime(m.retry), rest.substr(0, rest.find(m.after)));
    const Spoken second = shell(retry);
    EXPECT_EQ(second.status, 0) << retry << "\n" << second.err;
  }
}

TEST_F(UserQuantities, SuggestedCommandRepeatsTheAxesAsOptions) {
  const InFreshFolder folder{"suggested_axes"};
  write_small_config();
  const ConfigFile config =
      load("", {"nodes=4"}, {R"(strategy=ring,jump)", R"(mix={"get":1,"put":1})"});
  std::string options;
  for (const std::string& set : config.set) options += " " + option_for_override(set);
  EXPECT_EQ(options.find('~'), options.npos) << options;
  const Spoken said = shell("why c.json" + options);
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_NE(said.out.find("jump"), std::string::npos) << said.out;
}

}  // namespace
}  // namespace shardsim
