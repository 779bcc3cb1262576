// Goal: `run` adds seeds until a comparison is conclusive, reports confidence intervals, and ends
// with the ranking or the config's `answer` text.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>

#include "sim/records/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/ranking.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

// A sweep in which a node joins: a ring moves a tenth of the keys, and modulo nearly all.
constexpr const char* kMoves = R"({
  "name": "moves", "question": "What moves when a node joins?", "duration": "400ms",
  "cluster": { "nodes": 9 },
  "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "workload": { "arrivals": { "rate": "5k/s" }, "keys": { "count": 2000 } },
  "events": [ { "at": "50ms", "add_nodes": 1 } ],
  "sweep": { "grid": { "/store/placement/strategy": ["modulo", "ring"] } },
  "expect": [
    { "metric": "rebalance.operations.0.keys_moved_fraction",
      "of": { "/store/placement/strategy": "ring" }, "at_most_times": 0.3,
      "than": { "/store/placement/strategy": "modulo" } },
    "ops.get.p99 < 1s"
  ],
  "answer": "A ring moves {rebalance.operations.0.keys_moved_fraction with ring} of the keys, {0} times what modulo moves."
})";

TEST(Run, RepeatsPointsOfASweepUntilRankingIsConclusiveAndReportsIntervals) {
  const InFreshFolder folder{"repeats"};
  std::ofstream{"moves.json"} << kMoves;
  const Spoken said = say({"run", "moves.json"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_NE(said.out.find(" seeds; ± is a 95% confidence interval"), std::string::npos) << said.out;
  const std::string table = say({"run", "moves.json", "--verbose"}).out;
  EXPECT_TRUE(std::regex_search(table, std::regex{"[0-9] ± [0-9.]+% a"})) << table;
  const Json summary = Json::parse(read_entire_file("results/moves/summary.json"));
  ASSERT_EQ(summary["compared"].size(), 2u);
  const std::string moved = "/metrics/rebalance/operations/0/keys_moved_fraction";
  const auto estimate_of = [&](std::size_t i) { return summary["compared"][i]["metrics"][moved]; };
  EXPECT_EQ(estimate_of(0)["letters"], "b");
  EXPECT_EQ(estimate_of(1)["letters"], "a");
  // One of ten nodes is new: modulo leaves a tenth of the keys in place, and a ring moves a tenth.
  EXPECT_NEAR(estimate_of(0)["value"], 0.9, 0.05);
  EXPECT_LT(estimate_of(0)["within"], 0.05);
  const std::size_t runs = summary["compared"][0]["runs"];
  EXPECT_GE(runs, 3u);
  EXPECT_EQ(summary["points"].size(), 2 * runs);
  EXPECT_EQ(summary["points"][0]["file"], "000_modulo.json");
  EXPECT_EQ(summary["points"][1]["file"], "000_modulo_r1.json");

  // A smaller sweep removes the extra results of a larger one.
  ASSERT_EQ(say({"sweep", "moves.json", "-q", "--set", "replications=30"}).status, 0);
  ASSERT_EQ(say({"run", "moves.json"}).status, 0);
  EXPECT_TRUE(std::filesystem::exists(fmt::format("results/moves/000_modulo_r{}.json", runs - 1)));
  EXPECT_FALSE(std::filesystem::exists(fmt::format("results/moves/000_modulo_r{}.json", runs)));

  // The files are bit-identical for any number of threads.
  const std::string index = read_entire_file("results/moves/index.csv");
  ASSERT_EQ(say({"run", "moves.json", "-j", "3", "--out", "again"}).status, 0);
  EXPECT_EQ(read_entire_file("again/index.csv"), index);
  EXPECT_EQ(read_entire_file("again/summary.json"), read_entire_file("results/moves/summary.json"));
}

TEST(Run, RunsEachPointForGivenReplications) {
  const InFreshFolder folder{"told"};
  std::ofstream{"moves.json"} << kMoves;
  const auto runs = [](std::vector<std::string> arguments) {
    std::filesystem::remove_all("results");
    const Spoken said = say(std::move(arguments));
    EXPECT_EQ(said.err, "");
    return Json::parse(said.out)["points"].size();
  };
  EXPECT_EQ(runs({"run", "moves.json", "--json", "--set", "replications=1"}), 2u);
  EXPECT_EQ(runs({"run", "moves.json", "--json", "--set", "replications=2"}), 4u);
  EXPECT_EQ(runs({"sweep", "moves.json", "--json"}), 2u);
  EXPECT_EQ(runs({"sweep", "moves.json", "--json", "--over", "/cluster/nodes=5,7,9"}), 6u);
}

TEST(Answer, SummaryUsesTheConfigsAnswerTemplateUnlessAnExpectationFails) {
  const InFreshFolder folder{"worded"};
  std::ofstream{"moves.json"} << kMoves;
  const std::string all = say({"sweep", "moves.json", "-q"}).out;
  EXPECT_NE(all.find("Expectations: 2 of 2 passed\n"), std::string::npos) << all;
  const std::string answer = all.substr(all.rfind('\n', all.size() - 2) + 1);
  EXPECT_TRUE(answer.starts_with("A ring moves 1")) << all;
  EXPECT_TRUE(answer.ends_with(" times what modulo moves.\n")) << all;
  EXPECT_EQ(answer.find('{'), std::string::npos) << all;

  // If an expectation fails, the summary omits the config's `answer` text, which would be untrue.
  std::string failing = kMoves;
  std::ofstream{"moves.json"} << failing.replace(failing.find("< 1s"), 4, "< 1us");
  const Spoken other = say({"sweep", "moves.json", "-q"});
  EXPECT_EQ(other.status, 3);
  EXPECT_NE(other.out.find("Expectation failed: the p99 latency of get is "), std::string::npos)
      << other.out;
  EXPECT_EQ(other.out.find("A ring moves"), std::string::npos) << other.out;
}

// Network latency changes p99, but not max throughput.
TEST(Answer, RanksDesignsByP99IfMaxThroughputTies) {
  const InFreshFolder folder{"best_answer"};
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": "20k/s" }, "keys": { "count": 1000 } },
    "sweep": { "grid": { "/cluster/network/cross_zone": ["100us", "2ms"] } }, "replications": 3 })";
  const std::string best = "Best by p99, after a tie in max throughput: cross zone 100us (";
  const std::string three = say({"run", "c.json", "-q"}).out;
  EXPECT_TRUE(three.starts_with(best)) << three;
  const std::string once = say({"run", "c.json", "-q", "--set", "replications=1"}).out;
  EXPECT_TRUE(once.starts_with("Inconclusive by max throughput with 1 seed")) << once;
  EXPECT_TRUE(once.contains("cross zone 100us has lower p99")) << once;
}

