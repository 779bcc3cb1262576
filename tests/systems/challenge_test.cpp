// Goal: a challenge's run measures the right time, and says whether the design holds. Method: small
// runs under seed 1 with constant arrivals and service times, against closed forms. Bounds on
// random counts are four standard errors wide, a false-positive rate of 1e-4 each under another
// seed.
#include <gtest/gtest.h>

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

#include "sim/config/explain.h"
#include "sim/metrics/challenge_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::challenge_runs {
namespace {

using Json = nlohmann::json;
using Patches = std::initializer_list<std::string>;

/// One node that serves 1,000 gets/s at 50% utilization, changed by JSON merge patches.
Scenario scenario_with(Patches patches) {
  Json config = Json::parse(R"({
    "challenge": { "at": "100ms", "adapt": "100ms", "window": "400ms", "min_requests": 0 },
    "cluster": { "nodes": 1, "failure_detection": "50ms", "node": { "cores": 1,
      "service": { "coordinate": "0s", "get": "500us", "read_kib": "0s" } } },
    "store": { "replication": { "replicas": 1 } },
    "clients": { "timeout": "1s", "retries": 0 },
    "workload": { "arrivals": { "process": "constant", "rate": 1000 }, "mix": { "get": 1 },
                  "keys": { "count": 2000, "distribution": "uniform" } } })");
  for (const std::string& patch : patches) config.merge_patch(Json::parse("{" + patch + "}"));
  return config_from_text(config.dump(), "c.json", {}, built_in()).scenario(0);
}

Json metrics_with(Patches patches) {
  return Json::parse(
      run_scenario(scenario_with(patches), {.chance = false, .stored = false}).metrics);
}
Json challenge_with(Patches patches) { return metrics_with(patches)["challenge"]; }
std::string rate(int per_s) {
  return R"("workload": { "arrivals": { "rate": )" + std::to_string(per_s) + " } }";
}

constexpr const char* kTwelveNodes = R"("cluster": { "nodes": 12, "topology": { "zones": 3 } },
  "store": { "replication": { "replicas": 3 } })";
constexpr const char* kJoin = R"("events": [{ "add_nodes": "25%" }])";
constexpr const char* kSlowMigration = R"("store": { "rebalance": { "throttle": "1KB" } })";

TEST(ChallengeVerdict, LimitsAreInclusiveAndTheWorstFailureNamesTheCell) {
  Measurement seen{.error_rate = 0.001, .moved = 0.2, .ideal_moved = 0.1};
  EXPECT_TRUE(judge(seen, {}).holds());
  seen.moved = 0;
  EXPECT_TRUE(judge(seen, {}).holds());
  seen.moved = 0.21;
  EXPECT_EQ(judge(seen, {}).failed.at(0).check, DesignCheck::data_moved);
  seen.error_rate = 0.002;
  const Judgment both = judge(seen, {});
  ASSERT_EQ(both.failed.size(), 2U);
  EXPECT_EQ(both.failed[0].check, DesignCheck::errors);
  EXPECT_EQ(both.failed[1].check, DesignCheck::data_moved);
  EXPECT_EQ(judge({.has_requests = false}, {}).failed.at(0).check, DesignCheck::no_requests);
}

TEST(ChallengeVerdict, UnmeasuredBoundIsUndecidedUnlessTheRunLacksItsWork) {
  const std::string p99 = "/metrics/ops/get/latency_us/p99";
  const Goal goal{{{.metric = p99, .is_upper = true, .limit = 100}}};
  EXPECT_TRUE(judge({.metrics = {{p99, 100}}}, goal).holds());
  EXPECT_EQ(judge({.metrics = {{p99, 101}}}, goal).failed.at(0).check, DesignCheck::bound);
  EXPECT_EQ(judge({}, goal).failed.at(0).check, DesignCheck::undecided);
  EXPECT_TRUE(judge({.metrics = {{"/metrics/ops/get/offered", 0}}}, goal).holds());
  EXPECT_TRUE(judge({}, {{{.metric = "/metrics/lag", .is_of_optional_work = true}}}).holds());
  EXPECT_EQ(judge({.error_rate = 0.002, .metrics = {{p99, 1}}}, goal).failed.at(0).check,
            DesignCheck::errors)
      << "a bound on latency does not replace that on errors";
}

