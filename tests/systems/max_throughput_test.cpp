// Goal: a comparison reports each design's max throughput, independent of the configured arrival
// rate. Method: nodes, network interfaces and consumers whose capacity follows from their service
// times; the `capacity` search on built-in scenarios.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/records/whole_file.h"
#include "sim/tools/search/capacity.h"
#include "sim/tools/search/max_rate.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

constexpr const char* kSingleReplicaStore =
    R"("store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } })";

/// A config with a single node that serves a get in 1 ms.
std::string one_node(const std::string& workload, const std::string& rest = "") {
  return fmt::format(R"({{ "duration": "40s", "cluster": {{ "nodes": 1, "node": {{ "servers": 1,
      "service": {{ "coordinate": "0s", "get": "1ms", "read_kib": "0s" }} }} }}, {},
      "workload": {{ {}, "mix": {{ "get": 1 }} }}{} }})",
                     kSingleReplicaStore, workload, rest);
}
std::string at_rate(const char* rate) {
  return fmt::format(R"("arrivals": {{ "rate": "{}" }})", rate);
}

MetricValues run_of(const std::string& config) {
  return MetricValues{parse_numeric_metrics(
      run_scenario(config_from_text(config, "c.json", {}, built_in()).scenario(0)).metrics)};
}

double max_throughput_of(const std::string& config) {
  const ConfigFile file = config_from_text(config, "c.json", {}, built_in());
  return measure_max_throughput({file, 0}, 0).rate;
}

// Throughput and utilization are measured on the same requests, so their ratio varies only by those
// in service at the start or end of the measurement.
TEST(Carried, MaxThroughputIsLimitedByMostLoadedNode) {
  for (const char* rate : {"300/s", "700/s"}) {
    EXPECT_NEAR(run_of(one_node(at_rate(rate)))[kMaxThroughput], 1000, 1) << rate;
  }
  for (const char* rate : {"5/s", "50/s", "900/s", "3k/s"}) {
    EXPECT_TRUE(std::isnan(run_of(one_node(at_rate(rate)))[kMaxThroughput])) << rate;
    EXPECT_NEAR(max_throughput_of(one_node(at_rate(rate))), 970, 3) << rate;
  }
}

// The node is down for half of the run, so half of the requests fail at any rate.
TEST(Carried, NoRateHoldsIfEventsCauseErrorsAtAnyRate) {
  const std::string crash = R"(, "events": [ { "at": "1s", "crash": [0], "for": "20s" } ])";
  const std::string config = one_node(at_rate("500/s"), crash);
  EXPECT_TRUE(std::isnan(run_of(config)[kMaxThroughput])) << "not extrapolated with events";
  EXPECT_TRUE(std::isnan(max_throughput_of(config)));
}

TEST(Carried, MaxThroughputOfTraceIsFoundByVaryingSpeed) {
  const InFreshFolder folder{"carried_trace"};
  std::ofstream rows{"t.csv"};
  rows << "time,key\n";
  for (int i = 0; i < 4000; ++i) rows << 0.001 * i << ",k" << i % 100 << "\n";
  rows.close();
  for (const double speed : {0.02, 0.9, 5.0}) {
    const std::string trace = fmt::format(
        R"("trace": {{ "file": "t.csv", "speed": {}, "columns": {{ "time": "time", "key": "key" }} }})",
        speed);
    EXPECT_NEAR(max_throughput_of(one_node(trace)), 970, 10) << speed;
  }
}

// A message of 100 KB takes 8 ms at 100 Mbit/s, and its header less than 0.2% of that.
TEST(Carried, NetworkInterfaceLimitsThroughputInBothDirections) {
  for (const char* operation : {"get", "put"}) {
    const MetricValues run = run_of(fmt::format(
        R"({{ "duration": "40s", "cluster": {{ "nodes": 1, "network": {{ "bandwidth": "100Mbit/s" }},
        "node": {{ "service": {{ "read_kib": "0s", "write_kib": "0s" }} }} }}, {},
        "workload": {{ "arrivals": {{ "rate": "60/s" }}, "value_size": "100KB",
                       "mix": {{ "{}": 1 }} }} }})",
        kSingleReplicaStore, operation));
    EXPECT_EQ(busiest_part(run).name, "network interface");
    EXPECT_NEAR(run[kMaxThroughput], 125, 1) << operation;
  }
}

// All events come from one client, and each costs its consumer 1 ms. The node has 64 cores, but a
// consumer is single-threaded.
TEST(Carried, LogConsumerLimitsThroughput) {
  const MetricValues run = run_of(fmt::format(
      R"({{ "system": "analytics", "duration": "20s", "analytics": {{ "partitions": 2, "staggered": true }},
      "cluster": {{ "nodes": 1, "node": {{ "servers": 64, "service": {{
          "scan": "0s", "scan_row": "1ms", "read_kib": "0s" }} }} }}, {},
      "workload": {{ "arrivals": {{ "rate": "500/s" }}, "keys": {{ "count": 1 }},
                     "mix": {{ "event": 1 }} }} }})",
      kSingleReplicaStore));
  EXPECT_EQ(busiest_part(run).name, "consumer");
  EXPECT_NEAR(run[kMaxThroughput], 1000, 10);
}

