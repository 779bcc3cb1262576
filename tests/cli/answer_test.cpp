// Goal: a run that compares strategies repeats them as often as it takes, says how certain its
// figures are, and answers in the config's words with these figures.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/config/whole_file.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/stats/answer_template.h"
#include "sim/tools/stats/ranking.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

// Between a tenth of the keys and nearly all of them move, and a get takes half a millisecond.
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

TEST(Run, RepeatsPointsUntilTheyAreToldApartAndSaysHowSureItIs) {
  const InFreshFolder folder{"repeats"};
  std::ofstream{"moves.json"} << kMoves;
  const Spoken said = say({"run", "moves.json"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_NE(said.out.find("Each point ran "), std::string::npos) << said.out;
  EXPECT_NE(said.out.find(" ± "), std::string::npos) << said.out;
  const Json summary = Json::parse(read_whole("results/moves/summary.json"));
  ASSERT_EQ(summary["compared"].size(), 2u);
  const std::string moved = "/metrics/rebalance/operations/0/keys_moved_fraction";
  const auto figure = [&](std::size_t i) { return summary["compared"][i]["metrics"][moved]; };
  EXPECT_EQ(figure(0)["letters"], "b");
  EXPECT_EQ(figure(1)["letters"], "a");
  // One of ten nodes is new: modulo leaves a tenth of the keys in place, and a ring moves a tenth.
  EXPECT_NEAR(figure(0)["value"], 0.9, 0.05);
  EXPECT_LT(figure(0)["within"], 0.05);
  const std::size_t runs = summary["compared"][0]["runs"];
  EXPECT_GE(runs, 3u);
  EXPECT_EQ(summary["points"].size(), 2 * runs);
  EXPECT_EQ(summary["points"][0]["file"], "000_modulo.json");
  EXPECT_EQ(summary["points"][1]["file"], "000_modulo_r1.json");

  // A sweep of more runs leaves files that the next, smaller one removes.
  ASSERT_EQ(say({"sweep", "moves.json", "-q", "--set", "replications=30"}).status, 0);
  ASSERT_EQ(say({"run", "moves.json"}).status, 0);
  EXPECT_TRUE(std::filesystem::exists(fmt::format("results/moves/000_modulo_r{}.json", runs - 1)));
  EXPECT_FALSE(std::filesystem::exists(fmt::format("results/moves/000_modulo_r{}.json", runs)));

  // The files have the same bytes for any number of threads.
  const std::string index = read_whole("results/moves/index.csv");
  ASSERT_EQ(say({"run", "moves.json", "-j", "3", "--out", "again"}).status, 0);
  EXPECT_EQ(read_whole("again/index.csv"), index);
  EXPECT_EQ(read_whole("again/summary.json"), read_whole("results/moves/summary.json"));
}

TEST(Run, RunsEachPointAsOftenAsItIsTold) {
  const InFreshFolder folder{"told"};
  std::ofstream{"moves.json"} << kMoves;
  const auto runs = [](std::vector<std::string> arguments) {
    const Spoken said = say(std::move(arguments));
    EXPECT_EQ(said.err, "");
    return Json::parse(said.out)["points"].size();
  };
  EXPECT_EQ(runs({"run", "moves.json", "--json", "--set", "replications=1"}), 2u);
  EXPECT_EQ(runs({"run", "moves.json", "--json", "--set", "replications=2"}), 4u);
  EXPECT_EQ(runs({"sweep", "moves.json", "--json"}), 2u);
  EXPECT_EQ(runs({"sweep", "moves.json", "--json", "--over", "/cluster/nodes=5,7,9"}), 6u);
}

TEST(Answer, IsInTheConfigsWordsWithItsFigures) {
  const InFreshFolder folder{"worded"};
  std::ofstream{"moves.json"} << kMoves;
  const std::string once = say({"sweep", "moves.json", "-q"}).out;
  EXPECT_TRUE(once.starts_with("A ring moves 1")) << once;
  EXPECT_TRUE(once.ends_with(" times what modulo moves.\n")) << once;
  EXPECT_EQ(once.find("{"), std::string::npos) << once;
  // If an expectation fails, the config's words would be wrong, so they are not used.
  const Spoken other =
      say({"sweep", "moves.json", "-q", "--set", "expect=[\"ops.get.p99 < 1us\"]"});
  EXPECT_EQ(other.status, 3);
  EXPECT_TRUE(other.out.starts_with("Not as expected: the p99 latency of get is ")) << other.out;
}

// Of two networks the faster one changes no node's work.
TEST(Answer, GoesByLatencyIfAllCarryTheSame) {
  const InFreshFolder folder{"best_answer"};
  std::ofstream{"c.json"} << R"({ "name": "c", "duration": "1s", "cluster": { "nodes": 6 },
    "workload": { "arrivals": { "rate": "20k/s" }, "keys": { "count": 1000 } },
    "sweep": { "grid": { "/cluster/network/cross_zone": ["100us", "2ms"] } }, "replications": 3 })";
  const std::string far = say({"run", "c.json", "-q"}).out;
  EXPECT_TRUE(far.starts_with("All carry about ")) << far;
  EXPECT_NE(far.find("but the p99 latency of requests is the lowest with cross_zone 100us: "),
            std::string::npos)
      << far;
  const std::string once = say({"run", "c.json", "-q", "--set", "replications=1"}).out;
  EXPECT_TRUE(once.ends_with("Each ran once: another seed may order them otherwise.\n")) << once;
}

