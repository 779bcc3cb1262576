// Goal: `report` shows the readable results with the terminal's labels and ranking, and says why
// the others are unreadable. Method: a stub replaces the page, so neither node nor npm is needed.
// The tests in report/test/ check the page itself.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

class Report : public testing::Test {
 protected:
  Report() : folder_(testing::UnitTest::GetInstance()->current_test_info()->name()) {
    std::filesystem::create_directory("page");
    std::ofstream{"page/page.html"} << "<title>shardsim report</title><p>{{data}}</p>";
    setenv("SHARDSIM_REPORT", "page", 1);
    std::ofstream{"c.json"} << R"({ "name": "c", "question": "</p> or not?", "duration": "1s",
      "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 } } })";
  }
  ~Report() override { unsetenv("SHARDSIM_REPORT"); }

  static void run(const std::string& out, const std::string& set) {
    const Spoken s = say({"run", "c.json", "-q", "--out", out, "--set", set});
    ASSERT_EQ(s.status, 0) << s.err;
  }
  /// The JSON data embedded in the HTML report.
  static nlohmann::json shown(const std::string& file = "report.html") {
    const std::string page = read_entire_file(file);
    const std::size_t start = page.find("<p>") + 3;
    return nlohmann::json::parse(page.substr(start, page.size() - start - 4));
  }
  static std::string error(std::vector<std::string> arguments, int status = 2) {
    arguments.insert(arguments.begin(), "report");
    const Spoken s = say(std::move(arguments));
    EXPECT_EQ(s.status, status) << s.out;
    return s.err;
  }
  InFreshFolder folder_;
};

TEST_F(Report, HtmlReportOfOneRunHasTitleSummaryAndChartData) {
  run("a.json", "cluster.nodes=6");
  const Spoken s = say({"report", "a.json"});
  EXPECT_EQ(s.status, 0);
  EXPECT_EQ(s.out, "Report: report.html\n");
  EXPECT_EQ(s.err, "");
  EXPECT_EQ(read_entire_file("report.html").find("</p> or"), std::string::npos)
      << "HTML is escaped";
  const auto section = shown()["sections"][0];
  EXPECT_EQ(section["question"], "</p> or not?");
  EXPECT_NE(section["answer"].get<std::string>().find("Summary: p99 "), std::string::npos);
  auto result = nlohmann::ordered_json::parse(read_entire_file("a.json"));
  const auto point = section["points"][0];
  EXPECT_EQ(point["latency_us"]["get"]["p99"],
            result["metrics"]["ops"]["get"]["latency_us"]["p99"].get<double>());
  EXPECT_EQ(point["nodes"]["loads"].size(), 6U);
  // Results of earlier releases have no answer.
  result.erase("answer");
  std::ofstream{"old.json"} << result;
  EXPECT_EQ(error({"old.json"}, 0), "");
  EXPECT_EQ(shown()["sections"][0]["answer"], section["answer"]);
}

TEST_F(Report, ResultsOfOneScenarioAreLabeledByDifferingSettingsAndRanked) {
  run("a.json", "cluster.nodes=6");
  run("b.json", "cluster.nodes=9");
  EXPECT_EQ(say({"report", "a.json", "b.json", "-o", "ab.html"}).status, 0);
  const auto sections = shown("ab.html")["sections"];
  ASSERT_EQ(sections.size(), 1U);
  EXPECT_EQ(sections[0]["points"][0]["label"], "nodes 6");
  EXPECT_EQ(sections[0]["points"][1]["label"], "nodes 9");
  const std::string last = sections[0]["ranking"]["summary"].back();
  EXPECT_TRUE(last.starts_with("Smallest cluster ")) << last;
  EXPECT_NE(last.find(": nodes 6 ("), std::string::npos) << last;
}

TEST_F(Report, ResultsWithDifferentEventsAreLabeledByFileAndHaveNoWinner) {
  run("before.json", "cluster.nodes=6");
  run("after.json", R"(events=[{"at": "200ms", "crash": [1], "for": "300ms"}])");
  EXPECT_EQ(error({"before.json", "after.json"}, 0), "");
  const auto section = shown()["sections"][0];
  ASSERT_EQ(section["points"].size(), 2U);
  EXPECT_EQ(section["points"][0]["label"], "before");
  EXPECT_EQ(section["points"][1]["label"], "after");
  EXPECT_EQ(section["points"][1]["nodes"]["down"], nlohmann::json::array({1}));
  EXPECT_NE(section["answer"].get<std::string>().find("after: "), std::string::npos);
  EXPECT_EQ(section["ranking"]["groups"][0]["result"], "none");
}

