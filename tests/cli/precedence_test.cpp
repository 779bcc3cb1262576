// Goal: what the user states takes effect or is named in a message, and a built-in problem's
// assumptions yield to it. Method: resolve configs without running them, and compare with the
// manual's order of sources. The random test has no false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include "sim/config/quantities.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/config/cell_config.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/shorthands.h"
#include "tests/cli/config_commands.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

class Precedence : public testing::Test {
 protected:
  using Options = std::vector<std::string>;

  /// One cell of a file that extends `base` with these members.
  static ConfigFile cell(const std::string& base, Options set = {}, const std::string& members = "",
                         const std::string& challenge = "normal") {
    std::ofstream{"c.json"} << R"({"extends": ")" << base << R"(", "designs": null, )" << members
                            << "}";
    set.push_back(fmt::format(R"(/select/challenges=["{}"])", challenge));
    return load_config("c.json", {.set = set, .seed = {}}, built_in());
  }
  static std::string resolved(const ConfigFile& config, const std::string& setting) {
    const auto values =
        read_scenario(config.points[0].config, config.file, config.folder, built_in())
            .report.values;
    const auto found = std::ranges::find(values, setting, &ResolvedValue::pointer);
    return found == values.end() ? "null" : found->value;
  }
  static double number(const ConfigFile& config, const std::string& setting) {
    return parse_any_quantity(parse_json(resolved(config, setting), setting))
        .value_or(PlainNumber{-1})
        .value;
  }
  static double share(const ConfigFile& config, const char* operation) {
    const auto mix = nlohmann::json::parse(resolved(config, kMixTarget));
    double total = 0;
    for (const double weight : mix) total += weight;
    return mix.value(operation, 0.0) / total;
  }
  static testing::AssertionResult warns(const ConfigFile& config, const std::string& text) {
    Spoken said;
    for (const Problem& p : config.without_effect) said.err += p.text() + "\n";
    return has_printed(said, text);
  }

 private:
  InFreshFolder folder_{"precedence"};
};