// Each zone has one replica, so its two nodes share 1,000 writes/s at 500 us until one has left.
TEST(ChallengeRun, InstantMigrationShowsTheLoadAfterALeave) {
  constexpr const char* kLeaveOfOneInSix = R"("events": [{ "remove_random": 1 }],
    "cluster": { "nodes": 6, "topology": { "zones": 3 },
                 "node": { "service": { "put": "500us", "write_kib": "0s" } } },
    "store": { "replication": { "replicas": 3 } },
    "workload": { "mix": { "get": null, "put": 1 } })";
  const Json during = challenge_with({kLeaveOfOneInSix, kSlowMigration});
  const Json after = challenge_with(
      {kLeaveOfOneInSix, kSlowMigration, R"("store": { "rebalance": { "instant": true } })"});
  EXPECT_LT(during["peak_utilization"].get<double>(), 0.35);
  EXPECT_NEAR(after["peak_utilization"].get<double>(), 0.5, 0.005);
  EXPECT_EQ(after["moved_over_all"], during["moved_over_all"]);
}

TEST(ChallengeRun, MeasuresTheWindowWhateverTheDuration) {
  const Json metrics = metrics_with({});
  EXPECT_EQ(metrics, metrics_with({R"("duration": "1h")"}));
  EXPECT_NEAR(metrics["challenge"]["peak_utilization"], 0.5, 0.005);
  EXPECT_EQ(metrics["challenge"]["requests_before"], 100);
  EXPECT_EQ(metrics["challenge"]["window_requests"], 400);
  EXPECT_EQ(metrics["requests"]["offered"], 400);
  EXPECT_EQ(metrics["timeline"]["failed"].size(), 30u);
}

TEST(ChallengeVerdict, RareOperationThatMostlyFailsCountsButOneStrayFailureDoesNot) {
  Measurement seen{.error_rate = 1e-4, .operations = {{"write", 1e5, 0}, {"across", 10, 1}}};
  EXPECT_TRUE(judge(seen, {}).holds());
  seen.operations[1].errors = 9;
  EXPECT_EQ(judge(seen, {}).failed.at(0).operation, "across");
}

// The node is down for 4 of the window's 400 ms.
TEST(ChallengeRun, BoundOnErrorsReplacesTheDefault) {
  const std::string crash =
      R"("events": [{ "at": "300ms", "crash": [0], "for": "4ms" }], "clients": { "timeout": "20ms" })";
  EXPECT_EQ(challenge_with({crash})["failure"], "errors");
  EXPECT_EQ(challenge_with({crash, R"("challenge": { "slo": ["failed < 5%"] })"})["reason"], "");
}

