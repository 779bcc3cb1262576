// Goal: --at plays the events that it names, and each event's errors, demand and recovery time are
// those of arithmetic. Method: small clusters with constant service times. Seeds are fixed, so
// there are no false positives; where a count is random, its tolerance is five standard deviations.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/run.h"
#include "sim/scenario/timed_events.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/config_commands.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

using TimelineJson = nlohmann::json;

/// 3,500 reads/s of 500 us each keep seven nodes without replicas 25% busy.
constexpr const char* kSevenNodes = R"({
  "cluster": { "nodes": 7, "failure_detection": "1ms", "topology": { "zones": 1 },
               "node": { "cores": 1, "service": { "get": "500us", "coordinate": "0s", "read_kib": "0s" } } },
  "store": { "replication": { "replicas": 1 }, "placement": { "strategy": "modulo" } },
  "clients": { "retries": 0, "timeout": "100ms" }, "slo": ["p99 < 50ms"],
  "workload": { "arrivals": { "process": "constant", "rate": "3500/s" }, "mix": { "get": 1 },
                "keys": { "count": "100k", "distribution": "uniform" } } })";

std::string seven_nodes_without_slo() {
  TimelineJson config = TimelineJson::parse(kSevenNodes);
  config.erase("slo");
  return config.dump();
}

Spoken command_with_events(std::vector<std::string> command, const std::vector<std::string>& events,
                           const std::vector<std::string>& settings = {},
                           const std::string& config = kSevenNodes) {
  for (const std::string& event : events) command.insert(command.end(), {"--at", event});
  return command_on_config(std::move(command), config, settings);
}

TimelineJson result_with_events(const std::vector<std::string>& events,
                                const std::vector<std::string>& settings = {},
                                const std::string& config = kSevenNodes) {
  const Spoken said = command_with_events({"run", "--json"}, events, settings, config);
  EXPECT_EQ(said.status, 0) << said.err;
  return TimelineJson::parse(said.out);
}

TEST(PlayedTimeline, ASeventhOfTheRequestsFailWhileOneOfSevenNodesIsDown) {
  const TimelineJson result = result_with_events({"2s: crash node 3 for 4s"});
  const TimelineJson& events = result["metrics"]["events"];
  ASSERT_EQ(events.size(), 2U);
  EXPECT_EQ(events[0]["name"], "crash node 3");
  EXPECT_EQ(events[1]["at_s"], 6);
  EXPECT_NEAR(events[0]["errors"], 4 * 3500.0 / 7, 5 * std::sqrt(2000.0 * 6 / 7));
  EXPECT_EQ(events[0]["errors"], result["metrics"]["requests"]["failed"]["total"]);
  EXPECT_NEAR(events[0]["recovery_s"], 4, 0.05);
  EXPECT_LE(events[1]["recovery_s"], 0.05);
  EXPECT_EQ(result["summary"]["recovery_s"], events[0]["recovery_s"]);
  EXPECT_NEAR(result["metrics"]["recovery"]["before"]["demand_fraction"], 0.25, 0.06);
  EXPECT_NEAR(result["metrics"]["window"]["end_s"], 6 + 5, 1.5)
      << "five healthy seconds end the run";
}

TEST(PlayedTimeline, ARampWithinTheWarmupIsNoEvent) {
  const auto events_with_warmup = [](const std::string& warmup) {
    const std::string ramp = R"(rate=[["0s", "1k/s"], ["200ms", "2k/s"], ["500ms", "3k/s"]])";
    const TimelineJson result = result_with_events({}, {ramp, "duration=2s", "warmup=" + warmup});
    return result["metrics"].value("events", TimelineJson::array()).size();
  };
  EXPECT_EQ(events_with_warmup("100ms"), 2U);
  EXPECT_EQ(events_with_warmup("500ms"), 0U);
}

TEST(PlayedTimeline, OnlyARestartHasAWait) {
  const TimelineJson events =
      result_with_events({"1s: crash node 3 for 1s", "3s: restart node 2 for 1s"},
                         {"duration=5s"})["config"]["events"];
  EXPECT_FALSE(events[0].contains("wait"));
  EXPECT_EQ(events[1]["wait"], "5s");
}

