// Goal: the diagnosis follows from what requests waited for. Method: small runs with one known
// cause each, whose waits have a known place and length.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/bottleneck.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

/// A run of six nodes with uniform keys at 1,000 requests/s; `changes` is a JSON merge patch.
struct DiagnosedRun {
  static ConfigFile config_with(const std::string& changes) {
    auto json = nlohmann::json::parse(R"({ "duration": "2s", "cluster": { "nodes": 6 },
      "store": { "replication": { "replicas": 1 } },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "distribution": "uniform" } } })");
    json.merge_patch(nlohmann::json::parse(changes));
    return config_from_text(json.dump(), "c.json", {}, built_in());
  }
  explicit DiagnosedRun(const std::string& changes)
      : config(config_with(changes)),
        metrics(nlohmann::ordered_json::parse(run_scenario(*config.first).metrics)),
        diagnosis(diagnose()) {}

  Diagnosis diagnose() const { return bottleneck_of(RunMetrics{metrics.dump()}, *config.first); }
  const nlohmann::ordered_json& main_wait(const char* list = "slowest_1_percent") const {
    return metrics.at("waits").at(list).at(0);
  }

  ConfigFile config;
  nlohmann::ordered_json metrics;
  Diagnosis diagnosis;
};

TEST(Waits, APauseIsNamedAlthoughItCountsAsNetworkTime) {
  const DiagnosedRun run{R"({ "events": [{ "at": "1s", "pause": [2], "for": "600ms" }] })"};
  EXPECT_GT(run.metrics["requests"]["latency_parts_us"]["slowest_1_percent"]["network"], 500'000);
  EXPECT_EQ(run.main_wait()["cause"], "pause");
  EXPECT_GT(run.main_wait()["share"], 0.95);
  EXPECT_EQ(run.diagnosis.node, 2u);
  EXPECT_TRUE(run.diagnosis.cause.starts_with("node 2 paused from 1.00s to 1.60s"))
      << run.diagnosis.cause;
}

TEST(Waits, RandomPausesAreNamedAlthoughTheyCountAsServiceTime) {
  const DiagnosedRun run{
      R"({ "cluster": { "node": { "pauses": { "every": "300ms", "length": "30ms" } } } })"};
  EXPECT_TRUE(run.diagnosis.cause.starts_with("random pauses")) << run.diagnosis.cause;
}

TEST(Waits, AFailoverNamesTheElectionAndTheLostLeader) {
  const DiagnosedRun run{R"({ "clients": { "timeout": "5s" },
    "store": { "connection_resets": true, "replication": { "replicas": 3, "scheme": "raft" } },
    "events": [{ "at": "1s", "crash": [4] }] })"};
  EXPECT_EQ(run.diagnosis.what, Bottleneck::election);
  EXPECT_TRUE(run.diagnosis.cause.starts_with("waiting for a new leader: node 4 down from 1.00s"))
      << run.diagnosis.cause;
}

TEST(Waits, ACommitThatWaitsForACrashedBackupNamesIt) {
  const DiagnosedRun run{R"({ "clients": { "timeout": "5s" }, "workload": { "mix": { "put": 1 } },
    "store": { "connection_resets": true,
               "replication": { "replicas": 3, "scheme": "primary_backup" } },
    "events": [{ "at": "500ms", "crash": [4] }] })"};
  EXPECT_GT(run.metrics["requests"]["latency_parts_us"]["slowest_1_percent"]["straggler"], 500'000);
  EXPECT_TRUE(run.diagnosis.cause.starts_with("node 4 down from 500ms")) << run.diagnosis.cause;
}

TEST(Waits, AnOutageIsNamedWhenRetriesHideItsFailures) {
  const DiagnosedRun run{R"({ "clients": { "timeout": "50ms", "retries": 5 },
    "store": { "replication": { "replicas": 3 } },
    "events": [{ "at": "1s", "outage": ["region0/zone1"], "for": "500ms" }] })"};
  EXPECT_EQ(run.metrics["requests"]["failed"]["total"], 0);
  EXPECT_TRUE(run.diagnosis.cause.starts_with("region0/zone1 down from 1.00s to 1.50s"))
      << run.diagnosis.cause;
}

TEST(Waits, ARandomFaultIsNamedWithoutAnEventInTheConfig) {
  const DiagnosedRun run{R"({ "clients": { "timeout": "50ms" },
    "faults": [{ "what": "crash", "mtbf": "3s", "mttr": "300ms" }] })"};
  EXPECT_EQ(run.main_wait("failed")["fault"]["kind"], "crash");
  EXPECT_NE(run.diagnosis.cause.find(fmt::format("node {} down", run.diagnosis.node.value_or(99))),
            std::string::npos)
      << run.diagnosis.cause;
}

TEST(Waits, ANetworkPartitionIsNamedWithItsPeriod) {
  const DiagnosedRun run{R"({ "clients": { "timeout": "50ms" }, "events": [
    { "at": "1s", "partition": { "from": ["region0/zone1"] }, "for": "500ms" }] })"};
  EXPECT_TRUE(run.diagnosis.cause.starts_with("network partition from 1.00s to 1.50s"))
      << run.diagnosis.cause;
}

TEST(Waits, AReplicaOutsideTheQuorumIsNotBlamed) {
  // Routers coordinate, so the slow node is only ever one of three replicas.
  const DiagnosedRun run{R"({ "cluster": { "routers": {} },
    "store": { "replication": { "replicas": 3 } },
    "events": [{ "at": "0s", "slow": [3], "factor": 1000, "for": "1h" }] })"};
  EXPECT_GT(run.metrics["hotspot"]["node"]["loads"][3], 0.95);
  EXPECT_NE(run.diagnosis.what, Bottleneck::slow_node) << run.diagnosis.cause;
}