// One consumer needs 1 ms for each of 2,000 events/s. Requests do not wait for it.
TEST(Answer, SingleRunSummaryReportsBackgroundWorkBacklog) {
  const InFreshFolder folder{"backlog_answer"};
  std::ofstream{"c.json"} << R"({ "system": "analytics", "duration": "2s",
    "analytics": { "partitions": 2 },
    "cluster": { "nodes": 3, "node": { "service": { "scan": "0s", "scan_row": "1ms" } } },
    "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1 }, "mix": { "event": 1 } } })";
  const std::string quiet = say({"run", "c.json", "-q"}).out;
  const std::string stored = Json::parse(read_entire_file("results/c.json")).value("answer", "");
  for (const char* part : {"Background: ", "dashboard backlog", "consumer utilization"}) {
    EXPECT_NE(quiet.find(part), std::string::npos) << quiet;
    EXPECT_NE(stored.find(part), std::string::npos) << stored;
  }
}

/// A synthetic design, with one run for each listed max throughput.
struct Design {
  std::vector<double> max_throughputs;
  double p99_us{5000};
  Numbers others{};
};

/// Synthetic runs of designs named "a", "b", and so on, which all have the settings `shared`.
std::vector<RunRecord> runs_of(const std::vector<Design>& designs, const Selection& shared = {}) {
  std::vector<RunRecord> runs;
  for (std::size_t d = 0; d < designs.size(); ++d) {
    Selection point{{"/key", fmt::format("\"{}\"", static_cast<char>('a' + d))}};
    point.insert(point.end(), shared.begin(), shared.end());
    for (const double max_throughput : designs[d].max_throughputs) {
      Numbers numbers = designs[d].others;
      numbers.insert({{kMaxThroughput, max_throughput}, {kP99, designs[d].p99_us}});
      runs.push_back({.point = point, .status = RunStatus::ok, .metrics = MetricValues{numbers}});
    }
  }
  return runs;
}

/// The summary lines of the designs' ranking, joined into one string.
std::string recommended(const std::vector<Design>& designs, const RankingCriteria& criteria = {}) {
  const std::vector<RunRecord> runs = runs_of(designs);
  return fmt::format("{}", fmt::join(summarize_ranking(rank_designs(runs, criteria)).lines, "\n"));
}

RankingCriteria with_p99_slo(double max_us) {
  RankingCriteria criteria;
  criteria.objective.emplace_back().metric = kP99;
  criteria.objective.back().at_most = max_us;
  return criteria;
}

