// Verdicts: bounds, multiples, means over replications, the worst pair, the answer's sentence.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/stats/verdicts.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

const std::string kMoved = "/metrics/rebalance/operations/0/keys_moved_fraction";
const std::string kStrategy = "/store/placement/strategy";

JudgedRun moved(const std::string& strategy, double value) {
  return {{{kStrategy, "\"" + strategy + "\""}}, {{kMoved, value}}};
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

TEST(Expect, ComparesTwoPointsByTheirRatio) {
  const std::vector<JudgedRun> runs{moved("modulo", 0.92), moved("ring", 0.091)};
  const auto v = judge(std::vector{ring_against_modulo()}, runs);
  ASSERT_EQ(v.size(), 1U);
  EXPECT_TRUE(v[0].passed);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.091 / 0.92);
  EXPECT_EQ(
      v[0].text,
      "the share of keys moved is 9.10% with ring, against 92.0% with modulo, so 0.0989 times "
      "(at most 0.12 times)");
  EXPECT_EQ(verdict_sentence(v, {}),
            "Yes: the share of keys moved is 9.10% with ring, against 92.0% with modulo, so 0.0989 "
            "times (at most 0.12 times).");
}

TEST(Expect, FailsWhenStrategiesAreSwapped) {
  const std::vector<JudgedRun> runs{moved("ring", 0.92), moved("modulo", 0.091)};
  const auto v = judge(std::vector{ring_against_modulo()}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(verdict_sentence(v, {}).substr(0, 4), "No: ");
}

TEST(Expect, TakesMeansOverReplications) {
  const std::vector<JudgedRun> runs{moved("ring", 0.05), moved("ring", 0.15), moved("modulo", 1)};
  const auto v = judge(std::vector{ring_against_modulo()}, runs);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.1);
}

TEST(Expect, ComparesOnlyPointsThatAgreeInTheRestAndTellsTheWorst) {
  const auto run = [](const char* strategy, const char* nodes, double value) {
    return JudgedRun{{{kStrategy, strategy}, {"/cluster/nodes", nodes}}, {{kMoved, value}}};
  };
  const std::vector<JudgedRun> runs{run("\"ring\"", "10", 0.1), run("\"ring\"", "20", 0.06),
                                    run("\"modulo\"", "10", 0.9), run("\"modulo\"", "20", 0.5)};
  const auto v = judge(std::vector{ring_against_modulo()}, runs);
  EXPECT_DOUBLE_EQ(v[0].measured, 0.06 / 0.5);
  EXPECT_TRUE(v[0].passed);
}

struct Bound {
  const char* name;
  Expectation e;
  double value;
  bool passes;
};

TEST(Expect, HoldsPlainBoundsWithTheirEnds) {
  const auto most = [](double b) {
    Expectation e;
    e.at_most = b;
    return e;
  };
  const auto least = [](double b) {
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
      {"below", most(2), 1, true},
      {"at the most", most(2), 2, true},
      {"above", most(2), 2.1, false},
      {"infinite", most(2), infinite, false},
      {"above the least", least(2), 3, true},
      {"at the least", least(2), 2, true},
      {"below the least", least(2), 1, false},
      {"equal", equals(0), 0, true},
      {"not equal", equals(0), 1, false},
  };
  for (Bound b : table) {
    b.e.metric = kMoved;
    const std::vector<JudgedRun> runs{moved("ring", b.value)};
    EXPECT_EQ(judge(std::vector{b.e}, runs)[0].passed, b.passes) << b.name;
  }
}

// One read in a hundred fails with ring, one in five with modulo.
std::vector<JudgedRun> runs_with_failures() {
  const auto run = [](const char* strategy, double p99, double failed) {
    return JudgedRun{{{kStrategy, strategy}},
                     {{"/metrics/ops/get/latency_us/p99", p99},
                      {"/metrics/ops/get/offered", 1000},
                      {"/metrics/ops/get/failed/total", failed}}};
  };
  return {run("\"ring\"", 2000, 10), run("\"jump\"", 1000, 1),
          run("\"modulo\"", std::numeric_limits<double>::infinity(), 200)};
}

TEST(Expect, SaysWhetherRequestsFailedOrWereStillOpenAtTheEnd) {
  know_metrics([] { return metric_names(); });  // a command that ran before knows those of systems
  static constexpr double kNever = std::numeric_limits<double>::infinity();
  const auto text = [](const char* metric, double failed) {
    const std::vector<JudgedRun> runs{{{},
                                       {{metric, kNever},
                                        {"/metrics/ops/get/offered", 1000},
                                        {"/metrics/ops/get/failed/total", failed}}}};
    JsonValue list =
        parse_json(fmt::format(R"([{{"metric": "{}", "at_most": "5ms"}}])", metric), "c.json");
    std::vector<Problem> errors;
    return judge(read_expectations(list, "c.json", built_in(), errors), runs)[0].text;
  };
  EXPECT_EQ(text("/metrics/ops/get/latency_us/p99", 11),
            "the p99 latency of get is never, since more than 1% failed (at most 5.00ms)");
  EXPECT_EQ(text("/metrics/ops/get/latency_us/p99", 10),
            "the p99 latency of get is never, since more than 1% were still open at the end (at "
            "most 5.00ms)");
  EXPECT_EQ(text("/metrics/orders/index_lag_us/p50", 900),
            "orders.index_lag_us.p50 is never, since more than half were still open at the end (at "
            "most 5.00ms)");
}

