// Goal: designs are ranked by the stated rule, and the summary follows from the table. Method:
// hand-made runs for each clause of the rule; random sweeps of all systems, whose summary is
// checked against points.csv and the printed table. All seeds are fixed, so no test fails by
// chance.
#include "sim/tools/results/ranking.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstring>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "sim/engine/random.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/data_table.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/slo.h"
#include "sim/tools/search/capacity.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

using RankedValues = std::map<std::string, std::vector<double>>;

/// Synthetic runs of a sweep, as input for the ranking.
struct MadeSweep {
  std::vector<RunRecord> runs;
  RankingCriteria criteria;

  /// Each metric has a value per seed; p99 is 1 ms and the error rate 0 unless given.
  MadeSweep& add(const Selection& point, const RankedValues& values) {
    for (std::size_t seed = 0; seed < values.begin()->second.size(); ++seed) {
      Numbers numbers{{kP99, 1000}, {kErrorRate, 0}};
      for (const auto& [metric, series] : values) numbers[metric] = series[seed];
      runs.push_back({point, seed, RunStatus::ok, "", MetricValues{numbers}});
    }
    return *this;
  }
  MadeSweep& design(const char* name, const RankedValues& values) {
    return add({{"/store/placement/strategy", fmt::format("\"{}\"", name)}}, values);
  }
  MadeSweep& slo(const std::string& text) {
    criteria.objective = read_objective({text}, "test", built_in());
    return *this;
  }
  std::vector<std::string> lines() const {
    return summarize_ranking(rank_designs(runs, criteria)).lines;
  }
};
using SummaryLines = std::vector<std::string>;

TEST(Ranking, NamesMetricWinnerAndRatioWithInterval) {
  MadeSweep s;
  s.design("a", {{kMaxThroughput, {100e3, 100e3, 100e3}}})
      .design("b", {{kMaxThroughput, {190e3, 200e3, 210e3}}});
  // The ratios are 1.9, 2.0 and 2.1: half-width 4.303 * 0.1 / sqrt(3).
  EXPECT_EQ(s.lines(),
            SummaryLines{"Best by max throughput: b (200k ops/s), 2.00 ± 0.25x a (100k ops/s)"});
}

TEST(Ranking, RankingMetricFallsBackToP99OrToGoodputForClosedLoopClients) {
  MadeSweep s;
  s.design("a", {{kMaxThroughput, {9e4}}, {kP99, {2000}}, {kGoodput, {500}}})
      .design("b", {{kMaxThroughput, {NAN}}, {kGoodput, {100}}});
  EXPECT_EQ(rank_designs(s.runs, s.criteria).metric, kP99);
  s.criteria.closed_loop = true;
  EXPECT_EQ(rank_designs(s.runs, s.criteria).metric, kGoodput);
}

TEST(Ranking, BaselineIsReportedButDoesNotCompete) {
  MadeSweep s;
  s.design("a", {{kP99, {500, 500}}})
      .design("b", {{kP99, {1000, 1000}}})
      .design("c", {{kP99, {2000, 2000}}});
  s.criteria.baseline = {{"/store/placement/strategy", "\"a\""}};
  EXPECT_EQ(s.lines(), (SummaryLines{"Baseline, not ranked: a (500us)",
                                     "Best by p99: b (1.00ms), 0.500x c (2.00ms)"}));
  EXPECT_EQ(rank_designs(s.runs, s.criteria).groups[0].order, (std::vector<std::size_t>{1, 2, 0}));
}

TEST(Ranking, SystemSpecificWorkloadSettingsGroupTheRankingInsteadOfBeingRanked) {
  const RankingCriteria criteria{.roles = Scenario::setting_roles(built_in())};
  EXPECT_TRUE(criteria.is_condition("/feed/followers/mean"));
  EXPECT_TRUE(criteria.is_condition("/analytics/late_share"));
  EXPECT_FALSE(criteria.is_condition("/feed/partition_by"));
}

TEST(Ranking, ClosedLoopWithoutSloRanksClusterSizesByThroughput) {
  MadeSweep s;
  for (const int nodes : {3, 6}) {
    const Selection point{{"/cluster/nodes", std::to_string(nodes)}};
    s.add(point, {{kGoodput, {1e3 * nodes, 1e3 * nodes}}, {kMaxCpu, {1, 1}}});
    s.criteria.cores[point] = nodes;
  }
  s.criteria.closed_loop = true;
  EXPECT_EQ(s.lines(),
            SummaryLines{"Best by throughput: nodes 6 (6.00k ops/s), 2.00x nodes 3 (3.00k ops/s)"});
}

TEST(Ranking, PrintedSloIsValidInput) {
  for (const char* text : {"ops.get.p99 < 5ms", "ops.put.p999 < 1s", "failed < 0.1%",
                           "hotspot.node.max < 0.7", "max_throughput > 10k/s"}) {
    const std::string printed = slo_text(read_objective({text}, "test", built_in())[0]);
    EXPECT_EQ(slo_text(read_objective({printed}, "test", built_in())[0]), printed);
  }
}

