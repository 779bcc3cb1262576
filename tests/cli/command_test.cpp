// The commands that run and check configs, as a user calls them: what they print, write and return.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <string>

#include "sim/config/readable.h"
#include "sim/metrics/metric_path.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/version.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/result_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

constexpr const char* kSmall = R"({
  "name": "small", "question": "How long does a get take?", "duration": "300ms",
  "cluster": {"nodes": 5}, "accept": ["/cluster/topology"],
  "workload": {"arrivals": {"rate": "5k/s"}, "keys": {"count": 1000}},
  "expect": [{"metric": "ops.get.latency_us.p50", "at_most": 100000}]
})";

class Commands : public testing::Test {
 protected:
  Commands() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::ofstream{"small.json"} << kSmall;
  }
  InFreshFolder folder_;
};

std::string last_line(const std::string& text) {
  const std::size_t end = text.find_last_not_of('\n');
  const std::size_t begin = text.rfind('\n', end);
  return text.substr(begin + 1, end - begin);
}

TEST_F(Commands, RunWritesAResultAndEndsWithTheSummary) {
  const Spoken s = say({"run", "small.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_NE(s.out.find("\nExpectation passed: the p50 latency of get is "), std::string::npos)
      << s.out;
  EXPECT_TRUE(s.out.ends_with("taken as 100000 µs)\n")) << s.out;
  const std::string text = read_entire_file("results/small.json");
  EXPECT_TRUE(is_result_json(text));
  EXPECT_NE(s.out.find("Result: results/small.json\n"), std::string::npos);
}

TEST_F(Commands, RunFindsScenariosByNameAndFilesAfterTwoDashes) {
  std::filesystem::create_directories("configs/kv_store");
  std::filesystem::create_directories("configs/gallery");
  std::filesystem::copy("small.json", "configs/kv_store/first.json");
  EXPECT_EQ(say({"run", "small", "-q"}).status, 0) << "by its name";
  EXPECT_EQ(say({"check", "first", "-q"}).status, 0) << "by its file name";
  EXPECT_EQ(say({"check", "kv_store/first.json", "-q"}).status, 0);
  EXPECT_EQ(say({"run", "smal"}).err,
            "shardsim: error: smal: there is no such file; did you mean \"small\"?\n");
  std::filesystem::copy("small.json", "configs/gallery/first.json");
  std::filesystem::rename("small.json", "other.json");
  EXPECT_EQ(say({"run", "small"}).err,
            "shardsim: error: small: the name is ambiguous; use one of these paths: "
            "configs/gallery/first.json, configs/kv_store/first.json\n");
  std::filesystem::rename("other.json", "small.json");
  std::filesystem::copy("small.json", "-odd.json");
  EXPECT_EQ(say({"run", "-q", "--", "small.json"}).status, 0);
  EXPECT_EQ(say({"run", "-q", "--", "-odd.json"}).status, 0);
}

TEST_F(Commands, SummaryFitsTheTerminal) {
  std::istringstream lines{say({"run", "small.json"}).out};
  for (std::string line; std::getline(lines, line);) EXPECT_LE(display_width(line), 80U) << line;
}

TEST_F(Commands, RerunOfAResultIsBitIdentical) {
  say({"run", "small.json"});
  const std::string before = read_entire_file("results/small.json");
  const Spoken s = say({"run", "results/small.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(s.err, "");
  EXPECT_EQ(last_line(s.out), "the metrics are bit-identical to the earlier result");
  EXPECT_EQ(read_entire_file("results/small.json"), before);
}

TEST_F(Commands, RerunReportsEditedMetrics) {
  say({"run", "small.json"});
  std::string text = read_entire_file("results/small.json");
  const std::string key = "\"end_s\": 0.3";
  const std::size_t at = text.find(key);
  ASSERT_NE(at, std::string::npos);
  text.replace(at, key.size(), "\"end_s\": 0.4");
  write_atomically("edited.json", text);
  const Spoken s = say({"run", "edited.json"});
  EXPECT_EQ(s.status, 1);
  EXPECT_EQ(last_line(s.out),
            "the metrics differ from the earlier result, first at /metrics/window/end_s: 0.4 "
            "before, 0.3 now");
}

TEST_F(Commands, RerunOfAnOlderModelVersionListsTheDifferences) {
  say({"run", "small.json"});
  std::string text = read_entire_file("results/small.json");
  const auto replace = [&text](const std::string& what, const std::string& by) {
    const std::size_t at = text.find(what);
    ASSERT_NE(at, std::string::npos) << what;
    text.replace(at, what.size(), by);
  };
  replace(fmt::format("\"model\": {},\n", kModelVersion), "");
  write_atomically("same.json", text);
  const Spoken same = say({"run", "same.json"});
  EXPECT_EQ(same.status, 0) << same.err;
  EXPECT_EQ(last_line(same.out), "the metrics are bit-identical to the earlier result");

  const std::string p99 = "/metrics/ops/get/latency_us/p99";
  const double now = parse_numeric_metrics(*member_text(text, "metrics")).at(p99);
  nlohmann::ordered_json earlier = nlohmann::ordered_json::parse(text);
  earlier["metrics"]["ops"]["get"]["latency_us"]["p99"] = 2 * now;
  write_atomically("earlier.json", earlier.dump());
  const Spoken s = say({"run", "earlier.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_TRUE(s.out.ends_with(fmt::format(
      "The earlier result is from model version {}, this one from version {}, which simulates the "
      "same config differently:\n  ops.get.latency_us.p99: {}, now {}\n",
      kUnnamedModelVersion, kModelVersion, readable_us(2 * now), readable_us(now))))
      << s.out;
}

TEST_F(Commands, RerunFindsItsTraceFromAnyResultFolder) {
  std::filesystem::create_directories("configs");
  std::ofstream{"configs/trace.csv"} << "1,a,1,10,1,get,0\n2,b,1,10,1,set,0\n";
  std::ofstream{"configs/traced.json"} << R"({
    "name": "traced", "duration": "3s", "accept": ["/duration"], "workload": {"trace": {"file": "trace.csv"}}})";
  EXPECT_EQ(say({"run", "configs/traced.json", "--quiet"}).status, 0);
  EXPECT_EQ(say({"run", "configs/traced.json", "--quiet", "--out", "a/b/traced.json"}).status, 0);
  // The result of a rerun can itself be rerun, even after both folders have moved together.
  EXPECT_EQ(say({"run", "a/b/traced.json", "--quiet", "--out", "again.json"}).status, 0);
  std::filesystem::create_directory("moved");
  for (const char* name : {"configs", "results", "a", "again.json"}) {
    std::filesystem::rename(name, std::filesystem::path{"moved"} / name);
  }
  for (const char* file :
       {"moved/results/traced.json", "moved/a/b/traced.json", "moved/again.json"}) {
    const Spoken s = say({"run", file});
    EXPECT_EQ(s.status, 0) << file << s.err;
    EXPECT_EQ(s.err, "") << file;
    EXPECT_EQ(last_line(s.out), "the metrics are bit-identical to the earlier result") << file;
  }
}

TEST_F(Commands, RoundedTimestampsAndBadRowsOfATraceAreNoted) {
  std::ofstream{"t.csv"} << "1,a,1,10,1,get,0\n1,b,1,10,1,set,0\n2,a,1,10,1,get,0\nx\n";
  const std::vector<std::string> run{
      "run",         "small.json", "--set",
      "duration=3s", "--set",      R"(workload={"trace": {"file": "t.csv", "bad_rows": "skip"}})"};
  const Spoken s = say(run);
  const std::string notes =
      "  The trace's timestamps are rounded to 1s, so requests with equal times were\n"
      "  spread at random over that interval (/workload/trace/equal_times).\n"
      "  Unreadable rows of the trace were skipped: 1.\n";
  EXPECT_NE(s.out.find(notes), std::string::npos) << s.out << s.err;
  const auto result = nlohmann::json::parse(read_entire_file("results/small.json"));
  EXPECT_EQ(result["metrics"]["workload"]["spread_over_s"], 1);
  EXPECT_EQ(result["metrics"]["workload"]["bad_rows"], 1);
  std::vector<std::string> sweep = run;
  sweep.insert(sweep.end(), {"--set", "replications=2"});
  EXPECT_NE(say(sweep).out.find(notes), std::string::npos);
}

// The config in a result has every setting, also those without effect, and gives no warnings for
// them. Settings of the command line still do.
TEST_F(Commands, RerunWarnsOnlyOfOverridesWithoutEffect) {
  say({"run", "small.json"});
  EXPECT_EQ(say({"run", "results/small.json"}).err, "");
  EXPECT_EQ(say({"run", "results/small.json", "--out", "other.json", "--set", "clients.retries=0",
                 "--set", "clients.backoff=1ms"})
                .err,
            "shardsim: warning: --set: /clients/backoff: it changes nothing here: there are no "
            "retries (/clients/retries)\n");
}

TEST_F(Commands, RunningAResultFileReproducesItsResolvedConfigAndConfigHash) {
  say({"run", "small.json"});
  say({"run", "results/small.json", "--out", "again.json"});
  const std::string a = read_entire_file("results/small.json");
  const std::string b = read_entire_file("again.json");
  EXPECT_EQ(member_text(a, "config"), member_text(b, "config"));
  EXPECT_EQ(member_text(a, "config_hash"), member_text(b, "config_hash"));
}

TEST_F(Commands, AFailedExpectationExitsWithThreeAndKeepsTheResult) {
  const Spoken s =
      say({"run", "small.json", "--set",
           R"(expect=[{"metric": "ops.get.latency_us.p50", "at_most": 1}])", "--out", "r.json"});
  EXPECT_EQ(s.status, 3);
  EXPECT_EQ(s.out.find("Expectation passed"), std::string::npos);
  EXPECT_NE(s.out.find("\nExpectation failed: the p50 latency of get is "), std::string::npos);
  EXPECT_TRUE(std::filesystem::exists("r.json"));
}

TEST_F(Commands, TheLastLinesReportTheErrorRate) {
  const std::vector<std::string> outage{
      "run",    "small.json",
      "--set",  R"(events=[{"at": "100ms", "crash": [0, 1, 2, 3, 4]}])",
      "--set",  "clients.timeout=10ms",
      "--set",  "clients.retries=0",
      "--quiet"};
  const std::string one = say(outage).out;
  // The cluster is up for the first 100 of 300 ms.
  EXPECT_NE(
      one.find(
          "\nExpectation failed: the p50 latency of get is unbounded, since more than half failed"),
      std::string::npos)
      << one;
  EXPECT_TRUE(std::regex_search(one, std::regex{R"(Summary: .*, errors 6\d\.\d%)"})) << one;
  std::vector<std::string> compared = outage;
  compared.insert(compared.end(), {"--set", R"(sweep={"grid": {"/cluster/nodes": [5, 500]}})"});
  const std::string two = say(compared).out;
  EXPECT_TRUE(std::regex_search(two, std::regex{R"([Ee]rrors.*nodes 5 \(6\d\.\d%\))"})) << two;
}

TEST_F(Commands, TheLastLineSummarizesASweepOfOnePoint) {
  const Spoken one = say({"run", "small.json", "--quiet", "--set", "expect=[]", "--set",
                          R"(sweep={"grid": {"/cluster/nodes": [5]}})"});
  EXPECT_TRUE(one.out.starts_with("[nodes 5] Summary: max throughput ")) << one.out;
}

TEST_F(Commands, TheLastLineSummaryIsPrintedBelowALatencyTableThatListsRareOperations) {
  std::ofstream{"scans.json"} << R"({ "duration": "2s", "cluster": { "nodes": 12 }, "workload": {
    "mix": { "get": 0.992, "scan": 0.008 }, "scan_length": { "constant": 20000 } } })";
  const std::string out = say({"run", "scans.json"}).out;  // no scan with probability e^-14
  EXPECT_TRUE(std::regex_search(out, std::regex{R"(\n  get .*ms .*\n  scan .*ms)"})) << out;
  EXPECT_LT(out.find("\n  scan "), out.find("\nSummary: p99 ")) << out;
}

