// Goal: routers, provisioned capacity, limits and dedicated replica sets show in the metrics, and
// bound what `run`, `why`, `capacity` and `advise` report. Method: constant service times, for
// which max throughput has a closed form. Seed 1. Counts have at least 3,000 requests and
// tolerances of 5 standard deviations or more, so a false positive has a probability below 1e-3.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/output/capacity_document.h"
#include "sim/tools/search/capacity.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using Overrides = std::vector<std::string>;

/// Four nodes, each of which serves 10,000 reads or writes per second.
constexpr const char* kPlainStore = R"({ "duration": "3s", "warmup": "0.5s",
  "cluster": { "nodes": 4, "node": { "cores": 1, "service": {
      "coordinate": "0s", "get": "100us", "put": "100us", "read_kib": "0s", "write_kib": "0s" } } },
  "store": { "placement": { "strategy": "slots", "slots": 48 },
             "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "workload": { "arrivals": { "rate": "2k/s" }, "mix": { "get": 1 }, "value_size": 100,
                "keys": { "count": "1M", "distribution": "uniform" } } })";
/// Two router cores at 500 us per request serve 4,000 requests/s.
constexpr const char* kTwoRouters =
    R"(cluster.routers={"count": 2, "cores": 1, "per_request": "400us", "per_shard": "100us"})";
constexpr const char* kOnlyWrites = R"(workload.mix={"put": 1, "get": 0})";

ConfigFile plain_store_with(const Overrides& set) {
  ConfigOverrides overrides;
  overrides.set = set;
  return config_from_text(kPlainStore, "c.json", overrides, built_in());
}

MetricValues metrics_with(const Overrides& set) {
  return MetricValues{RunMetrics{run_scenario(plain_store_with(set).scenario(0)).metrics}};
}

/// What a command prints for the plain store, with line breaks and padding reduced to one space.
std::string printed_by(std::vector<std::string> command, const Overrides& set) {
  std::ofstream{"c.json"} << kPlainStore;
  command.insert(command.begin() + 1, "c.json");
  for (const std::string& s : set) command.insert(command.end(), {"--set", s});
  const Spoken said = say(command);
  std::string text;
  for (const char c : said.out + said.err) {
    const bool blank = c == ' ' || c == '\n';
    if (!blank || !text.ends_with(' ')) text += blank ? ' ' : c;
  }
  return text;
}

testing::AssertionResult has_text(const std::string& printed, std::string_view part) {
  if (printed.contains(part)) return testing::AssertionSuccess();
  return testing::AssertionFailure() << '"' << part << "\" is missing from: " << printed;
}

Overrides three_node_shards(Overrides more = {}) {
  more.insert(more.begin(), {"cluster.nodes=6", R"(store.replication={"replicas": 3,
      "scheme": "primary_backup", "replica_sets": "dedicated"})"});
  return more;
}

TEST(ClusterLimits, MetricsAreAbsentWhereTheyDoNotApply) {
  const MetricValues run = metrics_with({"duration=1s"});
  for (const char* path :
       {"/metrics/routers", "/metrics/limits", "/metrics/capacity/sustained",
        "/metrics/hotspot/key_rate", "/metrics/hotspot/shards", "/metrics/replication/failover"}) {
    EXPECT_TRUE(run.json(path).is_null()) << path;
  }
}

TEST(ClusterLimits, FixedRoutersBoundMaxThroughput) {
  const MetricValues run = metrics_with({kTwoRouters});
  EXPECT_NEAR(run["/metrics/routers/cpu_per_request_us"], 500, 2);
  EXPECT_NEAR(run["/metrics/routers/cpu_fraction"], 5.0 / 6, 0.005);
  EXPECT_NEAR(run[kRouterUtilization], run[kRouterCores] / 2, 1e-5);
  EXPECT_NEAR(run[kMaxThroughput], 4000, 20);
  EXPECT_NEAR(run["/metrics/routers/cores_at_max_throughput"], 2, 1e-3);
  EXPECT_EQ(busiest_part(run).name, "router tier");
}