TEST(Ranking, VerboseTableHasNoSignificanceLetterBesideAnUnknownValue) {
  const DataTable table{{{"p99"}},
                        {{NumberCell{kP99, {}, "a"}}, {NumberCell{kP99, {.value = 1000}, "b"}}}};
  EXPECT_EQ(markdown_table(table, true).find(" a"), std::string::npos);
  EXPECT_NE(markdown_table(table, true).find(" b"), std::string::npos);
}

TEST(Ranking, MaxThroughputIsNullUnlessAnalyticsWindowWritesAreStaggered) {
  const InFreshFolder folder{"bursty_limit"};
  write_atomically("c.json", R"({ "system": "analytics", "duration": "3s", "warmup": "1s",
      "cluster": { "nodes": 5, "node": { "servers": 1 } },
      "workload": { "arrivals": { "rate": 1000 }, "keys": { "count": 10000 } } })");
  const auto limit = [](const std::string& staggered) {
    return nlohmann::json::parse(
               say({"run", "c.json", "--json", "--set", "analytics.staggered=" + staggered}).out)
        .at("/metrics/hotspot/max_throughput_per_s"_json_pointer);
  };
  EXPECT_TRUE(limit("false").is_null());
  EXPECT_TRUE(limit("true").is_number());
}

TEST(Ranking, AdviceWithoutSloAlwaysHasTheMaxThroughputKey) {
  const InFreshFolder folder{"advice_key"};
  write_atomically("c.json",
                   R"({ "duration": "1s", "events": [{ "at": "500ms", "slow": [0], "factor": 2 }],
      "workload": { "arrivals": { "rate": 500 } } })");
  const auto advice = nlohmann::json::parse(say({"advise", "c.json", "--json", "-j", "1"}).out);
  EXPECT_EQ(advice.at("goal"), "utilization");
  EXPECT_TRUE(advice.at("trials").at(0).at("objective").at(kMaxThroughput).is_null());
}

TEST(Ranking, RankingWithOneSeedSuggestsMoreSeeds) {
  MadeSweep s;
  s.design("a", {{kP99, {1000}}}).design("b", {{kP99, {2000}}});
  EXPECT_EQ(s.lines(),
            SummaryLines{"Best by p99: a (1.00ms), 0.500x b (2.00ms); 1 seed, try --seeds 5"});
}

TEST(Ranking, DesignsThatMissTheSloOrHaveMoreErrorsComeLast) {
  MadeSweep s;
  s.slo("p99 < 5ms")
      .design("slow", {{kMaxThroughput, {9e5, 9e5}}, {kP99, {6000, 6000}}})
      .design("lossy", {{kMaxThroughput, {8e5, 8e5}}, {kErrorRate, {0.004, 0.008}}})
      .design("plain", {{kMaxThroughput, {1e5, 1e5}}});
  EXPECT_EQ(rank_designs(s.runs, s.criteria).groups[0].order, (std::vector<std::size_t>{2, 1, 0}));
  EXPECT_EQ(
      s.lines(),
      (SummaryLines{"SLO missed: slow (p99 6.00ms > 5ms)",
                    "More errors, so ranked last: lossy (0.600%)",
                    "Best by max throughput: plain (100k ops/s), the only design that passes"}));
}

TEST(Ranking, HasNoWinnerIfAllMissTheSlo) {
  MadeSweep s;
  s.slo("p99 < 1ms").design("a", {{kP99, {4000}}}).design("b", {{kP99, {2000}}});
  EXPECT_EQ(s.lines(), SummaryLines{"SLO missed by all; closest: b (p99 2.00ms > 1ms)"});
}

TEST(Ranking, TieInMaxThroughputIsBrokenByLowerP99) {
  MadeSweep s;
  s.design("a", {{kMaxThroughput, {105e3, 105e3}}, {kP99, {2000, 2000}}})
      .design("b", {{kMaxThroughput, {100e3, 100e3}}});
  EXPECT_EQ(
      s.lines(),
      SummaryLines{"Best by p99, after a tie in max throughput: b (1.00ms), 0.500x a (2.00ms)"});
  s.criteria.matters = 0.01;
  EXPECT_TRUE(s.lines()[0].starts_with("Best by max throughput: a")) << s.lines()[0];
}

TEST(Ranking, InconclusiveRankingDoesNotFallBackToP99) {
  for (const double second : {100e3, 160e3}) {  // equal means, and means 30% apart
    MadeSweep s;
    s.design("a", {{kMaxThroughput, {50e3, 150e3}}})
        .design("b", {{kMaxThroughput, {100e3, second}}, {kP99, {9000, 9000}}});
    const Ranking r = rank_designs(s.runs, s.criteria);
    EXPECT_FALSE(r.is_conclusive());
    EXPECT_FALSE(r.groups[0].tie_break);
    EXPECT_TRUE(s.lines()[0].starts_with("Inconclusive by max throughput with 2 seeds"))
        << s.lines()[0];
  }
}

