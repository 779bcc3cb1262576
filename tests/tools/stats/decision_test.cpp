// Goal: a ranking is presented with short names, one table, a verdict and its reason. Method: rank
// runs with made-up metrics; deterministic.
#include "sim/tools/output/decision.h"

#include <gtest/gtest.h>

#include "sim/tools/output/document.h"
#include "sim/tools/output/finding.h"
#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_labels.h"
#include "tests/tools/stats/stored_screen.h"

namespace shardsim {
namespace {

using Texts = std::vector<std::string>;

constexpr const char* kDataLost = "/metrics/replacement/keys_lost_fraction";
constexpr const char* kWritesLost = "/metrics/replication/acknowledged_writes_lost";

class DecisionOf : public testing::Test {
 protected:
  DecisionOf() {
    register_metric_declarations([] { return metric_names(built_in()); });
  }

  void add(const Selection& point, const Numbers& metrics = {}, std::uint64_t seed = 1) {
    Numbers all = metrics;
    all.try_emplace(kP99, 1000);
    runs_.push_back(
        {.point = point, .seed = seed, .status = RunStatus::ok, .metrics = MetricValues{all}});
  }
  Decision decided(const DecisionOptions& options = {},
                   const RankingCriteria& criteria = {}) const {
    return decide(rank_designs(runs_, criteria), options);
  }
  static Texts titles(const DataTable& table) {
    Texts all;
    for (const TableColumn& column : table.columns) all.push_back(column.title);
    return all;
  }

  /// A design of a table with two queries, whose CPU time is all spent on `read`.
  void add_shard_key(const std::string& key, double max_throughput, Numbers metrics) {
    metrics.insert({{kMaxThroughput, max_throughput},
                    {kOfferedRate, 1000},
                    {kMaxCpu, 0.5},
                    {kImbalance, 1.1},
                    {"/metrics/hotspot/node/mean", 0.1},
                    {"/metrics/requests/offered", 100},
                    {"/metrics/ops/read/offered", 90},
                    {"/metrics/ops/read/partitions_touched", 1},
                    {"/metrics/ops/read/latency_us/p99", 1000},
                    {"/metrics/ops/mentions/offered", 10},
                    {"/metrics/ops/mentions/partitions_touched", 1},
                    {"/metrics/ops/mentions/latency_us/p99", 2000}});
    add({{"/table/shard_key", "[\"" + key + "\"]"}}, metrics);
    MeasuredThroughput measured{max_throughput, MeasuredThroughput::Basis::confirmed};
    const double mean_s = 1 / max_throughput / metrics[kImbalance];
    measured.demand.resources[ResourceKind::cpu] = {1 / max_throughput, mean_s, {{"read", mean_s}}};
    runs_.back().throughput = std::make_shared<const MeasuredThroughput>(measured);
  }

  /// A design on `nodes` nodes with a thousand keys each, whose requests take `work_s` of CPU time.
  void add_size(const std::string& name, int nodes, double work_s, double imbalance,
                Numbers metrics) {
    const double mean_s = work_s / nodes;
    MeasuredThroughput measured{1 / (mean_s * imbalance), MeasuredThroughput::Basis::confirmed};
    measured.demand.resources[ResourceKind::cpu] = {mean_s * imbalance, mean_s, {{"read", mean_s}}};
    metrics.insert({{kMaxThroughput, measured.rate},
                    {"/metrics/requests/offered", 100},
                    {"/metrics/ops/read/offered", 100},
                    {"/metrics/ops/read/partitions_touched", 1}});
    add({{"/name", "\"" + name + "\""},
         {"/cluster/nodes", std::to_string(nodes)},
         {"/workload/keys/count", std::to_string(1000 * nodes)}},
        metrics);
    runs_.back().throughput = std::make_shared<const MeasuredThroughput>(measured);
  }