/// Runs of the designs "a", "b", and so on. Each has the loads that it carries under some seeds,
/// one p99 latency in microseconds, and what else is known of it.
struct Design {
  std::vector<double> carried;
  double p99{5000};
  Numbers others{};
};
std::vector<JudgedRun> runs_of(const std::vector<Design>& designs) {
  std::vector<JudgedRun> runs;
  for (std::size_t d = 0; d < designs.size(); ++d) {
    const std::string name = fmt::format("\"{}\"", static_cast<char>('a' + d));
    for (const double carried : designs[d].carried) {
      runs.push_back({.values = {{"/key", name}},
                      .numbers = {{kCarried, carried}, {kOverallLatency, designs[d].p99}}});
      runs.back().numbers.insert(designs[d].others.begin(), designs[d].others.end());
    }
  }
  return runs;
}
std::string recommended(const std::vector<Design>& designs, const Demands& demands = {}) {
  return recommend(runs_of(designs), demands).text;
}

TEST(Recommendation, IsTheDesignThatCarriesTheMost) {
  EXPECT_EQ(recommended(
                {{{38300, 38400, 38500}, 1000}, {{52900, 52800, 52700}}, {{19200, 19200, 19200}}}),
            "With b the cluster carries the most: 52,800 ± 250 requests a second; a carries 38,400 "
            "and c 19,200.");
}

TEST(Recommendation, QuotesNamesThatHaveCommas) {
  std::vector<JudgedRun> runs = runs_of({{{100, 101, 102}}, {{200, 201, 202}}});
  for (JudgedRun& run : runs) run.values.emplace_back("/nodes", "4");
  EXPECT_TRUE(
      recommend(runs, {}).text.starts_with("With \"b, nodes 4\" the cluster carries the most: "))
      << recommend(runs, {}).text;
}

TEST(Recommendation, IsTheFastestOfThoseThatCarryTheSame) {
  EXPECT_EQ(
      recommended({{{990, 1000, 1010}, 2000}, {{991, 1001, 1011}, 1000}, {{500, 501, 502}, 500}}),
      "a and b carry the most: 1,000 ± 25 and 1,000 ± 25 requests a second; "
      "c carries 501. The p99 latency of requests is the lowest with b: 1.00ms, against 2.00ms "
      "with a.");
}