TEST(Ranking, TradeOffLineOfTiedDesignsDoesNotDependOnWhichHasTheLowerP99) {
  for (const double p99 : {990.0, 1010.0}) {
    MadeSweep s;
    s.design("modulo", {{kDataMoved, {0.57, 0.57}}, {kP99, {p99, p99}}})
        .design("ketama", {{kDataMoved, {0.14, 0.14}}});
    EXPECT_TRUE(s.lines()[0].starts_with("Tie by p99, within 10%")) << s.lines()[0];
    EXPECT_EQ(s.lines().back(),
              "Trade-off: ketama has lower data moved (14.0% against 57.0% with modulo)");
  }
}

TEST(Ranking, DesignsAreRankedPerWorkloadAndWorkloadsAreNotRanked) {
  MadeSweep both;
  MadeSweep workloads;
  for (const int zipf : {0, 1}) {
    const Selection::value_type skew{"/workload/zipf", fmt::format("{}", zipf)};
    both.add({skew, {"/store/s", "\"a\""}}, {{kP99, {1000.0 + 2000 * zipf}}});
    both.add({skew, {"/store/s", "\"b\""}}, {{kP99, {2000}}});
    workloads.add({skew}, {{kP99, {1000.0 + 2000 * zipf}}});
  }
  EXPECT_TRUE(both.lines().at(0).starts_with("[zipf 0] Best by p99: a ")) << both.lines()[0];
  EXPECT_TRUE(both.lines().at(1).starts_with("[zipf 1] Best by p99: b ")) << both.lines()[1];
  EXPECT_EQ(workloads.lines(), SummaryLines{"Range of p99: 1.00ms (zipf 0) to 3.00ms (zipf 1)"});
}

TEST(Ranking, ClusterSizeSweepNamesTheSmallestSizeThatMeetsTheSlo) {
  MadeSweep s;
  s.slo("p99 < 5ms");
  for (const int nodes : {16, 4, 8}) {
    const Selection point{{"/cluster/nodes", fmt::format("{}", nodes)}};
    s.add(point, {{kMaxThroughput, {1e4 * nodes}}, {kP99, {32000.0 / nodes}}});
    s.criteria.cores[point] = nodes;
  }
  EXPECT_EQ(s.lines(),
            (SummaryLines{"SLO missed: nodes 4 (p99 8.00ms > 5ms)",
                          "Smallest cluster that meets the SLO: nodes 8 (p99 4.00ms < 5ms)"}));
}

constexpr const char* kNormalP99 = "/metrics/ops/normal/latency_us/p99";
constexpr const char* kNormalErrors = "/metrics/ops/normal/error_fraction";
constexpr const char* kSpamErrors = "/metrics/ops/spam/error_fraction";

TEST(Ranking, MetricOfOneOperationDisqualifiesByThatOperationsErrorsOnly) {
  MadeSweep s;
  s.design("open", {{kNormalP99, {900, 900}},
                    {kNormalErrors, {0.005, 0.005}},
                    {kSpamErrors, {0.1, 0.1}},
                    {kErrorRate, {0.05, 0.05}}})
      .design("limited", {{kNormalP99, {2000, 2000}},
                          {kNormalErrors, {0, 0}},
                          {kSpamErrors, {0.9, 0.9}},
                          {kErrorRate, {0.45, 0.45}}});
  s.criteria.rank_by = kNormalP99;
  EXPECT_EQ(
      s.lines(),
      (SummaryLines{"Errors: limited (45.0%); open (5.00%)",
                    "More normal errors, so ranked last: open (0.500%)",
                    "Best by normal p99: limited (2.00ms), the only design left, but with 45.0% "
                    "errors",
                    "Trade-off: open has lower spam errors (10.0% against 90.0%)"}));
}

TEST(Ranking, DesignWithTheFewestOfManyErrorsDoesNotPass) {
  MadeSweep s;
  s.design("short", {{kMaxThroughput, {1e4, 1e4}}, {kErrorRate, {0.33, 0.33}}})
      .design("long", {{kMaxThroughput, {1e4, 1e4}}, {kErrorRate, {0.85, 0.85}}});
  EXPECT_EQ(s.lines().back(),
            "Best by max throughput: short (10.0k ops/s), which has the fewest errors (33.0%); no "
            "design passes");
  s.slo("p99 < 5ms");
  EXPECT_EQ(s.lines().back(),
            "Best by max throughput: short (10.0k ops/s), the only design left, but with 33.0% "
            "errors");
}

