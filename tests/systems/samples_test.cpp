// Goal: a sampled run agrees with the full run and reports valid confidence intervals. Method:
// ten-minute scenarios run once sampled and once in full. Median, p99, utilization, data moved and
// failures must agree within 5%, and 4 of these 5 estimates must lie within their intervals. False
// failures: 5% is over three standard errors of each estimate, and two or more of five 95%
// intervals miss in one of 44 cases; seeds are fixed.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <limits>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "models/store/service.h"
#include "sim/engine/error.h"
#include "sim/scenario/plausibility.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

struct Case {
  const char* name;
  const char* settings;
  const char* detail = "\"9M\"";  ///< about half of the events of ten minutes
  int seeds = 1;
};

constexpr const char* kCluster = R"("cluster": {"nodes": 8, "node": {"servers": 1,
    "service": {"get": {"exponential": "500us"}, "put": {"exponential": "500us"}}}})";
constexpr const char* kDay =
    R"("arrivals": {"process": "diurnal", "rate": "2k/s", "amplitude": 0.5, "period": "10min"})";

const Case kCases[] = {
    {"ADay", R"("workload": {DAY, "mix": {"get": 0.9, "put": 0.1}}, CLUSTER)"},
    {"FlashSale", R"("system": "orders", CLUSTER, "orders": {"past_orders": 100},
        "workload": {"mix": {"place": 0.4, "get": 0.6},
          "arrivals": {"rate": [["0s", "1k/s"], ["4min", "3k/s"], ["5min", "1k/s"]]}})"},
    {"NodesJoin", R"("workload": {DAY, "keys": {"count": "1M"}}, CLUSTER,
        "events": [{"at": "3min", "add_nodes": 2}], "store": {"rebalance": {"throttle": "1MiB"}})"},
    {"LargerNodes", R"("workload": {DAY, "mix": {"get": 0.9, "put": 0.1}}, CLUSTER,
        "events": [{"at": "4min", "resize": [0, 1, 2, 3], "servers": 2}])"},
    {"BatchAtNight", R"("workload": {"mix": {"get": 0.95, "scan": 0.05},
          "arrivals": {"rate": [["0s", "1k/s"], ["6min", "2k/s"], ["8min", "1k/s"]]}},
        "store": {"placement": "range"}, CLUSTER)",
     "\"4M\""},
    {"ANodeDies", R"("workload": {DAY, "mix": {"get": 0.9, "put": 0.1}}, CLUSTER,
        "store": {"replication": {"read_from": "quorum", "hinted_handoff": true}},
        "events": [{"at": "7min", "crash": [3], "for": "20s"}])"},
    {"ANodeIsReplaced", R"("workload": {DAY, "mix": {"get": 0.9, "put": 0.1}}, CLUSTER,
        "store": {"replication": {"scheme": "raft"},
                  "rebalance": {"replace_after": "3min", "throttle": "1MiB"}},
        "events": [{"at": "2min", "crash": [3]}])",
     "\"4M\""},
    {"Leaders", R"("workload": {DAY, "mix": {"get": 0.9, "put": 0.1}}, CLUSTER,
        "store": {"replication": {"scheme": "raft"}})",
     "\"4M\""},
    {"Inserts", R"("workload": {DAY, "mix": {"get": 0.8, "insert": 0.2},
        "keys": {"count": "100k"}}, CLUSTER, "events": [{"at": "8min", "add_nodes": 1}],
        "store": {"rebalance": {"throttle": "1MiB"}})"},
    {"Videos", R"("system": "video", "workload": {DAY},
        "cluster": {"nodes": 8, "node": {"servers": 1, "service": {
            "get": {"exponential": "500us"}, "put": {"exponential": "500us"},
            "scan": {"exponential": "150us"}}}})"},
    {"Points", R"("system": "time_series", "workload": {DAY},
        "cluster": {"nodes": 8, "node": {"servers": 1, "database": "cassandra", "service": {
            "get": {"exponential": "500us"}, "put": {"exponential": "500us"},
            "multi_scan": {"exponential": "1.1us"}, "scan_row": "12ns", "read_kib": "0s"}}})",
     // The p99 of one run has a standard error of 2%.
     "\"9M\"", 3},
    {"Autoscaler", R"("workload": {DAY, "keys": {"distribution": "uniform", "count": "100k"}},
        "store": {"rebalance": {"throttle": "1MiB"}},
        "cluster": {"nodes": 10, "node": {"servers": 1,
                                          "service": {"get": {"exponential": "500us"}}},
                    "autoscaling": {"target_utilization": 0.45, "min_nodes": 7, "max_nodes": 40,
                                    "window": "30s", "boot": "30s", "cool_down": "1min"}})"},
    {"Feed", R"("system": "feed", "cluster": {"nodes": 8,
          "node": {"service": {"coordinate": "8us", "put": "1us"}}},
        "store": {"placement": "modulo", "replication": {"read_quorum": 1, "read_from": "quorum"}},
        "feed": {"fan_out": "hybrid", "cache": "200ms"},
        "workload": {DAY, "keys": {"count": "1M", "distribution": {"zipf": 0.24}},
                     "mix": {"post": 0.1, "home": 0.9}})"},
    {"Analytics", R"("system": "analytics", "cluster": {"nodes": 8}, "analytics": {"pane": "200ms"},
        "workload": {DAY, "keys": {"count": "1k"}, "mix": {"event": 0.9, "dashboard": 0.1}})"},
    {"Log", R"("workload": {DAY, "mix": {"get": 0.5, "put": 0.5}}, "cluster": {"nodes": 8,
        "node": {"log": {"flush": {"exponential": "2ms"}, "stall": "50ms", "stall_every": "10s"}}})"},
    {"Disk", R"("workload": {DAY, "keys": {"count": "1M"}, "value_size": "1KiB",
                             "mix": {"get": 0.9, "put": 0.1}}, "cluster": {"nodes": 8,
        "node": {"memory": "100MiB", "disk": {"read": {"exponential": "2ms"}}}})"},
    {"Merges", R"("workload": {DAY, "mix": {"get": 0.5, "put": 0.5}, "value_size": "10KiB"},
        "cluster": {"nodes": 8, "node": {"compaction": {"every": "1MiB", "write_kib": "50us"},
          "service": {"get": {"exponential": "300us"}, "put": {"exponential": "300us"}}}})"},
    {"Snapshots", R"("workload": {DAY}, "cluster": {"nodes": 8,
        "node": {"servers": 1, "snapshot": {"every": "20s", "work": "200ms"},
          "service": {"get": {"exponential": "300us"}, "put": {"exponential": "300us"}}}})"},
    {"ShortPeak", R"(CLUSTER, "workload": {"keys": {"distribution": "uniform", "count": "100k"},
          "mix": {"get": 1}, "arrivals": {"rate": [["0s", "1500/s"], ["4min", "3600/s"],
                                                   ["250s", "1500/s"]]}})",
     // The 10 s peak sets the p99, which has a standard deviation of 4% between two runs. The
     // mean of eight runs is off by 5% once in 2,000 times.
     "\"9M\"", 8},
    {"Overload", R"(CLUSTER, "workload": {"keys": {"distribution": "uniform"},
          "arrivals": {"rate": [["0s", "2k/s"], ["4min", "9k/s"], ["270s", "2k/s"]]}})"},
};

