// Goal: a problem's designs and challenges follow the user's product and cluster by the stated
// rules. Method: read small configs without running them; deterministic.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "sim/config/explain.h"
#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::fitted_problems {
namespace {

using Texts = std::vector<std::string>;

/// `own` has further members of a config that extends the problem.
ConfigFile fitted(Texts set, const std::string& own = "") {
  ConfigOverrides overrides;
  overrides.set = std::move(set);
  return config_from_text(R"({"extends": {
      "cluster": {"nodes": 6, "failure_detection": "200ms"}, "clients": {"timeout": "250ms"},
      "store": {"replication": {"replicas": 3}}, "challenge": {"adapt": "500ms"},
      "challenges": {"outage": {"events": [{"outage": ["region0/zone1"]}]},
                     "leave": {"events": [{"remove_random": "10%"}]}}},)" +
                              own + "}",
                          "c.json", overrides, built_in());
}

Duration time_in_outage(Texts set, const std::string& own = "") {
  return fitted(std::move(set), own).scenario(1).challenge.adapt;
}

constexpr const char* kSlowDetection = "cluster.failure_detection=5s";

TEST(FittedProblem, TimeToAdaptCoversTheFailoverAndATimeout) {
  EXPECT_EQ(time_in_outage({}), 500ms);
  EXPECT_EQ(time_in_outage({kSlowDetection}), 5s + 250ms);
  EXPECT_EQ(time_in_outage({"product=dynamodb"}), 3s + 250ms);
  EXPECT_EQ(time_in_outage({"product=redis_cluster"}), 200ms + 60ms + 1s + 250ms);
  EXPECT_EQ(time_in_outage({"product=cockroachdb"}), 5s + 250ms);
  EXPECT_EQ(fitted({kSlowDetection}).scenario(2).challenge.adapt, 500ms);
}

TEST(FittedProblem, UsersOwnTimesStay) {
  EXPECT_EQ(time_in_outage({kSlowDetection, "challenge.adapt=1s"}), 1s);
  EXPECT_EQ(time_in_outage({kSlowDetection}, R"("challenge": {"adapt": "1s"})"), 1s);
  EXPECT_EQ(time_in_outage({kSlowDetection}, R"("challenges": {"outage": {"adapt": "1s"}})"), 1s);
  EXPECT_EQ(time_in_outage({kSlowDetection}, R"("events": [{"at": "1200ms", "crash": [0]}])"),
            500ms);
  EXPECT_EQ(time_in_outage({kSlowDetection, "challenges.outage.events.0.for=2s"}), 500ms);
}

TEST(FittedProblem, DesignThatTheProductLacksRunsOnlyIfSelected) {
  const auto designs = [](Texts set) {
    set.emplace_back(R"(select.challenges=["normal"])");
    Texts names;
    for (const Point& point : fitted(std::move(set), R"("designs": {
        "modulo": {"strategy": "modulo"}, "range": {"store": {"placement": "range"}}, "own": {}})")
                                  .points)
      names.push_back(setting_text(point, "/name"));
    return names;
  };
  EXPECT_EQ(designs({}), (Texts{"modulo", "range", "own"}));
  EXPECT_EQ(designs({"product=mongodb"}), (Texts{"range", "own"}));
  EXPECT_EQ(designs({"product=redis_cluster"}), Texts{"own"});
  EXPECT_EQ(designs({"product=redis_cluster", R"(select.designs=["modulo"])"}), Texts{"modulo"});
  EXPECT_THROW(designs({"product=redis_cluster", "designs.own=null"}), UsageError);
}

TEST(FittedProblem, ChallengeThatTheClusterCannotFaceIsLeftOut) {
  EXPECT_EQ(fitted({"zones=1"}).challenges, (Texts{"normal", "leave"}));
  EXPECT_EQ(fitted({"nodes=3"}).notes.impossible_challenges, Texts{"leave"});
  EXPECT_EQ(fitted({"product=postgresql"}).notes.impossible_challenges, Texts{"leave"});
}

TEST(FittedProblem, ImpossibleChallengeHidesNoMistake) {
  EXPECT_THROW(fitted({"zones=1", R"(challenges.outage.events.0.outage=["zoen1"])"}), UsageError);
  EXPECT_THROW(fitted({"zones=1", R"(select.challenges=["outage"])"}), UsageError);
  EXPECT_THROW(fitted({}, R"("sweep": {"grid": {"/cluster/nodes": [3, 6]}})"), UsageError);
  EXPECT_THROW(fitted({"zones=1"}, R"("expect": [
      {"metric": "challenge.holds", "equals": 1, "of": {"/challenge/name": "outage"}}])"),
               UsageError);
}

TEST(FittedProblem, AutomaticBatchJobShrinksWithASmallCluster) {
  const auto events_per_job = [](const char* nodes) {
    Scenario scenario =
        fitted({nodes}, R"("system": "analytics", "analytics": {"batch_events": "auto"})")
            .scenario(0);
    const JsonValue stored = resolved_config_json([&](Fields& f) { f.add(scenario); });
    return value_at(stored, "/analytics/batch_events")->text;
  };
  EXPECT_EQ(events_per_job("nodes=6"), "60000");
  EXPECT_EQ(events_per_job("nodes=60"), "300000");
}

}  // namespace
}  // namespace shardsim::fitted_problems