struct Never {
  const char* expectation;
  bool passes;
  const char* text;
};

TEST(Expect, TakesAPercentileThatFallsOnAFailedRequestForLongerThanAnyTime) {
  const Never table[] = {
      {R"({"at_most": "5ms"})", false,
       "the p99 latency of get is never with modulo, since more than 1% failed (at most 5.00ms)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_least": "5ms"})", true,
       "the p99 latency of get is never with modulo, since more than 1% failed (at least 5.00ms)"},
      {R"({"of": {"/store/placement/strategy": "ring"}, "at_most_times": 0.5,
           "than": {"/store/placement/strategy": "modulo"}})",
       true,
       "the p99 latency of get is 2.00ms with ring, against never with modulo (at most 0.5 times)"},
      {R"({"of": {"/store/placement/strategy": "ring"}, "at_least_times": 0.5,
           "than": {"/store/placement/strategy": "modulo"}})",
       false,
       "the p99 latency of get is 2.00ms with ring, against never with modulo (at least 0.5 "
       "times)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_most_times": 100,
           "than": {"/store/placement/strategy": "ring"}})",
       false,
       "the p99 latency of get is never with modulo, since more than 1% failed, against 2.00ms "
       "with ring (at most 100 times)"},
      {R"({"of": {"/store/placement/strategy": "modulo"}, "at_least_times": 100,
           "than": {"/store/placement/strategy": "ring"}})",
       true,
       "the p99 latency of get is never with modulo, since more than 1% failed, against 2.00ms "
       "with ring (at least 100 times)"},
  };
  for (const Never& t : table) {
    JsonValue entry = parse_json(t.expectation, "c.json");
    set_value(entry, "/metric", JsonValue::of_string("ops.get.latency_us.p99"));
    JsonValue list;
    list.kind = JsonValue::Kind::array;
    list.elements.push_back(entry);
    std::vector<Problem> errors;
    const auto v =
        judge(read_expectations(list, "c.json", built_in(), errors), runs_with_failures());
    ASSERT_EQ(texts_of(errors), std::vector<std::string>{});
    EXPECT_EQ(v[0].text, t.text);
    EXPECT_EQ(v[0].passed, t.passes) << t.text;
  }
}

TEST(Answer, NamesFailuresAboveOneInAThousandOfEachPoint) {
  const std::vector<JudgedRun> runs = runs_with_failures();
  EXPECT_EQ(verdict_sentence({}, runs),
            "20.0% of the requests failed with modulo, and 1.00% with ring.");
  EXPECT_EQ(verdict_sentence({}, std::span{runs}.first(1)), "1.00% of the requests failed.");
  EXPECT_EQ(verdict_sentence({}, std::span{runs}.subspan(1, 1)), "") << "one in a thousand";
  const std::vector<Verdict> verdicts{{.metric = "m", .text = "m is 1", .passed = true}};
  EXPECT_EQ(verdict_sentence(verdicts, std::span{runs}.first(1)),
            "Yes: m is 1. 1.00% of the requests failed.");
}

TEST(Answer, KeepsPointsOfSeveralSettingsApart) {
  const auto run = [](const char* quorum, const char* strategy, double failed) {
    return JudgedRun{
        {{kStrategy, strategy}, {"/store/replication/read_quorum", quorum}},
        {{"/metrics/ops/get/offered", 1000}, {"/metrics/ops/get/failed/total", failed}}};
  };
  EXPECT_EQ(verdict_sentence({}, std::vector{run("1", "\"ring\"", 10), run("2", "\"ring\"", 200)}),
            "20.0% of the requests failed with ring, read quorum 2; and 1.00% with ring, read "
            "quorum 1.");
}

TEST(Expect, TakesTheShareOfRequestsThatFailedInPercent) {
  const JsonValue list = parse_json(
      R"(["failed < 1%", { "metric": "failed", "at_most": "2.5%" }, "failed > 0.03"])", "c.json");
  std::vector<Problem> errors;
  const std::vector<Expectation> expected = read_expectations(list, "c.json", built_in(), errors);
  ASSERT_EQ(texts_of(errors), std::vector<std::string>{});
  const std::vector<std::string> also{expected[0].metric};
  const std::vector<JudgedRun> runs{
      {{}, numbers_of(R"({ "requests": { "offered": 400, "failed": { "total": 8 } } })", also)}};
  const std::vector<Verdict> verdicts = judge(expected, runs);
  EXPECT_EQ(verdicts[0].text, "the share of requests that failed is 2.00% (at most 1.00%)");
  EXPECT_FALSE(verdicts[0].passed);
  EXPECT_TRUE(verdicts[1].passed);
  EXPECT_FALSE(verdicts[2].passed);
}

