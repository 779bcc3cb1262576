// Goal: `why` names the true cause of slow requests. Method: each bottleneck is injected into an
// otherwise healthy cluster.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/tools/results/bottleneck.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

struct Planted {
  Bottleneck what;
  const char* name;
  std::vector<std::string> set;  ///< overrides of a store with uniform reads, RF 1, 12 nodes
};
void PrintTo(const Planted& p, std::ostream* out) { *out << p.name; }

class PlantedBottleneck : public testing::TestWithParam<Planted> {};
INSTANTIATE_TEST_SUITE_P(
    Every, PlantedBottleneck,
    testing::Values(
        Planted{
            Bottleneck::hot_key,
            "AHotKey",
            {"workload.arrivals.rate=30k/s", "workload.keys.count=1000",
             R"(workload.keys.distribution={"hotspot": {"hot_keys": 0.001, "hot_requests": 0.6}})"}},
        Planted{Bottleneck::slow_node,
                "ASlowNode",
                {"workload.arrivals.rate=30k/s",
                 R"(events=[{"at": "0s", "slow": [5], "factor": 8, "for": "1h"}])"}},
        Planted{
            Bottleneck::uneven,
            "FewVnodes",
            {"workload.arrivals.rate=120k/s", "store.placement.virtual_nodes=1", "duration=500ms"}},
        Planted{Bottleneck::all_nodes,
                "TooFewNodes",
                {"workload.arrivals.rate=400k/s", "duration=200ms"}},
        Planted{Bottleneck::bursts,
                "Bursts",
                {R"(workload.arrivals={"process": "on_off", "rate": "20k/s", "on": "10ms",
                                       "off": "190ms", "off_ratio": 0})"}},
        Planted{Bottleneck::interface,
                "ASaturatedLink",
                {"workload.arrivals.rate=1k/s", "cluster.network.bandwidth=1Gbit/s",
                 "workload.value_size=1MB", "cluster.node.service.read_kib=0s"}},
        Planted{Bottleneck::distance,
                "CrossZoneLatency",
                {"workload.arrivals.rate=1k/s", "cluster.network.cross_zone=20ms"}},
        Planted{Bottleneck::straggler,
                "ScatterGather",
                {"workload.arrivals.rate=100/s", R"(workload.mix={"scan": 1})",
                 R"(cluster.node.service.scan={"exponential": "5ms"})"}},
        Planted{Bottleneck::retries,
                "LostMessages",
                {"workload.arrivals.rate=1k/s", "cluster.network.loss=0.02",
                 "clients.timeout=200ms", "clients.retries=5"}},
        Planted{Bottleneck::throttled,
                "TooFewCapacityUnits",
                {"workload.arrivals.rate=20k/s", R"(store.capacity={"read_units": "1k/s"})"}},
        Planted{Bottleneck::timeout,
                "ServiceTimeAboveTimeout",
                {"workload.arrivals.rate=50/s", "cluster.node.service.get=300ms",
                 "clients.timeout=200ms", "cluster.node.servers=64", "workload.mix.scan=0.5"}},
        Planted{Bottleneck::work,
                "ServiceTime",
                {"workload.arrivals.rate=50/s",
                 R"(cluster.node.service.get={"exponential": "20ms"})"}}),
    [](const auto& i) { return i.param.name; });

TEST_P(PlantedBottleneck, WhyCommandIdentifiesTheInjectedBottleneck) {
  const InFreshFolder folder{"why"};
  std::ofstream{"c.json"} << R"({ "duration": "3s", "cluster": { "nodes": 12 },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "mix": { "get": 1 }, "keys": { "count": "1M", "distribution": "uniform" } } })";
  std::vector<std::string> command{"why", "c.json", "--json", "--requests", "3"};
  for (const std::string& s : GetParam().set) command.insert(command.end(), {"--set", s});
  const Spoken said = say(command);
  ASSERT_EQ(said.status, 0) << said.err;
  const auto point = nlohmann::json::parse(said.out)["points"][0];
  EXPECT_EQ(point["held_back_by"], name_of(GetParam().what)) << said.out;
  const std::string cause = point["cause"];
  EXPECT_LE(cause.size(), 110u) << cause;
  EXPECT_TRUE(cause.at(0) >= 'a' && cause.at(0) <= 'z') << cause;
  // The slowest requests come first, and each one's latency breakdown sums to its latency.
  ASSERT_EQ(point["slowest"].size(), 3u);
  double before = 1e18;
  for (const auto& slow : point["slowest"]) {
    const double took = slow["latency_us"].get<double>();
    EXPECT_LE(took, before);
    before = took;
    double parts = 0;
    for (const char* part : {"client", "network", "queue", "service", "retries", "straggler"}) {
      parts += slow[fmt::format("{}_us", part)].get<double>();
    }
    EXPECT_NEAR(parts, took, 0.01);
  }
}