TEST(ClusterLimits, RoutersWithoutCountNeverLimitThroughput) {
  const MetricValues run =
      metrics_with({R"(cluster.routers={"per_request": "400us", "per_shard": "100us"})",
                    "workload.arrivals.rate=16k/s", "duration=1.5s"});
  EXPECT_TRUE(std::isnan(run[kRouterUtilization]));
  EXPECT_NEAR(run[kMaxThroughput], 39'000, 3000);
  EXPECT_NEAR(run["/metrics/routers/cores_at_max_throughput"], run[kMaxThroughput] * 500e-6, 0.1);
}

TEST(ClusterLimits, RunAndWhyBlameSaturatedRouters) {
  const InFreshFolder folder{"saturated_routers"};
  const Overrides overload{kTwoRouters, "workload.arrivals.rate=5k/s", "duration=1.5s"};
  const std::string run = printed_by({"run"}, overload);
  EXPECT_TRUE(has_text(run, "Bottleneck routers at"));
  EXPECT_TRUE(has_text(run, "the routers would need 125% CPU utilization"));
  const std::string why = printed_by({"why", "--trace-out", "t.json"}, overload);
  EXPECT_TRUE(has_text(why, "queue of router "));
  EXPECT_TRUE(has_text(why, "/cluster/routers/count from 2 to 5"));
  std::ifstream trace{"t.json"};
  EXPECT_TRUE(has_text(nlohmann::json::parse(trace).dump(), R"("name":"router 0")"));
}

TEST(ClusterLimits, SizeSearchSaysThatRoutersAreTheLimit) {
  const Capacities found = capacities(plain_store_with({kTwoRouters}),
                                      {.rate = Rate{6000}, .seeds = 1, .explain = false});
  EXPECT_TRUE(has_text(found.points.at(0).error, "the router tier is the limit, not the nodes"));
}

// A write costs one unit. The fullest of 1,000 partitions gets about three times the mean by
// chance, which must not lower the estimate.
TEST(ClusterLimits, MaxThroughputIsTheSustainedCapacityOfTheTable) {
  for (const int partitions : {4, 1000}) {
    const MetricValues run = metrics_with(
        {kOnlyWrites,
         fmt::format(R"(store.capacity={{"write_units": "1k/s", "partitions": {}}})", partitions)});
    EXPECT_EQ(run["/metrics/capacity/throttled"], 0);
    EXPECT_NEAR(run[kMaxThroughput], 1000, 50) << partitions;
  }
}

// One key gets all writes. Its partition has a quarter of 2,000 units/s, and a maximum of 1,000.
TEST(ClusterLimits, HotPartitionIsLimitedByItsShareOrWithAdaptiveCapacityByItsMaximum) {
  Overrides set{kOnlyWrites, "workload.keys.count=1", "workload.arrivals.rate=800/s",
                "duration=10s", R"(store.capacity={"write_units": "2k/s", "partitions": 4})"};
  EXPECT_NEAR(metrics_with(set)[kMaxThroughput], 500, 5);
  set.emplace_back(R"(store.mitigations=[{"kind": "adaptive_capacity"}])");
  EXPECT_NEAR(metrics_with(set)[kMaxThroughput], 1000, 10);
}

TEST(ClusterLimits, RunAndCapacityAgreeOnTheSustainedCapacity) {
  const InFreshFolder folder{"sustained_capacity"};
  const Overrides set{kOnlyWrites, R"(store.capacity={"write_units": "1k/s", "partitions": 4})"};
  const std::string run = printed_by({"run"}, set);
  EXPECT_TRUE(has_text(run, "limited by the provisioned capacity"));
  EXPECT_TRUE(has_text(run, "Bottleneck provisioned capacity: the load needs"));
  const Capacities found = capacities(plain_store_with(set), {.seeds = 1, .explain = false});
  EXPECT_NEAR(found.points.at(0).limit.value, 990, 70);
  EXPECT_EQ(found.points.at(0).breaks_first, "the provisioned capacity is saturated");
}

TEST(ClusterLimits, SloOnErrorsAloneDoesNotLiveOnBurstCapacity) {
  const InFreshFolder folder{"errors_only_slo"};
  const std::string printed =
      printed_by({"capacity", "--seeds", "2", "--slo", "failed < 0.1%"},
                 {kOnlyWrites, R"(store.capacity={"write_units": "1k/s", "partitions": 4})"});
  EXPECT_TRUE(has_text(printed, "the provisioned capacity is saturated"));
}

TEST(ClusterLimits, NoSizeSurvivesTheLossOfAListedShardWithoutAReplica) {
  const InFreshFolder folder{"spare_listed"};
  std::ofstream{"shards.csv"} << "shard,node\ns1,a\ns2,[b; c; d]\ns3,[b; c; d]\n";
  EXPECT_TRUE(
      has_text(printed_by({"capacity", "--seeds", "2", "--spare", "1", "--rate", "200/s", "-q"},
                          {R"(store={"shards": {"file": "shards.csv"}})"}),
               "No size holds"));
}

TEST(ClusterLimits, SpareNodeFailsBeforeTheTrialHoweverLongAFailoverTakes) {
  const InFreshFolder folder{"spare_failover"};
  EXPECT_TRUE(
      has_text(printed_by({"capacity", "--seeds", "2", "--spare", "1", "--rate", "200/s", "-q"},
                          {"store={}", "product=cockroachdb",
                           R"(events=[{"at": "1s", "slow": [0], "factor": 2}])"}),
               "1 node down: 3 nodes"));
}

// Each of ten keys gets a tenth of the reads.
TEST(ClusterLimits, RateLimitPerKeyBoundsMaxThroughput) {
  const MetricValues run = metrics_with({"workload.keys.count=10", "store.limits.key_reads=100/s"});
  EXPECT_NEAR(run["/metrics/limits/key_reads/value"], 200, 1e-6);
  EXPECT_EQ(run["/metrics/limits/key_reads/limit"], 100);
  EXPECT_NEAR(run[kMaxThroughput], 1000, 80);
}

TEST(ClusterLimits, BrokenSizeLimitIsReportedAndNeverBest) {
  const InFreshFolder folder{"size_limit"};
  EXPECT_TRUE(has_text(printed_by({"run", "--quiet"}, {"store.limits.partition_size=10"}),
                       "Limit exceeded: largest partition"));
  // Fewer nodes would suffice for the design that breaks its limit.
  const ConfigFile config = plain_store_with({R"(sweep={"list": [
      {"/store/limits/partition_size": 10},
      {"/store/limits/partition_size": "1MB", "/cluster/node/service/get": "1ms"}]})"});
  const CapacityOptions options{.rate = Rate{2500}, .seeds = 1, .explain = false};
  const Capacities found = capacities(config, options);
  EXPECT_EQ(found.points.at(0).nodes, 0U);
  EXPECT_EQ(found.points.at(0).broken_limits.size(), 1U);
  EXPECT_EQ(found.best, 1U);
}