TEST(Ranking, UnboundedMetricIsClaimedOnlyForDesignsThatHaveIt) {
  for (const double p99 : {2000.0, HUGE_VAL}) {
    MadeSweep s;
    s.design("a", {{kP99, {HUGE_VAL}}}).design("b", {{kP99, {p99}}, {kErrorRate, {0.5}}});
    EXPECT_EQ(s.lines().back(), std::string{"No winner by p99: it is unbounded for "} +
                                    (p99 == 2000 ? "the designs that remain (a)" : "every design"));
  }
}

TEST(Ranking, IdenticalResultsMeanThatTheSettingHasNoEffect) {
  for (const double utilization : {0.5, 0.501}) {
    MadeSweep s;
    s.design("a", {{kGoodput, {900, 910}}, {kMaxCpu, {0.4, 0.5}}})
        .design("b", {{kGoodput, {900, 910}}, {kMaxCpu, {0.4, utilization}}});
    EXPECT_EQ(s.lines(),
              SummaryLines{utilization == 0.5
                               ? "Identical results for all designs: store.placement.strategy has "
                                 "no effect in the model of this scenario"
                               : "Tie by p99, within 10%: a (1.00ms); b (1.00ms)"});
  }
}

/// One run with this p99, and a largest partition under a guideline of 100 MB.
RankedValues with_partition_guideline(double p99_us, double partition_bytes) {
  return {{kP99, {p99_us}},
          {"/metrics/limits/recommended_partition_size/value", {partition_bytes}},
          {"/metrics/limits/recommended_partition_size/limit", {100e6}}};
}

TEST(Ranking, DesignThatBreaksALimitComesAfterSloMissesAndBeforeTheBaseline) {
  MadeSweep s;
  s.slo("p99 < 5ms")
      .design("base", with_partition_guideline(100, 0))
      .design("huge", with_partition_guideline(500, 0x1p33))
      .design("slow", with_partition_guideline(6000, 0))
      .design("near", with_partition_guideline(1000, 100e6));
  s.criteria.baseline = {{"/store/placement/strategy", "\"base\""}};
  const Ranking r = rank_designs(s.runs, s.criteria);
  EXPECT_EQ(r.groups[0].order, (std::vector<std::size_t>{3, 2, 1, 0}));
  EXPECT_EQ(disqualification_label(r.flags[1]), "breaks limit");
  EXPECT_EQ(
      s.lines(),
      (SummaryLines{"Limit exceeded: huge (largest partition 8.00 GiB > the recommended 100 MB)",
                    "Baseline, not ranked: base (100us)", "SLO missed: slow (p99 6.00ms > 5ms)",
                    "Best by p99: near (1.00ms), the only design that passes"}));
}

TEST(Ranking, HasNoWinnerIfAllBreakALimitAndStillReportsTheSlo) {
  MadeSweep s;
  s.slo("p99 < 5ms")
      .design("a", with_partition_guideline(1000, 0x1p33))
      .design("b", {{kP99, {6000}},
                    {"/metrics/limits/key_writes/value", {1001}},
                    {"/metrics/limits/key_writes/limit", {500}}});
  EXPECT_EQ(s.lines(),
            (SummaryLines{
                "Limit exceeded by all: a (largest partition 8.00 GiB > the recommended 100 MB); "
                "b (writes of the hottest partition key 1.00k ops/s > the limit of 500 ops/s)",
                "SLO missed: b (p99 6.00ms > 5ms)",
                "No design passes; closest: b (writes of the hottest partition key 1.00k ops/s > "
                "the limit of 500 ops/s, p99 6.00ms > 5ms)"}));
}

TEST(Ranking, ClusterThatBreaksALimitIsNotLargeEnough) {
  MadeSweep s;
  s.slo("p99 < 5ms");
  for (const int shards : {2, 4, 8}) {
    const Selection point{{"/cluster/shards", std::to_string(shards)}};
    s.add(point, with_partition_guideline(1000, 3e8 / shards));
    s.criteria.cores[point] = shards;
  }
  EXPECT_EQ(s.lines().back(),
            "Smallest cluster within the limits that meets the SLO: shards 4 (p99 1.00ms < 5ms)");
}

TEST(Ranking, LargestPartitionAboveTenMegabytesAndRouterCoresAreTradeOffs) {
  const auto trade_offs = [](const char* metric, double of_winner) {
    MadeSweep s;
    s.design("a", {{metric, {of_winner}}}).design("b", {{metric, {1}}, {kP99, {2000}}});
    return rank_designs(s.runs, s.criteria).groups[0].trade_offs.size();
  };
  EXPECT_EQ(trade_offs("/metrics/table/largest_partition_bytes", 9e6), 0U);
  EXPECT_EQ(trade_offs("/metrics/table/largest_partition_bytes", 11e6), 1U);
  EXPECT_EQ(trade_offs(kRouterCores, 2), 1U);
}