TEST_F(Commands, UnwritableFolderIsReportedBeforeTheRun) {
  const Spoken s =
      say({"run", "small.json", "--set", "duration=100h", "--out", "/proc/none/r.json"});
  EXPECT_EQ(s.status, 1);
  EXPECT_EQ(s.out, "");
  EXPECT_EQ(s.err, "shardsim: error: /proc/none: can't be written: No such file or directory\n");
}

TEST_F(Commands, IntegerOptionsAreDecimal) {
  const Spoken ten = say({"partition", "--keys", "100", "--seeds", "010", "-j", "08", "--json"});
  ASSERT_EQ(ten.status, 0) << ten.err;
  EXPECT_EQ(nlohmann::json::parse(ten.out).size(), 10u);
  for (const char* option : {"--seeds", "--jobs"})
    EXPECT_EQ(say({"partition", "--keys", "100", option, "0x2"}).status, 2) << option;
}

TEST_F(Commands, QuietPrintsOnlyTheSummary) {
  const Spoken s = say({"run", "small.json", "--quiet"});
  EXPECT_TRUE(std::regex_match(s.out, std::regex{"Summary: .*\nExpectation passed: .*\n"}))
      << s.out;
  EXPECT_EQ(s.err, "");
}

TEST_F(Commands, JsonPrintsTheResult) {
  const auto json = nlohmann::json::parse(say({"run", "small.json", "--json"}).out);
  EXPECT_EQ(json["name"], "small");
  EXPECT_EQ(json["expect"][0]["passed"], true);
}

