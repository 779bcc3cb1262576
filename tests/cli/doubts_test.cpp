// Goal: warnings are shown with the results, unless the config accepts them. `check`
// refuses the same configs as `run`, in the same words.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/scenario/machine.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/warnings.h"
#include "sim/tools/sweep/run_sweep.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

// An idle config with 200 requests/s for 100 ms, so its p99 rests on about 20 requests.
constexpr const char* kFew = R"({
  "name": "few", "duration": "100ms",
  "workload": {"arrivals": {"rate": 200}, "mix": {"get": 1}}})";

std::string accepting(const std::string& list) {
  std::string text = kFew;
  return text.insert(1, "\"accept\": " + list + ",");
}

class Doubts : public testing::Test {
 protected:
  Doubts() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"few.json"} << kFew;
  }
  InFreshFolder folder_;
};

TEST_F(Doubts, SettingThatActedOnNoRequestSaysWhy) {
  const auto warnings_of = [](const std::string& setting, const std::string& mix) {
    const Spoken run = say({"run", "few.json", "--set", setting, "--set", "workload.mix=" + mix,
                            "--set", "system=video", "-o", "r.json"});
    EXPECT_EQ(run.status, 0) << run.err;
    return nlohmann::json::parse(read_entire_file("r.json"))["warnings"].dump();
  };
  const auto expect_reason = [&](const std::string& setting, const std::string& mix,
                                 const std::string& reason) {
    const std::string warnings = warnings_of(setting, mix);
    EXPECT_NE(warnings.find("acted on no request: " + reason), std::string::npos) << warnings;
  };
  const std::string cache = R"(store.mitigations=["front_cache"])";
  expect_reason(cache, R"({"upload": 1})", "no operation of /workload/mix has a cacheable read");
  expect_reason(R"(store.mitigations=["salting"])", R"({"get": 1})", "no key had hot.share");
  expect_reason(R"(store.mitigations=[{"kind": "key_copies", "table": "views"}])", R"({"get": 1})",
                "no operation of /workload/mix accesses its table by key");
  expect_reason(R"(store.capacity={"table": "views"})", R"({"get": 1})",
                "no operation of /workload/mix accesses its table");
  EXPECT_EQ(warnings_of(cache, R"({"get": 1})").find("acted on no request"), std::string::npos);
}

TEST_F(Doubts, SweepWarnsOnceOfAnUnreachedMitigationUnlessItIsAccepted) {
  const auto count_in_sweep = [](const std::string& file) {
    const Spoken sweep =
        say({"sweep", file, "--over", R"(store.mitigations=[],["coalescing"])", "--set",
             R"(workload.mix={"put": 1})", "--set", "replications=2", "-o", file + ".out"});
    EXPECT_EQ(sweep.status, 0) << sweep.err;
    return std::ranges::count_if(
        nlohmann::json::parse(read_entire_file(file + ".out/summary.json"))["warnings"],
        [](const nlohmann::json& doubt) { return doubt["setting"] == "/store/mitigations/0"; });
  };
  EXPECT_EQ(count_in_sweep("few.json"), 1);
  std::ofstream{"accepted.json"} << accepting(R"(["/store/mitigations/0"])");
  EXPECT_EQ(count_in_sweep("accepted.json"), 0);
}

TEST_F(Doubts, SaltsBeforeACacheGetANote) {
  const auto output_of = [](const std::string& list) {
    const Spoken check = say({"check", "few.json", "--set", "store.mitigations=" + list});
    return check.out + check.err;
  };
  EXPECT_NE(output_of(R"(["salting", "front_cache"])").find("salting acts after front_cache"),
            std::string::npos);
  EXPECT_EQ(output_of(R"(["front_cache", "salting"])").find("acts after"), std::string::npos);
}

TEST_F(Doubts, StrictTurnsWarningsIntoErrors) {
  const Spoken lax = say({"check", "few.json"});
  EXPECT_EQ(lax.status, 0);
  EXPECT_NE(lax.err.find("shardsim: warning: few.json:2: /duration: about 20 measured get"),
            std::string::npos)
      << lax.err;
  const Spoken strict = say({"check", "few.json", "--strict"});
  EXPECT_EQ(strict.status, 2);
  EXPECT_NE(strict.err.find("shardsim: error: few.json:2: /duration: about 20 measured get"),
            std::string::npos)
      << strict.err;
}