TEST(MetricValuesDeathTest, UndeclaredMetricPathAborts) {
  const MetricValues none;
  EXPECT_TRUE(std::isnan(none[kP99]));
  EXPECT_DEATH(static_cast<void>(none["/metrics/requests/p99"]), "undeclared metric");
}

// End-to-end tests of the run command.

constexpr const char* kJoinSweep = R"({ "duration": "2s", "replications": 2,
  "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "cluster": { "nodes": 3, "node": { "servers": 1, "service": { "get": "2ms" } } },
  "workload": { "arrivals": { "rate": "300/s" }, "keys": { "count": 2000, "distribution": "uniform" } },
  "events": [{ "at": "500ms", "add_nodes": 1 }],
  "sweep": { "grid": { "/store/placement/strategy": ["modulo", "jump"] } } })";

TEST(RankedRun, MaxThroughputIncludesTheEventsOnlyIfItIsNamed) {
  const InFreshFolder folder{"ranked_events"};
  write_atomically("c.json", kJoinSweep);
  const auto limit = [](const char* sweep) {
    return nlohmann::json::parse(
               read_entire_file(fmt::format("{}/summary.json", sweep)))["compared"][0]["metrics"]
        .at(kMaxThroughput)["value"];
  };
  const Spoken plain = say({"run", "c.json", "-o", "plain", "-q"});
  ASSERT_EQ(say({"run", "c.json", "-o", "steady", "--set", "events=[]", "-q"}).status, 0);
  EXPECT_EQ(limit("plain").get<double>(), limit("steady").get<double>());
  EXPECT_NE(plain.out.find("by max throughput without the events"), std::string::npos) << plain.out;
  const Spoken by_p99 = say({"run", "c.json", "-o", "by_p99", "--rank-by", "p99", "-q"});
  EXPECT_TRUE(limit("by_p99").is_null());
  EXPECT_NE(by_p99.out.find("shardsim capacity c.json"), std::string::npos) << by_p99.out;
  EXPECT_NE(read_entire_file("plain/points.csv").find("migration fails"), std::string::npos);

  ASSERT_EQ(say({"run", "c.json", "-o", "named", "--rank-by", "max_throughput", "-q"}).status, 0);
  const Capacities searched =
      capacities(load_config("c.json", {}, built_in()), {.seeds = 2, .explain = false});
  EXPECT_NEAR(limit("named").get<double>() / searched.points[0].limit_of_other_checks, 1, 0.1)
      << "modulo moves too much at any rate";
}

TEST(RankedRun, SettingThatChangesOnlyPerPartitionMetricsHasNoEffect) {
  const InFreshFolder folder{"identical_designs"};
  write_atomically("c.json", R"({ "duration": "50ms", "replications": 2, "cluster": { "nodes": 4 },
      "store": { "placement": { "strategy": "slots" }, "replication": { "scheme": "primary_backup", "replicas": 1 } },
      "workload": { "arrivals": { "process": "closed_loop", "clients": 4 }, "mix": { "multi_put": 1 } },
      "sweep": { "grid": { "/store/placement/slots": [4, 32] } } })");
  for (const char* results : {"fresh", "reused"}) {
    const Spoken run = say({"run", "c.json", "-q"});
    EXPECT_NE(run.out.find("store.placement.slots has no effect"), std::string::npos)
        << results << run.out << run.err;
  }
}

TEST(RankedRun, KeySweepWithoutReadsWarnsAlsoWhenQuiet) {
  const InFreshFolder folder{"keys_without_reads"};
  write_atomically(
      "c.json", R"({ "system": "orders", "duration": "200ms", "replications": 1, "rank_by": "p99",
      "cluster": { "nodes": 4 }, "workload": { "arrivals": { "rate": 500 }, "mix": { "place": 1 } },
      "sweep": { "grid": { "/orders/partition_by": ["customer", "order"] } } })");
  const auto warns = [](const char* setting) {
    const Spoken run = say({"run", "c.json", "-q", "--set", setting});
    EXPECT_EQ(run.status, 0) << run.err;
    return run.err.contains("warning: /workload/mix: the workload has no reads");
  };
  EXPECT_TRUE(warns("seed=1"));
  EXPECT_FALSE(warns("workload.mix.get=1"));
  EXPECT_FALSE(warns(R"(accept=["workload.mix"])"));
}

TEST(RankedRun, CsvReadsBAsBillionInCountsAndAsBytesInSizes) {
  const InFreshFolder folder{"billions"};
  write_atomically("c.json", R"({ "duration": "100ms", "replications": 1, "cluster": { "nodes": 3 },
      "workload": { "arrivals": { "rate": 500 } },
      "sweep": { "grid": { "/workload/keys/count": ["2B"], "/workload/value_size": ["2B"] } } })");
  ASSERT_EQ(say({"run", "c.json", "-o", "out", "-q"}).status, 0);
  EXPECT_NE(read_entire_file("out/points.csv").find(",2000000000,2,"), std::string::npos);
}