TEST(Recommendation, PicksDesignWithHighestMaxThroughput) {
  EXPECT_EQ(recommended(
                {{{38300, 38400, 38500}, 1000}, {{52900, 52800, 52700}}, {{19200, 19200, 19200}}}),
            "Best by max throughput: b (52.8k ops/s), 1.38 ± 0.02x a (38.4k ops/s)\n"
            "Trade-off: a has lower p99 (1.00ms against 5.00ms)");
}

TEST(Recommendation, NamesDesignByWhatDistinguishesIt) {
  const std::vector<RunRecord> runs =
      runs_of({{{100, 101, 102}}, {{200, 201, 202}}}, {{"/nodes", "4"}});
  const std::string best = summarize_ranking(rank_designs(runs, {})).lines.at(0);
  EXPECT_TRUE(best.starts_with("Best by max throughput: b (201 ops/s), ")) << best;
}

TEST(Recommendation, BreaksTieByP99AmongTiedDesignsOnly) {
  EXPECT_EQ(
      recommended({{{990, 1000, 1010}, 2000}, {{991, 1001, 1011}, 1000}, {{500, 501, 502}, 500}}),
      "Best by p99, after a tie in max throughput: b (1.00ms), 0.500x a (2.00ms)\n"
      "Trade-off: c has lower p99 (500us against 1.00ms)");
}

TEST(Recommendation, ReportsATieIfDifferenceIsBelowRelevanceThreshold) {
  const std::vector<Design> close{{{1000, 1001, 1002}}, {{950, 951, 952}}};
  EXPECT_EQ(recommended(close),
            "Tie by max throughput, within 10%: a (1.00k ops/s); b (951 ops/s)");
  EXPECT_TRUE(recommended(close, {.matters = 0.01}).starts_with("Best by max throughput: a "));
}

TEST(Recommendation, IsInconclusiveIfSeedsDifferMoreThanDesigns) {
  const std::vector<std::vector<Design>> noisy{
      {{{500, 1000, 1500}}, {{600, 900, 300}}},
      {{{700, 1000, 1300}}, {{1250, 1000, 600}}},
      // The highest mean comes from a design that varies too much to win.
      {{{1000, 1010, 990}}, {{1900, 50, 1200}}, {{500, 501, 502}}}};
  for (const std::vector<Design>& designs : noisy) {
    const std::string text = recommended(designs);
    EXPECT_TRUE(text.starts_with("Inconclusive by max throughput with 3 seeds: ")) << text;
    EXPECT_TRUE(text.ends_with("; try --seeds 12")) << text;
  }
}

TEST(Recommendation, RanksDesignWithMoreErrorsLast) {
  EXPECT_EQ(recommended({{{900, 901, 902}, 100, {{kErrorRate, 0.2}}},
                         {{100, 101, 102}, 900, {{kErrorRate, 0}}}}),
            "More errors, so ranked last: a (20.0%)\n"
            "Best by max throughput: b (101 ops/s), the only design that passes");
}

TEST(Recommendation, RanksByP99IfOneDesignsMaxThroughputIsUnknown) {
  const double unknown = std::nan("");
  EXPECT_EQ(recommended({{{unknown, unknown, unknown}, 100}, {{10, 10, 10}, 900}}),
            "Best by p99: a (100us), 0.111x b (900us)");
}

TEST(Recommendation, RankingFollowsRankBySettingAndIgnoresShowSetting) {
  const std::string moved = "/metrics/rebalance/duration_s";
  const std::vector<Design> designs{{{900, 901, 902}, 100, {{moved, 20}}},
                                    {{100, 101, 102}, 900, {{moved, 4}}}};
  EXPECT_EQ(recommended(designs, {.shown = {moved}}), recommended(designs));
  const std::string text = recommended(designs, {.rank_by = moved});
  EXPECT_TRUE(
      text.starts_with("Best by " + metric_label(moved) + ": b (4.00s), 0.200x a (20.0s)\n"))
      << text;
}