TEST_F(Doubts, SweepReportsAnInterimSummaryAfterOneSeed) {
  ConfigFile config = config_from_text(
      R"({"duration": "1s", "workload": {"arrivals": {"rate": "5k/s"}, "keys": {"count": 1000}},
          "sweep": {"grid": {"/cluster/node/servers": [1, 8]}}})",
      "servers.json", {}, built_in());
  std::vector<std::string> said;
  execute_sweep_until_settled(config, {.folder = "servers", .so_far = [&](const std::string& text) {
                                         said.push_back(text);
                                       }});
  ASSERT_EQ(said.size(), 1u);
  EXPECT_NE(said[0].find("Smallest cluster without saturation or errors (no SLO is set): cores 1 "),
            std::string::npos)
      << said[0];
  EXPECT_GT(config.replications, 1u);
}

TEST_F(Doubts, WarningsGoToStderrAtEveryLevelAndIntoResultFiles) {
  for (const char* option : {"--quiet", "--verbose", "--format=csv", "--jobs=1"}) {
    const Spoken said = say({"run", "few.json", option});
    const std::size_t at = said.err.find("warning: /duration");
    EXPECT_NE(at, std::string::npos) << option << said.err;
    EXPECT_EQ(said.err.rfind("warning: /duration"), at) << option << said.err;
    EXPECT_EQ(said.out.find("/duration"), std::string::npos) << option << said.out;
  }
  const auto result = nlohmann::json::parse(read_entire_file("results/few.json"));
  ASSERT_EQ(result["warnings"].size(), 1U);
  EXPECT_EQ(result["warnings"][0]["setting"], "/duration");

  const Spoken sweep =
      say({"run", "few.json", "--set", R"(sweep={"grid": {"/cluster/nodes": [5, 6]}})"});
  EXPECT_NE(sweep.err.find("warning: /duration"), std::string::npos) << sweep.err;
  const auto summary = nlohmann::json::parse(read_entire_file("results/few/summary.json"));
  EXPECT_EQ(summary["warnings"][0]["point"]["/cluster/nodes"], 5);
}

TEST_F(Doubts, AcceptListSuppressesWarnings) {
  std::ofstream{"accepts.json"} << accepting(R"(["/duration", "workload.arrivals.rate"])");
  const Spoken strict = say({"check", "accepts.json", "--strict"});
  EXPECT_EQ(strict.status, 0) << strict.err;
  EXPECT_EQ(strict.err, "");
  EXPECT_EQ(say({"run", "accepts.json"}).err.find("warning:"), std::string::npos);
  // The warning stays suppressed in a rerun of the result.
  EXPECT_EQ(say({"run", "results/few.json"}).err.find("warning:"), std::string::npos);
}

TEST_F(Doubts, AcceptListEntryMustNameAKnownSettingButNeedNotMatchAWarning) {
  std::ofstream{"none.json"} << accepting(R"(["/workload/keys", "/duration"])");
  EXPECT_EQ(say({"check", "none.json"}).status, 0);
  EXPECT_EQ(say({"run", "none.json"}).status, 0);

  std::ofstream{"typo.json"} << accepting(R"(["/workload/kyes"])");
  EXPECT_EQ(say({"check", "typo.json"}).err,
            "shardsim: error: typo.json:1: /accept/0: there is no setting /workload/kyes; did you "
            "mean \"/workload/keys\"?\n");
}