TEST(RankedRun, ShowSettingSelectsColumnsWithoutChangingTheRanking) {
  const InFreshFolder folder{"ranked_show"};
  write_atomically("c.json", kJoinSweep);
  const auto ranking = [](const Spoken& s) {
    return s.out.substr(s.out.find('\n'));
  };  // after the hint
  EXPECT_EQ(ranking(say({"run", "c.json", "-q", "--set", R"(show=["rebalance.sent_bytes"])"})),
            ranking(say({"run", "c.json", "-q"})));
  const Spoken moved = say({"run", "c.json", "-q", "--rank-by", "data_moved"});
  EXPECT_NE(moved.out.find("Best by data moved: jump"), std::string::npos) << moved.out;
  const Spoken most = say({"run", "c.json", "-q", "--rank-by", "highest data_moved"});
  EXPECT_NE(most.out.find("Best by data moved: modulo"), std::string::npos) << most.out;
  const Spoken wrong = say({"run", "c.json", "--rank-by", "ops.get.p98"});
  EXPECT_EQ(wrong.status, 2);
  EXPECT_NE(wrong.err.find("--rank-by"), std::string::npos) << wrong.err;
}

TEST(RankedRun, OverridingABuiltInScenarioDropsItsExpectations) {
  const InFreshFolder folder{"ranked_own_numbers"};
  const auto run = [](const std::string& config, const std::string& more) {
    return say({"run", config, "-q", "--set", "cluster.nodes=16", "--set", "duration=1200ms",
                "--set", "replications=1", "--set", more});
  };
  const Spoken by_name = run("which_key_for_orders", "seed=1");
  EXPECT_EQ(by_name.status, 0) << by_name.out;
  EXPECT_EQ(by_name.out.find("Expectation"), std::string::npos) << by_name.out;
  EXPECT_EQ(say({"run", "results/which_key_for_orders", "-q"}).status, 0);
  EXPECT_EQ(run("which_key_for_orders", R"(expect=["p99 < 1us"])").status, 3);
  EXPECT_EQ(run(source_path("configs/orders/which_key_for_orders.json"), "seed=1").status, 3);
}

TEST(SingleRun, SummaryStatesSetupAssumptionsAndSloInThirtyLines) {
  const InFreshFolder folder{"single_layout"};
  write_atomically(
      "c.json", R"({ "duration": "2s", "cluster": { "nodes": 6 }, "objective": ["p99 < 1ms"] })");
  const Spoken s = say({"run", "c.json"});
  EXPECT_EQ(s.status, 0);
  EXPECT_TRUE(s.out.starts_with("c: kv_store, 6 nodes x 4 cores, RF 3 (R=2, W=2), ring with"))
      << s.out;
  EXPECT_NE(s.out.find("\nAssumed: Zipf 0.99 keys (hottest key 6.50%)"), std::string::npos)
      << s.out;
  EXPECT_TRUE(std::regex_search(s.out, std::regex{"\nSLO missed: p99 [0-9.]+ms > 1ms\n$"}))
      << s.out;
  EXPECT_LE(std::ranges::count(s.out, '\n'), 30) << s.out;
  const Spoken given = say({"run", "c.json", "--set", "workload.keys.distribution=uniform"});
  EXPECT_EQ(given.out.find("Zipf"), std::string::npos) << given.out;
}

TEST(SingleRun, BoundedLoadStatesWhatEpsilonBounds) {
  const InFreshFolder folder{"single_bounded_load"};
  write_atomically("c.json", R"({ "duration": "1s", "store": { "placement": "bounded_load" } })");
  const std::regex assumption{R"(epsilon\sbounds\spartitions\sper\snode,\snot\srequests)"};
  const Spoken bounded = say({"run", "c.json"});
  EXPECT_TRUE(std::regex_search(bounded.out, assumption)) << bounded.out << bounded.err;
  const Spoken ring = say({"run", "c.json", "--set", "store.placement=ring"});
  EXPECT_EQ(ring.status, 0) << ring.err;
  EXPECT_FALSE(std::regex_search(ring.out, assumption)) << ring.out;
}

TEST(SingleRun, UnfinishedRebalancingIsExtrapolatedAndEmptyNodesAreLeftOut) {
  const InFreshFolder folder{"single_rebalancing"};
  // One sender moves half of 72 GB at 10 MB/s: an hour.
  write_atomically("c.json", R"({ "duration": "5s", "cluster": { "nodes": 1 },
    "store": { "placement": "modulo", "rebalance": { "throttle": "10MB" },
               "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "keys": { "count": "72M", "distribution": "uniform" }, "value_size": "1KB" },
    "events": [{ "at": "1s", "add_nodes": 1 }] })");
  const Spoken s = say({"run", "c.json", "-q"});
  EXPECT_TRUE(std::regex_search(s.out, std::regex{"about (59m ..s|1h 0[01]m) in all"})) << s.out;
  EXPECT_NE(s.out.find("imbalance 1.00x"), std::string::npos) << s.out;
}