struct Outcome {
  Json metrics;
  Json sampling;
  std::uint64_t events{};
  std::string bytes;  ///< serialized metrics and sampling
};

Outcome run(const Case& c, const std::string& detail, int seed, const char* duration = "10min") {
  std::string text = fmt::format(R"({{"duration": "{}", "seed": {}, "detail": {}, {}}})", duration,
                                 seed, detail, c.settings);
  for (const auto& [word, settings] : {std::pair{"CLUSTER", kCluster}, std::pair{"DAY", kDay}}) {
    const std::size_t at = text.find(word);
    if (at != std::string::npos) text.replace(at, std::string{word}.size(), settings);
  }
  const RunResult result =
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0));
  return {Json::parse(result.metrics),
          result.sampling.empty() ? Json{} : Json::parse(result.sampling), result.events,
          result.metrics + result.sampling};
}

constexpr const char* kComparedMetrics[] = {"/requests/latency_us/p50", "/requests/latency_us/p99",
                                            "/hotspot/node/mean", "/rebalance/sent_bytes",
                                            "/requests/failed/total"};

struct Agreement {
  int estimates{};
  int in_interval{};  ///< estimates within their confidence intervals
};

/// Parses a metric value; results have "inf" for a percentile that too few requests reach.
double number(const Json& value) {
  return value.is_number() ? value.get<double>() : std::numeric_limits<double>::infinity();
}

