// Goal: the scorecard's recommendation, flags, price and layout follow the stated rule. Method:
// rank runs with made-up measurements; deterministic.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <sstream>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/metric_sinks.h"
#include "sim/tools/output/scorecard_tables.h"
#include "sim/tools/output/scorecard_text.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

class ScorecardRule : public testing::Test {
 protected:
  using Words = std::vector<std::string>;

  ScorecardRule() {
    register_metric_declarations([] { return metric_names(built_in()); });
  }

  static ChallengeMetrics loaded(double utilization, std::uint64_t errors_per_1000 = 0) {
    return {.requests = 1000,
            .errors = errors_per_1000,
            .peak_utilization = utilization,
            .peak_resource = "cpu",
            .seen = {.error_rate = static_cast<double>(errors_per_1000) / 1000}};
  }

  /// Adds a run in each of the first challenges.
  void add(const char* design, const std::vector<ChallengeMetrics>& cells,
           const Numbers& numbers = {}, const Selection& further = {}) {
    for (std::size_t c = 0; c < cells.size(); ++c) {
      JsonSink sink;
      describe_challenge(cells[c], sink);
      RunRecord run{.point = further,
                    .seed = seed_,
                    .status = RunStatus::ok,
                    .metrics = MetricValues{RunMetrics{sink.take()}}};
      run.point.emplace_back(kPointName, fmt::format("\"{}\"", design));
      run.point.emplace_back(kChallengeName, fmt::format("\"{}\"", challenges_.at(c)));
      for (const auto& [metric, value] : numbers) run.metrics.set(metric, value);
      runs_.push_back(std::move(run));
    }
  }
  Ranking ranking() const { return rank_designs(runs_, criteria_); }
  nlohmann::ordered_json card(std::size_t index = 0) const {
    return scorecards_json(ranking()).at(index);
  }
  Words verdict() const { return card().at("verdict").get<Words>(); }
  std::string table(TableFormat format = TableFormat::text, std::size_t width = 80) const {
    std::ostringstream unused;
    return scorecard_tables(ranking(), Verbosity::normal)
        .render({.out = unused, .err = unused, .width = width, .tables = format});
  }

  Words challenges_{"normal", "hot key", "join"};
  std::uint64_t seed_{1};
  std::vector<RunRecord> runs_;
  RankingCriteria criteria_;
};

TEST_F(ScorecardRule, RecommendsTheFirstDesignWithHeadroomNotTheLeastLoaded) {
  add("a", {loaded(0.1), loaded(1, 300)});
  add("b", {loaded(0.3), loaded(0.801)});
  add("c", {loaded(0.3), loaded(0.8)});
  add("d", {loaded(0.2), loaded(0.1)});
  EXPECT_EQ(card()["result"], "recommended");
  EXPECT_EQ(card()["recommended"], "c");
  EXPECT_EQ(verdict().at(1), R"(Also hold: "b" (19% headroom) and "d" (80% headroom))");
  EXPECT_EQ(design_outcomes(ranking()), (Words{"behind", "behind", "behind", "behind", "winner",
                                               "winner", "behind", "behind"}));
  EXPECT_EQ(ranking().flags[0], DesignFlag::fails_challenge);
  EXPECT_TRUE(ranking().is_conclusive());
}

TEST_F(ScorecardRule, WithoutHeadroomTheLeastLoadedIsTight) {
  add("a", {loaded(0.3), loaded(0.95)});
  add("b", {loaded(0.85), loaded(0.5)});
  EXPECT_EQ(card()["result"], "tight");
  EXPECT_EQ(card()["recommended"], "b");
  EXPECT_EQ(card()["designs"][1]["limiting_challenge"], "normal");
}

TEST_F(ScorecardRule, ClosestLacksOnlyHardwareAndHasFewerErrorsAtEqualDemand) {
  ChallengeMetrics loss = loaded(0.1);
  loss.seen.losses = {{"acknowledged writes", 1}};
  add("fails twice", {loaded(0.3), loaded(1, 2), loaded(1, 2)});
  add("loses data", {loaded(0.3), loss, loaded(0.3)});
  add("many errors", {loaded(0.3), loaded(1, 500), loaded(0.3)});
  add("few errors", {loaded(0.3), loaded(0.3), loaded(1, 200)});
  EXPECT_EQ(ranking().scorecards[0].order, (std::vector<std::size_t>{0, 3, 2, 1}));
  EXPECT_TRUE(card()["recommended"].is_null());
  EXPECT_EQ(verdict(),
            (Words{"No design holds in all 3 challenges",
                   R"(Closest: "fails twice" fails in "hot key", where 0.2% of the requests )"
                   R"(fail; it also fails in "join")"}));
}

TEST_F(ScorecardRule, WorstSeedCounts) {
  for (seed_ = 1; seed_ <= 3; ++seed_)
    add("a", {loaded(seed_ == 2 ? 0.7 : 0.5), loaded(0.5, seed_ == 2 ? 2 : 0)});
  const auto cells = card()["designs"][0]["cells"];
  EXPECT_EQ(cells[0]["text"], "70%");
  EXPECT_EQ(cells[1]["state"], "fails");  // the mean of 0.067% would hold
  EXPECT_EQ(cells[1]["seed"], 2);
  EXPECT_EQ(cells[1]["failed_seeds"], 1);
}