TEST_F(Doubts, SummaryStatesTheAssumptionThatInsertedKeysAreSequential) {
  std::ofstream{"new.json"} << R"({"duration": "100ms", "workload": {"mix": {"insert": 1}}})";
  const char* assumed = "new keys sort last, as sequential ids do (/workload/keys/new_keys)";
  EXPECT_NE(say({"run", "new.json", "-q"}).out.find(assumed), std::string::npos);
  const std::string nodes = R"(sweep={"grid": {"/cluster/nodes": [5, 6]}})";
  EXPECT_NE(say({"run", "new.json", "-q", "--set", nodes}).out.find(assumed), std::string::npos);
  const std::string hashed = R"(workload.keys.new_keys="anywhere")";
  EXPECT_EQ(say({"run", "new.json", "-q", "--set", hashed}).out.find(assumed), std::string::npos);
  EXPECT_EQ(say({"run", "few.json", "-q"}).out.find(assumed), std::string::npos);
  EXPECT_NE(say({"explain", "insert"}).out.find("workload.keys.new_keys"), std::string::npos);
}

// The hottest key has 7% of the requests. On 3 of 60 nodes, each of them would have 1.6 times the
// mean load; with 64 salted replicas it may be on all nodes.
TEST_F(Doubts, HotKeyReplicationSuppressesTheLoadImbalanceNote) {
  std::ofstream{"hot.json"} << R"({"cluster": {"nodes": 60}, "store": {"placement": "rendezvous"},
      "workload": {"arrivals": {"rate": "10k/s"}, "mix": {"get": 1}, "keys": {"count": 100000}}})";
  const std::string copies = R"(store.mitigations=[{"kind": "key_copies", "salts": 64}])";
  EXPECT_NE(say({"check", "hot.json"}).err.find("times the mean"), std::string::npos);
  EXPECT_EQ(say({"check", "hot.json", "--set", copies}).err.find("times the mean"),
            std::string::npos);
}

TEST_F(Doubts, LoadImbalanceNoteCountsTheReplicasOfTheHottestKey) {
  std::ofstream{"hot.json"} << R"({"cluster": {"nodes": 60}, "store": {"placement": "rendezvous"},
      "workload": {"arrivals": {"rate": "10k/s"}, "mix": {"get": 1}, "keys": {"count": 100000}}})";
  const std::string one = R"(store.replication={"replicas": 1, "consistency": "ONE"})";
  const std::regex singular{R"(and\s+1\s+replica:)"};
  const std::regex plural{R"(and\s+3\s+replicas:)"};
  EXPECT_TRUE(std::regex_search(say({"check", "hot.json"}).err, plural));
  EXPECT_TRUE(std::regex_search(say({"check", "hot.json", "--set", one}).err, singular));
}

TEST_F(Doubts, CheckEstimatesTheNumberOfRuns) {
  std::ofstream{"two.json"} << R"({"duration": "1s", "workload": {"arrivals": {"rate": "100k/s"}},
      "cluster": {"nodes": 50}, "sweep": {"grid": {"/store/placement/strategy": ["ring", "jump"]}}})";
  // One run of both sweep points takes 200,000 requests, and the budget is 6 million.
  EXPECT_NE(say({"check", "two.json"}).out.find("; 6 to 60 runs, about "), std::string::npos);
  EXPECT_NE(say({"check", "two.json", "--set", "replications=5"}).out.find("; 10 runs, about "),
            std::string::npos);
}

TEST_F(Doubts, CheckListsSkippedChecksOnlyForFeaturesInTheConfig) {
  const auto second_line = [](const std::string& members, const char* flag = "--seed=1") {
    std::ofstream{"c.json"} << R"({"duration": "1s", )" << members << "}";
    const Spoken s = say({"check", "c.json", flag});
    EXPECT_EQ(s.status, 0) << s.err;
    return s.out.substr(s.out.find('\n') + 1);
  };
  const std::string eventful = R"("slo": ["p99 < 20ms"],
      "store": {"placement": "slots", "rebalance": {"planner": "greedy", "by": "load"}},
      "events": [{"at": "100ms", "crash": [1]}, {"at": "200ms", "partition": {"from": [2]}},
                 {"at": "300ms", "add_nodes": 1}, {"at": "400ms", "crash": [3]}],
      "faults": [{"mtbf": "1d", "mttr": "1s"}])";
  EXPECT_EQ(second_line(eventful),
            "Not checked: the effect of crashes, network partitions, rebalancing, random faults "
            "and planners; the SLO (run the config)\n");
  EXPECT_EQ(second_line(eventful, "--quiet"), "");
  EXPECT_EQ(second_line(R"("system": "analytics")"),
            "Not checked: background backlog (run the config)\n");
  EXPECT_EQ(second_line(R"("sweep": {"grid": {"/events": [[], [{"at": "1ms", "pause": [1]}]]}})"),
            "Not checked: the effect of pauses (run the config)\n");
  EXPECT_EQ(second_line(R"("seed": 2)"), "");
}