TEST(Carried, ShortRunWithRareRequestsPointsToASearchAndClaimsNoFailure) {
  const InFreshFolder folder{"carried_rare"};
  std::ofstream{"c.json"}
      << R"({ "system": "feed", "duration": "300ms", "cluster": { "nodes": 6 } })";
  const std::string out = say({"run", "c.json"}).out;
  EXPECT_NE(out.find("Max throughput  needs a search"), std::string::npos) << out;
}

// A run has room for the uploads of its own duration; later ones would overwrite and write no
// index. Each demand has a standard error of 1.5%, so 12% is over five of their difference.
TEST(Carried, DemandOfInsertsDoesNotDependOnTheConfiguredDuration) {
  const auto bound_with = [](const char* duration) {
    const ConfigFile file = config_from_text(
        fmt::format(R"({{ "system": "video", "duration": "{}", "cluster": {{ "nodes": 6 }},
          "video": {{ "by_tag": "global" }},
          "workload": {{ "arrivals": {{ "rate": "1k/s" }}, "keys": {{ "distribution": "uniform" }},
                         "mix": {{ "get": 0.5, "upload": 0.5 }} }} }})",
                    duration),
        "c.json", {}, built_in());
    const SearchedDesign design{file, 0};
    return design.demand(0, 0, nullptr).bound();
  };
  EXPECT_NEAR(bound_with("20ms") / bound_with("60s"), 1, 0.12);
}

// 1,000 nodes that serve a get in 1 ms sustain a million. With 1,300 gets each, the noise of their
// maximum lowers the estimate by about 4%.
TEST(CarriedSlow, BoundOfALargeEvenClusterIsConfirmedByShortRuns) {
  const ConfigFile file = config_from_text(
      R"({ "cluster": { "nodes": 1000, "node": { "servers": 1,
          "service": { "coordinate": "0s", "get": "1ms", "read_kib": "0s" } } },
          "store": { "placement": { "strategy": "modulo" }, "replication": { "replicas": 1 } },
          "workload": { "keys": { "count": "1G", "distribution": "uniform" }, "mix": { "get": 1 } } })",
      "c.json", {}, built_in());
  const SearchedDesign design{file, 0};
  const MeasuredThroughput measured = measure_max_throughput(design, 0);
  EXPECT_EQ(measured.basis, MeasuredThroughput::Basis::confirmed);
  EXPECT_GT(measured.rate, 0.93e6 * kJustBelowBound);
  EXPECT_LT(measured.rate, 1.01e6 * kJustBelowBound);
}

// A cold start would cause errors for a while, which must not end a trial. The reference result has
// 26k ops/s for this seed, and 12k without a mitigation.
TEST(CarriedSlow, ErrorsBeforeHotKeyDetectionDoNotLimitHotKeyReplicas) {
  const ConfigFile file =
      load_config(source_path("configs/kv_store/popular_keys.json"), {}, built_in());
  EXPECT_GT(measure_max_throughput({file, 3}, 0).rate, 22'000);
}

// A plain run at this rate has errors for its first 4.5 s, while some queues grow, and none later.
TEST(CarriedSlow, QueuesThatGrowDuringAColdStartDoNotFailATrial) {
  const ConfigFile file =
      config_from_text(R"({"system": "analytics", "duration": "2500ms", "warmup": "1200ms",
      "cluster": {"nodes": 200, "node": {"servers": 1,
                  "service": {"coordinate": "1ms", "append": "1ms", "scan": {"exponential": "500us"}}}},
      "store": {"replication": {"replicas": 1}},
      "analytics": {"partition_by": "w_choices", "retention": "30d", "pane": "250ms", "staggered": true,
                    "range_events": 200},
      "workload": {"arrivals": {"rate": "1k/s"}, "keys": {"count": "3k", "distribution": {"zipf": 1.2}},
                   "mix": {"event": 0.98, "range": 0.02}, "value_size": "200B"}})",
                       "c.json", {}, built_in());
  const SearchedDesign design{file, 0};
  ASSERT_EQ(design.nodes(), 200U);
  EXPECT_EQ(DesignTrials(design, {}).run({.rate = 24'590}, {.may_be_short = true}).failure, "");
}

TEST(CarriedSlow, MaxThroughputMatchesCapacitySearch) {
  for (const char* name : {"/configs/kv_store/hot_keys.json", "/configs/orders/time_range.json"}) {
    ConfigOverrides shorter;
    shorter.set = {"duration=1s", "warmup=0s"};
    ConfigFile config = load_config(kSourceDir + std::string{name}, shorter, built_in());
    config.points.resize(1);
    config.replications = 1;
    const SearchedDesign design{config, 0};
    const double extrapolated = (*DesignTrials{
        design, {}}.run({.rate = design.bound(design.rough_demand()) / 2}, {.counts_errors = true})
                                      .metrics)[kMaxThroughput];
    const double limit =
        capacities(config, {.ranking_seeds = 1, .explain = false}).points.at(0).limit.value;
    EXPECT_NEAR(extrapolated, limit, 0.1 * limit) << name;
  }
}

}  // namespace
}  // namespace shardsim
