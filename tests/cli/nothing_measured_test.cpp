// Goal: a run that measured no request ranks nothing, and `fit` writes no config for such a run.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class ShortTrace : public testing::Test {
 protected:
  ShortTrace() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::string log = "time,key\n";
    for (int i = 0; i < 300; ++i) log += fmt::format("{:.2f},k{}\n", i * 0.01, i % 41);
    write_atomically("log.csv", log);
  }
  InFreshFolder folder_;
};

TEST_F(ShortTrace, IsMeasuredWholeByItsFittedReplay) {
  ASSERT_EQ(say({"fit", "log.csv", "--replay", "-o", "c.json"}).status, 0);
  const Spoken s = say({"run", "c.json", "--seeds", "1", "--rank-by", "p99", "-o", "out"});
  ASSERT_EQ(s.status, 0) << s.err;
  int results = 0;
  for (const auto& entry : std::filesystem::directory_iterator{"out"}) {
    if (!entry.path().filename().string().starts_with('0')) continue;
    ++results;
    EXPECT_EQ(
        nlohmann::json::parse(read_entire_file(entry.path()))["metrics"]["requests"]["offered"],
        300);
  }
  EXPECT_GT(results, 0);
}

TEST_F(ShortTrace, ThatEndsInTheWarmUpRanksNoDesign) {
  write_atomically("c.json", R"({"duration": "5s", "warmup": "4s", "workload": {"trace":
    {"file": "log.csv", "columns": {"time": "time", "key": "key"}}}})");
  for (const char* metric : {"max throughput", "mean CPU", "p99"}) {
    const Spoken s =
        say({"run", "c.json", "--over", "strategy=ring,jump", "--rank-by", metric, "--json"});
    ASSERT_EQ(s.status, 0) << s.err;
    const nlohmann::json designs = nlohmann::json::parse(s.out)["assessment"]["designs"];
    ASSERT_EQ(designs.size(), 2u);
    for (const nlohmann::json& design : designs) EXPECT_EQ(design["flag"], "no requests") << metric;
  }
}

}  // namespace
}  // namespace shardsim
