// Expectations: bounds, ratios, means over replications, the worst pair, and the summary lines.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/tools/output/ranking_summary.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/results/verdicts.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

const std::string kMoved = "/metrics/rebalance/operations/0/keys_moved_fraction";
const std::string kStrategy = "/store/placement/strategy";

RunRecord finished_run(Selection point, Numbers numbers) {
  return {.point = std::move(point),
          .status = RunStatus::ok,
          .metrics = MetricValues{std::move(numbers)}};
}
RunRecord moved(const std::string& strategy, double value) {
  return finished_run({{kStrategy, "\"" + strategy + "\""}}, {{kMoved, value}});
}
Expectation ring_against_modulo() {
  Expectation e;
  e.metric = kMoved;
  e.of = {{kStrategy, "\"ring\""}};
  e.than = {{kStrategy, "\"modulo\""}};
  e.at_most_times = 0.12;
  e.where = "c.json:9: /expect/0";
  return e;
}

TEST(Expect, ExpectationComparesMetricRatioOfTwoSweepPoints) {
  const std::vector<RunRecord> runs{moved("modulo", 0.92), moved("ring", 0.091)};
  const auto v = check_expectations(std::vector{ring_against_modulo()}, runs);
  ASSERT_EQ(v.size(), 1U);
  EXPECT_TRUE(v[0].passed);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.091 / 0.92);
  EXPECT_EQ(
      v[0].text,
      "the share of keys moved is 9.10% with ring, against 92.0% with modulo, so 0.0989 times "
      "(at most 0.12 times)");
  EXPECT_EQ(verdict_lines(v), std::vector{"Expectation passed: " + v[0].text});
}

TEST(Expect, ExpectationFailsWhenStrategiesAreSwapped) {
  const std::vector<RunRecord> runs{moved("ring", 0.92), moved("modulo", 0.091)};
  const auto v = check_expectations(std::vector{ring_against_modulo()}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(verdict_lines(v), std::vector{"Expectation failed: " + v[0].text});
}

TEST(Expect, ExpectationIsCheckedAgainstTheMeanOverReplications) {
  const std::vector<RunRecord> runs{moved("ring", 0.05), moved("ring", 0.15), moved("modulo", 1)};
  const auto v = check_expectations(std::vector{ring_against_modulo()}, runs);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.1);
}

TEST(Expect, RatioExpectationPairsRunsWithEqualOtherSettingsAndReportsWorstRatio) {
  const auto run = [](const char* strategy, const char* nodes, double value) {
    return finished_run({{kStrategy, strategy}, {"/cluster/nodes", nodes}}, {{kMoved, value}});
  };
  const std::vector<RunRecord> runs{run("\"ring\"", "10", 0.1), run("\"ring\"", "20", 0.06),
                                    run("\"modulo\"", "10", 0.9), run("\"modulo\"", "20", 0.5)};
  const auto v = check_expectations(std::vector{ring_against_modulo()}, runs);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.06 / 0.5);
  EXPECT_TRUE(v[0].passed);
}

struct Bound {
  const char* name;
  Expectation e;
  double value;
  bool passes;
};

TEST(Expect, BoundsAreInclusive) {
  const auto at_most_bound = [](double b) {
    Expectation e;
    e.at_most = b;
    return e;
  };
  const auto at_least_bound = [](double b) {
    Expectation e;
    e.at_least = b;
    return e;
  };
  const auto equals = [](double b) {
    Expectation e;
    e.equals = b;
    return e;
  };
  const double infinite = std::numeric_limits<double>::infinity();
  const Bound table[] = {
      {"below", at_most_bound(2), 1, true},
      {"at the upper bound", at_most_bound(2), 2, true},
      {"above", at_most_bound(2), 2.1, false},
      {"infinite", at_most_bound(2), infinite, false},
      {"above the lower bound", at_least_bound(2), 3, true},
      {"at the lower bound", at_least_bound(2), 2, true},
      {"below the lower bound", at_least_bound(2), 1, false},
      {"equal", equals(0), 0, true},
      {"not equal", equals(0), 1, false},
  };
  for (Bound b : table) {
    b.e.metric = kMoved;
    const std::vector<RunRecord> runs{moved("ring", b.value)};
    EXPECT_EQ(check_expectations(std::vector{b.e}, runs)[0].passed, b.passes) << b.name;
  }
}