// Tests on randomly generated sweeps.

struct SweptSystem {
  const char* system;
  const char* grid;
  const char* service = "{}";  ///< costs at which the drawn rates fit the cluster
};
constexpr SweptSystem kSweptSystems[] = {
    {"kv_store", R"("/store/replication/read_from": ["all", "quorum"])"},
    {"orders", R"("/orders/partition_by": ["customer", "order", "time"])",
     R"({ "put": { "exponential": "142us" } })"},
    {"time_series", R"("/time_series/partition_by": ["device", "window"])"},
    {"feed", R"("/feed/fan_out": ["write", "read"])"},
    {"video", R"("/video/partition_by": ["creator", "video"])"},
    {"analytics", R"("/analytics/partition_by": ["client", "page"])"},
};

/// The rows of a CSV file without quoted cells, by column name.
std::vector<std::map<std::string, std::string>> rows_of_csv(const std::string& file) {
  std::istringstream lines{read_entire_file(file)};
  std::vector<std::string> header;
  std::vector<std::map<std::string, std::string>> rows;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream cells{line + ","};
    std::vector<std::string> row;
    for (std::string cell; std::getline(cells, cell, ',');) row.push_back(cell);
    if (header.empty()) {
      header = row;
      continue;
    }
    rows.emplace_back();
    for (std::size_t i = 0; i < header.size(); ++i) rows.back()[header[i]] = row.at(i);
  }
  return rows;
}

/// Whether `cited` is a mean in points.csv whose confidence interval includes zero, and `table` has
/// the upper bound of that interval in its place. Units differ, so three digits are compared.
bool is_mean_shown_as_upper_bound(const std::string& cited, const std::string& table) {
  const auto have_same_digits = [](const std::string& a, const std::string& b) {
    const auto digits = [](double x) { return x / std::pow(10, std::floor(std::log10(x))); };
    return std::abs(digits(std::stod(a)) - digits(std::stod(b))) <= 0.0051;
  };
  const std::regex bound{"<([0-9][0-9.]*)"};
  for (const auto& row : rows_of_csv("out/points.csv")) {
    for (const auto& [column, low] : row) {
      if (!column.ends_with(".low") || low.empty() || std::stod(low) > 0) continue;
      const std::string metric = column.substr(0, column.rfind('.'));
      if (!have_same_digits(row.at(metric + ".mean"), cited)) continue;
      for (std::sregex_iterator shown{table.begin(), table.end(), bound};
           shown != std::sregex_iterator{}; ++shown) {
        if (have_same_digits(row.at(metric + ".high"), shown->str(1))) return true;
      }
    }
  }
  return false;
}

/// A design's name in points.csv, from its name in the terminal.
std::string name_in_csv(const std::string& name) {
  const std::map<std::string, std::string> names{{"read all replicas", "all"},
                                                 {"read R replicas", "quorum"},
                                                 {"fan-out on write", "write"},
                                                 {"fan-out on read", "read"}};
  return names.contains(name) ? names.at(name) : name;
}

class RandomSweepSlow : public testing::TestWithParam<SweptSystem> {};
INSTANTIATE_TEST_SUITE_P(In, RandomSweepSlow, testing::ValuesIn(kSweptSystems),
                         [](const auto& i) { return std::string{i.param.system}; });

