// Goal: summaries, reports and exports state what the result file knows. Method: compare them with
// the result's own metrics, on random runs and on closed forms. Seeds are fixed, so there are no
// false positives.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

#include "sim/records/whole_file.h"
#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

using HarmJson = nlohmann::json;

/// Any 27 consecutive seeds give every combination of replication, limit and events.
HarmJson random_harmful_config(std::uint64_t seed) {
  std::uint64_t digits = seed;
  const auto pick = [&](std::initializer_list<const char*> texts) {
    return HarmJson::parse(texts.begin()[std::exchange(digits, digits / 3) % 3]);
  };
  HarmJson config = HarmJson::parse(R"({ "duration": "1500ms", "warmup": "100ms", "answer": "Mine.",
    "cluster": { "nodes": 3, "failure_detection": "50ms" }, "clients": { "timeout": "50ms" },
    "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 2000 },
                  "mix": { "get": 0.5, "put": 0.5 } } })");
  config["seed"] = seed;
  config["store"]["replication"] =
      pick({R"({ "replicas": 1 })", R"({ "replicas": 3, "read_quorum": 1, "write_quorum": 1 })",
            R"({ "replicas": 3, "scheme": "primary_backup", "commit": "none" })"});
  config["store"].update(pick({"{}", R"({ "capacity": { "write_units": "100/s", "saved": "0s" } })",
                               R"({ "rebalance": { "throttle": "10KB/s" } })"}));
  config["events"] = pick(
      {R"([{ "at": "300ms", "crash": [0, 1], "for": "100ms", "disk": "lost" }])",
       R"([{ "at": "300ms", "add_nodes": 1 }])",
       R"([{ "at": "200ms", "crash": [0], "for": "500ms" }, { "at": "800ms", "crash": [1], "for": "500ms" }])"});
  return config;
}

/// The words that must state the harms of a result. This list is independent of the product's.
std::set<std::string> words_for_harms(const HarmJson& metrics) {
  const auto value = [&](const char* pointer) {
    const HarmJson found = metrics.value(HarmJson::json_pointer{pointer}, HarmJson{});
    return found.is_number() ? found.get<double>() : 0;
  };
  std::set<std::string> words;
  for (const auto& [pointer, word] : {std::pair{"/replacement/keys_lost_fraction", "data lost"},
                                      {"/replication/acknowledged_writes_lost", "writes lost"},
                                      {"/replication/stale_reads", "stale reads"},
                                      {"/requests/failed/total", "errors"},
                                      {"/capacity/throttled", "throttled"}}) {
    if (value(pointer) > 0) words.insert(word);
  }
  for (const HarmJson& operation : metrics["rebalance"]["operations"]) {
    if (operation["finished"] == false) words.insert("unfinished migrations");
  }
  if (value("/replication/leaders/elections") > 0 &&
      value("/replication/leaders/max_over_mean") > 1.5)
    words.insert("leader imbalance");
  return words;
}

TEST(Harm, EachOneInARandomResultIsInTheSummaryAndTheReport) {
  const InFreshFolder folder{"harm_random"};
  std::set<std::string> seen;
  for (std::uint64_t seed = 1; seed <= 27; ++seed) {
    const HarmJson config = random_harmful_config(seed);
    SCOPED_TRACE(fmt::format("seed {}: {}", seed, config.dump()));
    std::ofstream{"c.json"} << config;
    const Spoken single = say({"run", "c.json", "--quiet", "--out", "r.json"});
    ASSERT_EQ(single.status, 0) << single.err;
    ASSERT_EQ(say({"report", "r.json", "--data", "d.json"}).status, 0);
    const HarmJson section = HarmJson::parse(read_entire_file("d.json"))["sections"][0];
    // Its first point is the single run, under one of two conditions.
    const std::string folder_of_sweep = fmt::format("s{}", seed);
    const Spoken sweep = say({"sweep", "c.json", "--over", "cluster.node.queue=1000,999", "--over",
                              "workload.value_size=1KiB,2KiB", "--out", folder_of_sweep, "--jobs",
                              "1", "--rank-by", "p99"});
    const HarmJson summary = HarmJson::parse(read_entire_file(folder_of_sweep + "/summary.json"));
    for (const std::string& word :
         words_for_harms(HarmJson::parse(read_entire_file("r.json"))["metrics"])) {
      seen.insert(word);
      for (const std::string& text : {single.out, section.value("facts", HarmJson{}).dump(),
                                      sweep.out, summary["decision"]["caveats"].dump()})
        EXPECT_NE(unwrapped_lower_case(text).find(word), std::string::npos)
            << word << " in " << text;
    }
  }
  EXPECT_EQ(seen.size(), 7u) << "only these occurred: " << HarmJson(seen);
}