// Runs whose read error rate is 1% with ring, 0.1% with jump and 20% with modulo.
std::vector<RunRecord> runs_with_failures() {
  const auto run = [](const char* strategy, double p99, double failed) {
    return finished_run({{kStrategy, strategy}}, {{"/metrics/ops/get/latency_us/p99", p99},
                                                  {"/metrics/ops/get/offered", 1000},
                                                  {"/metrics/ops/get/failed/total", failed},
                                                  {kErrorRate, failed / 1000}});
  };
  return {run("\"ring\"", 2000, 10), run("\"jump\"", 1000, 1),
          run("\"modulo\"", std::numeric_limits<double>::infinity(), 200)};
}

TEST(Expect, ExplainsInfiniteLatencyByFailedOrUnfinishedRequests) {
  register_metric_declarations([] {
    return metric_names();
  });  // resets the system metrics that an earlier command registered
  static constexpr double kNever = std::numeric_limits<double>::infinity();
  const auto text = [](const char* metric, double failed) {
    const std::vector<RunRecord> runs{
        finished_run({}, {{metric, kNever},
                          {"/metrics/ops/get/offered", 1000},
                          {"/metrics/ops/get/failed/total", failed}})};
    JsonValue list =
        parse_json(fmt::format(R"([{{"metric": "{}", "at_most": "5ms"}}])", metric), "c.json");
    std::vector<Problem> errors;
    return check_expectations(read_expectations(list, "c.json", built_in(), errors), runs)[0].text;
  };
  EXPECT_EQ(text("/metrics/ops/get/latency_us/p99", 11),
            "the p99 latency of get is unbounded, since more than 1% failed (at most 5.00ms)");
  EXPECT_EQ(
      text("/metrics/ops/get/latency_us/p99", 10),
      "the p99 latency of get is unbounded, since more than 1% were unfinished at the end (at "
      "most 5.00ms)");
  EXPECT_EQ(
      text("/metrics/orders/index_lag_us/p50", 900),
      "orders.index_lag_us.p50 is unbounded, since more than half were unfinished at the end (at "
      "most 5.00ms)");
}

struct Never {
  const char* expectation;
  bool passes;
  const char* text;
};

TEST(Expect, LatencyPercentileIsInfiniteIfTooManyRequestsFail) {
  const Never table[] = {
      {R"({"at_most": "5ms"})", false,
       "the p99 latency of get is unbounded with modulo, since more than 1% failed (at most "
       "5.00ms)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_least": "5ms"})", true,
       "the p99 latency of get is unbounded with modulo, since more than 1% failed (at least "
       "5.00ms)"},
      {R"({"of": {"/store/placement/strategy": "ring"}, "at_most_times": 0.5,
           "than": {"/store/placement/strategy": "modulo"}})",
       true,
       "the p99 latency of get is 2.00ms with ring, against unbounded with modulo (at most 0.5 "
       "times)"},
      {R"({"of": {"/store/placement/strategy": "ring"}, "at_least_times": 0.5,
           "than": {"/store/placement/strategy": "modulo"}})",
       false,
       "the p99 latency of get is 2.00ms with ring, against unbounded with modulo (at least 0.5 "
       "times)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_most_times": 100,
           "than": {"/store/placement/strategy": "ring"}})",
       false,
       "the p99 latency of get is unbounded with modulo, since more than 1% failed, against 2.00ms "
       "with ring (at most 100 times)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_least_times": 100,
           "than": {"/store/placement/strategy": "ring"}})",
       true,
       "the p99 latency of get is unbounded with modulo, since more than 1% failed, against 2.00ms "
       "with ring (at least 100 times)"},
  };
  for (const Never& t : table) {
    JsonValue entry = parse_json(t.expectation, "c.json");
    set_value(entry, "/metric", JsonValue::of_string("ops.get.latency_us.p99"));
    JsonValue list;
    list.kind = JsonValue::Kind::array;
    list.elements.push_back(entry);
    std::vector<Problem> errors;
    const auto v = check_expectations(read_expectations(list, "c.json", built_in(), errors),
                                      runs_with_failures());
    ASSERT_EQ(problem_messages(errors), std::vector<std::string>{});
    EXPECT_EQ(v[0].text, t.text);
    EXPECT_EQ(v[0].passed, t.passes) << t.text;
  }
}