/// Compares the metrics of sampled and full runs, averaged over the case's seeds.
void compare_with_full_run(const Case& c, const std::string& detail, Agreement& all) {
  std::map<std::string, double> full_run_sum;
  std::map<std::string, double> found;
  for (int seed = 1; seed <= c.seeds; ++seed) {
    const Outcome whole = run(c, "\"all\"", seed);
    const Outcome samples = run(c, detail, seed);
    ASSERT_FALSE(samples.sampling.is_null()) << c.name;
    ASSERT_TRUE(whole.sampling.is_null()) << c.name;
    EXPECT_LT(samples.events, whole.events) << c.name;
    const Json& error = samples.sampling.at("error");
    for (const char* metric_path : kComparedMetrics) {
      const Json::json_pointer at{metric_path};
      const double of_whole = number(whole.metrics.at(at));
      const double of_samples = number(samples.metrics.at(at));
      full_run_sum[metric_path] += of_whole;
      found[metric_path] += of_samples;
      const std::string metric = std::string{"/metrics"} + metric_path;
      const double stated =
          error.contains(metric) && error[metric].is_number() ? error[metric].get<double>() : 0.0;
      const double off = of_whole == of_samples ? 0 : std::abs(of_samples / of_whole - 1);
      fmt::print("{:<14} seed {} {:<28} {:>12.6g} whole {:>12.6g}  off {:>6.2f}%  stated {:.2f}%\n",
                 c.name, seed, metric_path, of_samples, of_whole, 100 * off, 100 * stated);
      ++all.estimates;
      all.in_interval += off <= stated ? 1 : 0;
    }
  }
  for (const char* metric_path : kComparedMetrics) {
    // Small failure counts are dominated by noise.
    if (std::string_view{metric_path}.ends_with("failed/total") && full_run_sum[metric_path] < 1000)
      continue;
    const double off = full_run_sum[metric_path] == found[metric_path]
                           ? 0
                           : found[metric_path] / full_run_sum[metric_path] - 1;
    EXPECT_LT(std::abs(off), 0.05) << c.name << " " << metric_path;
  }
}

/// Parameterized by test case, so that each case can run alone.
class SamplesSlow : public testing::TestWithParam<Case> {};

TEST_P(SamplesSlow, SampledRunsAgreeWithFullRuns) {
  Agreement all;
  compare_with_full_run(GetParam(), GetParam().detail, all);
  EXPECT_EQ(all.estimates, 5 * GetParam().seeds);
  EXPECT_GE(all.in_interval, 4 * GetParam().seeds);
}
INSTANTIATE_TEST_SUITE_P(Cases, SamplesSlow, testing::ValuesIn(kCases),
                         [](const auto& c) { return std::string{c.param.name}; });

TEST(Samples, SampledRunAgreesWithFullRunOfDiurnalLoad) {
  Agreement all;
  compare_with_full_run(kCases[0], "\"4M\"", all);
}

TEST(Samples, SampledRunsAreBitIdenticalForTheSameSeed) {
  const Case& c = kCases[5];
  const Outcome first = run(c, "\"4M\"", 7);
  const Outcome again = run(c, "\"4M\"", 7);
  EXPECT_FALSE(first.sampling.is_null());
  // EXPECT_EQ would print both long results on failure.
  EXPECT_TRUE(first.bytes == again.bytes);
  EXPECT_TRUE(first.bytes != run(c, "\"4M\"", 8).bytes);
}

TEST(Samples, ShortRunIsNotSampled) {
  EXPECT_TRUE(run(kCases[0], "\"1G\"", 1, "5s").sampling.is_null());
  EXPECT_TRUE(run(kCases[0], "\"auto\"", 1, "5s").sampling.is_null());
}

TEST(Samples, LongRunIsSampledUnlessArrivalsAreBurstyOrFullDetailIsRequested) {
  const auto plan_of = [](const char* settings) {
    const ConfigFile config = config_from_text(
        fmt::format(R"({{"duration": "24h", {}, "cluster": {{"nodes": 40}}}})", settings), "c.json",
        {}, built_in());
    const Scenario& e = config.scenario(0);
    const std::unique_ptr<Workload> workload = build_scenario_workload(e);
    const RunEstimate expected = estimate_run_cost(e, *workload);
    return plan_samples(e, *workload, expected.whole, kFirstPassSamples);
  };
  const char* day = R"("workload": {"arrivals": {"rate": "30k/s"}})";
  EXPECT_FALSE(plan_of(day).samples.empty());
  const SamplePlan whole =
      plan_of(R"("workload": {"arrivals": {"process": "on_off", "rate": "30k/s"}})");
  EXPECT_TRUE(whole.samples.empty());
  EXPECT_NE(whole.why_whole.find("requests come in bursts"), std::string::npos) << whole.why_whole;
  EXPECT_TRUE(plan_of(fmt::format(R"("detail": "all", {})", day).c_str()).samples.empty());
  // Only an explicit event budget can make a run fail.
  EXPECT_FALSE(plan_of(day).may_fail);
  EXPECT_TRUE(plan_of(fmt::format(R"("detail": "900M", {})", day).c_str()).may_fail);
}