TEST_F(Report, OutageMarksOnlyTheNodesThatHadJoinedAsDown) {
  // Zone 1 has the odd nodes. Node 7 joins before its outage, and node 9 after it.
  const std::string events = R"(events=[{"at": "600ms", "add_nodes": 2},
      {"at": "300ms", "outage": ["region0/zone1"], "for": "100ms"}, {"at": "200ms", "add_nodes": "33%"}])";
  const Spoken s = say({"run", "c.json", "-q", "--out", "a.json", "--set", events, "--set",
                        "cluster.topology.zones=2"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(error({"a.json"}, 0), "");
  const auto nodes = shown()["sections"][0]["points"][0]["nodes"];
  EXPECT_EQ(nodes["ids"].size(), 10U);
  EXPECT_EQ(nodes["down"], nlohmann::json::array({1, 3, 5, 7}));
}

TEST_F(Report, ResultsWithUnrelatedEventsHaveSectionsWithDistinctTitles) {
  run("failover.json", R"(events=[{"at": "200ms", "crash": [1], "for": "300ms"}])");
  run("slow.json", R"(events=[{"at": "200ms", "slow": [1], "factor": 2}])");
  EXPECT_EQ(error({"failover.json", "slow.json"}, 0), "");
  const auto sections = shown()["sections"];
  ASSERT_EQ(sections.size(), 2U);
  EXPECT_EQ(sections[0]["title"], "failover: </p> or not?");
  EXPECT_EQ(sections[1]["title"], "slow: </p> or not?");
}

TEST_F(Report, LatexTableHasAMetricThatTheSweepDidNotShow) {
  run("a.json", "cluster.nodes=6");
  run("b.json", "cluster.nodes=9");
  const Spoken s =
      say({"report", "a.json", "b.json", "--format", "latex", "--metric", "requests.p50"});
  ASSERT_EQ(s.status, 0) << s.err;
  const std::string table = read_entire_file("report.tex");
  EXPECT_NE(table.find("nodes & p50 \\\\\n & (ms) \\\\\n\\midrule\n6 & "), std::string::npos)
      << table;
}

TEST_F(Report, QuestionWithANumberIsDroppedWhenTheCommandLineChangesTheSimulation) {
  std::ofstream{"c.json"} << R"({ "question": "Are 6 nodes enough?", "duration": "100ms",
      "cluster": { "nodes": 6 }, "workload": { "keys": { "count": 1000 } } })";
  for (const auto& [set, holds] : {std::pair{"duration=50ms", true}, {"cluster.nodes=9", false}}) {
    const Spoken s = say({"run", "c.json", "--set", set, "--out", "a.json"});
    EXPECT_EQ(s.out.contains("6 nodes enough"), holds) << s.out;
    EXPECT_EQ(error({"a.json"}, 0), "");
    EXPECT_EQ(shown()["sections"][0]["question"], holds ? "Are 6 nodes enough?" : "");
  }
}

TEST_F(Report, CapacityCurveMeetsTheSloBelowMaxThroughputAndMissesItAbove) {
  const Spoken s = say({"capacity", "c.json", "-q", "--seeds", "3", "--slo", "ops.get.p99 < 20ms",
                        "--out", "load.json"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(error({"load.json"}, 0), "");
  const auto load = shown()["sections"][0]["load"];
  EXPECT_EQ(load["today"], 1000);
  EXPECT_EQ(load["bounds"][0]["at_most"], 20000);
  const auto design = load["designs"][0];
  const double limit = design["limit"]["value"];
  for (const auto& at : design["curve"]) {
    const double rate = at["rate_per_s"];
    const auto p99 = at["latency_us"]["get"]["p99"];
    const bool good = p99 != "Infinity" && p99 <= 20000;
    if (rate < 0.95 * limit || rate > 1.1 * limit) {
      EXPECT_EQ(good, rate < limit) << rate << " of " << limit << ": " << p99;
    }
  }
}

TEST_F(Report, MaxThroughputSearchResultIsRenderedAsChartAndTable) {
  std::ofstream{"rate.json"} << R"({"name": "c", "objective": ["get p99 < 20ms"], "strategies": [
      {"name": "ring", "rate_per_s": {"value": 330000, "low": 308000, "high": 352000},
       "hottest_utilisation": 0.9, "mean_utilisation": 0.5},
      {"name": "jump", "error": "no rate meets the SLO",
       "rate_per_s": {"value": null, "low": null, "high": null}}],
      "summary": ["Best: ring"], "answer": "Best: ring."})";
  std::ofstream{"nodes.json"} << R"({"name": "c", "objective": [], "strategies": [
      {"name": "ring", "nodes": {"value": 6.0, "low": 5.0, "high": 6.0}}]})";
  EXPECT_EQ(error({"rate.json", "nodes.json"}, 0), "");
  const auto sections = shown()["sections"];
  const auto& rate = sections[0];
  EXPECT_EQ(rate["ranking"]["summary"][0], "Best: ring");
  EXPECT_EQ(rate["source"], "SLO: get p99 < 20ms.");
  EXPECT_EQ(rate["metrics"][0]["label"], "max throughput");
  EXPECT_EQ(rate["metrics"][0]["always_drawn"], true);
  EXPECT_EQ(rate["metrics"][1]["label"], "max CPU");
  EXPECT_EQ(rate["points"][0]["metrics"]["/metrics/hotspot/max_throughput_per_s"]["text"],
            "330k ± 22k ops/s");
  EXPECT_EQ(rate["warnings"][0]["text"], "no rate meets the SLO");
  EXPECT_EQ(sections[1]["metrics"].size(), 1U) << "metrics that no design has are left out";
  EXPECT_EQ(sections[1]["points"][0]["metrics"]["nodes"]["text"], "6 (best seed: 5)");
}