/// A config with one misconfiguration, and the setting that fixes it.
struct Wrong {
  const char* name;
  const char* setting;  ///< the beginning of its pointer
  const char* config;
};
void PrintTo(const Wrong& w, std::ostream* out) { *out << w.name; }

class WrongSetting : public testing::TestWithParam<Wrong> {};
INSTANTIATE_TEST_SUITE_P(
    Every, WrongSetting,
    testing::Values(
        Wrong{"ASlowNode", "/store/replication/", R"({ "duration": "3s", "cluster": { "nodes": 12 },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "30k/s" }, "keys": { "distribution": "uniform" } },
          "events": [{ "at": "0s", "slow": [5], "factor": 8, "for": "1h" }] })"},
        Wrong{"ASlowClassOfNodes", "/store/replication/", R"({ "duration": "3s",
          "cluster": { "nodes": 12, "classes": [{ "count": 1, "speed": 0.125 }] },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "30k/s" }, "keys": { "distribution": "uniform" } } })"},
        Wrong{"AHotKey", "/store/mitigations", R"({ "duration": "3s", "cluster": { "nodes": 12 },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "30k/s" }, "mix": { "get": 1 },
            "keys": { "count": 1000, "distribution": {
              "hotspot": { "hot_keys": 0.001, "hot_requests": 0.6 } } } } })"},
        Wrong{"TooFewPartitions", "/store/placement/partitions", R"({ "duration": "600ms",
          "cluster": { "nodes": 12 }, "store": {
            "placement": { "strategy": "range", "partitions": 13 },
            "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "130k/s" }, "keys": { "distribution": "uniform" } } })"},
        Wrong{"TooFewVnodes", "/store/placement/virtual_nodes", R"({ "duration": "600ms",
          "cluster": { "nodes": 12 }, "store": { "placement": { "virtual_nodes": 1 },
            "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "120k/s" }, "keys": { "distribution": "uniform" } } })"},
        Wrong{"AFullQueue", "/cluster/node/queue", R"({ "duration": "3s",
          "cluster": { "nodes": 12, "node": { "queue": 3 } }, "clients": { "retries": 0 },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "keys": { "distribution": "uniform" },
            "arrivals": { "process": "on_off", "rate": "20k/s", "on": "10ms", "off": "190ms",
                          "off_ratio": 0 } } })"},
        Wrong{"OneLargeClient", "/analytics/", R"({ "system": "analytics", "duration": "3s",
          "store": { "replication": { "read_quorum": 1, "read_from": "quorum" } },
          "cluster": { "nodes": 12, "node": { "service": { "append": "3us" } } },
          "workload": { "arrivals": { "rate": "20k/s" },
            "keys": { "count": "5k", "distribution": {
              "hotspot": { "hot_keys": 0.0002, "hot_requests": 0.9 } } } } })"},
        Wrong{"AFullInterface", "/cluster/network/bandwidth", R"({ "duration": "3s",
          "cluster": { "nodes": 12, "network": { "bandwidth": "1Gbit/s" },
                       "node": { "service": { "read_kib": "0s" } } },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "1k/s" }, "value_size": "1MB", "mix": { "get": 1 },
                        "keys": { "distribution": "uniform" } } })"},
        Wrong{"ACrashWithoutReplicas", "/store/replication/replicas", R"({ "duration": "3s",
          "cluster": { "nodes": 6 }, "clients": { "timeout": "50ms" },
          "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
          "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "distribution": "uniform" } },
          "events": [{ "at": "500ms", "crash": [0], "for": "2s" }] })"},
        Wrong{"ACrashWithoutRetries", "/clients/retries", R"({ "duration": "3s",
          "cluster": { "nodes": 6 }, "clients": { "timeout": "50ms", "retries": 0 },
          "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "distribution": "uniform" } },
          "events": [{ "at": "500ms", "crash": [0], "for": "2s" }] })"}),
    [](const auto& i) { return i.param.name; });