TEST(PlayedTimeline, EventsDependOnNeitherTheIntervalNorTheLengthOfTheRun) {
  const auto first_event = [](const std::vector<std::string>& settings) {
    return result_with_events({"1s: slow node 0 10x for 1s"}, settings)["metrics"]["events"][0];
  };
  const TimelineJson event = first_event({});
  EXPECT_GT(event["recovery_s"], 1);
  EXPECT_EQ(first_event({"metrics.interval=20ms"}), event);
  EXPECT_EQ(first_event({"duration=20s"}), event);
}

TEST(WatchOfARun, DecidesTheSameHoweverOftenProgressIsReported) {
  for (const char* rate : {"rate=3500", "rate=20k"}) {
    const ConfigFile config =
        config_from_text(kSevenNodes, "c.json",
                         {.set = {rate, R"(challenge={"window": "2s"})"}, .seed = {}}, built_in());
    EXPECT_EQ(run_scenario(*config.first, {.progress_calls = 1}).metrics,
              run_scenario(*config.first, {.progress_calls = 5000}).metrics)
        << rate;
  }
}

TEST(PlayedTimeline, ALastingOverloadHasItsDemandAndNeverRecovers) {
  const TimelineJson result = result_with_events({"1s: rate=6x"}, {"duration=3s"});
  const TimelineJson& event = result["metrics"]["events"][0];
  EXPECT_NEAR(event["demand_fraction"], 6 * 0.25, 0.1);
  EXPECT_EQ(event["is_demand_capped"], false);
  EXPECT_EQ(event["recovery_s"], "Infinity");
  EXPECT_EQ(result["bounds"]["recovery_s"], "unbounded");
}

// Four consumers read 800 events/s. Each second of 1,000 leaves 200, which then drain at 200/s. The
// backlog also has the events of an open pane, so its peaks are compared.
TEST(PlayedTimeline, ABacklogPeaksAndDrainsAtTheDifferenceOfTheRates) {
  const auto events_after = [](const std::string& burst) {
    return result_with_events({"4s: rate=1000/s for " + burst}, {}, R"({ "system": "analytics",
    "cluster": { "nodes": 4, "topology": { "zones": 1 },
                 "node": { "cores": 4, "database": "kafka", "service": { "scan_row": "5ms" } } },
    "store": { "replication": { "scheme": "primary_backup" } }, "analytics": { "partitions": 4, "clients": "10k" },
    "workload": { "mix": { "event": 1 }, "keys": { "distribution": "uniform" }, "value_size": "200B",
                  "arrivals": { "process": "constant", "rate": "600/s" } } })")["metrics"]
                                                                               ["events"];
  };
  const TimelineJson brief = events_after("10s");
  const TimelineJson longer = events_after("20s");
  EXPECT_NEAR(longer[0]["demand_fraction"], 1000.0 / 800, 0.1);
  EXPECT_NEAR(
      longer[0]["backlog"]["peak"].get<double>() - brief[0]["backlog"]["peak"].get<double>(),
      10 * 200, 300);
  // The most loaded consumer drains last, and a step is 5% of the time since the event.
  EXPECT_NEAR(longer[1]["recovery_s"].get<double>() - brief[1]["recovery_s"].get<double>(), 10,
              2.5);
}

TEST(PlayedTimeline, OneOperationsRateRisesOnlyForItsTime) {
  const TimelineJson metrics = result_with_events(
      {"1s: rates.put=5x for 1s"},
      {"duration=3s", "warmup=0s", R"(workload.mix={"get": 9, "put": 1})"})["metrics"];
  EXPECT_NEAR(metrics["ops"]["get"]["offered"], 3 * 3150, 5 * std::sqrt(0.09 * 10500));
  for (const int second : {0, 1, 2}) {
    const double puts = second == 1 ? 5 * 350 : 350;
    EXPECT_NEAR(metrics["timeline"]["ops"]["put"]["offered"][static_cast<std::size_t>(second)],
                puts, 5 * std::sqrt(puts));
  }
}

TEST(PlayedTimeline, EventsOfAConfigTakeTheSameNames) {
  const std::vector<std::string> length{"duration=2s", "warmup=0s"};
  std::vector<std::string> settings = length;
  settings.emplace_back(
      R"(events=[{"at": "500ms", "join": 2}, {"at": "1s", "hot_reads": "20%", "for": "200ms"}])");
  const TimelineJson metrics = result_with_events({}, settings)["metrics"];
  EXPECT_EQ(metrics["events"].size(), 3U);
  EXPECT_EQ(metrics, result_with_events({"500ms: join=2", "1s: hot_reads=20% for 200ms"},
                                        length)["metrics"]);
}

