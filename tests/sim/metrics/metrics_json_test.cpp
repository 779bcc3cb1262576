// Goal: the metrics JSON is complete, small, deterministic and valid against its schema. Method:
// synthetic runs, checked with a minimal JSON Schema validator.
#include "sim/metrics/metrics_json.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/random.h"
#include "sim/metrics/imbalance_baselines.h"
#include "sim/metrics/metric_sinks.h"
#include "tests/sim/config/schema_check.h"

namespace shardsim {
namespace {

using OrderedJson = nlohmann::ordered_json;

struct Sample {
  Popularity popularity{};
  std::unique_ptr<Recorder> recorder{};
  MetricsInput input{};
};

Sample run(std::size_t nodes, std::uint64_t requests) {
  Sample r;
  r.popularity = uniform_key_popularity(1e6);
  r.recorder = std::make_unique<Recorder>(RecorderSetup{.operations = {"get", "put"},
                                                        .measure_from = Time{10s},
                                                        .measure_to = Time{60s},
                                                        .interval = 100ms,
                                                        .key_count = 1e6});
  Recorder& recorder = *r.recorder;
  const RandomStream random(4, Purpose::test);
  std::vector<NodeCounters> counters(nodes);
  for (std::size_t i = 0; i < nodes; ++i) recorder.add_node({.servers = 4});
  for (std::uint64_t i = 0; i < requests; ++i) {
    const RandomBits b = random.bits({.request = i});
    const Time start{Duration{static_cast<std::int64_t>(60'000'000'000 / requests * i)}};
    Attempt last{.attempts = 1, .first_sent = start, .sent = start};
    last.request.operation = OperationId{static_cast<std::uint8_t>(b.a % 2)};
    last.request.intended_start = start;
    Reply reply{.failure = b.a % 100 == 0 ? Failure::timeout : Failure::none};
    reply.parts.service = Duration{static_cast<std::int64_t>(b.b % (60'000'000'000 / requests))};
    recorder.offered(last.request.operation, Key{b.a, b.b}, start);
    recorder.finished(last, reply, start + reply.parts.service);
    const std::size_t node = b.b % nodes;
    counters[node].busy_ns += 10'000;
    ++counters[node].requests;
  }
  for (Time t = kStart; t < Time{60s}; t = recorder.next_counter_poll_time(t)) {
    if (t > kStart) recorder.poll_node_counters(t, counters);
    if (t == Time{10s}) {
      for (NodeCounters& c : counters) c.busy_ns += 100'000'000;
    }
  }
  recorder.finish_recording(Time{60s}, counters);
  r.input.recorder = r.recorder.get();
  r.input.popularity = &r.popularity;
  r.input.key_count = 1e6;
  r.input.system.replicas = 3;
  r.input.system.storage_bytes.assign(nodes, 1e9);
  r.input.system.partition_requests.assign(nodes * 128, 7);
  r.input.key_name = [](const Key&) { return "key \"1\"\xff"; };
  r.input.system.rebalances.push_back({.cause = "node 3 joined",
                                       .start = Time{20s},
                                       .end = Time{25s},
                                       .finished = true,
                                       .keys_moved_fraction = 0.1,
                                       .least_fraction = 0.09});
  r.input.system.rebalances[0].reasons.assign(
      500, MoveReason{NodeId{1}, NodeId{2}, 0.001, "the ring says so"});
  return r;
}

TEST(MetricsJson, ValidatesAgainstSchema) {
  const Sample r = run(10, 20'000);
  const OrderedJson metrics = OrderedJson::parse(metrics_json(r.input));
  const OrderedJson schema = OrderedJson::parse(metrics_schema());
  EXPECT_EQ(misfit(schema, metrics), "");
  OrderedJson lacking = metrics;
  lacking["ops"]["get"].erase("offered");
  EXPECT_NE(misfit(schema, lacking), "");
  OrderedJson surplus = metrics;
  surplus["surplus"] = 1;
  EXPECT_NE(misfit(schema, surplus), "");
}

void expect_described(const OrderedJson& schema, const std::string& at) {
  if (!schema.contains("properties")) return;
  for (const auto& [key, member] : schema.at("properties").items()) {
    EXPECT_TRUE(member.contains("description")) << at << "/" << key;
    expect_described(member, at + "/" + key);
    for (const char* nested : {"items", "additionalProperties"}) {
      if (member.contains(nested) && member.at(nested).is_object()) {
        expect_described(member.at(nested), at + "/" + key);
      }
    }
  }
}

TEST(MetricsSchema, DescribesEveryKey) {
  expect_described(OrderedJson::parse(metrics_schema()), "");
}

TEST(MetricsJson, EmptyRunValidatesAgainstSchema) {
  Recorder recorder({.operations = {"get"}, .measure_to = Time{1s}});
  recorder.finish_recording(Time{1s}, {});
  MetricsInput input;
  input.recorder = &recorder;
  EXPECT_EQ(misfit(OrderedJson::parse(metrics_schema()), OrderedJson::parse(metrics_json(input))),
            "");
}

TEST(MetricsJson, OutputSizeStaysBelowAMegabyte) {
  const Sample r = run(10'000, 3'000'000);
  const std::string text = metrics_json(r.input);
  EXPECT_LT(text.size(), 1'000'000u);
  const OrderedJson metrics = OrderedJson::parse(text);
  EXPECT_EQ(metrics["hotspot"]["node"]["loads_by"], "quantile");
  EXPECT_EQ(metrics["hotspot"]["node"]["loads"].size(), 1000u);
  EXPECT_EQ(metrics["rebalance"]["operations"][0]["largest_flows"].size(), 100u);
  EXPECT_LE(metrics["timeline"]["start_s"].size(), 400u);
}

TEST(MetricsJson, IsDeterministic) {
  EXPECT_EQ(metrics_json(run(10, 5'000).input), metrics_json(run(10, 5'000).input));
}

TEST(MetricsJson, RequestCountsAndLatenciesMatchKnownValuesOfSyntheticRun) {
  const Sample r = run(4, 6'000);
  const OrderedJson m = OrderedJson::parse(metrics_json(r.input));
  EXPECT_EQ(m["requests"]["offered"], 5'000);
  EXPECT_EQ(m["requests"]["in_flight"], 0);
  const auto failed = m["requests"]["failed"]["timeout"].get<int>();
  EXPECT_EQ(m["requests"]["completed"].get<int>() + failed, 5'000);
  // Latencies are uniform over [0, 10 ms). The tolerances are 4.9 standard errors of a mean and of
  // a median.
  const OrderedJson& completed = m["requests"]["latency_us"]["completed"];
  EXPECT_NEAR(completed["mean"].get<double>(), 5000, 4.9 * 10'000 / 245);
  EXPECT_NEAR(completed["p50"].get<double>(), 5000, 4.9 * 10'000 / 141 + 40);
  EXPECT_EQ(m["requests"]["latency_parts_us"]["all"]["service"], completed["mean"]);
  EXPECT_EQ(m["requests"]["offered_per_s"], 100);
  // About 2% of the gets fail, and no put does.
  const OrderedJson& get = m["ops"]["get"]["latency_us"];
  EXPECT_GT(get["p50"], get["completed"]["p50"]);
  for (const char* name : {"p99", "p999", "p9999", "max", "mean"}) {
    EXPECT_EQ(get[name], "Infinity") << name;
    EXPECT_LT(get["completed"][name], 10'001) << name;
  }
  const OrderedJson& put = m["ops"]["put"]["latency_us"];
  for (const char* name : {"p50", "p999", "p9999", "max", "mean"}) {
    EXPECT_EQ(put[name], put["completed"][name]) << name;
  }
  EXPECT_EQ(m["hotspot"]["node"]["lower_bound"], 1);
  EXPECT_GT(m["hotspot"]["node"]["random_hash"], 1);
  EXPECT_EQ(m["hotspot"]["node"]["loads"].size(), 4u);
  EXPECT_EQ(m["hotspot"]["storage"]["max_over_mean"], 1);
  EXPECT_EQ(m["hotspot"]["key"]["hottest"][0]["name"], R"(key "1"\xFF)");
  EXPECT_EQ(m["rebalance"]["keys_moved_over_all"], 0.1);
  EXPECT_EQ(m["rebalance"]["operations"][0]["keys_moved_fraction"], 0.1);
  EXPECT_EQ(m["rebalance"]["operations"][0]["duration_s"], 5);
  EXPECT_EQ(m["workload"]["top_1_percent_share"]["expected"], 0.01);
}

TEST(MetricsJson, UnfinishedRebalanceHasItsEstimatedDuration) {
  Sample r = run(4, 600);
  const auto durations = [&] {
    const OrderedJson m = OrderedJson::parse(metrics_json(r.input))["rebalance"];
    return std::pair{m["duration_s"], m["operations"].back()["duration_s"]};
  };
  // The run ends at 60 s, and the first rebalance took 5 s.
  r.input.system.rebalances.push_back({.cause = "node 4 joined", .start = Time{57s}});
  r.input.system.rebalances.back().remaining_s = 20;
  EXPECT_EQ(durations(), (std::pair{OrderedJson(28), OrderedJson(23)}));
  r.input.system.rebalances.back().stopped_by = NodeId{1};
  EXPECT_EQ(durations(), (std::pair{OrderedJson("Infinity"), OrderedJson("Infinity")}));
}

TEST(JsonSink, AbortsOnDuplicateKey) {
  JsonSink good;
  good.object("a", "", [&] { good.integer("n", 1, ""); });
  good.integer("n", 2, "");
  EXPECT_EQ(OrderedJson::parse(good.take())["a"]["n"], 1);
  const auto write_twice = [] {
    JsonSink bad;
    bad.integer("moves", 1, "");
    bad.list("moves", std::vector<int>{}, "", [](int) {});
  };
  EXPECT_DEATH(write_twice(), "object keys are unique");
}

TEST(MetricNames, EveryMetricHasJsonPointerUnitAndDescription) {
  std::set<std::string> pointers;
  for (const MetricName& n : metric_names()) {
    EXPECT_TRUE(pointers.insert(n.pointer).second) << n.pointer;
    EXPECT_FALSE(n.unit.empty()) << n.pointer;
    EXPECT_FALSE(n.meaning.empty()) << n.pointer;
    EXPECT_TRUE(n.pointer != "/ops/<operation>/latency_us/p99" || n.unit == "us");
  }
  EXPECT_TRUE(pointers.contains("/ops/<operation>/latency_us/p99"));
  EXPECT_TRUE(pointers.contains("/rebalance/operations/<index>/keys_moved_fraction"));
}

TEST(MetricNames, FractionsAndSharesRangeFromZeroToOne) {
  std::size_t fractions = 0;
  for (const MetricName& n : metric_names()) {
    if (!n.pointer.ends_with("fraction") && !n.pointer.ends_with("share")) continue;
    const bool may_exceed_capacity =
        n.pointer == "/demand/mean_cpu_fraction" || n.pointer.ends_with("/demand_fraction");
    EXPECT_EQ(n.unit_and_range(), may_exceed_capacity ? "ratio" : "ratio, 0 to 1") << n.pointer;
    ++fractions;
  }
  EXPECT_GT(fractions, 8u);
}

TEST(NumberText, FormatsSixDigitsAndSpecialValues) {
  EXPECT_EQ(number_text(1.0 / 3), "0.333333");
  EXPECT_EQ(number_text(1234567), "1.23457e+06");
  EXPECT_EQ(number_text(100), "100");
  EXPECT_EQ(number_text(-0.0), "0");
  EXPECT_EQ(number_text(std::nan("")), "null");
  EXPECT_EQ(number_text(std::numeric_limits<double>::infinity()), "Infinity");
}

TEST(CsvTable, QuotesCommasQuotesAndNewlines) {
  const CsvTable t{.name = "t", .columns = {"a", "b"}, .rows = {{"1", "x,y"}, {"\"q\"", "two\nl"}}};
  EXPECT_EQ(t.csv(), "a,b\n1,\"x,y\"\n\"\"\"q\"\"\",\"two\nl\"\n");
}

TEST(MetricTables, RowsMatchHeaderWidth) {
  const Sample r = run(4, 2'000);
  std::vector<std::string> names;
  for (const CsvTable& t : metric_tables(r.input)) {
    names.push_back(t.name);
    EXPECT_FALSE(t.columns.empty()) << t.name;
    for (const auto& row : t.rows) EXPECT_EQ(row.size(), t.columns.size()) << t.name;
  }
  EXPECT_EQ(names, (std::vector<std::string>{"operations", "nodes", "timeline", "histogram",
                                             "rebalances"}));
  const CsvTable operations = metric_tables(r.input)[0];
  EXPECT_EQ(operations.rows[0][0], "get");
  EXPECT_NE(std::ranges::find(operations.columns, "latency_us_p99"), operations.columns.end());
}

}  // namespace
}  // namespace shardsim