TEST_F(Report, TraceSpansOfTheSlowestRequestHaveNoGaps) {
  ASSERT_EQ(say({"why", "c.json", "-q", "--out", "why.json"}).status, 0);
  EXPECT_EQ(error({"why.json"}, 0), "");
  const auto slowest = shown()["sections"][0]["slowest_requests"][0];
  double at = 0;
  for (const auto& step : slowest["steps"]) {
    EXPECT_DOUBLE_EQ(step["begin_us"], at);
    at = step["end_us"];
  }
  EXPECT_GT(at, 0);
}

TEST_F(Report, SweepMarksThePointsThatMeetTheSlo) {
  std::ofstream{"c.json"} << R"({ "duration": "300ms", "replications": 1,
      "cluster": { "nodes": 3, "node": { "servers": 1 } }, "workload": { "keys": { "count": 1000 } },
      "objective": ["ops.get.p99 < 5ms"],
      "sweep": { "grid": { "/workload/arrivals/rate": ["1k/s", "5k/s"] } } })";
  ASSERT_EQ(say({"run", "c.json", "-q", "--out", "sweep"}).status, 0);
  EXPECT_EQ(error({"sweep"}, 0), "");
  const auto section = shown()["sections"][0];
  EXPECT_EQ(section["objective"][0]["at_most"], 5000);
  EXPECT_EQ(section["objective"][0]["text"], "get p99 < 5ms");
  EXPECT_EQ(section["points"][0]["holds"], true);
  EXPECT_EQ(section["points"][1]["holds"], false);

  // An SLO from the command line replaces that of the config.
  ASSERT_EQ(
      say({"run", "c.json", "-q", "--out", "sweep", "--set", R"(objective=["ops.get.p99 < 8ms"])"})
          .status,
      0);
  EXPECT_EQ(error({"sweep"}, 0), "");
  EXPECT_EQ(shown()["sections"][0]["objective"][0]["at_most"], 8000);
}