TEST(PlayedTimeline, AStoredResultRunsAgainWithItsEvents) {
  const InFreshFolder folder{"timeline_rerun"};
  std::ofstream{"c.json"} << kSevenNodes;
  ASSERT_EQ(say({"run", "c.json", "--at", "1s: rate=2x for 1s", "--set", "duration=3s", "--out",
                 "r.json"})
                .status,
            0);
  const auto rerun = [](const char* setting) {
    return TimelineJson::parse(say({"run", "r.json", "--json", "--set", setting}).out)["metrics"];
  };
  EXPECT_EQ(rerun("seed=1"), TimelineJson::parse(read_entire_file("r.json"))["metrics"]);
  EXPECT_NEAR(rerun("rate=1750")["events"][0]["demand_fraction"], 0.25, 0.06);
}

TEST(PlayedTimeline, RecommendsTheSimplestDesignThatRecovers) {
  const auto ranking = [](const std::vector<std::string>& more) {
    std::vector<std::string> settings{
        "duration=3s", R"(designs={"one": {}, "three": {"replicas": 3, "consistency": "ONE"},
      "five": {"replicas": 5, "consistency": "ONE"}})"};
    settings.append_range(more);
    return TimelineJson::parse(
        command_with_events({"run", "--json"}, {"1s: crash node 0"}, settings).out)["ranking"];
  };
  const TimelineJson all = ranking({});
  EXPECT_EQ(all["groups"][0]["leaders"], TimelineJson::parse("[1]"));
  EXPECT_EQ(all["flags"], TimelineJson::parse(R"(["no recovery", "", ""])"));
  // Until the crash is detected, a seventh of the requests time out.
  const TimelineJson slow =
      ranking({"cluster.failure_detection=1s", R"(slo=["recovery < 500ms"])"});
  EXPECT_EQ(slow["meets_slo"][0], false);
  EXPECT_EQ(slow["meets_slo"][1], false);
}

// One node needs five times 25%. Its queue stays below a second, so every request meets this SLO.
TEST(PlayedTimeline, ASingleDesignThatIsOverloadedFailsWithinItsSlo) {
  const std::string said = command_with_events({"run", "-q"}, {"1s: slow node 3 5x"},
                                               {"duration=3s", "clients.timeout=5s",
                                                R"(slo=["p99 < 2s"])", R"(designs={"only": {}})"})
                               .out;
  EXPECT_TRUE(said.contains("The design fails")) << said;
  EXPECT_FALSE(said.contains("SLO met")) << said;
}

TEST(PlayedTimeline, ListsTheSloMissesOfDesignsThatRecover) {
  const std::string said =
      command_with_events(
          {"run"}, {"1s: slow node 3 5x for 1s"},
          {"duration=4s",
           R"(designs={"small": {}, "fast": {"cluster.node.service.get": "100us"}})"})
          .out;
  EXPECT_TRUE(said.contains("SLO missed until the recovery: small (")) << said;
  EXPECT_TRUE(said.contains("Recommended: \"fast\"")) << said;
}

// Reads of 3 ms need 150% of seven nodes.
TEST(PlayedTimeline, BlamesNoEventForADesignThatIsSaturatedBefore) {
  const std::string said =
      command_with_events(
          {"run"}, {"1s: rate=2x for 1s"},
          {"duration=3s", R"(designs={"plain": {}, "slow": {"cluster.node.service.get": "3ms"}})"})
          .out;
  EXPECT_TRUE(said.contains("slow (saturated before any event)")) << said;
  EXPECT_TRUE(said.contains("3.50k ops/s to 7.00k ops/s")) << said;
}

// A seventh of the requests fail for 4 s, in an interval that ends when the node returns.
TEST(PlayedTimeline, HealthyTimeDoesNotDiluteAnOutage) {
  for (const char* duration : {"duration=8s", "duration=100s"}) {
    const TimelineJson result =
        result_with_events({"2s: crash node 3 for 4s"}, {duration, R"(slo=["errors < 5%"])"});
    const TimelineJson& event = result["metrics"]["events"][0];
    EXPECT_NEAR(event["judged_s"], 4, 1e-6);
    EXPECT_NEAR(event["judged"][0]["value"], 1.0 / 7, 0.015);
    EXPECT_EQ(result["summary"]["holds"], 0) << duration;
  }
}