TEST_P(WrongSetting, WhyCommandNamesTheMisconfiguredSettingAndAValueThatFixesIt) {
  const InFreshFolder folder{"why_setting"};
  std::ofstream{"c.json"} << GetParam().config;
  const Spoken said = say({"why", "c.json", "--json", "--requests", "0"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto change = nlohmann::json::parse(said.out)["points"][0]["change"];
  ASSERT_TRUE(change.is_object()) << said.out;
  const std::string setting = change["setting"];
  ASSERT_TRUE(setting.starts_with(GetParam().setting)) << said.out;
  // The suggested value also helps in a full-length run.
  const auto errors_and_p99 = [](const std::vector<std::string>& set) {
    std::vector<std::string> command{"run", "c.json", "--json"};
    command.insert(command.end(), set.begin(), set.end());
    const auto metrics = nlohmann::json::parse(say(command).out)["metrics"];
    const auto& latency = metrics["requests"]["latency_us"];
    return std::pair{metrics["requests"]["error_fraction"].get<double>(),
                     latency["p99"].is_number() ? latency["p99"].get<double>() : HUGE_VAL};
  };
  std::vector<std::string> set{"--set", setting + "=" + change["instead"].dump()};
  for (const auto& [other, value] : change["with"].items()) {
    set.insert(set.end(), {"--set", other + "=" + value.dump()});
  }
  const auto before = errors_and_p99({});
  const auto after = errors_and_p99(set);
  EXPECT_TRUE(after.first < 0.5 * before.first || after.second < 0.8 * before.second)
      << before.first << " " << before.second << ", then " << after.first << " " << after.second;
}

TEST(Why, DiagnosesAHotPartitionThatHasNoHotKey) {
  const InFreshFolder folder{"why_partition"};
  std::ofstream{"c.json"} << R"({ "system": "orders", "duration": "2s",
    "cluster": { "nodes": 12, "node": { "database": "cassandra" } },
    "clients": { "retries": 0 }, "orders": { "by_time": "global" },
    "workload": { "arrivals": { "rate": "7k/s" }, "mix": { "place": 0.5, "get": 0.5 },
                  "keys": { "count": "1M", "distribution": "uniform" } } })";
  const Spoken said = say({"why", "c.json", "--json"});
  ASSERT_EQ(said.status, 0) << said.err;
  EXPECT_EQ(nlohmann::json::parse(said.out)["points"][0]["held_back_by"], "hot_partition")
      << said.out;
}

TEST(Why, NamesTheCrashThatOverloadsTheOtherNodes) {
  const InFreshFolder folder{"why_away"};
  std::ofstream{"c.json"} << R"({ "duration": "2s", "cluster": { "nodes": 4 },
    "clients": { "timeout": "50ms" }, "events": [{ "at": "500ms", "crash": [1, 2], "for": "1s" }],
    "workload": { "arrivals": { "rate": "30k/s" }, "keys": { "distribution": "uniform" } } })";
  const std::string said = say({"why", "c.json", "--quiet"}).out;
  EXPECT_NE(said.find("Bottleneck: nodes 1 and 2 down from 500ms"), std::string::npos) << said;
}