TEST(Answer, SummaryListsEveryErrorRateOnce) {
  const std::vector<RunRecord> runs = runs_with_failures();
  EXPECT_EQ(
      summarize_ranking(rank_designs(runs, {})).lines,
      (std::vector<std::string>{"Errors: jump (0.100%)",
                                "More errors, so ranked last: ring (1.00%); modulo (20.0%)"}));
  EXPECT_EQ(summarize_ranking(rank_designs(std::span{runs}.first(1), {})).lines,
            std::vector<std::string>{"[ring] Summary: errors 1.00%"});
}

TEST(Answer, SummaryListsErrorRateOfBestDesignToo) {
  const auto run = [](const char* quorum, double error_rate) {
    return finished_run({{kStrategy, "\"ring\""}, {"/store/replication/read_quorum", quorum}},
                        {{kErrorRate, error_rate}});
  };
  const std::vector<RunRecord> runs{run("1", 0.01), run("2", 0.2)};
  EXPECT_EQ(summarize_ranking(rank_designs(runs, {})).lines,
            (std::vector<std::string>{"Errors: R=1 (1.00%)",
                                      "More errors, so ranked last: R=2 (20.0%)"}));
}

TEST(Expect, AcceptsErrorRateBoundsInPercent) {
  const JsonValue list = parse_json(
      R"(["failed < 1%", { "metric": "failed", "at_most": "2.5%" }, "failed > 0.03"])", "c.json");
  std::vector<Problem> errors;
  const std::vector<Expectation> expected = read_expectations(list, "c.json", built_in(), errors);
  ASSERT_EQ(problem_messages(errors), std::vector<std::string>{});
  const std::vector<std::string> also{expected[0].metric};
  const std::vector<RunRecord> runs{finished_run({}, parse_numeric_metrics(R"({ "requests": {
      "offered": 400, "failed": { "total": 8 }, "error_fraction": 0.02 } })",
                                                                           also))};
  const std::vector<Verdict> verdicts = check_expectations(expected, runs);
  EXPECT_EQ(verdicts[0].text, "the share of requests that failed is 2.00% (at most 1.00%)");
  EXPECT_FALSE(verdicts[0].passed);
  EXPECT_TRUE(verdicts[1].passed);
  EXPECT_FALSE(verdicts[2].passed);
}

