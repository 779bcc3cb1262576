// Goal: a concept has one spelling in output, both are accepted, and stored names stay as released.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "sim/config/renamed.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

std::string stored_config_of(const std::string& text) {
  Scenario scenario = config_from_text(text, "c.json", {}, built_in()).scenario(0);
  return resolved_config(scenario);
}

TEST(Spellings, BothGiveTheSameStoredConfigWithTheReleasedOne) {
  struct Case {
    std::string before, released, current, after;
  };
  const std::vector<Case> cases{
      {R"({"system": "orders", "orders": {"by_time": )", R"("later")", R"("async")", "}}"},
      {R"({"system": "video", "video": {"by_tag": )", R"("later")", R"("async")", "}}"},
      {R"({"system": "video", "video": {)", R"("catalogue")", R"("catalog")",
       R"(: {"file": "videos.csv"}}})"},
      {R"({"cluster": {"autoscaling": {)", R"("target_utilisation")", R"("target_utilization")",
       ": 0.4}}}"}};
  for (const Case& c : cases) {
    const std::string stored = stored_config_of(c.before + c.current + c.after);
    EXPECT_EQ(stored, stored_config_of(c.before + c.released + c.after));
    EXPECT_NE(stored.find(c.released), std::string::npos) << stored;
    EXPECT_EQ(stored.find(c.current), std::string::npos) << stored;
  }
}

TEST(Spellings, ExplainPrintsOnlyTheCurrentOne) {
  const std::string listed =
      say({"explain", "cluster.autoscaling"}).out + say({"explain", "video"}).out;
  for (const char* current : {"target_utilization", "catalog"})
    EXPECT_NE(listed.find(current), std::string::npos) << current;
  for (const char* released : {"utilisation", "catalogue"})
    EXPECT_EQ(listed.find(released), std::string::npos) << released;
}

TEST(Spellings, SweptSettingKeepsItsReleasedNameInResults) {
  EXPECT_EQ(stored_setting_name("/video/catalog/file"), "/video/catalogue/file");
  EXPECT_EQ(stored_setting_name("/cluster/nodes"), "/cluster/nodes");
}

TEST(Spellings, ReportFindsTheRunsOfARespelledSweptSetting) {
  const InFreshFolder folder{"respelled_sweep"};
  write_atomically("c.json", R"({"duration": "1s", "replications": 1, "show": ["p99"],
    "cluster": {"autoscaling": {"max_nodes": 20}}, "workload": {"arrivals": {"rate": "1k/s"}},
    "sweep": {"grid": {"/cluster/autoscaling/target_utilization": [0.3, 0.5]}}})");
  ASSERT_EQ(say({"run", "c.json", "--out", "out"}).status, 0);
  ASSERT_EQ(say({"report", "out", "--data", "data.json"}).status, 0);
  const auto data = nlohmann::json::parse(read_entire_file("data.json")).at("sections").at(0);
  EXPECT_TRUE(data.at("points").at(0).contains("latency_us"));
  EXPECT_EQ(data.at("decision").at("factors").at(0).at("setting"),
            data.at("settings").at(0).at("pointer"));
}

}  // namespace
}  // namespace shardsim