TEST_F(Precedence, PresetAndProfileReplaceOnlyWhatTheySupply) {
  const ConfigFile ycsb = cell("kv_store", {"workload.preset=ycsb_a"});
  EXPECT_EQ(share(ycsb, "put"), 0.5);
  EXPECT_EQ(number(ycsb, "/workload/value_size"), 1000);
  EXPECT_EQ(resolved(ycsb, kDistributionTarget), R"("ycsb_scrambled")");
  EXPECT_EQ(number(ycsb, kRateTarget), 36'000);
  const ConfigFile without_skew = cell("kv_store", {"workload.profile=twitter/cluster43"});
  EXPECT_EQ(number(without_skew, kRateTarget), 14'540);
  EXPECT_EQ(number(without_skew, "/workload/keys/distribution/zipf/exponent"), 0.9);
  EXPECT_EQ(number(cell("time_series", {"time_series.preset=mimir"}), "/time_series/window"), 7200);
}

TEST_F(Precedence, ProductBringsItsCostsQuorumsThrottleAndFailureDetection) {
  const ConfigFile config = cell("feed", {"product=Cassandra"});
  EXPECT_NE(resolved(config, "/cluster/node/service/put").find("250us"), std::string::npos);
  EXPECT_EQ(number(config, "/store/replication/read_quorum"), 2);
  EXPECT_EQ(number(config, kThrottleSetting), 24 << 20);
  EXPECT_EQ(number(config, kReceiveThrottleSetting), 0);
  EXPECT_EQ(resolved(config, "/cluster/detector"), R"("phi_accrual")");
  EXPECT_EQ(number(cell("feed", {"database=postgresql"}), "/cluster/failure_detection"), 30);
}

TEST_F(Precedence, UsersCopyOfAProblemOverridesAPresetWithAWarning) {
  std::filesystem::copy(source_path("configs/kv_store/kv_store.json"), "kv_store.json");
  const ConfigFile config = cell("kv_store.json", {"workload.preset=ycsb_a"});
  EXPECT_NEAR(share(config, "put"), 0.05, 1e-12);
  EXPECT_TRUE(
      warns(config, "/workload/preset: it does not decide /workload/mix here: kv_store.json"));
}

TEST_F(Precedence, OneThrottleServesBothDirectionsAndFollowsTheCores) {
  for (const char* setting : {kThrottleSetting, kReceiveThrottleSetting}) {
    EXPECT_EQ(number(cell("orders", {"cores=16"}), setting), 64e6);
    EXPECT_EQ(number(cell("orders", {"throttle=100MB/s", "product=cockroachdb"}), setting), 100e6);
  }
}

TEST_F(Precedence, OneOperationKeepsWhatTheOthersHaveFromAnySource) {
  const std::string shop =
      R"("workload": {"arrivals": {"rate": "2k/s"}}, "challenges": {"import": {"rates.put": 500}})";
  EXPECT_NEAR(number(cell("kv_store", {"rates.put=500"}, shop), kRateTarget), 2400, 1e-6);
  EXPECT_NEAR(number(cell("kv_store", {}, shop, "import"), kRateTarget), 2400, 1e-6);
  EXPECT_NEAR(number(cell("kv_store", {"rate_factor=2"}, shop, "import"), kRateTarget), 4800, 1e-6);
  EXPECT_NEAR(
      number(cell("kv_store", {"rates.put=500", "workload.preset=ycsb_a"}, shop), kRateTarget),
      1500, 1e-6);
  EXPECT_EQ(share(cell("kv_store", {"mix.scan=1", "workload.preset=ycsb_a"}), "get"), 0.25);
  EXPECT_TRUE(
      warns(cell("kv_store", {"rate=2k", "rates.put=500"}), "/workload/rates: it does not decide"));
}

TEST_F(Precedence, TrialScalesTheResolvedLoadBeforeTheChallengeApplies) {
  const SweepValues trial{{kRateTarget, JsonValue::of_number("600")},
                          {"/cluster/nodes", JsonValue::of_number("9")}};
  const ConfigFile config =
      config_with_settings(cell("time_series", {"rate_factor=3", "shards=2"},
                                R"("challenges": {"alarm": {"interval": "1s"}})", "alarm"),
                           {}, trial);
  EXPECT_NEAR(number(config, kRateTarget), 6000, 1e-6);
  EXPECT_EQ(number(config, "/cluster/nodes"), 9);
}

TEST_F(Precedence, FileReplacesOnlyWhatItsColumnsSupply) {
  std::ofstream{"t.csv"} << "time,key\n0,a\n60,b\n";
  const std::string trace =
      R"("workload": {"trace": {"file": "t.csv", "columns": {"time": "time", "key": "key"}}})";
  EXPECT_DOUBLE_EQ(share(cell("kv_store", {"mix.put=0.95"}, trace), "put"), 0.5);
  std::ofstream{"s.csv"} << "shard,node\n1,a\n1,b\n2,b\n2,c\n";
  const ConfigFile listed = cell("kv_store", {"store.shards.file=s.csv"});
  EXPECT_EQ(number(listed, "/store/replication/replicas"), 2);
  EXPECT_EQ(number(listed, "/store/replication/read_quorum"), 1);
}

TEST_F(Precedence, ChallengesIntervalScalesAStatedWriteRate) {
  const ConfigFile config = cell("time_series", {R"(rates={"write": 100, "last": 7})"},
                                 R"("challenges": {"alarm": {"interval": "1s"}})", "alarm");
  EXPECT_NEAR(number(config, kRateTarget), 1007, 1e-6);
}

TEST_F(Precedence, CapacityNamesAChallengeThatOverridesItsRate) {
  std::ofstream{"c.json"} << R"({"system": "kv_store", "cluster": {"nodes": 3},
      "workload": {"arrivals": {"rate": 100}, "keys": {"count": 100}},
      "challenge": {"min_requests": 0}, "challenges": {"normal": {}, "fixed": {"rate": 200}}})";
  EXPECT_TRUE(has_printed(say({"capacity", "c.json", "--rate", "300"}), R"("fixed" overrides)"));
}

TEST_F(Precedence, NullThatRemovesNothingGetsAWarning) {
  EXPECT_TRUE(warns(cell("orders", {}, R"("challenges": {"zone_outage": null})"),
                    R"(did you mean "zone outage")"));
  EXPECT_TRUE(warns(cell("orders", {"/challenges/joins=null"}), R"(no challenge "joins")"));
  EXPECT_TRUE(warns(cell("orders", {}, R"("clients": {"retrys": null})"), "/clients/retries"));
  EXPECT_TRUE(
      warns(cell("orders", {}, R"("challenges": {"join": {"zipf": null}})"), "still applies"));
  EXPECT_TRUE(cell("orders", {}, R"("challenges": {"join": null})").without_effect.empty());
}