TEST(Recommendation, IsNoneIfNoDifferenceMattersOrIsCertain) {
  const char* same = "No difference matters: all carry about ";
  EXPECT_TRUE(recommended({{{1000, 1001, 1002}}, {{950, 951, 952}}}).starts_with(same));
  EXPECT_EQ(recommended({{{500, 1000, 1500}}, {{600, 900, 300}}}),
            "Only more runs can tell with which the load that the system carries is the highest: "
            "1,000 ± 1,200 with a and 600 ± 750 with b.");
  EXPECT_EQ(recommended({{{700, 1000, 1300}}, {{1250, 1000, 600}}}),
            "The load that the system carries differs more between seeds than between these: "
            "1,000 ± 750 with a and 950 ± 810 with b.");
  // The config may say that less matters.
  EXPECT_TRUE(recommended({{{1000, 1001, 1002}}, {{950, 951, 952}}}, {.matters = 0.01})
                  .starts_with("With a the cluster carries the most: "));
}

TEST(Recommendation, IsNoDesignWhoseRequestsFail) {
  const std::vector<double> much{900, 901, 902};
  const std::vector<double> little{100, 101, 102};
  EXPECT_EQ(
      recommended({{much, 100, {{kFailedRequests, 0.2}}}, {little, 900, {{kFailedRequests, 0}}}}),
      "The share of requests that never came back is the lowest with b: 0%, against 20.0% "
      "with a.");
  // Without time-outs nothing fails, but too little is answered.
  EXPECT_EQ(recommended({{much, 100, {{kGoodput, 500}}}, {little, 900, {{kGoodput, 1000}}}}),
            "The goodput of requests is the highest with b: 1,000/s, against 500/s with a.");
  // That nobody knows what a design carries is no failure.
  const double unknown = std::nan("");
  EXPECT_EQ(recommended({{{unknown, unknown, unknown}, 100}, {{10, 10, 10}, 900}}),
            "The p99 latency of requests is the lowest with a: 100us, against 900us with b.");
}

TEST(Recommendation, GoesByWhatTheConfigShows) {
  const std::string moved = "/metrics/rebalance/duration_s";
  const std::vector<Design> designs{{{900, 901, 902}, 100, {{moved, 20}}},
                                    {{100, 101, 102}, 900, {{moved, 4}}}};
  EXPECT_EQ(recommended(designs, {.shown = {moved}}),
            "The time for which data moves is the lowest with b: 4.00s, against 20.0s with a.");
}

TEST(Recommendation, IsNoDesignThatVariesTooMuchToTell) {
  const std::string text =
      recommended({{{1000, 1010, 990}}, {{1900, 50, 1200}}, {{500, 501, 502}}});
  EXPECT_TRUE(
      text.starts_with("With a the cluster carries the most: 1,000 ± 25 requests a second; "
                       "c carries 501; too uncertain to tell: 1,050 ± "))
      << text;
}

// Nobody chooses how popular keys are, and more nodes always carry more.
TEST(Recommendation, IsForEachOfWhatNobodyCanChoose) {
  std::vector<JudgedRun> runs;
  for (const char* zipf : {"0", "1"}) {
    for (const char* nodes : {"10", "20"}) {
      std::vector<JudgedRun> some = runs_of({{{100, 101, 102}}, {{200, 201, 202}}});
      if (*zipf == '0') some = runs_of({{{200, 201, 202}}, {{100, 101, 102}}});
      for (JudgedRun& run : some) {
        run.values.emplace_back("/workload/keys/distribution/zipf", zipf);
        run.values.emplace_back("/cluster/nodes", nodes);
        runs.push_back(run);
      }
    }
  }
  EXPECT_EQ(recommend(runs, {}).text, "With zipf 0: a is the best. With zipf 1: b is the best.");
}

TEST(Recommendation, NamesTheDesignThatIsAmongTheBestInEachCase) {
  std::vector<JudgedRun> runs;
  for (const char* zipf : {"0", "1"}) {
    const std::vector<double> of_b =
        *zipf == '0' ? std::vector<double>{200, 201, 202} : std::vector<double>{100, 101, 102};
    for (JudgedRun& run : runs_of({{{200, 201, 202}}, {of_b}})) {
      run.values.emplace_back("/workload/keys/distribution/zipf", zipf);
      runs.push_back(run);
    }
  }
  EXPECT_EQ(recommend(runs, {}).text,
            "In all 2 cases, a is the best or as good as the best. With zipf 0: no difference "
            "matters. With zipf 1: a is the best.");
}