TEST(Expect, ExpectationWithoutSelectorAppliesToAllSweepPoints) {
  Expectation e;
  e.metric = kMoved;
  e.at_most = 0.5;
  const std::vector<RunRecord> runs{moved("ring", 0.1), moved("modulo", 0.9)};
  const auto v = check_expectations(std::vector{e}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(v[0].text, "the share of keys moved is 90.0% with modulo (at most 50.0%)");
}

TEST(Expect, RatioExpectationFailsOnZeroOverZero) {
  const std::vector<RunRecord> runs{moved("ring", 0), moved("modulo", 0)};
  EXPECT_FALSE(check_expectations(std::vector{ring_against_modulo()}, runs)[0].passed);
}

TEST(Expect, ExpectationFailsIfSelectedPointHasNoResult) {
  const std::vector<RunRecord> runs{moved("modulo", 0.9)};
  const auto v = check_expectations(std::vector{ring_against_modulo()}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(v[0].text, "the share of keys moved is unknown: none of its points has a result");
}

TEST(Expect, ReportsSelectorsThatMatchNoSweepPoint) {
  const std::vector<Selection> points{{{kStrategy, "\"ring\""}}, {{kStrategy, "\"jump\""}}};
  const auto errors = unmatched_expectation_errors(std::vector{ring_against_modulo()}, points);
  ASSERT_EQ(errors.size(), 1U);
  EXPECT_EQ(errors[0],
            "c.json:9: /expect/0/than: no point has \"modulo\" at /store/placement/strategy; one "
            "of \"ring\", \"jump\"");
  const auto unswept =
      unmatched_expectation_errors(std::vector{ring_against_modulo()}, std::vector<Selection>{{}});
  ASSERT_EQ(unswept.size(), 2U);
  EXPECT_EQ(unswept[0], "c.json:9: /expect/0/of: /store/placement/strategy is not swept");
}

TEST(Expect, SelectorComparesNumbersByValue) {
  EXPECT_TRUE(same_value("128", "128.0"));
  EXPECT_TRUE(same_value("\"ring\"", "\"ring\""));
  EXPECT_FALSE(same_value("\"1\"", "1"));
  EXPECT_FALSE(same_value("\"ring\"", "\"range\""));
}

TEST(Expect, SummaryCountsPassesAndListsFailures) {
  std::vector<Verdict> verdicts{
      {"m", "a is 1", true, 1, 2}, {"m", "b is 1", true, 1, 2}, {"m", "c is 1", true, 1, 2}};
  EXPECT_EQ(verdict_lines(verdicts), std::vector<std::string>{"Expectations: 3 of 3 passed"});
  verdicts[1].passed = false;
  EXPECT_EQ(verdict_lines(verdicts), (std::vector<std::string>{"Expectations: 2 of 3 passed",
                                                               "Expectation failed: b is 1"}));
  EXPECT_TRUE(verdict_lines({}).empty());
}

TEST(MetricPath, MetricPathMayBeAJsonPointerOrADottedName) {
  EXPECT_EQ(metric_pointer("ops.get.latency_us.p99"), "/metrics/ops/get/latency_us/p99");
  EXPECT_EQ(metric_pointer("metrics.ops.get.offered"), "/metrics/ops/get/offered");
  EXPECT_EQ(metric_pointer("ops.get.latency_us.p99.9"), "/metrics/ops/get/latency_us/p999");
  EXPECT_EQ(metric_pointer("ops.get.p99.99"), "/metrics/ops/get/latency_us/p9999");
  EXPECT_EQ(metric_pointer("p99.9"), "/metrics/requests/latency_us/p999");
  EXPECT_EQ(metric_pointer("max"), "/metrics/max") << "a metric of a study";
  EXPECT_EQ(metric_pointer("/metrics/a/0"), "/metrics/a/0");
  EXPECT_EQ(dotted_name("/metrics/ops/get/offered"), "ops.get.offered");
}

TEST(MetricPath, MetricParserSkipsLongArraysExceptRequestedElements) {
  const std::string metrics =
      R"({"a":{"b":1.5},"hot":[{"share":0.5}],"never":"Infinity","none":null,"text":"x","long":[0,1,2,3,4,5,6,7,8,9,)"
      R"(10,11,12,13,14,15,16,17,18,19,20,21]})";
  const std::vector<std::string> also{"/metrics/long/3", "/metrics/long/99", "/metrics/zzz"};
  const Numbers n = parse_numeric_metrics(metrics, also);
  EXPECT_EQ(n.at("/metrics/a/b"), 1.5);
  EXPECT_EQ(n.at("/metrics/hot/0/share"), 0.5);
  EXPECT_TRUE(std::isnan(n.at("/metrics/none")));
  EXPECT_EQ(n.at("/metrics/never"), std::numeric_limits<double>::infinity());
  EXPECT_EQ(n.at("/metrics/long/3"), 3);
  EXPECT_EQ(n.size(), 5U);
}

}  // namespace
}  // namespace shardsim