TEST_F(Precedence, ResultAndStoredSweepKeepTheOriginsOfTheirValues) {
  const auto hash_of = [](Options command) {
    command.insert(command.end(), {"--out", "out", "--seeds", "2", "--json"});
    std::filesystem::remove_all("out");
    const Spoken said = say(command);
    EXPECT_EQ(said.status, 0) << said.err;
    return nlohmann::json::parse(said.out)["points"][0]["config_hash"];
  };
  std::ofstream{"c.json"}
      << R"({"extends": "orders", "designs": null, "select": {"challenges": ["normal"]},
      "workload": {"arrivals": {"rate": 100}, "keys": {"count": 100}}, "challenge": {"min_requests": 0}})";
  ASSERT_EQ(say({"run", "c.json", "--out", "r"}).status, 0);
  const auto direct = hash_of({"run", "c.json", "--set", "product=cassandra"});
  EXPECT_EQ(hash_of({"run", "r", "--set", "product=cassandra"}), direct);
  EXPECT_EQ(hash_of({"run", "r/000_normal.json", "--set", "product=cassandra"}), direct);
  EXPECT_TRUE(has_printed(say({"run", "out"}), "2 of 2 results are the same"));
}

TEST_F(Precedence, HeaderTellsGivenFromAssumedAndOmitsWhatAFileReplaces) {
  std::ofstream{"videos.csv"} << "video,creator,tags,views\na,x,t|u,5\nb,y,t|v,3\n";
  const Spoken said = say({"run", "video", "--design", "by video", "--challenge", "normal", "--set",
                           "shards=2", "--set", "rate=100", "--set", "challenge.min_requests=0",
                           "--set", "mix.upload=50%", "--set", "video.catalog.file=videos.csv"});
  EXPECT_TRUE(has_printed(said, "given: shards=2, video.catalog.file="));
  EXPECT_TRUE(has_printed(said, "33.7% upload"));
  EXPECT_TRUE(has_printed(said, "unlimited disks"));
  EXPECT_TRUE(has_printed(said, "for 2 replica sets, add"));
  for (const char* replaced : {"zipf", "videos=", "nodes=", "1.00m keys"})
    EXPECT_FALSE(has_printed(said, replaced));
}

TEST_F(Precedence, VnodesReachTheLab) {
  const auto output = [](const char* option, const char* value) {
    return nlohmann::json::parse(say({"partition", "--keys", "1k", "--json", option, value}).out);
  };
  EXPECT_EQ(output("--over", "vnodes=2,3").at(0).at("result").at("strategies"),
            output("--strategies", "modulo,ring:virtual_nodes=2,jump").at("strategies"));
}