TEST_F(Commands, CsvWritesTables) {
  EXPECT_EQ(say({"run", "small.json", "--csv", "tables"}).status, 0);
  EXPECT_EQ(read_entire_file("tables/operations.csv").substr(0, 9), "operation");
}

TEST_F(Commands, SweepWritesAFolderAndChecksExpectations) {
  const Spoken s = say(
      {"sweep", "small.json", "--set", R"(sweep={"grid": {"/cluster/nodes": [5, 6]}})", "-j", "2"});
  EXPECT_EQ(s.status, 0) << s.err;
  for (const char* file : {"000_nodes-5.json", "001_nodes-6.json", "index.csv", "summary.json"}) {
    EXPECT_TRUE(std::filesystem::exists(std::filesystem::path{"results/small"} / file)) << file;
  }
  const auto summary = nlohmann::json::parse(read_entire_file("results/small/summary.json"));
  EXPECT_EQ(summary["points"].size(), 2U);
  EXPECT_EQ(summary["expect"][0]["passed"], true);
}

TEST_F(Commands, CheckAcceptsValidConfigAndPrintsEstimates) {
  const Spoken s = say({"check", "small.json"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(s.out.substr(0, 12), "small.json: ");
  EXPECT_FALSE(std::filesystem::exists("results"));
}

TEST_F(Commands, CheckStrictRejectsASettingWithoutEffect) {
  const std::vector<std::string> arguments{
      "check", "small.json", "--set", "clients.retries=0", "--set", "clients.backoff=1s", "-q"};
  const std::string text =
      "--set: /clients/backoff: it changes nothing here: there are no retries (/clients/retries)\n";
  const Spoken lax = say(arguments);
  EXPECT_EQ(lax.status, 0);
  EXPECT_NE(lax.err.find("shardsim: warning: " + text), std::string::npos) << lax.err;
  std::vector<std::string> strict = arguments;
  strict.emplace_back("--strict");
  const Spoken s = say(strict);
  EXPECT_EQ(s.status, 2);
  EXPECT_NE(s.err.find("shardsim: error: " + text), std::string::npos) << s.err;
}

TEST_F(Commands, CheckResolvedShowsTheOriginOfEachValue) {
  const Spoken s = say({"check", "small.json", "--resolved", "--set", "seed=5"});
  std::string line;
  bool given = false;
  bool fallen_back = false;
  bool set = false;
  for (std::istringstream lines{s.out}; std::getline(lines, line);) {
    given = given || (line.starts_with("/cluster/nodes ") && line.ends_with("small.json:3"));
    fallen_back = fallen_back || (line.starts_with("/warmup ") && line.ends_with("default"));
    set = set || (line.starts_with("/seed ") && line.ends_with("--set"));
  }
  EXPECT_TRUE(given && fallen_back && set) << s.out;
}

// Replicas are spread over the widest kind of failure domain that has enough members, unless
// the config names another.
TEST_F(Commands, CheckResolvedShowsTheDefaultFailureDomain) {
  const auto spread = [](std::vector<std::string> settings) {
    std::vector<std::string> arguments{"check", "small.json", "--resolved"};
    for (std::string& s : settings) arguments.insert(arguments.end(), {"--set", std::move(s)});
    const std::string out = say(arguments).out;
    const std::size_t at = out.find("/store/replication/spread ");
    return at == std::string::npos ? out : out.substr(at, out.find('\n', at) - at);
  };
  const std::string replicas = "store.replication.replicas=";
  const std::string zones = "cluster.topology.zones=";
  const std::string racks = "cluster.topology.racks=";
  const std::string nodes = "cluster.nodes=10";
  const auto holds = [](const std::string& text, const char* part) { return text.contains(part); };
  EXPECT_PRED2(holds, spread({nodes, replicas + "3", zones + "3"}), "zone");
  EXPECT_PRED2(holds, spread({nodes, replicas + "3", zones + "2"}), "zone");
  EXPECT_PRED2(holds, spread({nodes, replicas + "3", zones + "1"}), "rack");
  EXPECT_PRED2(holds, spread({nodes, replicas + "3", zones + "1", racks + "1"}), "node");
  EXPECT_PRED2(holds, spread({nodes, replicas + "3", "store.replication.spread=rack"}), "rack");
}

TEST_F(Commands, CheckStrictRejectsZoneSpreadWithOnlyOneZone) {
  const Spoken s =
      say({"check", "small.json", "--strict", "-q", "--set", "store.replication.replicas=3",
           "--set", "cluster.topology.zones=1", "--set", "store.replication.spread=zone"});
  EXPECT_EQ(s.status, 2);
  EXPECT_NE(s.err.find("/store/replication/spread: it changes nothing here: all nodes are in one "
                       "zone (/cluster/topology)"),
            std::string::npos)
      << s.err;
}

// 1,000 gets/s of 100 KB on 10 nodes with RF 3 need 30 MB/s per node, and an interface has 125.
// Scans of 50 rows, each sent to the coordinator and on to the client, need 1 GB/s per node.
TEST_F(Commands, CheckCountsScanRowsInTheNetworkLoad) {
  const auto warns = [](const char* mix) {
    const Spoken s = say({"check", "small.json", "--set", "cluster.nodes=10", "--set",
                          "workload.arrivals.rate=1000", "--set", "workload.value_size=100KB",
                          "--set", "cluster.network.bandwidth=1Gbit/s", "--set",
                          R"(workload.scan_length={"constant": 50})", "--set",
                          std::string{"workload.mix="} + mix, "--set", "expect=[]"});
    EXPECT_EQ(s.status, 0) << s.err;
    return s.err.contains("/cluster/network/bandwidth");
  };
  EXPECT_FALSE(warns(R"({"get": 1})"));
  EXPECT_TRUE(warns(R"({"scan": 1})"));
}

TEST_F(Commands, HelpHasExamplesAndVersionIsOneLine) {
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"--help"}, {"run", "--help"}, {"check", "--help"}, {"explain", "--help"}}) {
    const Spoken s = say(words);
    EXPECT_EQ(s.status, 0);
    EXPECT_NE(s.out.find("Examples:"), std::string::npos) << words.front();
  }
  const std::regex version{R"(shardsim 0\.2\.0( \(commit [0-9a-f]{10}\))?\n)"};
  EXPECT_TRUE(std::regex_match(say({"--version"}).out, version));
}

}  // namespace
}  // namespace shardsim