// The workload is not a design choice, and more nodes always give more throughput.
TEST(Recommendation, RanksDesignsSeparatelyForEachWorkloadAndClusterSize) {
  struct Case {
    const char* zipf;
    const char* nodes;
    double of_b;
    const char* line;
  };
  const std::vector<Case> cases{{"0", "5", 100, "[zipf 0, nodes 5] Best by max throughput: a "},
                                {"0", "20", 200, "[zipf 0, nodes 20] Tie by max throughput"},
                                {"1", "5", 100, "[zipf 1, nodes 5] Best by max throughput: a "},
                                {"1", "20", 400, "[zipf 1, nodes 20] Best by max throughput: b "}};
  std::vector<RunRecord> runs;
  for (const Case& c : cases) {
    std::ranges::copy(
        runs_of({{{200, 201, 202}}, {{c.of_b, c.of_b + 1, c.of_b + 2}}},
                {{"/workload/keys/distribution/zipf", c.zipf}, {"/cluster/nodes", c.nodes}}),
        std::back_inserter(runs));
  }
  const std::vector<std::string> lines = summarize_ranking(rank_designs(runs, {})).lines;
  const std::vector<std::string> missed =
      summarize_ranking(rank_designs(runs, with_p99_slo(1))).lines;
  ASSERT_EQ(lines.size(), cases.size());
  ASSERT_EQ(missed.size(), cases.size());
  for (std::size_t i = 0; i < cases.size(); ++i) {
    EXPECT_TRUE(lines[i].starts_with(cases[i].line)) << lines[i];
    EXPECT_NE(missed[i].find("] SLO missed by all"), std::string::npos) << missed[i];
  }
}

TEST(Recommendation, ChecksSloBeforeRanking) {
  const std::vector<Design> designs{{{9000, 9001, 9002}, 9000}, {{100, 101, 102}, 1000}};
  EXPECT_EQ(recommended(designs, with_p99_slo(2000)),
            "SLO missed: a (p99 9.00ms > 2ms)\n"
            "Best by max throughput: b (101 ops/s), the only design that passes");
  EXPECT_EQ(recommended(designs, with_p99_slo(500)),
            "SLO missed by all; closest: b (p99 1.00ms > 500us)");
  EXPECT_TRUE(recommended(designs, with_p99_slo(10000))
                  .starts_with("SLO met by all: p99 < 10ms\nBest by max throughput: a "));
}

TEST(Answer, SummaryTemplateWithUnknownPlaceholderIsRejected) {
  const auto error = [](const std::string& answer) {
    const InFreshFolder folder{"bad_answer"};
    std::ofstream{"c.json"} << fmt::format(
        R"({{"sweep": {{"grid": {{"/store/placement/strategy": ["ring", "jump"]}}}},
             "answer": "{}"}})",
        answer);
    const Spoken said = say({"check", "c.json"});
    EXPECT_EQ(said.status, 2);
    return said.err;
  };
  EXPECT_EQ(error("{0}"),
            "shardsim: error: c.json:2: /answer: {0} is out of range: the config has 0 "
            "expectations, numbered from 0\n");
  EXPECT_EQ(error("{ops.get.p99 with maglev}"),
            "shardsim: error: c.json:2: /answer: {ops.get.p99 with maglev}: no point of the sweep "
            "has \"maglev\"\n");
  EXPECT_EQ(error("{ops.get.latency}")
                .find("shardsim: error: c.json:2: /answer: "
                      "/metrics/ops/get/latency is no metric of "),
            0u);
}

TEST(Spoken, LabelsKeepTheUnderscoresOfColumnNames) {
  EXPECT_EQ(selection_text({{"/table/shard_key", R"(["message_id", "user"])"}}),
            "shard_key message_id + user");
  EXPECT_EQ(setting_value_label("/table/shard_key", R"(["message_id"])"), "message_id");
  EXPECT_EQ(setting_value_label("/store/mitigations", R"(["split_for_heat"])"), "split for heat");
}

TEST(Spoken, ValueTextOmitsJsonSyntax) {
  EXPECT_EQ(value_text("\"two_choices\""), "two_choices");
  EXPECT_EQ(value_text("\"[A] today\""), "[A] today");
  EXPECT_EQ(value_text("20"), "20");
  EXPECT_EQ(value_text("[]"), "none");
  EXPECT_EQ(value_text(R"([{"kind": "front_cache", "entries": 1000}])"),
            "front cache, entries 1000");
  EXPECT_EQ(value_text(R"({"strategy": "ring", "virtual_nodes": 8})"), "ring, virtual nodes 8");
  EXPECT_EQ(value_text(R"({"zipf": 0.99})"), "zipf 0.99");
}

TEST(Sweep, RejectsConfigWithoutSweptSetting) {
  const InFreshFolder folder{"sweeps_nothing"};
  std::ofstream{"c.json"} << "{}";
  EXPECT_EQ(say({"sweep", "c.json"}).err,
            "shardsim: error: c.json: sweeps nothing; --over /store/placement/strategy=ring,jump "
            "says what, and \"shardsim run\" runs a single point\n");
  EXPECT_EQ(say({"sweep", "c.json", "--over", "nodes"}).err,
            "shardsim: error: --over nodes: must be SETTING=VALUE,VALUE,..., such as "
            "/cluster/nodes=10,20\n");
}

}  // namespace
}  // namespace shardsim