TEST_F(ScorecardRule, DesignWithAMissingResultIsNotRecommended) {
  add("a", {loaded(0.3), loaded(0.3)});
  runs_.back().status = RunStatus::failed;
  add("b", {loaded(0.3), loaded(0.3)});
  EXPECT_EQ(card()["recommended"], "b");
  EXPECT_EQ(verdict().back(), R"(Not judged, because a run has no result: "a")");
}

TEST_F(ScorecardRule, NamedMetricRanksOnlyDesignsThatHoldEverywhere) {
  add("a", {loaded(0.3), loaded(1, 300)}, {{kP99, 1000}});
  add("b", {loaded(0.3), loaded(0.3)}, {{kP99, 4000}});
  add("c", {loaded(0.3), loaded(0.9)}, {{kP99, 2000}});
  criteria_.rank_by = kP99;
  EXPECT_EQ(verdict(), (Words{R"(Best by p99, of the designs that hold in both challenges: "c")",
                              R"(Fails a challenge, so ranked last: "a")"}));
  EXPECT_EQ(ranking().groups[0].order, (std::vector<std::size_t>{4, 2, 0}));
}

TEST_F(ScorecardRule, EachClusterSizeHasItsOwnScorecard) {
  add("a", {loaded(0.9)}, {}, {{"/cluster/nodes", "6"}});
  add("a", {loaded(0.4)}, {}, {{"/cluster/nodes", "12"}});
  add("b", {loaded(0.6)}, {}, {{"/cluster/nodes", "6"}});
  add("b", {loaded(0.3)}, {}, {{"/cluster/nodes", "12"}});
  EXPECT_EQ(card(0)["recommended"], "b");
  EXPECT_EQ(card(1)["recommended"], "a");
  EXPECT_EQ(card(1)["title"], "nodes 12");
}

TEST_F(ScorecardRule, PriceHasStaleReadsMachinesAndStorage) {
  add("a", {loaded(0.3), loaded(1, 300)}, {{kMeanStoredBytes, 0x1p30}});
  add("b", {loaded(0.3), loaded(0.3)},
      {{kMeanStoredBytes, 0x1p31},
       {kStaleReads, 0.01},
       {"/metrics/caches/count", 3},
       {"/metrics/caches/cores", 12}});
  runs_.back().metrics.set(kStaleReads, 0.4);
  EXPECT_EQ(card()["price"],
            R"(Trade-offs: stale reads 1.00% (40.0% in "hot key"); 3 cache machines x 4 cores; )"
            R"(2.00x the storage of "a")");
}

TEST_F(ScorecardRule, PriceNamesSaltsOnlyIfTheyAct) {
  const char* const salted = "/metrics/mitigations/salting/hot_requests";
  add("a", {loaded(0.3), loaded(0.3)}, {{salted, 0}});
  EXPECT_EQ(card()["price"].dump().find("mergeable"), std::string::npos);
  runs_.back().metrics.set(salted, 50);
  EXPECT_NE(card()["price"].dump().find("mergeable"), std::string::npos);
}

TEST_F(ScorecardRule, DesignWithoutAnyHeadroomComesWithACaution) {
  add("a", {loaded(0.3), loaded(0.995)});
  EXPECT_TRUE(verdict().back().starts_with("Caution: "));
  add("b", {loaded(0.3), loaded(0.98)});
  EXPECT_FALSE(verdict().back().starts_with("Caution: "));
}

TEST_F(ScorecardRule, ErrorsWhileAdaptingAreShownButNotJudged) {
  ChallengeMetrics adapting = loaded(0.4);
  adapting.requests_before = 100;
  adapting.errors_before = 25;
  add("a", {loaded(0.3), adapting});
  EXPECT_EQ(card()["recommended"], "a");
  EXPECT_EQ(verdict().back(), R"(Errors while it adapts: 25.0% in "hot key")");
  EXPECT_NE(table().find("40%*"), std::string::npos);
  EXPECT_NE(table(TableFormat::markdown).find("40% (after 25.0% errors)"), std::string::npos);
}

TEST_F(ScorecardRule, SixFailingDesignsFitOneTableOfANarrowTerminal) {
  challenges_ = {"normal", "chatty devices"};
  for (const char* design :
       {"modulo", "ring", "range", "composite key", "device and window", "hot-key replicas, cache"})
    add(design, {loaded(0.3), loaded(1, 1000)});
  for (const std::size_t width : {80U, 50U}) {
    std::istringstream lines{table(TableFormat::text, width)};
    int rows = 0;
    for (std::string line; std::getline(lines, line);) {
      EXPECT_LE(line.size(), width) << line;
      rows += line.ends_with("30%  x 100% errors") || line.ends_with("30%   x 100% errors") ? 1 : 0;
    }
    EXPECT_EQ(rows, 6) << lines.str();
  }
}

}  // namespace
}  // namespace shardsim