TEST(Harm, LostDataIsTheShareOfKeysWhoseReplicasAllLostTheirDisks) {
  const InFreshFolder folder{"harm_lost"};
  // Rendezvous hashing draws replica sets at random: 2 of 6 nodes hold both replicas of 1/15.
  std::ofstream{"c.json"} << R"({ "duration": "1s", "warmup": "100ms",
    "cluster": { "nodes": 6, "topology": { "zones": 1, "racks": 1 } },
    "store": { "placement": { "strategy": "rendezvous" } },
    "workload": { "arrivals": { "rate": "200/s" }, "keys": { "count": 60000 } },
    "events": [{ "at": "500ms", "crash": [0, 1], "for": "50ms", "disk": "lost" }] })";
  for (const auto& [replicas, lost] : {std::pair{1, 1.0 / 3}, {2, 1.0 / 15}, {3, 0.0}}) {
    const HarmJson result =
        HarmJson::parse(say({"run", "c.json", "--json", "--set",
                             fmt::format("store.replication.replicas={}", replicas)})
                            .out);
    EXPECT_NEAR(result["metrics"]["replacement"]["keys_lost_fraction"].get<double>(), lost,
                0.1 * lost);
  }
}

constexpr const char* kUnreplicatedStore = R"({ "duration": "6s", "warmup": "0s",
  "cluster": { "nodes": 4, "failure_detection": "1ms" }, "clients": { "timeout": "10ms" },
  "store": { "placement": "modulo", "replication": { "replicas": 1 } },
  "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": "10k", "distribution": "uniform" } },
  "events": [{ "at": "1s", "crash": [0], "for": "1s" }, { "at": "2500ms", "crash": [1], "for": "3s" }] })";

TEST(Harm, ComparisonStatesThatOfEachResult) {
  const InFreshFolder folder{"harm_compared"};
  std::ofstream{"c.json"} << kUnreplicatedStore;
  ASSERT_EQ(say({"run", "c.json", "--out", "kept.json"}).status, 0);
  ASSERT_EQ(say({"run", "c.json", "--out", "lost", "--set", "replications=2", "--set",
                 "events.0.disk=lost"})
                .status,
            0);
  const std::string text = unwrapped_lower_case(say({"compare", "kept.json", "lost", "-q"}).out);
  EXPECT_NE(text.find("] errors: "), std::string::npos) << text;
  EXPECT_NE(text.find("[lost] data lost: 2"), std::string::npos) << text;
}

// The second crash lasts three times as long as the first.
TEST(Harm, FaultIsBlamedOnlyForItsOwnFailures) {
  const InFreshFolder folder{"harm_two_crashes"};
  std::ofstream{"c.json"} << kUnreplicatedStore;
  const std::string text = unwrapped_lower_case(say({"run", "c.json"}).out);
  const std::string fault = "node 1 down from 2.50s to 5.50s (";
  ASSERT_NE(text.find(fault), std::string::npos) << text;
  EXPECT_NEAR(std::stod(text.substr(text.find(fault) + fault.size())), 75, 10);
}

TEST(Harm, RisingCreatorIsAnEvent) {
  const InFreshFolder folder{"harm_rising"};
  std::ofstream{"c.json"} << R"({ "system": "video", "duration": "2s", "warmup": "0s",
    "cluster": { "nodes": 3 }, "workload": { "arrivals": { "rate": 200 } },
    "video": { "rising": { "at": "1s", "over": "100ms", "share": 0.5 } } })";
  ASSERT_EQ(say({"run", "c.json", "--out", "r.json"}).status, 0);
  ASSERT_EQ(say({"report", "r.json", "--data", "d.json"}).status, 0);
  EXPECT_NE(read_entire_file("d.json").find("rising creator: 50%"), std::string::npos);
}

TEST(Harm, RetryStormIsNamedAndNeverBackToNormal) {
  const Spoken said = command_on_config({"run"}, R"({ "duration": "20s", "warmup": "0s",
    "cluster": { "nodes": 1, "node": { "cores": 1, "queue": 100000, "service": { "get": "10ms" } } },
    "store": { "replication": { "replicas": 1 } }, "clients": { "timeout": "1s", "retries": 2, "backoff": "0s" },
    "workload": { "arrivals": { "rate": "70/s" }, "mix": { "get": 1 } },
    "events": [{ "at": "2s", "slow": [0], "factor": 10, "for": "3s" }] })");
  EXPECT_TRUE(has_printed(said, "never"));
  EXPECT_TRUE(has_printed(said, "in a retry storm"));
}

