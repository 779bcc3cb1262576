// Goal: the metric, the flags and the outcomes follow the stated rule. Method: rank runs with
// made-up metrics; deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>

#include "sim/tools/output/decision.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/measured_throughput.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

class RankingRule : public testing::Test {
 protected:
  using Words = std::vector<std::string>;
  static constexpr const char* kRejected = "/metrics/time_series/refused_points";

  RankingRule() {
    register_metric_declarations([] { return metric_names(built_in()); });
  }

  /// Adds two equal runs. Without the events, their p99 would be 1 ms.
  void add(const char* name, Numbers metrics, const char* events = nullptr) {
    metrics.merge(Numbers{{kP99, 1000}, {kErrorRate, 0}, {kMaxThroughput, 10e3}});
    Selection point{{"/name", fmt::format("\"{}\"", name)}};
    if (events != nullptr) point.emplace_back("/events", events);
    const auto measured = std::make_shared<const MeasuredThroughput>(MeasuredThroughput{
        .basis = MeasuredThroughput::Basis::confirmed, .p99_us_without_events = 1000});
    for (std::uint64_t seed = 1; seed <= 2; ++seed)
      runs_.push_back({.point = point,
                       .seed = seed,
                       .status = RunStatus::ok,
                       .metrics = MetricValues{metrics},
                       .throughput = measured});
  }
  Ranking ranking() const { return rank_designs(runs_, criteria_); }
  Words outcomes() const { return design_outcomes(ranking()); }
  std::string verdict() const { return decide(ranking(), {.without_tables = true}).verdicts.at(0); }

  std::vector<RunRecord> runs_;
  RankingCriteria criteria_;
};

TEST_F(RankingRule, EventsThatLeaveP99AloneKeepMaxThroughputAsTheMetric) {
  add("a", {{kP99, 500}});
  add("b", {{kP99, 1050}, {kMaxThroughput, 20e3}});
  EXPECT_EQ(ranking().metric, kMaxThroughput);
  EXPECT_EQ(outcomes(), (Words{"behind", "winner"}));
}

TEST_F(RankingRule, ErrorsDecideBeforeARaisedP99AndThatBeforeMaxThroughput) {
  add("fails", {{kP99, 500}, {kErrorRate, 0.005}, {kMaxThroughput, 90e3}});
  add("slow", {{kP99, 9000}, {kMaxThroughput, 50e3}});
  add("small", {});
  EXPECT_EQ(outcomes(), (Words{"behind", "behind", "winner"}));
  add("large", {{kMaxThroughput, 20e3}});
  EXPECT_EQ(verdict(),
            "Best by max throughput (p99 ties): large (20.0k ops/s), 2.00x small (10.0k ops/s)");
}

TEST_F(RankingRule, FewestErrorsWinIfEventsLeaveEveryP99Unbounded) {
  add("a", {{kP99, HUGE_VAL}, {kErrorRate, 0.2}, {kMaxThroughput, 20e3}});
  add("b", {{kP99, HUGE_VAL}, {kErrorRate, 0.02}});
  EXPECT_EQ(outcomes(), (Words{"behind", "winner"}));
}

TEST_F(RankingRule, EventsOfOneConditionDoNotChooseTheMetricOfAnother) {
  add("a", {{kP99, 500}}, "[]");
  add("b", {{kMaxThroughput, 20e3}}, "[]");
  add("a", {{kP99, 2000}}, R"([{"add_nodes":1}])");
  add("b", {{kP99, 4000}, {kMaxThroughput, 20e3}}, R"([{"add_nodes":1}])");
  EXPECT_EQ(outcomes(), (Words{"behind", "winner", "winner", "behind"}));
}

TEST_F(RankingRule, TieNamesWhatItBeats) {
  add("a", {});
  add("b", {{kMaxThroughput, 20e3}});
  add("c", {{kMaxThroughput, 21e3}});
  EXPECT_TRUE(verdict().ends_with("; both ahead of a (10.0k ops/s)")) << verdict();
  EXPECT_EQ(outcomes(), (Words{"behind", "tie", "tie"}));
}

TEST_F(RankingRule, TieNamesNoDesignThatIsCloseToOneLeader) {
  add("first", {{kMaxThroughput, 20e3}});
  add("second", {{kMaxThroughput, 18.5e3}});
  add("third", {{kMaxThroughput, 17.5e3}});
  EXPECT_EQ(outcomes(), (Words{"tie", "tie", "behind"}));
  EXPECT_EQ(verdict().find("ahead of"), std::string::npos) << verdict();
  add("last", {});
  EXPECT_TRUE(verdict().ends_with("; both ahead of last (10.0k ops/s)")) << verdict();
}

TEST_F(RankingRule, TieAfterATieInP99CountsItsOwnLeaders) {
  add("first", {{kMaxThroughput, 20e3}});
  add("second", {{kMaxThroughput, 18.5e3}});
  add("third", {{kMaxThroughput, 17.5e3}});
  add("slow", {{kP99, 9000}});
  EXPECT_TRUE(verdict().ends_with("; both ahead of slow (9.00ms)")) << verdict();
}

TEST_F(RankingRule, NoisyLeaderIsNotAheadOfADesignWithABetterMean) {
  add("first", {{kMaxThroughput, 40e3}});
  add("steady", {{kMaxThroughput, 30e3}});
  add("noisy", {{kMaxThroughput, 2e3}});
  runs_.back().metrics = runs_.front().metrics;
  EXPECT_EQ(outcomes(), (Words{"inconclusive", "behind", "inconclusive"}));
  EXPECT_EQ(verdict().find("ahead of"), std::string::npos) << verdict();
}

TEST_F(RankingRule, LosingDataIsNoWayToMeetTheSlo) {
  criteria_.objective = {{.metric = kP99, .at_most = 800}};
  add("lossy", {{kP99, 500}, {kRejected, 100}});
  add("whole", {{kRejected, 0}});
  EXPECT_EQ(outcomes(), (Words{"behind", "closest"}));
  EXPECT_TRUE(verdict().starts_with("No design passes; closest: whole (p99 1.00ms > "))
      << verdict();
}

TEST_F(RankingRule, CountedLossesAreComparedPerRequestAndNameTheirRates) {
  add("a", {{kRejected, 100}, {kOfferedRequests, 1000}, {kOfferedRate, 10e3}});
  add("b",
      {{kRejected, 200}, {kOfferedRequests, 2000}, {kOfferedRate, 20e3}, {kMaxThroughput, 20e3}});
  EXPECT_EQ(outcomes(), (Words{"behind", "winner"}));
  EXPECT_EQ(summarize_ranking(ranking()).lines.at(0),
            "Late points rejected: b (200 at 20.0k ops/s); a (100 at 10.0k ops/s)");
}

}  // namespace
}  // namespace shardsim