TEST_P(RandomSweepSlow, SummaryNamesBestDesignThatMeetsSloAndMatchesTheResultTable) {
  const InFreshFolder folder{fmt::format("random_sweep_{}", GetParam().system)};
  const std::array<std::pair<const char*, const char*>, 4> columns{
      {{"max throughput", "hotspot.max_throughput_per_s"},
       {"p99", "requests.latency_us.p99"},
       {"imbalance", "hotspot.serving_nodes.max_over_mean"},
       {"throughput", "requests.goodput_per_s"}}};
  constexpr std::array kExtras{
      "",
      R"("store": { "rebalance": { "throttle": "75MB" } }, "events": [{ "at": "300ms", "add_nodes": 2 }],)",
      R"("events": [{ "at": "300ms", "crash": [0] }], "rank_by": "imbalance",)",
      R"("objective": ["p99 < 5ms"], "rank_by": "p99", "events": [{ "at": "0s", "slow": [1], "factor": 3 }],)",
      R"("rank_by": "imbalance", "faults": [{ "what": "pause", "mtbf": "5s", "mttr": "20ms" }],)"};
  int winners = 0;
  for (std::uint64_t seed = 0; seed < kExtras.size(); ++seed) {
    const std::uint64_t draw = mix64(seed, std::strlen(GetParam().grid));
    std::ofstream{"c.json"} << fmt::format(
        R"({{ "system": "{}", "seed": {}, "duration": "1s", "warmup": "300ms", {}
        "cluster": {{ "nodes": {}, "node": {{ "service": {} }} }},
        "workload": {{ "arrivals": {{ "rate": {} }}, "keys": {{ "count": 10000 }} }},
        "replications": {}, "sweep": {{ "grid": {{ {} }} }} }})",
        GetParam().system, seed, kExtras[seed], 5 + draw % 5, GetParam().service,
        1000 + draw % 7000, seed == 0 ? 4 : 1 + draw % 3, GetParam().grid);
    const Spoken quiet = say({"run", "c.json", "-o", "out", "-q"});
    const std::string table = say({"run", "c.json", "-o", "out", "--format", "markdown"}).out;
    SCOPED_TRACE(fmt::format("seed {}\n{}{}{}", seed, table, quiet.out, quiet.err));
    ASSERT_EQ(quiet.status, 0);

    // Matches measured values, which are in parentheses; a number after an SLO's sign is its bound.
    const std::regex value{R"((?:\(|\(p99 |against )([0-9][0-9.]*))"};
    for (std::sregex_iterator v{quiet.out.begin(), quiet.out.end(), value};
         v != std::sregex_iterator{}; ++v) {
      EXPECT_TRUE(table.contains("| " + v->str(1)) ||
                  is_mean_shown_as_upper_bound(v->str(1), table))
          << v->str(1);
    }

    std::smatch best;
    if (!std::regex_search(
            quiet.out, best,
            std::regex{
                R"(Best by ([a-z0-9 ]+?)(?: without the events)?(, after[^:]*)?: ([\w -]+) \()"}))
      continue;
    ++winners;
    const auto* const column =
        std::ranges::find_if(columns, [&](const auto& c) { return best.str(1) == c.first; });
    ASSERT_NE(column, columns.end());
    const double sign = best.str(1).ends_with("throughput") ? -1 : 1;
    const auto rows = rows_of_csv("out/points.csv");
    const auto winner = std::ranges::find_if(
        rows, [&](const auto& r) { return r.at("design") == name_in_csv(best.str(3)); });
    ASSERT_NE(winner, rows.end());
    EXPECT_EQ(winner->at("flag"), "");
    EXPECT_EQ(winner->at("rank"), "1");
    const auto mean = [](const auto& row, const std::string& name) {
      return std::strtod(row.at(name + ".mean").c_str(), nullptr);
    };
    for (const auto& row : rows) {
      if (!row.at("flag").empty()) continue;
      // After a tie, p99 decides only among the designs that are close in the first metric.
      if (best[2].matched) {
        const char* tied =
            best.str(2).ends_with("imbalance") ? columns[2].second : columns[0].second;
        if (std::abs(mean(row, tied) / mean(*winner, tied) - 1) > 0.05) continue;
      }
      EXPECT_LE(sign * mean(*winner, column->second), sign * mean(row, column->second))
          << row.at("design");
    }
  }
  EXPECT_GT(winners, 0);
}

// The placement and the hot keys depend on the seed, so both methods get the same two seeds.
TEST_P(RandomSweepSlow, ExtrapolatedMaxThroughputIsWithinTenPercentOfCapacitySearch) {
  const InFreshFolder folder{fmt::format("random_limit_{}", GetParam().system)};
  const std::uint64_t seed = mix64(7, std::strlen(GetParam().grid)) % 1000;
  SCOPED_TRACE(fmt::format("seed {}", seed));
  write_atomically("c.json",
                   fmt::format(R"({{ "system": "{}", "seed": {}, "duration": "3s", "warmup": "1s",
      "cluster": {{ "nodes": {}, "node": {{ "servers": 1 }} }}, "replications": 2, "rank_by": "max_throughput",
      "workload": {{ "arrivals": {{ "rate": {} }}, "keys": {{ "count": 10000 }} }} }})",
                               GetParam().system, seed, 3 + seed % 4, 200 + 3 * seed));
  ASSERT_EQ(say({"run", "c.json", "-o", "out", "-q"}).status, 0);
  const Capacities searched =
      capacities(load_config("c.json", {}, built_in()),
                 {.seeds = 2, .ranking_seeds = 2, .jobs = 1, .explain = false});
  const std::vector<double>& limits = searched.points[0].limits.values;
  ASSERT_EQ(limits.size(), 2U) << searched.points[0].error;
  const double extrapolated =
      std::stod(rows_of_csv("out/points.csv")[0].at("hotspot.max_throughput_per_s.mean"));
  EXPECT_NEAR(extrapolated / ((limits[0] + limits[1]) / 2), 1, 0.1);
}

}  // namespace
}  // namespace shardsim
