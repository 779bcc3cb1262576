// Goal: a report compares only related results, and its sections have distinct titles. Method:
// made-up configs and sections; deterministic.
#include "sim/tools/output/related_results.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shardsim {
namespace {

using RelatedGroups = std::vector<std::vector<std::size_t>>;

nlohmann::ordered_json config_with_event(const std::string& event, int nodes = 4) {
  nlohmann::ordered_json config{{"name", "app"}, {"cluster", {{"nodes", nodes}}}};
  if (!event.empty()) config["events"].push_back({{"at", "1s"}, {event, {1}}});
  return config;
}

TEST(RelatedResults, DifferentKindsOfEventsAreNotCompared) {
  EXPECT_EQ(group_related_results({config_with_event("crash"), config_with_event("add"),
                                   config_with_event("crash", 8)},
                                  {"", "", ""}),
            (RelatedGroups{{1}, {0, 2}}));
}

TEST(RelatedResults, RunWithoutEventsIsABaselineOnlyIfAllElseIsEqual) {
  EXPECT_EQ(group_related_results({config_with_event(""), config_with_event("crash")}, {"", ""}),
            (RelatedGroups{{0, 1}}));
  EXPECT_EQ(group_related_results({config_with_event("", 8), config_with_event("crash")}, {"", ""}),
            (RelatedGroups{{0}, {1}}));
}

TEST(RelatedResults, DroppedQuestionSeparatesNothingButAnotherQuestionDoes) {
  const nlohmann::ordered_json config = config_with_event("");
  EXPECT_EQ(group_related_results({config, config, config}, {"A?", "", "B?"}),
            (RelatedGroups{{0, 1}, {2}}));
}

TEST(RelatedResults, SectionsWithOneQuestionAreTitledAfterTheirResults) {
  const nlohmann::ordered_json same{{"name", "app"}, {"question", "How?"}};
  std::vector<nlohmann::ordered_json> sections{same, same, {{"name", "other"}}};
  add_distinct_titles(sections, {"results/plans/", "results/failover.json", "other.json"});
  EXPECT_EQ(sections[0]["title"], "plans: How?");
  EXPECT_EQ(sections[1]["title"], "failover: How?");
  EXPECT_FALSE(sections[2].contains("title"));
}

}  // namespace
}  // namespace shardsim