TEST(Samples, SampledRunsSupportWarmUpShorterThanOneSample) {
  const Case brief{"brief", R"("warmup": "30ms", "workload": {DAY}, CLUSTER)"};
  const Outcome found = run(brief, "\"4M\"", 1);
  EXPECT_FALSE(found.sampling.is_null());
  EXPECT_NEAR(found.metrics["requests"]["offered"].get<double>(), 2000 * 600, 0.02 * 2000 * 600);
}

std::string rejection_message(const Case& c, const std::string& detail) {
  try {
    run(c, detail, 1);
    return "it was taken";
  } catch (const UsageError& e) {
    return e.what();
  }
}

TEST(Samples, SamplingIsRejectedWhereItWouldBiasResults) {
  const Case analytics{"analytics", R"("system": "analytics", "analytics": {"distinct": "sketch"},
      "workload": {"arrivals": {"rate": "2k/s"}})"};
  EXPECT_NE(rejection_message(analytics, "\"1M\"").find("users are counted"), std::string::npos);
  const Case clients{"clients", R"("workload": {"arrivals": {"process": "closed_loop"}})"};
  EXPECT_NE(rejection_message(clients, "\"1M\"").find("clients run in a closed loop"),
            std::string::npos);
  const Case planned{"planned", R"("workload": {DAY}, CLUSTER,
      "store": {"placement": "range", "rebalance": {"planner": "threshold", "by": "load"}})"};
  EXPECT_NE(rejection_message(planned, "\"1M\"").find("moves, splits or merges"),
            std::string::npos);
  const Case outage{"outage", R"("system": "analytics", "workload": {DAY},
      "events": [{"at": "1min", "crash": [3], "for": "8min"}])"};
  EXPECT_NE(rejection_message(outage, "\"4M\"").find("consumers lose their state"),
            std::string::npos);
  const Case disk{"disk",
                  R"("workload": {DAY}, "events": [{"at": "1min", "crash": [3], "for": "5s"}],
      "cluster": {"nodes": 8, "node": {"memory": "10MiB", "disk": {}}})"};
  EXPECT_NE(rejection_message(disk, "\"1M\"").find("a cold cache"), std::string::npos);
}

// A get costs 250 us at each of the three nodes, and 50 us at its coordinator, which limits
// throughput to 1 / (250 us + 50 us / 3) = 3,750 gets/s. Only the choice of coordinator is random.
constexpr const char* kEvening = R"("cluster": {"nodes": 3, "node": {"servers": 1,
    "service": {"coordinate": "50us", "get": "250us", "read_kib": "0s"}}},
    "workload": {"keys": {"distribution": "uniform"},
    "mix": {"get": 1}, "arrivals": {"rate": [["0s", "2k/s"], ["4min", "8k/s"], ["9min", "2k/s"]]}})";

TEST(Samples, OverloadErrorGivesStartTimeAndSustainableRate) {
  const std::string expected = rejection_message({"evening", kEvening}, "\"5M\"");
  EXPECT_NE(expected.find("overloaded from 4m 00s into the run"), std::string::npos) << expected;
  const std::string before_rate = "a rate of at most ";
  const std::size_t rate = expected.find(before_rate);
  ASSERT_NE(rate, std::string::npos) << expected;
  EXPECT_NEAR(std::stod(expected.substr(rate + before_rate.size())), 0.9 * 3.75, 0.03) << expected;
}

TEST(Samples, SamplingIsRejectedWithNewTimeWindows) {
  const Case windows{"windows", R"("system": "time_series", CLUSTER, "workload": {DAY},
      "time_series": {"partition_by": "window", "new_windows": "least_data"})"};
  EXPECT_NE(rejection_message(windows, "\"4M\"").find("first write in a window"),
            std::string::npos);
}

TEST(Samples, SampledRunsRejectTooSmallEventBudget) {
  const Case fast{"fast", R"("workload": {"arrivals": {"rate": "100k/s"}},
      "cluster": {"nodes": 100})"};
  EXPECT_NE(rejection_message(fast, "\"1M\"").find("too few for a reliable estimate; at least"),
            std::string::npos);
}

}  // namespace
}  // namespace shardsim