TEST_F(Precedence, NamesWorkInAnySpelling) {
  const ConfigFile config =
      cell("KV-Store", {"product=Redis Cluster", "mitigations=Front-Cache", "rate_factor=50%"});
  EXPECT_EQ(resolved(config, "/product"), R"("redis_cluster")");
  EXPECT_EQ(resolved(config, "/store/mitigations/0/kind"), R"("front_cache")");
  EXPECT_EQ(number(config, kRateTarget), 18'000);
  EXPECT_EQ(say({"check", "time-series", "--design", "device", "--challenge", "join"}).status, 0);
  EXPECT_TRUE(
      has_printed(say({"check", "kv_store", "--over", "keys=1,500,000"}), "commas separate"));
}

/// The ways to state a value, in ascending precedence.
enum class StatedIn : std::uint8_t { base, file, design, sweep, over, set, challenge, count };

/// One form of a quantity: the value n gives `target` the value n * factor.
struct QuantityForm {
  std::string setting;
  std::string target;
  double factor{1};
};

struct RandomStatement {
  StatedIn source{};
  QuantityForm form{};
  std::uint64_t value{};
};

class PrecedenceOfRandomSettings
    : public Precedence,
      public testing::WithParamInterface<std::tuple<std::size_t, const char*>> {
 protected:
  static constexpr std::array kSystems{"kv_store", "time_series", "feed",
                                       "video",    "analytics",   "orders"};
  static constexpr std::array kOperations{"put", "write", "post", "get", "event", "place"};
  static constexpr std::size_t kWorkloadQuantities = 3;

  /// The forms of each quantity. Those that a challenge may set come first.
  std::vector<std::vector<QuantityForm>> quantities() const {
    const std::string own_count =
        system_ == 0 ? kKeyCountTarget : kKeyCountShorthands.at(system_ - 1);
    const auto plain = [](const char* setting) { return QuantityForm{setting, setting}; };
    return {{plain(kKeyCountTarget), {own_count, kKeyCountTarget}},
            {plain(kRateTarget), {kOperationRatesSetting, kRateTarget}},
            {plain("/workload/value_size")},
            {plain("/cluster/nodes"), {kShardCountSetting, "/cluster/nodes", 3}},
            {plain("/cluster/node/servers")},
            {plain(kThrottleSetting), {kThrottleSetting, kReceiveThrottleSetting}}};
  }

  ConfigFile resolve(const std::array<RandomStatement, 2>& statements) const {
    using Tree = nlohmann::json;
    Tree base{{"extends", kSystems.at(system_)},
              {"product", std::get<1>(GetParam())},
              {"designs", nullptr}};
    if (base["extends"] == "analytics" && base["product"] != "generic")  // no product is a log
      base.merge_patch(
          Tree::parse(R"({"product": null, "cluster": {"node": {"database": "kafka"}}})"));
    // The own design and challenge are inherited, so that the file has not chosen their values.
    Tree file = Tree::parse(
        R"({"extends": "middle.json", "design": "own", "select": {"challenges": ["own"]}})");
    Tree middle = Tree::parse(
        R"({"extends": "base.json", "designs": {"own": {}}, "challenges": {"own": {}}})");
    ConfigOverrides options;
    for (const auto& [source, form, n] : statements) {
      const Tree value = form.setting == kOperationRatesSetting ? Tree{{kOperations.at(system_), n}}
                         : form.setting == kThrottleSetting     ? Tree(std::to_string(n) + "B/s")
                                                                : Tree(n);
      if (source == StatedIn::base) base[Tree::json_pointer{form.setting}] = value;
      if (source == StatedIn::file) file[Tree::json_pointer{form.setting}] = value;
      if (source == StatedIn::design) middle["designs"]["own"][form.setting] = value;
      if (source == StatedIn::sweep) file["sweep"]["grid"][form.setting] = Tree::array({value});
      if (source == StatedIn::over) add_swept_values({form.setting + "=" + value.dump()}, options);
      if (source == StatedIn::set) options.set.push_back(form.setting + "=" + value.dump());
      if (source == StatedIn::challenge) middle["challenges"]["own"][form.setting] = value;
    }
    std::ofstream{"base.json"} << base;
    std::ofstream{"middle.json"} << middle;
    std::ofstream{"c.json"} << file;
    return load_config("c.json", options, built_in());
  }

  static bool names(const std::vector<Problem>& problems, const std::string& setting) {
    return std::ranges::any_of(problems, [&](const Problem& p) {
      return p.text().contains(setting) || p.setting.ends_with(escape_pointer_segment(setting));
    });
  }

  void check(const RandomStatement& lower, const RandomStatement& higher) const {
    SCOPED_TRACE(fmt::format("{} from source {}, {} from {}", lower.form.setting,
                             static_cast<int>(lower.source), higher.form.setting,
                             static_cast<int>(higher.source)));
    const bool are_options = lower.source == StatedIn::over && higher.source == StatedIn::set;
    try {
      const ConfigFile config = resolve({lower, higher});
      if (are_options) {
        EXPECT_TRUE(names(config.without_effect, lower.form.setting));
        return;
      }
      EXPECT_NEAR(number(config, higher.form.target),
                  static_cast<double>(higher.value) * higher.form.factor, 1e-6);
      const bool is_surprise =
          (higher.source == StatedIn::design || higher.source == StatedIn::challenge) &&
          lower.source != StatedIn::base && lower.source != StatedIn::design;
      EXPECT_TRUE(names(is_surprise ? config.without_effect : config.resolution->notes,
                        lower.form.setting));
    } catch (const UsageError& e) {
      EXPECT_TRUE(are_options && names(e.problems(), lower.form.setting)) << e.what();
    }
  }

  std::size_t system_{std::get<0>(GetParam())};
};
INSTANTIATE_TEST_SUITE_P(Problems, PrecedenceOfRandomSettings,
                         testing::Combine(testing::Range<std::size_t>(0, 6),
                                          testing::Values("generic", "cockroachdb")));

// With --gtest_shuffle, --gtest_random_seed=N draws other cases.
TEST_P(PrecedenceOfRandomSettings, HigherSourceTakesEffectAndTheOtherIsNamed) {
  const int seed = GTEST_FLAG_GET(shuffle) ? testing::UnitTest::GetInstance()->random_seed() : 1;
  SCOPED_TRACE(fmt::format("seed {}", seed));
  std::mt19937_64 random{100 * static_cast<std::uint64_t>(seed) + system_};
  const auto all = quantities();
  for (int high = 1; high < static_cast<int>(StatedIn::count); ++high) {
    for (int low = 0; low < high; ++low) {
      const std::size_t quantity =
          random() %
          (static_cast<StatedIn>(high) == StatedIn::challenge ? kWorkloadQuantities : all.size());
      const auto draw = [&](int source, std::uint64_t least) {
        const QuantityForm& form = all[quantity][random() % all[quantity].size()];
        return RandomStatement{
            static_cast<StatedIn>(source), form,
            (least + random() % 5) * (quantity < kWorkloadQuantities ? 3000 : 3)};
      };
      const RandomStatement lower = draw(low, 2);
      check(lower, draw(high, 31));
    }
  }
}

}  // namespace
}  // namespace shardsim