// Every second sweep point has overloaded nodes.
TEST_F(Doubts, CheckCommandSamplesAHundredConfigsOfALargeSweep) {
  std::string seeds = "0";
  for (int seed = 1; seed < 100; ++seed) seeds += fmt::format(", {}", seed);
  std::ofstream{"many.json"} << fmt::format(R"({{"duration": "10ms", "replications": 1,
      "workload": {{"keys": {{"count": 100}}}}, "store": {{"placement": "modulo"}},
      "sweep": {{"grid": {{"/seed": [{}], "/workload/arrivals/rate": [200000, 1000]}}}}}})",
                                            seeds);
  const Spoken said = say({"check", "many.json"});
  EXPECT_NE(said.err.find("note: many.json: /sweep: 100 of the 200 points"), std::string::npos)
      << said.err;
  EXPECT_NE(said.err.find("would need"), std::string::npos) << said.err;
  EXPECT_NE(said.out.find("; 200 runs, about "), std::string::npos) << said.out;
}

// Filling this Maglev table takes several seconds, whereas `check` takes about 10 ms.
TEST_F(Doubts, CheckDoesNotBuildALargeMaglevTable) {
  std::ofstream{"large.json"} << R"({"duration": "100ms", "cluster": {"nodes": 200},
      "store": {"placement": {"strategy": "maglev", "table_size": 16777213}}})";
  const double begun = cpu_seconds();
  EXPECT_EQ(say({"check", "large.json"}).status, 0);
  EXPECT_LT(cpu_seconds() - begun, 2);
}

struct Refused {
  const char* text;
  const char* error;
};

TEST_F(Doubts, WarningHasSeparateSettingLocationAndFix) {
  const ConfigFile config = config_from_text(
      "{\"workload\": {\"arrivals\": {\"rate\": 200}, \"mix\": {\"get\": 1}},\n\"duration\": "
      "\"100ms\"}",
      "c.json", {}, built_in());
  const std::vector<ConfigWarning> all = config_warnings(config);
  const auto found = std::ranges::find(all, Problem::Kind::warning, &Problem::kind);
  ASSERT_NE(found, all.end());
  const ConfigWarning& first = *found;
  EXPECT_EQ(first.place, "c.json:2");
  EXPECT_EQ(first.setting, "/duration");
  EXPECT_TRUE(first.what.starts_with("about 20 measured get requests")) << first.what;
  EXPECT_EQ(first.instead, "run for at least 5s");
}

TEST_F(Doubts, MissingGraphFileErrorIsNotAttributedToTheTraceFile) {
  std::ofstream{"t.csv"} << "t,k\n0,a\n1,b\n";
  const ConfigFile config = config_from_text(
      R"({"workload": {"trace": {"file": "t.csv", "columns": {"time": "t", "key": "k"}}},
          "system": "feed", "feed": {"graph": {"file": "/none/such.csv"}}})",
      "c.json", {}, built_in());
  try {
    config_warnings(config);
    ADD_FAILURE() << "a graph that is not there was taken";
  } catch (const UsageError& e) {
    ASSERT_EQ(e.problems().size(), 1U) << e.what();
    EXPECT_EQ(e.problems()[0].setting, "/feed/graph/file");
    EXPECT_EQ(e.problems()[0].place, "c.json:2");
    EXPECT_EQ(e.problems()[0].what, "/none/such.csv: there is no such file");
  }
}