TEST(Why, NamesTheFaultDuringWhichManyRequestsFailed) {
  const InFreshFolder folder{"why_failed"};
  std::ofstream{"c.json"} << R"({ "duration": "3s", "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "distribution": "uniform" } },
    "clients": { "timeout": "50ms", "retries": 0 },
    "events": [{ "at": "500ms", "slow": [4], "factor": 1.1, "for": "100ms" },
               { "at": "1s", "crash": [0, 1], "for": "1s" }] })";
  const Spoken said = say({"why", "c.json", "--json"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto point = nlohmann::json::parse(said.out)["points"][0];
  EXPECT_EQ(point["held_back_by"], "fault");
  const std::string text = point["text"];
  EXPECT_NE(text.find("The error rate is "), std::string::npos) << text;
  EXPECT_NE(text.find("Nodes 0 and 1 down from 1.00s to 2.00s (100% of failures)"),
            std::string::npos)
      << text;
  const std::string answer = say({"run", "c.json"}).out;
  EXPECT_NE(answer.find("  nodes 0 and 1 down from 1.00s"), std::string::npos) << answer;
}

TEST(Why, DrawsTheCriticalPathOfTheSlowestRequest) {
  const InFreshFolder folder{"why_steps"};
  std::ofstream{"c.json"} << R"({ "duration": "1s", "cluster": { "nodes": 6 },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": "200/s" }, "keys": { "distribution": "uniform" } },
    "events": [{ "at": "0s", "slow": [5], "factor": 100, "for": "1h" }] })";
  const std::string said = say({"why", "c.json"}).out;
  const std::size_t steps = said.find("Critical path of the slowest request\n  network to node ");
  ASSERT_NE(steps, std::string::npos) << said;
  EXPECT_LT(said.find("service at node 5", steps), said.find("network to the client", steps))
      << said;
  for (const char* without : {"--quiet", "--format=csv", "--requests=0"}) {
    const Spoken other = say({"why", "c.json", without});
    EXPECT_EQ(other.status, 0) << other.err;
    EXPECT_EQ(other.out.find("Critical path"), std::string::npos) << without;
  }
}

TEST(Why, CountsRequestsUnansweredAtTheEnd) {
  const InFreshFolder folder{"why_waiting"};
  std::ofstream{"c.json"} << R"({ "duration": "1s",
    "cluster": { "nodes": 3, "node": { "queue": 1000000, "servers": 1 } },
    "clients": { "timeout": "1000s" }, "workload": { "arrivals": { "rate": "20k/s" } } })";
  const std::string said = say({"why", "c.json", "--quiet"}).out;
  EXPECT_NE(said.find("requests were unanswered when the run ended"), std::string::npos) << said;
}

TEST(Why, NamesASaturatedConsumerAndAChangeThatRelievesIt) {
  const InFreshFolder folder{"why_consumer"};
  std::ofstream{"c.json"} << R"({ "system": "analytics", "duration": "200ms", "warmup": "50ms",
    "cluster": { "nodes": 6, "node": { "service": { "append": "3us", "write_kib": "0s" } } },
    "workload": { "arrivals": { "rate": "150k/s" }, "mix": { "event": 1 },
      "keys": { "count": 1000, "distribution": {
        "hotspot": { "hot_keys": 0.001, "hot_requests": 0.9 } } } } })";
  const Spoken said = say({"why", "c.json", "--json", "--requests", "0"});
  ASSERT_EQ(said.status, 0) << said.err;
  const auto point = nlohmann::json::parse(said.out)["points"][0];
  EXPECT_EQ(point["held_back_by"], "consumer") << said.out;
  ASSERT_TRUE(point["change"].is_object()) << said.out;
  EXPECT_TRUE(point["change"]["setting"].get<std::string>().starts_with("/analytics/"));
  EXPECT_LT(point["change"]["after"]["consumer"], 0.8);
}

TEST(Why, DeadNodesDoNotMakeAnEvenLoadLookSkewed) {
  const InFreshFolder folder{"why_dead_nodes"};
  std::ofstream{"c.json"} << R"({ "duration": "1s", "warmup": "500ms",
    "cluster": { "nodes": 6, "failure_detection": "10ms",
                 "node": { "servers": 1, "service": { "get": "1ms" } } },
    "store": { "replication": { "replicas": 6, "read_quorum": 1, "write_quorum": 1,
                                "read_from": "quorum" } },
    "workload": { "arrivals": { "rate": "2500/s" }, "mix": { "get": 1 },
                  "keys": { "distribution": "uniform" } },
    "events": [{ "at": "0s", "crash": [0, 1, 2] }] })";
  const Spoken said = say({"why", "c.json", "--json", "--requests", "0"});
  ASSERT_EQ(said.status, 0) << said.err;
  EXPECT_EQ(nlohmann::json::parse(said.out)["points"][0]["held_back_by"], "all_nodes") << said.out;
}