// Nodes 0 and 4 are the primaries. Both fail at once, so the sum of their outages is twice the
// longest.
TEST(ClusterLimits, FailoverTimeIsThatOfOneGroup) {
  const InFreshFolder folder{"failover_time"};
  const Overrides set = three_node_shards({"cluster.failure_detection=1s", "duration=4s",
                                           R"(events=[{"at": "1s", "crash": [0, 4]}])",
                                           "workload.arrivals.rate=500/s"});
  const MetricValues run = metrics_with(set);
  EXPECT_NEAR(run[kTimeWithoutLeader], 1.25, 0.25);
  EXPECT_GT(run["/metrics/replication/leaders/without_leader_s"], 2);
  EXPECT_TRUE(has_text(printed_by({"run", "--quiet"}, set), "s without a leader"));
}

// Only primaries serve reads, so the imbalance over all nodes is 3.
TEST(ClusterLimits, ImbalanceComparesShardsOnDedicatedNodes) {
  const MetricValues run = metrics_with(three_node_shards());
  EXPECT_NEAR(run["/metrics/hotspot/node/max_over_mean"], 3, 0.25);
  EXPECT_EQ(run["/metrics/hotspot/serving_nodes/count"], 2);
  EXPECT_NEAR(run[kImbalance], 1, 0.08);
}

// A shard serves 10,000 reads/s.
TEST(ClusterLimitsSlow, SizeSearchAddsWholeShardsUpToTheNumberOfSlots) {
  const CapacityOptions options{.rate = Rate{25'000}, .seeds = 1, .explain = false};
  const ConfigFile config = plain_store_with(three_node_shards());
  const Capacities found = capacities(config, options);
  EXPECT_EQ(found.points.at(0).nodes, 9U);
  EXPECT_TRUE(has_text(capacity_document(config, found, options).summary_lines().rbegin()[2],
                       "4 shards x 3 nodes"));  // three would be at 83%
  const ConfigFile two_slots = plain_store_with(three_node_shards({"store.placement.slots=2"}));
  EXPECT_TRUE(has_text(capacities(two_slots, options).points.at(0).error,
                       "a larger cluster needs more /store/placement/slots"));
}

}  // namespace
}  // namespace shardsim