TEST_F(Doubts, CheckCommandRejectsTheSameConfigsAsRun) {
  std::ofstream{"empty.txt"};
  std::ofstream{"bad.csv"} << "not,a,trace\n";
  const Refused table[] = {
      {R"({"cluster": {"topology": {"links": [{"from": "region0", "to": "region7"}]}}})",
       "/cluster/topology/links/0/to: there is one region, \"region0\", so no \"region7\" in "
       "\"region7\"; failure domains are written \"region0\", \"region0/zone1\" or "
       "\"region0/zone1/rack2\""},
      {R"({"workload": {"trace": {"file": "none.csv"}}})",
       "/workload/trace/file: none.csv: there is no such file"},
      {R"({"system": "lab", "lab": {"study": "placements", "key_file": "empty.txt"}})",
       "/lab/key_file: empty.txt: the file has no keys; expected one key per line"},
      {R"({"duration": "1ms", "sweep": {"list": [{"/seed": 1}, {"/workload/trace": {"file": "none.csv"}}]}})",
       "/workload/trace/file: none.csv: there is no such file"},
  };
  for (const Refused& row : table) {
    std::ofstream{"c.json"} << row.text;
    const Spoken check = say({"check", "c.json"});
    const Spoken run = say({"run", "c.json"});
    EXPECT_EQ(check.err, fmt::format("shardsim: error: c.json:1: {}\n", row.error));
    EXPECT_EQ(run.err, check.err);
    EXPECT_EQ(check.status, 2);
    EXPECT_EQ(run.status, 2);
  }
  EXPECT_FALSE(std::filesystem::exists("results")) << "nothing runs while anything is wrong";
}

TEST_F(Doubts, TraceLongerOrShorterThanTheRunGetsAWarning) {
  std::ofstream trace{"t.csv"};
  trace << "time,key\n";
  for (int i = 0; i <= 40'000; ++i) trace << fmt::format("{},k{}\n", 0.002 * i, i % 100);
  trace.close();
  std::ofstream{"c.json"} << R"({ "cluster": { "nodes": 3 }, "workload": { "mix": { "get": 1 },
    "trace": { "file": "t.csv", "from": "start", "columns": { "time": "time", "key": "key" } } } })";
  const auto warnings = [](const char* duration) {
    return say({"check", "c.json", "--set", fmt::format("duration={}", duration)}).err;
  };
  const auto expect = [&](const char* duration, const char* warning) {
    const std::string all = warnings(duration);
    EXPECT_NE(all.find(warning), std::string::npos) << all;
  };
  expect("8s",
         "/duration: the run replays only the first 10.0% of its trace; 81s replays all of it, and "
         "/workload/trace/from \"busiest\" selects its peak period");
  expect("800s", "/duration: the trace ends after 80.0s, and nodes are idle from then on");
  EXPECT_EQ(warnings("81s").find("/duration: the"), std::string::npos);
}

TEST_F(Doubts, LargeTenantGetsHotKeyWarningOnlyIfEventsArePartitionedByTenant) {
  std::ofstream{"events.json"} << R"({ "system": "analytics", "duration": "10s",
    "cluster": { "nodes": 12, "node": { "service": { "append": { "exponential": "250us" } } } },
    "workload": { "arrivals": { "rate": "20k/s" }, "keys": { "count": "10k",
              "distribution": { "hotspot": { "hot_keys": 0.0001, "hot_requests": 0.9 } } } } })";
  const auto warnings = [](const char* key) {
    return say({"check", "events.json", "--set", std::string{"analytics.partition_by="} + key}).err;
  };
  EXPECT_NE(warnings("client").find("the hottest key has"), std::string::npos)
      << warnings("client");
  EXPECT_EQ(warnings("page").find("the hottest key"), std::string::npos) << warnings("page");
  EXPECT_EQ(warnings("w_choices").find("the hottest key"), std::string::npos);
}

TEST_F(Doubts, ErrorInAListIsReportedAtItsLine) {
  std::ofstream{"c.json"} << "{\"store\": {\n\"mitigations\": [\n\"adaptive_capacity\"]}}";
  EXPECT_EQ(
      say({"check", "c.json"}).err,
      "shardsim: error: c.json:3: /store/mitigations/0: adaptive_capacity divides provisioned "
      "capacity, and there is none; give /store/capacity\n");
}

}  // namespace
}  // namespace shardsim