TEST(Recommendation, TellsCasesApartOnlyWhereAnotherDesignIsTheBest) {
  std::vector<JudgedRun> runs;
  for (const std::string zipf : {"0", "0.6", "1.2"}) {
    for (const std::string nodes : {"5", "10", "20"}) {
      const double b = zipf == "1.2" && nodes != "5" ? 400 : 100;
      for (JudgedRun& run : runs_of({{{200, 201, 202}}, {{b, b + 1, b + 2}}})) {
        run.values.emplace_back("/workload/keys/distribution/zipf", zipf);
        run.values.emplace_back("/cluster/nodes", nodes);
        runs.push_back(run);
      }
    }
  }
  EXPECT_EQ(recommend(runs, {}).text,
            "With zipf 0 or 0.6: a is the best. With zipf 1.2, nodes 5: a is the best. With zipf "
            "1.2, nodes 10 or 20: b is the best.");
  Demands impossible;
  impossible.objective.emplace_back().metric = kOverallLatency;
  impossible.objective.back().at_most = 1;
  EXPECT_EQ(recommend(runs, impossible).text, "In all 9 cases, nothing keeps to the objective.");
}

TEST(Recommendation, KeepsToTheObjectiveFirst) {
  const auto demands = [](double p99) {
    Demands d;
    d.objective.emplace_back();
    d.objective.back().metric = kOverallLatency;
    d.objective.back().at_most = p99;
    return d;
  };
  const std::vector<Design> designs{{{9000, 9001, 9002}, 9000}, {{100, 101, 102}, 1000}};
  EXPECT_EQ(recommended(designs, demands(2000)),
            "Only b keeps to the objective: with a the p99 latency of requests is 9.00ms.");
  EXPECT_EQ(recommended(designs, demands(500)),
            "Nothing keeps to the objective; the nearest to it: with b the p99 latency of requests "
            "is 1.00ms.");
  EXPECT_TRUE(recommended(designs, demands(10000))
                  .starts_with("All keep to the objective. With a the cluster carries the most: "));
}

TEST(Answer, SaysYesOnlyToWhatCanBeAnsweredSo) {
  EXPECT_EQ(answer_matching_question("Yes: it is 3.", "Does it hold?"), "Yes: it is 3.");
  EXPECT_EQ(answer_matching_question("Yes: it is 3.", "Which key?"), "As expected: it is 3.");
  EXPECT_EQ(answer_matching_question("No: it is 3.", "How far does it carry?"),
            "Not as expected: it is 3.");
  EXPECT_EQ(answer_matching_question("Yes: it is 3.", ""), "Yes: it is 3.");
}

TEST(Answer, CanOnlyNameWhatThereIs) {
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
            "shardsim: error: c.json:2: /answer: {0} is no expectation: there are 0, counted from "
            "0\n");
  EXPECT_EQ(error("{ops.get.p99 with maglev}"),
            "shardsim: error: c.json:2: /answer: {ops.get.p99 with maglev}: no point of the sweep "
            "has \"maglev\"\n");
  EXPECT_EQ(error("{ops.get.latency}")
                .find("shardsim: error: c.json:2: /answer: "
                      "/metrics/ops/get/latency is no metric of "),
            0u);
}

TEST(Spoken, SaysValuesAsPeopleDo) {
  EXPECT_EQ(value_text("\"two_choices\""), "two_choices");
  EXPECT_EQ(value_text("\"[A] today\""), "[A] today");
  EXPECT_EQ(value_text("20"), "20");
  EXPECT_EQ(value_text("[]"), "none");
  EXPECT_EQ(value_text(R"([{"kind": "front_cache", "entries": 1000}])"),
            "front cache, entries 1000");
  EXPECT_EQ(value_text(R"({"strategy": "ring", "virtual_nodes": 8})"), "ring, virtual nodes 8");
  EXPECT_EQ(value_text(R"({"zipf": 0.99})"), "zipf 0.99");
}

TEST(Sweep, RefusesWhatSweepsNothing) {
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