  std::vector<RunRecord> runs_;
};

TEST_F(DecisionOf, NameHasAParameterOnlyIfDesignsOfItsKindDifferInIt) {
  for (const char* mitigations : {"[]", R"([{"kind":"key_copies","salts":16,"hot":{"share":0.1}}])",
                                  R"([{"kind":"front_cache","entries":10,"ttl":"1s"}])",
                                  R"([{"kind":"front_cache","entries":99,"ttl":"1s"}])"})
    add({{"/store/mitigations", mitigations}, {"/store/replication/replicas", "3"}});
  EXPECT_EQ(decided().names, (Texts{"no mitigation", "hot-key replicas", "front cache, entries 10",
                                    "front cache, entries 99"}));
}

TEST_F(DecisionOf, NameOmitsASettingThatItsDesignsShare) {
  add({{"/planner", R"("minimal")"}});
  for (const char* rate : {"0", "800"})
    add({{"/planner", R"("threshold")"}, {"/interval", R"("2s")"}, {"/above_rate", rate}});
  EXPECT_EQ(decided().names,
            (Texts{"minimal", "threshold, above rate 0", "threshold, above rate 800"}));
}

TEST_F(DecisionOf, MixOfOneOperationIsNamedAfterIt) {
  for (const char* mix : {R"({"upload":1})", R"({"tag":1})"}) add({{"/workload/mix", mix}});
  EXPECT_EQ(decided().names, (Texts{"upload only", "tag only"}));
}

TEST_F(DecisionOf, ReadOfRReplicasIsNotCalledAQuorum) {
  for (const char* from : {R"("all")", R"("quorum")"})
    add({{"/store/replication/read_from", from}});
  EXPECT_EQ(decided().names, (Texts{"read all replicas", "read R replicas"}));
  EXPECT_EQ(decided({.setting = [](std::size_t, const std::string&) { return "1"; }}).names[1],
            "read one replica");
}

TEST_F(DecisionOf, WordOfSeveralSettingsIsQualified) {
  add({{"/video/by_tag", R"("local")"}, {"/video/by_creator", R"("global")"}});
  add({{"/video/by_tag", R"("global")"}, {"/video/by_creator", R"("local")"}});
  EXPECT_EQ(decided().names[0], "by tag local, by creator global");
}

TEST_F(DecisionOf, VerdictCallsAPlanShardingByItsKey) {
  add({{"/table/plan", R"("by custid")"}}, {{kMaxThroughput, 200}});
  add({{"/table/plan", R"("by name")"}}, {{kMaxThroughput, 100}});
  EXPECT_TRUE(decided().verdicts.at(0).starts_with(
      "Best by max throughput: sharding by custid, 2.00x sharding by name"));
  EXPECT_TRUE(decided({.without_tables = true})
                  .verdicts.at(0)
                  .starts_with("Best by max throughput: sharding by custid (200 ops/s), 2.00x"));
}

TEST_F(DecisionOf, SettingSweptBesideNamesHasAColumnAndImpliedOnesOnlyIfVerbose) {
  for (const char* rate : {R"("1k/s")", R"("2k/s")"}) {
    add({{"/name", R"("few")"}, {"/cluster/nodes", "3"}, {"/workload/arrivals/rate", rate}});
    add({{"/name", R"("many")"}, {"/cluster/nodes", "6"}, {"/workload/arrivals/rate", rate}});
  }
  EXPECT_EQ(titles(decided().designs), (Texts{"design", "rate", "outcome", "p99", "errors"}));
  EXPECT_EQ(titles(decided({.verbose = true}).designs),
            (Texts{"design", "rate", "nodes", "outcome", "p99", "errors"}));
  EXPECT_EQ(decided().names[3], "many, rate 2k/s");
}

TEST_F(DecisionOf, VerdictNamesEachWinnerWithItsRangeOfTheSweptNumber) {
  for (const auto& [zipf, rate] : {std::pair{"1.3", 500.0}, {"0", 4000.0}, {"1", 2000.0}}) {
    const Selection::value_type skew{"/workload/keys/distribution/zipf", zipf};
    add({{"/name", R"("by customer")"}, {"/x", "1"}, skew}, {{kMaxThroughput, rate}});
    add({{"/name", R"("by order ID")"}, {"/x", "2"}, skew}, {{kMaxThroughput, 1000}});
  }
  EXPECT_EQ(decided().verdicts,
            Texts{R"("by customer" has the highest max throughput up to Zipf )"
                  R"(1 (by 2.00x to 4.00x), and "by order ID" at Zipf 1.3 (by 2.00x).)"});
}

TEST_F(DecisionOf, VerdictOnClusterSizesStatesATieAndExplainsTheChangeOfWinner) {
  for (const int nodes : {5, 10, 100, 1000}) {
    add_size("even", nodes, 1e-3, 1, {});
    add_size("wide", nodes, 1e-4 * nodes, 1, {{"/metrics/ops/read/partitions_touched", nodes}});
  }
  const Decision decision = decided();
  EXPECT_EQ(decision.finding, R"("wide" has the highest max throughput on 5 nodes, and "even" on )"
                              "100 to 1000 nodes; the two designs tie on 10 nodes");
  EXPECT_TRUE(decision.reason.starts_with("Reason (nodes 100, keys count 100000): with wide, "))
      << decision.reason;
}

TEST_F(DecisionOf, DesignThatLosesMoreDataRanksLastAndItsHarmIsStated) {
  add({{"/store/replication/replicas", "1"}}, {{kP99, 800}, {kDataLost, 0.33}, {kWritesLost, 250}});
  add({{"/store/replication/replicas", "3"}}, {{kDataLost, 0}, {kWritesLost, 0}});
  const Decision decision = decided();
  EXPECT_EQ(decision.caveats,
            (Texts{"Data lost: RF 1 (33.0%)", "Acknowledged writes lost: RF 1 (250)",
                   "More data lost, so ranked last: RF 1"}));
  EXPECT_TRUE(decision.verdicts.at(0).ends_with("the only design that loses no data"));
  EXPECT_EQ(decision.finding,
            R"(Of the designs not disqualified as "loses data", "RF 3" has the lowest p99)");
}

TEST_F(DecisionOf, HarmIsStatedBesideATableOfConditions) {
  for (const char* zipf : {"0", "1"}) {
    add({{"/workload/zipf", zipf}, {"/x", R"("a")"}}, {{kStaleReads, zipf[0] == '1' ? 0.25 : 0}});
    add({{"/workload/zipf", zipf}, {"/x", R"("b")"}}, {{kP99, 2000}, {kStaleReads, 0}});
  }
  EXPECT_EQ(decided().caveats, Texts{"Stale reads: zipf 1, a (25.0%)"});
}

TEST_F(DecisionOf, NameOmitsANumberThatTurnsItsSettingOff) {
  for (const char* salts : {"1", "24"})
    add({{"/by", R"("client")"}, {"/salts", salts}, {"/heavy_share", "0"}});
  add({{"/by", R"("client")"}, {"/salts", "24"}, {"/heavy_share", "0.04"}});
  add({{"/by", R"("time")"}});
  EXPECT_EQ(decided().names,
            (Texts{"client", "client, salts 24", "client, salts 24, heavy share 0.04", "time"}));
}

TEST_F(DecisionOf, WriteToTwoPartitionsIsNoScatterGather) {
  add_shard_key("user", 50, {{"/metrics/ops/read/partitions_touched", 2}});
  add_shard_key("channel", 200, {});
  EXPECT_TRUE(decided({.writes = {"read"}}).reason.ends_with("has fan-out 2 instead of 1"));
}

TEST_F(DecisionOf, ScalingGivesEachDesignItsEfficiencyAndTheBottleneckThatEndsItsGrowth) {
  for (const int nodes : {10, 100, 1000}) {
    add_size("even", nodes, 1e-3, 1, {});
    add_size("hot", nodes, 1e-3, std::max(1.0, 0.05 * nodes),
             {{"/metrics/hotspot/key/hottest/0/share", 0.05},
              {"/metrics/hotspot/partition/hottest/0/share", 0.05}});
    add_size("wide", nodes, 1e-4 * nodes, 1, {{"/metrics/ops/read/partitions_touched", nodes}});
  }
  const Decision decision = decided();
  EXPECT_EQ(titles(decision.scaling), (Texts{"10 to 1000 nodes", "efficiency", "bottleneck"}));
  std::vector<Texts> rows;
  for (const auto& row : decision.scaling.rows)
    rows.push_back({cell_text(row[0], false), cell_text(row[1], false), cell_text(row[2], false)});
  EXPECT_EQ(rows, (std::vector<Texts>{{"even", "100%", "none yet"},
                                      {"hot", "2.00%", "hot key: 5.00% of the requests"},
                                      {"wide", "1.00%", "scatter-gather: read, fan-out 1000"}}));
}

TEST_F(DecisionOf, RunWithoutErrorsAboveItsMaxThroughputGetsACaveat) {
  add_shard_key("slow", 500, {{kErrorRate, 0}});
  add_shard_key("fast", 2000, {{kErrorRate, 0}});
  EXPECT_EQ(decided().caveats,
            Texts{"Overloaded: the configured rate exceeds the max throughput of slow; a longer "
                  "run would have errors or higher latencies"});
}

TEST_F(DecisionOf, SweepOverTheRateIsAboutLatencyAndErrors) {
  for (const int rate : {1, 2}) {
    for (const int design : {1, 2}) {
      add({{"/workload/arrivals/rate", std::to_string(rate)}, {"/x", std::to_string(design)}},
          {{kP99, 1000 * (rate == 1 ? 1 : design)},
           {kErrorRate, 0},
           {kMaxThroughput, 10 * design}});
    }
  }
  EXPECT_EQ(screen_of(Document{}.table(decided().designs)),
            "  rate  x  outcome     p99  errors  max throughput\n"
            "  1     1  tie      1.00ms      0%        10 ops/s\n"
            "  1     2  tie      1.00ms      0%        20 ops/s\n"
            "  2     1  best     1.00ms      0%        10 ops/s\n"
            "  2     2           2.00ms      0%        20 ops/s\n");
}

TEST_F(DecisionOf, EstimateThatItsOwnRunRefutesIsNeitherShownNorRanked) {
  add_shard_key("steady", 7000, {{kErrorRate, 0}});
  add_shard_key("failing", 8000, {{kErrorRate, 0.75}});
  runs_.back().throughput = std::make_shared<const MeasuredThroughput>(
      MeasuredThroughput{8000, MeasuredThroughput::Basis::estimate});
  const Decision decision = decided({.show = {kMaxThroughput}});
  EXPECT_EQ(decision.metrics.at(0), kP99);
  EXPECT_EQ(cell_text(decision.designs.rows.at(1).at(3), false), "<1.00k ops/s");
}

TEST_F(DecisionOf, DesignThatLacksASizeLeavesNoScalingTable) {
  for (const int nodes : {10, 100}) add_size("even", nodes, 1e-3, 1, {});
  add_size("other", 10, 1e-3, 1, {});
  EXPECT_TRUE(decided().scaling.rows.empty());
}

TEST_F(DecisionOf, LatexKeepsTheOrderOfTheSweepWhicheverDesignWins) {
  add({{"/store/placement/strategy", R"("ring")"}}, {{kP99, 12'000}});
  add({{"/store/placement/strategy", R"("jump")"}}, {{kP99, 900}});
  EXPECT_NE(latex_table(decided().designs)
                .find("p99 \\\\\n & (ms) \\\\\n\\midrule\nring & 12.00 \\\\\njump & 0.90 \\\\\n"),
            std::string::npos)
      << latex_table(decided().designs);
}

TEST_F(DecisionOf, LowerValueWinsByAPercentage) {
  add({{"/x", R"("a")"}}, {{kP99, 1000}});
  add({{"/x", R"("b")"}}, {{kP99, 4000}});
  const std::string verdict = decided({}, {.rank_by = kP99}).verdicts.at(0);
  EXPECT_TRUE(verdict.starts_with("Best by p99: a, 75.0% lower than b")) << verdict;
}

TEST_F(DecisionOf, EachConditionShowsItsWinnersValueEvenIfNamesAreLong) {
  const std::string first(30, 'a');
  const std::string second(30, 'b');
  for (const auto& [rate, name, p99] : std::vector<std::tuple<std::string, std::string, double>>{
           {"1", first, 1000}, {"1", second, 2000}, {"2", first, 4000}, {"2", second, 3000}})
    add({{"/workload/arrivals/rate", rate}, {"/x", '"' + name + '"'}}, {{kP99, p99}});
  EXPECT_EQ(screen_of(Document{}.table(decided({}, {.rank_by = kP99}).conditions)),
            "  condition  best                             value  runner-up\n"
            "  rate 1     " +
                first +
                "  1.00ms     2.00ms\n"
                "  rate 2     " +
                second + "  3.00ms     4.00ms\n");
}

TEST_F(DecisionOf, RankedMetricIsFirstAndRepeatedMetricOnlyVerbose) {
  const std::string same = "/metrics/hotspot/node/hottest/0/load";
  add({{"/x", "1"}}, {{kMaxCpu, 0.1}, {same, 0.1}});
  add({{"/x", "2"}}, {{kMaxCpu, 0.2}, {same, 0.2}});
  const RankingCriteria criteria{.rank_by = kMaxCpu};
  EXPECT_EQ(decided({.show = {kP99, same}}, criteria).metrics, (Texts{kMaxCpu, kP99}));
  EXPECT_EQ(decided({.show = {kP99, same}, .verbose = true}, criteria).metrics,
            (Texts{kMaxCpu, kP99, same}));
}

TEST_F(DecisionOf, ShareAndCountOfOneNameGetDistinctHeadings) {
  EXPECT_EQ(column_headings(Texts{kStaleReads, "/metrics/replication/stale_reads"}),
            (Texts{"stale reads", "stale reads (count)"}));
}

TEST_F(DecisionOf, ShardKeysGetAMatrixOfQueriesAReasonAndAFanOutTradeOff) {
  add_shard_key("workspace", 100,
                {{kImbalance, 3},
                 {"/metrics/hotspot/node/hottest/0/id", 12},
                 {"/metrics/hotspot/storage/hottest/0/id", 12},
                 {"/metrics/hotspot/storage/hottest/1/share", 0.1},
                 {"/metrics/table/largest_partition_fraction", 0.17}});
  add_shard_key("channel", 200, {{"/metrics/ops/mentions/partitions_touched", 16}});
  const Decision decision = decided();
  EXPECT_EQ(screen_of(Document{}.table(decision.queries)),
            "  fan-out, p99  share      channel   workspace\n"
            "  read            90%   1  ~1.00ms  1  ~1.00ms\n"
            "  mentions        10%  16  ~2.00ms  1  ~2.00ms\n");
  EXPECT_EQ(titles(decision.designs),
            (Texts{"shard key", "max throughput", "imbalance", "p99", "max CPU"}));
  EXPECT_EQ(decision.reason,
            "Reason: with workspace, the most loaded node is the bottleneck, with 0.73x the CPU "
            "time per request and 2.7x the imbalance; the most loaded node stores the "
            "largest workspace (17.0% of the rows)");
  EXPECT_EQ(decision.trade_offs,
            Texts{"Trade-off: with channel, mentions is a scatter-gather with fan-out 16"});
}

TEST_F(DecisionOf, OtherDesignsGetAMatrixOfQueriesIfAFanOutDiffersTwofold) {
  const auto add_with_fan_out = [&](double fan_out) {
    add({{"/x", std::to_string(fan_out)}}, {{kMaxCpu, 0.1 * fan_out},
                                            {"/metrics/requests/offered", 100},
                                            {"/metrics/ops/get/offered", 90},
                                            {"/metrics/ops/get/partitions_touched", 1},
                                            {"/metrics/ops/scan/offered", 10},
                                            {"/metrics/ops/scan/partitions_touched", fan_out}});
  };
  add_with_fan_out(1);
  add_with_fan_out(1.9);
  EXPECT_TRUE(decided({}, {.rank_by = kMaxCpu}).queries.rows.empty());
  add_with_fan_out(2);
  EXPECT_EQ(decided({}, {.rank_by = kMaxCpu}).queries.rows.size(), 2U);
}

TEST_F(DecisionOf, ReasonDoesNotPlaceThePartitionOnANodeThatNeedNotStoreIt) {
  add_shard_key("workspace", 100,
                {{kImbalance, 3},
                 {"/metrics/hotspot/node/hottest/0/id", 12},
                 {"/metrics/hotspot/storage/hottest/0/id", 12},
                 {"/metrics/hotspot/storage/hottest/1/share", 0.2},
                 {"/metrics/table/largest_partition_fraction", 0.17}});
  add_shard_key("channel", 200, {});
  EXPECT_EQ(decided().reason,
            "Reason: with workspace, the most loaded node is the bottleneck, with 0.73x the CPU "
            "time per request and 2.7x the imbalance");
}

TEST_F(DecisionOf, ReasonNamesTheQueryThatCostsMoreCpu) {
  add_shard_key(
      "user", 50,
      {{"/metrics/hotspot/node/mean", 0.4}, {"/metrics/ops/read/partitions_touched", 16}});
  add_shard_key("channel", 200, {});
  EXPECT_EQ(decided().reason,
            "Reason: with user, the most loaded node is the bottleneck, with 4.0x the CPU time per "
            "request; most of the extra work is read (90% of the requests), which is a "
            "scatter-gather with fan-out 16");
}

TEST_F(DecisionOf, ReasonForLatencyIsThePartThatDiffersMost) {
  const std::string parts = "/metrics/requests/latency_parts_us/slowest_1_percent/";
  add({{"/x", R"("a")"}}, {{parts + "network", 900}, {parts + "queue", 100}});
  add({{"/x", R"("b")"}}, {{kP99, 9000}, {parts + "network", 1000}, {parts + "queue", 8000}});
  EXPECT_EQ(decided().reason,
            "Reason: with b, the slowest 1% of requests spend 8.00ms in queues, against 100us");
}

TEST_F(DecisionOf, EqualDesignsGetNoReason) {
  add_shard_key("a", 100, {});
  add_shard_key("b", 101, {});
  EXPECT_EQ(decided().reason, "");
}

TEST_F(DecisionOf, FindingNamesEachWinnerOnce) {
  for (const auto& [zipf, p99] : {std::pair{"0", 2000.0}, {"1", 500.0}, {"2", 2000.0}}) {
    add({{"/workload/zipf", zipf}, {"/x", R"("a")"}}, {{kMaxThroughput, p99}});
    add({{"/workload/zipf", zipf}, {"/x", R"("b")"}}, {{kMaxThroughput, 1000}, {kP99, p99}});
  }
  Ranking ranking = rank_designs(runs_, {.rank_by = kP99});
  EXPECT_EQ(finding_of(ranking, DesignNames{ranking}, "p99").sentence,
            R"("a" has the lowest p99 at Zipf 0 and at Zipf 2, and "b" at Zipf 1)");
  ranking.groups[2].contest.metric = kMaxThroughput;
  EXPECT_EQ(finding_of(ranking, DesignNames{ranking}, "p99").sentence,
            R"("a" has the lowest p99 at Zipf 0 and the highest max throughput at Zipf 2, )"
            R"(and "b" has the lowest p99 at Zipf 1)");
}

TEST_F(DecisionOf, SeveralConditionsGetOneTableInsteadOfALineEach) {
  add({{"/workload/zipf", "0"}, {"/x", R"("a")"}});
  add({{"/workload/zipf", "0"}, {"/x", R"("b")"}}, {{kP99, 2000}});
  add({{"/workload/zipf", "1"}, {"/x", R"("a")"}}, {{kP99, 4000}});
  add({{"/workload/zipf", "1"}, {"/x", R"("b")"}}, {{kP99, 3000}});
  const Decision decision = decided();
  EXPECT_EQ(decision.verdicts,
            Texts{R"("a" has the lowest p99 at Zipf 0 (by 2.00x), and "b" at Zipf 1 (by 1.33x).)"});
  EXPECT_EQ(screen_of(Document{}.table(decision.conditions)),
            "  condition  best       a       b\n"
            "  zipf 0     a     1.00ms  2.00ms\n"
            "  zipf 1     b     4.00ms  3.00ms\n");
  EXPECT_EQ(decided({.without_tables = true}).verdicts.size(), 3U);
}

TEST(ScreenText, ValueWhoseIntervalIncludesZeroIsAnUpperBound) {
  const TableCell cell = NumberCell{kErrorRate, {0.02, 0.03}};
  EXPECT_EQ(cell_text(cell, false), "<5.00%");
  EXPECT_EQ(cell_text(cell, true), "2.00 ± 3.00%");
  EXPECT_EQ(cell_text(NumberCell{kErrorRate, {0.02, 0.01}}, false), "2.00 ± 1.00%");
}

TEST(ScreenText, NumberStaysOnTheLineOfItsUnitAndInterval) {
  EXPECT_EQ(wrap_text("up to (54.8k ops/s), or", 12), "up to\n(54.8k ops/s),\nor");
  EXPECT_EQ(wrap_text("it is 1.93 ± 0.27x more", 12), "it is\n1.93 ± 0.27x\nmore");
  EXPECT_EQ(wrap_text("moves 2.2 GiB in 2h 36m", 9), "moves\n2.2 GiB\nin 2h 36m");
  EXPECT_EQ(wrap_text("5 seeds; ± is wide", 8), "5 seeds;\n± is\nwide");
}

}  // namespace
}  // namespace shardsim
