// Goal: the six problems compare fair rivals, accept the user's numbers, and recommend the designs
// that the design guide names. shipped_configs_test.cpp checks their expectations. The runs have
// seeds 1 and 2, and are deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

struct DesignProblem {
  const char* system;
  const char* keys;  ///< the short name of the key count
  const char* recommended;
  const char* for_small_shop;

  std::string file() const { return source_path(fmt::format("configs/{0}/{0}.json", system)); }
  nlohmann::json json() const {
    return nlohmann::json::parse(read_entire_file(file()), nullptr, true, true);
  }
};

constexpr DesignProblem kDesignProblems[] = {
    {"kv_store", "keys", "composite, coalescing, salts", "ring"},
    {"time_series", "devices", "device, salts", "device"},
    {"feed", "users", "hybrid", "on read"},
    {"video", "videos", "global, copies", "by video"},
    {"analytics", "clients", "client, salts", "by client"},
    {"orders", "customers", "by order ID", "by customer"}};

class SixProblems : public testing::TestWithParam<DesignProblem> {};
INSTANTIATE_TEST_SUITE_P(Of, SixProblems, testing::ValuesIn(kDesignProblems),
                         [](const auto& i) { return i.param.system; });

TEST_P(SixProblems, ShareTheirStoreClientsAndFaults) {
  const nlohmann::json first = kDesignProblems[0].json();
  nlohmann::json problem = GetParam().json();
  problem.at("clients").erase("batch_timeout");  // only some systems have batch work
  for (const char* section : {"store", "clients", "slo"})
    EXPECT_EQ(problem.at(section), first.at(section));
  for (const char* fault :
       {"zone outage", "lost disk", "join", "leave", "after leave", "cache flush"})
    EXPECT_EQ(problem.at("challenges").at(fault), first.at("challenges").at(fault));
}

TEST_P(SixProblems, DesignsPayForTheirCachesAndKeepTheSharedSettings) {
  const nlohmann::json problem = GetParam().json();
  for (nlohmann::json design : problem.at("designs")) {
    design.erase("description");
    const auto has = [&](const char* word) { return design.dump().contains(word); };
    EXPECT_EQ(has("front_cache") || has("coalescing"), has("caches")) << design;
    for (const char* shared : {"replica", "consistency", "rebalance", "timeout", "cluster"})
      EXPECT_FALSE(has(shared)) << design;
  }
}

TEST_P(SixProblems, EveryDesignIsValidOnSixAndOnTwoThousandNodes) {
  for (const char* nodes : {"nodes=6", "nodes=2000"}) {
    ConfigOverrides overrides;
    overrides.set = {nodes, fmt::format("{}=3M", GetParam().keys),
                     R"(/select/challenges=["leave"])"};
    EXPECT_EQ(load_config(GetParam().file(), overrides, built_in()).points.size(),
              GetParam().json().at("designs").size());
  }
}

TEST_P(SixProblems, DesignGuideNamesTheRecommendedDesigns) {
  const std::string cells =
      fmt::format("| {} | {} |", GetParam().for_small_shop, GetParam().recommended);
  EXPECT_NE(read_entire_file(source_path("docs/designs.md")).find(cells), std::string::npos)
      << cells;
}

class SixProblemsSlow : public SixProblems {
 protected:
  static void expect_recommendation(const char* design, const std::vector<std::string>& settings) {
    const InFreshFolder folder{fmt::format("problem_{}_{}", GetParam().system, settings.size())};
    std::vector<std::string> words{"run", GetParam().file(), "--json", "--set", "expect=[]"};
    for (const std::string& setting : settings) words.insert(words.end(), {"--set", setting});
    const Spoken said = say(words);
    ASSERT_EQ(said.status, 0) << said.err;
    const nlohmann::json scorecard = nlohmann::json::parse(said.out).at("scorecards").at(0);
    EXPECT_EQ(scorecard.at("result"), "recommended") << scorecard.at("verdict");
    EXPECT_EQ(scorecard.at("recommended"), design) << scorecard.at("verdict");
  }
};
INSTANTIATE_TEST_SUITE_P(Of, SixProblemsSlow, testing::ValuesIn(kDesignProblems),
                         [](const auto& i) { return i.param.system; });

TEST_P(SixProblemsSlow, RecommendationHoldsUnderAnotherSeed) {
  expect_recommendation(GetParam().recommended, {"seed=2"});
}

TEST_P(SixProblemsSlow, SmallShopGetsASimplerDesign) {
  expect_recommendation(GetParam().for_small_shop, {"nodes=6", "cores=4", "rate=500", "keys=5k",
                                                    "challenge.min_requests=250"});
}

}  // namespace
}  // namespace shardsim