TEST_F(Report, BreakevenChartHasAPointForEachStrategyAndValue) {
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "200ms", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 } },
      "sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } } })";
  const Spoken s = say({"breakeven", "c.json", "-q", "--seeds", "2", "--over", "cluster.nodes=4..8",
                        "--metric", "hotspot.node.max_over_mean", "--out", "turn.json"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(error({"turn.json"}, 0), "");
  const auto section = shown()["sections"][0];
  EXPECT_EQ(section["points"][0]["names"], (nlohmann::json{"ring", "4"}));
  EXPECT_EQ(section["points"][1]["names"], (nlohmann::json{"jump", "4"}));
}

TEST_F(Report, ScenarioAtlasIsGeneratedWithoutTheSourceTree) {
  const Spoken s = say({"report", "--atlas"});
  EXPECT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(s.err, "");
  EXPECT_TRUE(std::filesystem::exists("atlas/kv_store.html"));
}

TEST_F(Report, SweepHasTheValuesAndRankingOfItsSummary) {
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
      "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "count": 1000 } },
      "sweep": { "grid": { "/store/placement/strategy": ["ring", "jump"] } }, "replications": 3 })";
  run("sweep", "cluster.nodes=6");
  EXPECT_EQ(error({"sweep"}, 0), "");
  auto summary = nlohmann::json::parse(read_entire_file("sweep/summary.json"));
  const auto section = shown()["sections"][0];
  EXPECT_EQ(section["ranking"], summary["ranking"]);
  EXPECT_EQ(section["metrics"][0]["label"], "max throughput");
  const auto& points = section["points"];
  ASSERT_EQ(points.size(), 2U);
  for (std::size_t i = 0; i < 2; ++i) {
    for (const auto& [metric, estimate] : summary["compared"][i]["metrics"].items()) {
      EXPECT_EQ(points[i]["metrics"][metric]["value"], estimate["value"]);
      EXPECT_EQ(points[i]["metrics"][metric]["letters"], estimate["letters"]);
    }
  }
  // Summaries of earlier releases have no ranking.
  summary.erase("ranking");
  summary["answer"] = "An earlier recommendation.";
  std::ofstream{"sweep/summary.json"} << summary;
  EXPECT_EQ(error({"sweep"}, 0), "");
  const auto old = shown()["sections"][0];
  EXPECT_EQ(old["ranking"]["metric"], section["ranking"]["metric"]);
  const std::string line = old["ranking"]["summary"].at(0);
  EXPECT_TRUE(old["answer"].get<std::string>().starts_with(line)) << old["answer"];
}

TEST_F(Report, PlacementComparisonChartHasADataPointPerStrategy) {
  const Spoken s = say(
      {"partition", "-q", "--keys", "1000", "--strategies", "modulo,jump", "--out", "study.json"});
  ASSERT_EQ(s.status, 0) << s.err;
  EXPECT_EQ(error({"study.json"}, 0), "");
  const auto points = shown()["sections"][0]["points"];
  ASSERT_EQ(points.size(), 2U);
  EXPECT_EQ(points[0]["label"], "modulo");
  const auto study = nlohmann::json::parse(read_entire_file("study.json"))["metrics"]["strategies"];
  EXPECT_EQ(points[1]["metrics"]["/metrics/strategies/add/keys_moved_fraction"]["value"],
            study[1]["add"]["keys_moved_fraction"]);
}

TEST_F(Report, SkipsUnreadableFilesWithAWarning) {
  std::filesystem::create_directory("mixed");
  run("mixed/good.json", "cluster.nodes=6");
  const std::string whole = read_entire_file("mixed/good.json");
  std::ofstream{"mixed/half.json"} << whole.substr(0, whole.size() / 2);
  std::ofstream{"mixed/foreign.json"} << R"({ "some": "thing" })";
  std::ofstream{"mixed/notes.txt"} << "not a result";
  EXPECT_EQ(error({"mixed"}, 0),
            "shardsim: warning: left out: mixed/foreign.json: is not a result file; \"shardsim "
            "run\" creates one from a config\n"
            "shardsim: warning: left out: mixed/half.json: is truncated or not valid JSON\n");
  EXPECT_EQ(shown()["sections"].size(), 1U);
  EXPECT_EQ(shown()["left_out"].size(), 2U);
}

TEST_F(Report, WarnsThatASweepIsUnfinished) {
  run("one.json", "cluster.nodes=6");
  write_atomically("killed/000.json", read_entire_file("one.json"));
  write_atomically("killed/.shardsim-sweep", "000.json\n001.json\n");
  EXPECT_EQ(error({"killed"}, 0),
            "shardsim: warning: left out: killed: the rest of an unfinished sweep; rerun it to "
            "complete it\n");
  EXPECT_EQ(shown()["sections"].size(), 1U);
}

TEST_F(Report, FailsIfNoResultIsReadable) {
  std::filesystem::create_directory("empty");
  EXPECT_EQ(error({"empty"}),
            "shardsim: error: empty: has no results; \"shardsim run CONFIG --out PATH\" writes "
            "some\n");
  EXPECT_EQ(error({"c.json"}),
            "shardsim: error: c.json: is not a result file; \"shardsim run\" creates one from a "
            "config\n");
  EXPECT_NE(error({"nothing.json"}).find("nothing.json: "), std::string::npos);
  EXPECT_FALSE(std::filesystem::exists("report.html"));
}

TEST_F(Report, ErrorNamesTheUnwritablePath) {
  run("a.json", "cluster.nodes=6");
  EXPECT_EQ(error({"a.json", "-o", "c.json/report.html"}, 1),
            "shardsim: error: c.json: can't be written: Not a directory\n");
}

}  // namespace
}  // namespace shardsim