TEST(Waits, ANodeThatReceivesAMigrationHasNoHotKey) {
  const DiagnosedRun run{R"({ "cluster": { "node": { "servers": 1 } },
    "store": { "rebalance": { "throttle": "200MB", "chunk": "1MiB" } },
    "workload": { "keys": { "distribution": { "zipf": 1.1 } } },
    "events": [{ "at": "200ms", "add_nodes": 1 }] })"};
  EXPECT_EQ(run.diagnosis.what, Bottleneck::migration) << run.diagnosis.cause;
}

TEST(Waits, TheNamedKeyIsOnTheNamedNode) {
  // The node of the hottest key has the cores for it; that of the second hottest has not.
  auto changes = nlohmann::json::parse(R"({ "cluster": { "node": { "servers": 1 } },
    "workload": { "mix": { "get": 1 }, "keys": { "distribution": { "measured": { "exponent": 0.1,
      "hottest": [{ "name": "first", "share": 0.5 }, { "name": "second", "share": 0.4 }] } } } } })");
  const auto nodes = DiagnosedRun{changes.dump()}.metrics["hotspot"]["node_requests"]["hottest"];
  const std::uint32_t node_of_first = nodes[0]["id"];
  const std::uint32_t node_of_second = nodes[1]["id"];
  changes["duration"] = "200ms";
  changes["workload"]["arrivals"]["rate"] = "20k/s";
  changes["events"][0] = {{"at", "0s"}, {"resize", {node_of_first}}, {"servers", 8}};
  const DiagnosedRun run{changes.dump()};
  EXPECT_EQ(run.metrics["hotspot"]["key"]["hottest"][0]["name"], "first");
  EXPECT_EQ(run.diagnosis.node, node_of_second);
  EXPECT_TRUE(run.diagnosis.cause.starts_with(R"(hot key "second" ()")) << run.diagnosis.cause;
}

TEST(Waits, ANumberedKeyIsCalledKeyOnce) {
  const DiagnosedRun run{R"({ "duration": "200ms", "cluster": { "node": { "servers": 1 } },
    "workload": { "arrivals": { "rate": "10k/s" }, "keys": { "distribution": { "zipf": 3 } } } })"};
  const std::string name = run.metrics["hotspot"]["key"]["hottest"][0]["name"];
  ASSERT_TRUE(name.starts_with("key ")) << name;
  EXPECT_TRUE(run.diagnosis.cause.starts_with("hot " + name + " (")) << run.diagnosis.cause;
}

TEST(Waits, ASampledRunNamesItsFault) {
  const DiagnosedRun run{
      R"({ "duration": "10h", "detail": 1000000, "clients": { "timeout": "50ms" },
    "workload": { "arrivals": { "rate": "100/s" } },
    "events": [{ "at": "1h", "crash": [1], "for": "5min" }] })"};
  EXPECT_GT(run.main_wait("failed")["share"], 0.99);
  EXPECT_TRUE(run.diagnosis.cause.starts_with("node 1 down from 1h")) << run.diagnosis.cause;
}

TEST(Waits, AResultWithoutThemIsDiagnosedFromItsLatencyParts) {
  DiagnosedRun overload{R"({ "duration": "200ms", "cluster": { "node": { "servers": 1 } },
    "workload": { "arrivals": { "rate": "40k/s" } } })"};
  overload.metrics.erase("waits");
  EXPECT_EQ(overload.diagnose().what, Bottleneck::all_nodes);
  DiagnosedRun crash{R"({ "clients": { "timeout": "50ms" },
    "events": [{ "at": "1s", "crash": [0] }] })"};
  crash.metrics.erase("waits");
  EXPECT_EQ(crash.diagnose().what, Bottleneck::fault);
}

TEST(Waits, TheCriticalPathNamesThePause) {
  const InFreshFolder folder{"waits_path"};
  std::ofstream{"c.json"} << R"({ "duration": "1s", "cluster": { "nodes": 3 },
    "store": { "replication": { "replicas": 1 } }, "workload": { "arrivals": { "rate": "200/s" } },
    "events": [{ "at": "200ms", "pause": [0], "for": "300ms" }] })";
  const std::string said = say({"why", "c.json"}).out;
  EXPECT_NE(said.find("  waiting: paused node 0 "), std::string::npos) << said;
}

TEST(Waits, WhyNamesPlansInsteadOfPrintingThem) {
  const InFreshFolder folder{"waits_plan"};
  std::ofstream{"c.json"} << R"({ "system": "table", "duration": "500ms", "cluster": { "nodes": 6 },
    "store": { "replication": { "replicas": 1 } }, "workload": { "arrivals": { "rate": "500/s" } },
    "table": { "tables": { "notes": { "primary_key": ["id"],
                 "columns": { "id": "unique", "team": { "distinct": 1000 } } } },
               "statements": { "list": { "calls": 1, "tables": [
                 { "table": "notes", "where": { "team": "$1" } }] } },
               "plan": { "notes": { "shard_key": "id" } } } })";
  const Spoken said = say({"why", "c.json", "--quiet"});
  EXPECT_NE(said.out.find(R"(Change: /table/plan from the config's plan to "by )"),
            std::string::npos)
      << said.out << said.err;
  EXPECT_EQ(said.out.find('{'), std::string::npos) << said.out;
}

}  // namespace
}  // namespace shardsim
