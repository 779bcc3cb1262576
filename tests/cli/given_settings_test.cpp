// Goal: a change of a result gives the same run as that change of its config. Method: compare the
// resolved configs of both. Nothing depends on chance.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class GivenSettings : public testing::Test {
 protected:
  static constexpr const char* kFiveReplicas = "store.replication.replicas=5";
  static constexpr const char* kRedisCosts = "cluster.node.database=redis";

  GivenSettings() {
    std::ofstream{"c.json"} << R"({ "duration": "20ms", "workload": { "data_size": "30MB" },
      "cluster": { "node": { "service": { "put": "77us" } } },
      "store": { "replication": { "consistency": "QUORUM" } } })";
    EXPECT_EQ(say({"run", "c.json", "--out", "r.json"}).status, 0);
  }

  static std::string resolved(const std::string& file, std::vector<std::string> set) {
    return resolved_config(
        *load_config(file, {.set = std::move(set), .seed = {}}, built_in()).first);
  }
  static void patch_result(const char* patch) {
    auto result = nlohmann::ordered_json::parse(read_entire_file("r.json"));
    result.merge_patch(nlohmann::ordered_json::parse(patch));
    std::ofstream{"r.json"} << result;
  }

 private:
  InFreshFolder folder_{std::string{"given_"} +
                        testing::UnitTest::GetInstance()->current_test_info()->name()};
};

TEST_F(GivenSettings, OthersAreDerivedAgainAlsoAfterARerun) {
  const Spoken rerun = say({"run", "r.json", "--out", "again.json"});
  EXPECT_NE(rerun.out.find("bit-identical"), std::string::npos) << rerun.out;
  for (const char* set :
       {kFiveReplicas, kRedisCosts, "product=cassandra", "workload.value_size=4KiB"}) {
    EXPECT_EQ(resolved("r.json", {set}), resolved("c.json", {set}));
    EXPECT_EQ(resolved("again.json", {set}), resolved("c.json", {set}));
  }
}

TEST_F(GivenSettings, AnOverrideOfAShorthandStaysUntilItIsReplaced) {
  const char* const one = "store.replication.read_quorum=1";
  const char* const all = "store.replication.consistency=ALL";
  ASSERT_EQ(say({"run", "r.json", "--set", one, "--out", "one.json"}).status, 0);
  EXPECT_EQ(resolved("one.json", {kFiveReplicas}), resolved("c.json", {one, kFiveReplicas}));
  EXPECT_EQ(resolved("one.json", {all}), resolved("c.json", {all}));
}

TEST_F(GivenSettings, ARunOfASweepKeepsItsValuesAndSeed) {
  ASSERT_EQ(say({"sweep", "c.json", "--over", "cluster.nodes=6,7", "--set", "replications=2",
                 "--rank-by", "p99", "--out", "s"})
                .status,
            0);
  const auto last = nlohmann::json::parse(read_entire_file("s/summary.json"))["points"].back();
  EXPECT_EQ(resolved("s/" + last["file"].get<std::string>(), {kFiveReplicas}),
            resolved("c.json", {"cluster.nodes=7", "seed=" + last["seed"].dump(), kFiveReplicas}));
}

TEST_F(GivenSettings, AnEditOfTheStoredConfigCounts) {
  patch_result(R"({ "config": { "clients": { "retries": 7 } } })");
  EXPECT_EQ(resolved("r.json", {kRedisCosts}),
            resolved("c.json", {"clients.retries=7", kRedisCosts}));
}

TEST_F(GivenSettings, AResultWithoutThemNamesWhatStaysFixed) {
  for (const char* patch :
       {R"({ "given": { "settings": { "cluster": 3 } } })", R"({ "given": null })"}) {
    patch_result(patch);
    const auto warning = [](const char* set) {
      std::filesystem::remove("x.json");
      return say({"run", "r.json", "--quiet", "--set", set, "--out", "x.json"}).err;
    };
    EXPECT_NE(warning(kRedisCosts).find("/cluster/node/service"), std::string::npos);
    EXPECT_NE(warning(kFiveReplicas).find("/store/replication/read_quorum"), std::string::npos);
    EXPECT_EQ(warning("duration=2s").find("/cluster/node"), std::string::npos);
    EXPECT_EQ(warning("duration=2s").find("/store/"), std::string::npos);
    EXPECT_FALSE(nlohmann::json::parse(read_entire_file("x.json")).contains("given"));
  }
}

}  // namespace
}  // namespace shardsim