TEST(PlayedTimeline, AnOutageCountsWithoutAnSloAndBesideAnOperationsOwnBound) {
  const std::vector<std::string> outage{"duration=600s", "rate=350",
                                        R"(workload.mix={"get": 9, "put": 1})",
                                        R"(events=[{"at": "2s", "crash": [3], "for": "2s"}])"};
  for (const bool has_slo : {false, true}) {
    std::vector<std::string> settings = outage;
    if (has_slo) settings.emplace_back(R"(slo=["ops.put.errors < 50%"])");
    const TimelineJson summary =
        result_with_events({}, settings, seven_nodes_without_slo())["summary"];
    EXPECT_LT(summary["error_fraction"], 0.001);
    EXPECT_EQ(summary["holds"], 0) << has_slo;
  }
  std::vector<std::string> settings = outage;
  settings.emplace_back("consistency=ONE");
  const Spoken said = command_with_events(
      {"run", "--json", "--over", "replicas=1,3", "--seeds", "1", "--rank-by", "p50"}, {}, settings,
      seven_nodes_without_slo());
  EXPECT_EQ(TimelineJson::parse(said.out)["ranking"]["flags"],
            TimelineJson::parse(R"(["more errors", ""])"));
}

// The slow node needs 115% for 3 s, and its queue drains before the run ends.
TEST(PlayedTimeline, ABriefBurstDoesNotHideALongerOverload) {
  const auto holds = [](const std::vector<std::string>& events) {
    return result_with_events(events, {"clients.timeout=10s", "duration=30s"},
                              seven_nodes_without_slo())["summary"]["holds"];
  };
  const std::string burst = "1s: rate=8x for 100ms";
  EXPECT_EQ(holds({burst}), 1);
  EXPECT_EQ(holds({burst, "4s: slow node 0 4.6x for 3s"}), 0);
}

TEST(PlayedTimeline, TheDemandOfARunIsThatOfItsWorstEvent) {
  for (const int factor : {3, 8}) {
    const TimelineJson demand = result_with_events(
        {fmt::format("2s: slow node 0 {}x for 2s", factor)}, {"duration=20s"})["demand"];
    EXPECT_NEAR(demand["peak"], factor * 0.25, factor * 0.25 * 5 / std::sqrt(1000.0));
    EXPECT_EQ(demand["peak_load"]["length_s"], 2);
  }
}

// The seven nodes saturate at 14,000 reads a second, and the search brackets that within a tenth.
TEST(PlayedTimeline, CapacityIsTheNormalRateAtWhichABurstHolds) {
  const Spoken said =
      command_with_events({"capacity", "--json"}, {"1s: rate=2x for 2s"}, {"duration=4s"});
  ASSERT_EQ(said.status, 0) << said.err;
  EXPECT_NEAR(TimelineJson::parse(said.out)["strategies"][0]["rate_per_s"]["value"], 14'000 / 2.0,
              700);
}

// 1,000 keys with 3,500 reads a second are all cached, until each must be read again.
TEST(PlayedTimeline, AFlushEmptiesACacheWithoutMachines) {
  const TimelineJson metrics = result_with_events(
      {},
      {"duration=6s", "keys=1000", R"(events=[{"at": "3s", "flush_caches": ["all"]}])",
       R"(store.mitigations=[{"kind": "front_cache", "entries": 1000, "ttl": "1h"}])"})["metrics"];
  EXPECT_GT(metrics["recovery"]["before"]["min_hit_fraction"], 0.99);
  // The first span has 1,050 reads of 1000 (1 - e^-1.05) = 650 keys.
  EXPECT_NEAR(metrics["events"][0]["min_hit_fraction"], 1 - 650.0 / 1050, 0.06);
}

TEST(PlayedTimeline, WhyProposesAChangeThatEndsARetryStorm) {
  const Spoken said = command_on_config({"why", "--json"}, R"({ "duration": "60s",
    "cluster": { "nodes": 3, "node": { "cores": 1, "service": "5ms" } },
    "store": { "replication": { "replicas": 1 } },
    "workload": { "rates": { "get": "400/s" }, "keys": { "count": "100k", "distribution": "uniform" } },
    "events": [{ "at": "10s", "slow": [0, 1, 2], "factor": 4, "for": "5s" }] })",
                                        {});
  const TimelineJson change = TimelineJson::parse(said.out)["points"][0]["change"];
  EXPECT_EQ(change["before"]["recovery_s"], "Infinity");
  ASSERT_TRUE(change["after"]["recovery_s"].is_number());
  EXPECT_LT(change["after"]["recovery_s"], 30);
}