TEST(Why, NamesASlowNodeBesideTheHotKeyThatFailsRequests) {
  const InFreshFolder folder{"why_two"};
  std::ofstream{"c.json"} << R"({ "duration": "2s", "warmup": "200ms",
    "cluster": { "nodes": 16, "node": { "servers": 1 } },
    "workload": { "arrivals": { "rate": "15k/s" }, "mix": { "get": 1 }, "keys": {
      "distribution": "uniform", "flash": [{ "at": "500ms", "for": "2s", "share": 0.5 }] } },
    "events": [{ "at": "500ms", "slow": [3], "factor": 8 }] })";
  const std::string said = say({"run", "c.json"}).out;
  EXPECT_NE(said.find("hot key "), std::string::npos) << said;
  EXPECT_NE(said.find("node 3 slow from 500ms"), std::string::npos) << said;
}

TEST(Why, NamesTheKeyThatFillsAnInterfaceAndChangesTheDesign) {
  const InFreshFolder folder{"why_key_behind"};
  std::ofstream{"c.json"} << R"({ "duration": "2s",
    "cluster": { "nodes": 9, "network": { "bandwidth": "100Mbit/s" } },
    "workload": { "arrivals": { "rate": "1k/s" }, "value_size": "16KiB", "mix": { "get": 1 },
      "keys": { "distribution": "uniform", "flash": [{ "at": "0s", "for": "4s", "share": 0.6 }] } } })";
  const auto point = nlohmann::json::parse(say({"why", "c.json", "--json"}).out)["points"][0];
  EXPECT_EQ(point["held_back_by"], "interface");
  EXPECT_TRUE(point["cause"].get<std::string>().starts_with("hot key ")) << point["cause"];
  EXPECT_EQ(point["change"]["setting"], "/store/mitigations");
}

TEST(Why, BlamesAFaultOnlyForRequestsWhoseReplicasItTook) {
  const InFreshFolder folder{"why_touched"};
  // Either crash takes the only replica of a sixth of the keys, and the later one lasts a third as
  // long.
  std::ofstream{"c.json"} << R"({ "duration": "4s", "warmup": "0s",
    "cluster": { "nodes": 6, "failure_detection": "1ms" }, "clients": { "retries": 0 },
    "store": { "placement": { "strategy": "modulo" }, "replication": { "replicas": 1 } },
    "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "distribution": "uniform" } },
    "events": [{ "at": "1s", "crash": [0] }, { "at": "3s", "crash": [1] }] })";
  const auto failed =
      nlohmann::json::parse(say({"run", "c.json", "--json"}).out)["metrics"]["waits"]["failed"];
  EXPECT_EQ(failed[0]["node"]["id"], 0);
  EXPECT_NEAR(failed[0]["node"]["share"].get<double>(), 0.75,
              0.1);  // of a sample; the seed is fixed
}

TEST(Why, AcceptsTheFolderOfASweep) {
  const InFreshFolder folder{"why_folder"};
  std::ofstream{"c.json"} << R"({ "duration": "200ms", "replications": 1, "rank_by": "p99" })";
  ASSERT_EQ(say({"run", "c.json", "--over", "cluster.nodes=4,6", "--out", "s"}).status, 0);
  EXPECT_EQ(say({"check", "c.json", "--over", "cluster.nodes=4,6"}).status, 0);
  EXPECT_EQ(nlohmann::json::parse(say({"why", "s", "--json"}).out)["points"].size(), 2u);
}

TEST(Why, RejectsLabStudyConfig) {
  const InFreshFolder folder{"why_study"};
  std::ofstream{"c.json"} << R"({ "system": "lab" })";
  EXPECT_EQ(say({"why", "c.json"}).err,
            "shardsim: error: c.json: a study has no requests to diagnose; why needs a "
            "\"system\"\n");
}

}  // namespace
}  // namespace shardsim