// 200,000 requests/s fill the 12,000 slots within 70 ms, and none times out in the run.
TEST(ChallengeRun, FullQueuesOfTheWholeClusterEndTheRun) {
  const Json run =
      challenge_with({kTwelveNodes, rate(200'000), R"("store": { "replication": { "replicas": 1 } },
    "challenge": { "adapt": "0s", "window": "100ms" })"});
  EXPECT_EQ(run["reason"], "over half of all queue slots are full");
  EXPECT_LT(run["window_end_s"], 0.13);
  EXPECT_EQ(run["extra_s"], 0);
}

TEST(ChallengeVerdict, AnyRefusedCallFails) {
  EXPECT_EQ(judge({.refused = 1e-4}, {}).failed.at(0).check, DesignCheck::refused);
}

TEST(ChallengeRun, BrokenLimitFailsInTheRunsOwnVerdict) {
  // A partition is one value of 1 KiB.
  EXPECT_EQ(challenge_with({R"("store": { "limits": { "partition_size": "2KB" } })"})["holds"], 1);
  const Json above = challenge_with({R"("store": { "limits": { "partition_size": "500B" } })"});
  EXPECT_EQ(above["holds"], 0);
  EXPECT_EQ(above["failure"], "limit");
}

TEST(ChallengeRun, LowRateLengthensTheWindow) {
  const std::string usual = R"("challenge": { "min_requests": null })";
  EXPECT_EQ(scenario_with({usual, rate(100'000)}).duration, 600ms);
  EXPECT_EQ(scenario_with({usual, rate(100)}).duration, 50s + 200ms);
  EXPECT_EQ(scenario_with({usual, rate(1)}).duration, 60s + 200ms);
}

TEST(ChallengeRun, ErrorsCountByTheStartOfTheirRequest) {
  const Json early = challenge_with(
      {R"("events": [{ "crash": [0], "for": "40ms" }], "clients": { "timeout": "200ms" })"});
  EXPECT_NEAR(early["errors_before"].get<double>(), 40, 1);
  EXPECT_EQ(early["holds"], 1);
  // These time out a second after the window's end.
  const Json late = challenge_with({R"("events": [{ "at": "560ms", "crash": [0] }])"});
  EXPECT_NEAR(late["window_errors"].get<double>(), 40, 1);
  EXPECT_EQ(late["failure"], "errors");
}

TEST(ChallengeRun, HopelessRunStopsAfterAQuarterOfTheWindow) {
  const Json run =
      challenge_with({R"("events": [{ "crash": [0] }], "clients": { "timeout": "20ms" })"});
  EXPECT_EQ(run["brief_reason"], "100% errors");
  EXPECT_LT(run["window_end_s"], 0.33);
}

TEST(ChallengeRun, BoundsIgnoreTheTimeToAdaptAndAbsentOperations) {
  const std::string pause = R"("events": [{ "pause": [0], "for": "30ms" }],
    "challenge": { "slo": ["p99 < 10ms", "ops.scan.p99 < 1us", "imbalance < 2", "failed < 1%"] })";
  EXPECT_EQ(challenge_with({pause})["reason"], "");
  EXPECT_EQ(challenge_with({pause, R"("challenge": { "adapt": "0s" })"})["failure"], "bound");
  EXPECT_EQ(challenge_with(
                {R"("challenge": { "slo": ["challenge.peak_utilization < 40%"] })"})["failure"],
            "bound");
}

TEST(ChallengeRun, ExtraTimeIsSpentOnlyWhereGrowthIsUndecided) {
  EXPECT_LT(challenge_with({rate(1800)})["extra_s"], 0.01);
  const Json nearly = challenge_with({rate(1960)});
  EXPECT_EQ(nearly["holds"], 1);
  EXPECT_NEAR(nearly["peak_utilization"], 0.98, 0.005);
  EXPECT_EQ(nearly["extra_s"], 1.2);
  const Json slight = challenge_with({rate(2080)});
  EXPECT_EQ(slight["reason"], "the most loaded node is saturated");
  EXPECT_EQ(slight["extra_s"], 1.2);
  const Json clear = challenge_with({rate(2600)});
  EXPECT_EQ(clear["failure"], "overload");
  EXPECT_LT(clear["extra_s"], 0.2);  // the queue holds 30% of 600 ms
}

TEST(ChallengeRun, LostDiskLosesDataOnlyWithoutReplicas) {
  const std::string crash = R"("events": [{ "crash": [0], "disk": "lost", "for": "10ms" }])";
  EXPECT_EQ(challenge_with({crash})["brief_reason"], "data lost");
  EXPECT_EQ(challenge_with({crash, kTwelveNodes, kSlowMigration})["reason"], "");
}

TEST(ChallengeRun, UnfinishedJoinCountsByItsPlan) {
  const Json ring = metrics_with({kTwelveNodes, kJoin, kSlowMigration});
  EXPECT_EQ(ring["rebalance"]["unfinished"], 1);
  EXPECT_EQ(ring["challenge"]["ideal_over_all"], 0.2);
  EXPECT_EQ(ring["challenge"]["reason"], "");
  EXPECT_EQ(
      challenge_with({kTwelveNodes, kJoin, R"("store": { "placement": "modulo" })"})["failure"],
      "data_moved");
}

TEST(ChallengeRun, LeaveThatIsQueuedBehindAJoinIsStalled) {
  const std::string events = R"("events": [{ "add_nodes": 3 }, { "remove_random": 3 }])";
  EXPECT_EQ(challenge_with({kTwelveNodes, events, kSlowMigration})["failure"], "stalled_migration");
}

TEST(ChallengeRun, PeakUtilizationOmitsAJoiningNode) {
  const Json metrics = metrics_with({kTwelveNodes, R"("events": [{ "add_nodes": 1 }],
    "workload": { "keys": { "count": "1M" } }, "store": { "rebalance": { "throttle": "10GB" } })"});
  EXPECT_GT(metrics["hotspot"]["node"]["max"], 0.99);
  EXPECT_LT(metrics["challenge"]["peak_utilization"], 0.8);
  EXPECT_EQ(metrics["challenge"]["reason"], "");
}

TEST(ChallengeRun, PeakUtilizationCountsRoutersAndQuotas) {
  const Json routed = challenge_with(
      {R"("cluster": { "routers": { "count": 1, "cores": 1, "per_request": "700us" } })"});
  EXPECT_EQ(routed["peak_resource"], "routers");
  const Json limited =
      challenge_with({R"("store": { "capacity": { "read_units": 100, "write_units": 100 } })"});
  EXPECT_EQ(limited["reason"], "the provisioned capacity is saturated");
}

TEST(ChallengeRun, IndexBacklogCountsAfterAFault) {
  // Under this seed, node 0 stores the only customer and node 1 the newest part of the index.
  const std::string orders = R"("system": "orders", "orders": { "by_time": "async" },
    "cluster": { "nodes": 2 }, "workload": { "keys": { "count": 1 }, "mix": { "get": null, "place": 1 } })";
  EXPECT_EQ(challenge_with({orders, rate(300)})["reason"], "");
  EXPECT_EQ(challenge_with({orders, rate(300), R"("events": [{ "crash": [1] }])"})["reason"],
            "the index backlog grows");
}

TEST(ChallengeRun, StalledMigrationFails) {
  const std::string events = R"("events": [{ "add_nodes": 3 }, { "crash": [12] }])";
  EXPECT_EQ(challenge_with({kTwelveNodes, events})["brief_reason"], "stalled");
}

TEST(ChallengeRun, ExtraRequestsComeOnTopFromTheStartOfTheChallenge) {
  const Json metrics = metrics_with({kTwelveNodes, R"("workload": { "extra": [
    { "operation": "put", "share": 1, "keys": 1 }, { "operation": "scan", "rate": "20/s" }] })"});
  EXPECT_EQ(metrics["ops"]["get"]["offered"], 400);
  EXPECT_EQ(metrics["ops"]["scan"]["offered"], 8);
  EXPECT_NEAR(metrics["ops"]["put"]["offered"].get<double>(), 400, 80);
  EXPECT_LE(metrics["timeline"]["offered"][4], 20);
  EXPECT_GE(metrics["hotspot"]["key"]["hottest"][0]["load"], metrics["ops"]["put"]["offered"]);
}

std::set<int> leaving_nodes(Patches patches) {
  std::set<int> nodes;
  const Json metrics = metrics_with(patches);
  for (const Json& flow : metrics["rebalance"]["operations"][0]["largest_flows"])
    nodes.insert(flow["source"].get<int>());
  return nodes;
}

TEST(RandomLeave, TakesTheSameNodesOfEachZoneInEveryDesign) {
  const std::string leave =
      R"("events": [{ "remove_random": "25%" }], "challenge": { "window": "1ms" })";
  const std::set<int> nodes = leaving_nodes({kTwelveNodes, leave});
  std::multiset<int> zones;
  for (const int node : nodes) zones.insert(node % 3);
  EXPECT_EQ(zones, (std::multiset{0, 1, 2}));
  EXPECT_FALSE(nodes.contains(11));
  EXPECT_EQ(nodes,
            leaving_nodes({kTwelveNodes, leave, R"("store": { "placement": "rendezvous" })"}));
  // Equal for one in 48 pairs of seeds.
  EXPECT_NE(nodes, leaving_nodes({kTwelveNodes, leave, R"("seed": 2)"}));
}

TEST(RandomLeave, ShareRoundsToAtLeastOneWholeShard) {
  EventConfig event;
  event.remove_percent = 10;
  const auto leaving = [&](unsigned nodes, unsigned nodes_per_shard) {
    event.resolve_percentages(nodes, nodes_per_shard);
    return event.remove_random;
  };
  EXPECT_EQ(leaving(4, 1), 1u);
  EXPECT_EQ(leaving(6, 3), 3u);
  EXPECT_EQ(leaving(2000, 1), 200u);
  EXPECT_EQ(leaving(1998, 3), 201u);
}

TEST(ChallengeRun, ResolvedConfigRerunsIdentically) {
  Scenario scenario = scenario_with({kTwelveNodes, kJoin, R"("workload": {
    "keys": { "flash": [{}] }, "extra": [{ "operation": "put", "share": 0.1 }] })"});
  const std::string stored =
      compact_json_text(resolved_config_json([&](Fields& f) { f.add(scenario); }));
  EXPECT_EQ(Json::parse(stored)["workload"]["keys"]["flash"][0]["at"], "100ms");
  EXPECT_EQ(Json::parse(stored)["events"][0]["add_nodes"], "25%");
  const RunOptions options{.chance = false, .stored = false};
  EXPECT_EQ(
      run_scenario(config_from_text(stored, "c.json", {}, built_in()).scenario(0), options).metrics,
      run_scenario(scenario, options).metrics);
}

TEST(ChallengeRun, InvalidSettingsAreRefused) {
  for (const auto& [patch, message] : std::initializer_list<std::pair<const char*, const char*>>{
           {R"("events": [{ "remove_random": 1 }])", "0 of the nodes would be left"},
           {R"("events": [{ "at": "1s", "crash": [0] }])", "window has ended"},
           {R"("events": [{ "add_nodes": "0%" }])", "is not a percentage above 0%"},
           {R"("challenge": { "slo": ["p98 < 1ms"] })", "p98"},
           {R"("challenge": { "slo": ["ops.got.p99 < 1ms"] })", "got"},
           {R"("workload": { "extra": [{ "operation": "get" }] })", "give either"},
           {R"("workload": { "extra": [{ "operation": "insert", "share": 1 }] })", "existing keys"},
           {R"("challenge": null, "workload": { "extra": [{ "operation": "get", "share": 1 }] })",
            "begin with a challenge"}}) {
    try {
      scenario_with({patch});
      ADD_FAILURE() << patch;
    } catch (const UsageError& e) {
      EXPECT_NE(std::string{e.what()}.find(message), std::string::npos) << e.what();
    }
  }
}

}  // namespace
}  // namespace shardsim::challenge_runs