TEST(PlayedTimeline, RefusesAnEventThatCannotApply) {
  for (const auto& [event, cause] : {std::pair{"zone outage", "begins with no time"},
                                     {"1s: flood", "there is no event"},
                                     {"0s: crash node 0", "the time before"},
                                     {"1s: crash node 7", "node 7"},
                                     {"1s: slow node 3", "slow node 3 6x"},
                                     {"1s: restart node 7", "node 7"},
                                     {"1s: restart seven", "restart node 3"},
                                     {"1s: join=1 for 2s", "no duration"},
                                     {"1s: crash node 0 for ever", "no duration"},
                                     {"1s: rate=0x", "no rate above 0"},
                                     {"1s: rates.get=0.5x", "can only rise"},
                                     {"1s: rates.gte=2x", "no operation"},
                                     {"9s: rate=2x", "the run ends at 5s"}}) {
    const Spoken said = command_with_events({"check"}, {event}, {"duration=5s"});
    EXPECT_EQ(said.status, 2) << event;
    EXPECT_TRUE(has_printed(said, cause));
  }
}

TEST(PlayedTimeline, RefusesChangesOfOneLoadThatWouldAddUp) {
  EXPECT_EQ(command_with_events({"check"}, {"1s: hot_reads=20%", "2s: hot_reads=10%"}).status, 2);
  EXPECT_EQ(command_with_events({"check"}, {"1s: rates.get=2x for 2s", "2s: rates.get=3x"}).status,
            2);
  EXPECT_EQ(command_with_events({"check"}, {"1s: rates.get=2x for 1s", "2s: rates.get=3x"}).status,
            0);
  EXPECT_EQ(
      command_with_events({"check", "--over", "hot_reads=5%,9%"}, {"1s: hot_reads=20%"}).status, 2);
}

TEST(PlayedTimeline, KeepsTheOtherEventsOfItsConfig) {
  const TimelineJson events = result_with_events(
      {"1s: slow node 3 2x"},
      {"rate=100",
       R"(events=[{"at": "1s", "slow": [4], "factor": 2}, {"at": "40s", "add_nodes": 1}])"})
      ["metrics"]["events"];
  ASSERT_EQ(events.size(), 2U);
  EXPECT_TRUE(events[0]["name"].get<std::string>().contains("node 4"));
  EXPECT_EQ(events[1]["at_s"], 40);
}

TEST(PlayedTimeline, TakesEachChallengeOfEachSystem) {
  for (const char* system : {"kv_store", "time_series", "feed", "video", "analytics", "orders"}) {
    const std::string file = source_path(fmt::format("configs/{0}/{0}.json", system));
    const JsonValue problem = parse_json(read_entire_file(file), file);
    for (const auto& [name, challenge] : problem.find("challenges")->members) {
      if (name == "normal") continue;
      const ConfigFile config = load_config(
          file, {.set = {fmt::format(R"(timeline=["2s: {}"])", name)}, .seed = {}}, built_in());
      const std::vector<EventName> events = timed_events_of(*config.first);
      ASSERT_FALSE(events.empty()) << system << ": " << name;
      EXPECT_EQ(events[0].at, 2s) << system << ": nothing of " << name << " begins sooner";
      EXPECT_FALSE(config.first->challenge.on);
    }
  }
}

TEST(PlayedTimeline, RequestsThatEndAfterTheNextEventCountForTheEventThatDelayedThem) {
  const TimelineJson events = result_with_events(
      {},
      {"duration=4s", "clients.timeout=1s", "clients.retries=2",
       R"(events=[{"at": "1s", "loss": 0.02, "for": "500ms"}, {"at": "2s", "slow": [3], "factor": 1.01}])"})
      ["metrics"]["events"];
  EXPECT_NEAR(events[0]["worst_p99_us"], 1e6, 0.1e6);
  EXPECT_LT(events[2]["worst_p99_us"], 10e3);
  EXPECT_EQ(events[2]["recovery_s"], 0);
}

}  // namespace
}  // namespace shardsim