TEST(Harm, StoredEventsStayOnANodeThatIsDown) {
  EXPECT_NEAR(metric_of_config("/faults/keys_without_replica_fraction",
                               R"({ "system": "analytics", "duration": "3s", "warmup": "0s",
    "cluster": { "nodes": 4 }, "store": { "replication": { "replicas": 1 } }, "analytics": { "retention": "10min" },
    "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000, "distribution": "uniform" } },
    "events": [{ "at": "100ms", "crash": [0, 1] }] })"),
              0.5, 0.06);
}

TEST(Harm, IsStatedByWhy) {
  EXPECT_TRUE(has_printed(command_on_config({"why"}, kUnreplicatedStore, {"events.0.disk=lost"}),
                          "data lost 2"));
}

TEST(Harm, DesignThatRejectsLatePointsRanksLast) {
  const Spoken said = command_on_config(
      {"sweep", "--over", "time_series.refuse_late=true,false", "--rank-by", "p50"},
      R"({ "system": "time_series", "duration": "500ms", "warmup": "0s", "replications": 3,
         "time_series": { "late_share": 0.3 }, "workload": { "mix": { "write": 1 } } })");
  EXPECT_TRUE(has_printed(said, "late points rejected at "));
  EXPECT_TRUE(has_printed(said, "the only design that loses no data"));
}

constexpr const char* kFeedOfThirtyFollowees =
    R"({ "system": "feed", "duration": "2s", "warmup": "0s",
  "feed": { "followers": { "mean": 30 } },
  "workload": { "arrivals": { "rate": "300/s" }, "keys": { "count": "20k" }, "mix": { "post": 0.3, "home": 0.7 } } })";

TEST(Harm, LossyTimelinesDropThePostsAboveTheCap) {
  EXPECT_EQ(metric_of_config("/feed/dropped_fraction", kFeedOfThirtyFollowees), 0);
  EXPECT_NEAR(
      metric_of_config("/feed/dropped_fraction", kFeedOfThirtyFollowees, {"feed.most_followed=6"}),
      1 - 6.0 / 30, 0.03);
  EXPECT_TRUE(
      has_printed(command_on_config({"run"}, kFeedOfThirtyFollowees, {"feed.most_followed=6"}),
                  "timeline writes dropped"));
}

TEST(Harm, OnlyACachedFeedHasStalePages) {
  EXPECT_EQ(
      metric_of_config("/feed/stale_page_fraction", kFeedOfThirtyFollowees, {"feed.fan_out=read"}),
      0);
  EXPECT_TRUE(has_printed(
      command_on_config({"run"}, kFeedOfThirtyFollowees, {"feed.fan_out=read", "feed.cache=60s"}),
      "stale pages"));
}

TEST(Exports, HaveEveryMetricOfTheTerminalsTable) {
  const InFreshFolder folder{"exports"};
  std::ofstream{"c.json"} << R"({ "duration": "300ms", "warmup": "50ms", "rank_by": "imbalance" })";
  ASSERT_EQ(
      say({"sweep", "c.json", "--over", "store.replication.replicas=1,3", "--out", "s"}).status, 0);
  const HarmJson summary = HarmJson::parse(read_entire_file("s/summary.json"));
  EXPECT_EQ(summary["setup"]["simulated"].get<std::string>().find("R=1"), std::string::npos);
  ASSERT_GE(summary["decision"]["metrics"].size(), 3u);
  for (const HarmJson& pointer : summary["decision"]["metrics"]) {
    std::string name = pointer.get<std::string>().substr(std::string_view{"/metrics/"}.size());
    std::ranges::replace(name, '/', '.');
    EXPECT_NE(read_entire_file("s/points.csv").find(name + ".mean"), std::string::npos) << name;
    EXPECT_NE(read_entire_file("s/index.csv").find(name), std::string::npos) << name;
  }
}

TEST(Explain, ShowsAMitigationWithItsOwnSettingsBeforeTheStudyOfItsName) {
  const HarmJson found = HarmJson::parse(say({"explain", "salting", "--json"}).out);
  EXPECT_EQ(found[0]["kind"], "mitigation");
  EXPECT_NE(found[0].dump().find("salts"), std::string::npos);
  EXPECT_EQ(found[0].dump().find("ttl"), std::string::npos);
}

}  // namespace
}  // namespace shardsim