TEST(Expect, HoldsAtEveryPointWhereNoneIsNamed) {
  Expectation e;
  e.metric = kMoved;
  e.at_most = 0.5;
  const std::vector<JudgedRun> runs{moved("ring", 0.1), moved("modulo", 0.9)};
  const auto v = judge(std::vector{e}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(v[0].text, "the share of keys moved is 90.0% with modulo (at most 50.0%)");
}

TEST(Expect, FailsOnZeroOverZero) {
  const std::vector<JudgedRun> runs{moved("ring", 0), moved("modulo", 0)};
  EXPECT_FALSE(judge(std::vector{ring_against_modulo()}, runs)[0].passed);
}

TEST(Expect, FailsWherePointsDidNotRun) {
  const std::vector<JudgedRun> runs{moved("modulo", 0.9)};
  const auto v = judge(std::vector{ring_against_modulo()}, runs);
  EXPECT_FALSE(v[0].passed);
  EXPECT_EQ(v[0].text, "the share of keys moved is unknown: no point that it is about has run");
}

TEST(Expect, TellsOfSelectionsThatMatchNothing) {
  const std::vector<Selection> points{{{kStrategy, "\"ring\""}}, {{kStrategy, "\"jump\""}}};
  const auto errors = unmatched_selections(std::vector{ring_against_modulo()}, points);
  ASSERT_EQ(errors.size(), 1U);
  EXPECT_EQ(errors[0],
            "c.json:9: /expect/0/than: no point has \"modulo\" at /store/placement/strategy; one "
            "of \"ring\", \"jump\"");
  const auto unswept =
      unmatched_selections(std::vector{ring_against_modulo()}, std::vector<Selection>{{}});
  ASSERT_EQ(unswept.size(), 2U);
  EXPECT_EQ(unswept[0], "c.json:9: /expect/0/of: /store/placement/strategy is not swept");
}

TEST(Expect, ComparesNumbersByValue) {
  EXPECT_TRUE(same_value("128", "128.0"));
  EXPECT_TRUE(same_value("\"ring\"", "\"ring\""));
  EXPECT_FALSE(same_value("\"1\"", "1"));
  EXPECT_FALSE(same_value("\"ring\"", "\"range\""));
}

TEST(Expect, AnswersManyInOneSentence) {
  const std::vector<Verdict> good{
      {"m", "a holds", true, 1, 2}, {"m", "b holds", true, 1, 2}, {"m", "c holds", true, 1, 2}};
  EXPECT_EQ(verdict_sentence(good, {}), "Yes: a holds; and 2 more expectations hold.");
  EXPECT_EQ(verdict_sentence(std::span{good}.first(2), {}), "Yes: a holds; b holds.");
  std::vector<Verdict> bad = good;
  bad[1].passed = false;
  EXPECT_EQ(verdict_sentence(bad, {}), "No: b holds.");
  EXPECT_EQ(verdict_sentence({}, {}), "");
}

TEST(MetricPath, TakesPointersAndDottedWords) {
  EXPECT_EQ(metric_pointer("ops.get.latency_us.p99"), "/metrics/ops/get/latency_us/p99");
  EXPECT_EQ(metric_pointer("metrics.ops.get.offered"), "/metrics/ops/get/offered");
  EXPECT_EQ(metric_pointer("ops.get.latency_us.p99.9"), "/metrics/ops/get/latency_us/p999");
  EXPECT_EQ(metric_pointer("ops.get.p99.99"), "/metrics/ops/get/latency_us/p9999");
  EXPECT_EQ(metric_pointer("p99.9"), "/metrics/requests/latency_us/p999");
  EXPECT_EQ(metric_pointer("max"), "/metrics/max") << "which a study has";
  EXPECT_EQ(metric_pointer("/metrics/a/0"), "/metrics/a/0");
  EXPECT_EQ(dotted_name("/metrics/ops/get/offered"), "ops.get.offered");
}

TEST(MetricPath, FindsNumbersOfShortListsAndThoseAskedFor) {
  const std::string metrics =
      R"({"a":{"b":1.5},"hot":[{"share":0.5}],"never":"Infinity","none":null,"text":"x","long":[0,1,2,3,4,5,6,7,8,9,)"
      R"(10,11,12,13,14,15,16,17,18,19,20,21]})";
  const std::vector<std::string> also{"/metrics/long/3", "/metrics/long/99", "/metrics/zzz"};
  const Numbers n = numbers_of(metrics, also);
  EXPECT_EQ(n.at("/metrics/a/b"), 1.5);
  EXPECT_EQ(n.at("/metrics/hot/0/share"), 0.5);
  EXPECT_TRUE(std::isnan(n.at("/metrics/none")));
  EXPECT_EQ(n.at("/metrics/never"), std::numeric_limits<double>::infinity());
  EXPECT_EQ(n.at("/metrics/long/3"), 3);
  EXPECT_EQ(n.size(), 5U);
}

}  // namespace
}  // namespace shardsim
