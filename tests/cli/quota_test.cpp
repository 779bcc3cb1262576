// Goal: quotas and cache machines limit a design as arithmetic says, and what the model cannot
// answer gets a warning. Seeds are fixed, so there are no false positives.
#include <gtest/gtest.h>

#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

constexpr const char* kReadsOfOneKey = R"({ "duration": "1s", "warmup": "100ms",
  "cluster": { "nodes": 3, "node": { "cores": 64 } },
  "workload": { "arrivals": { "rate": "1k/s" }, "mix": { "get": 1 },
                "keys": { "count": 1, "distribution": "uniform" } } })";

// Trials at this rate end before the limiter's burst of one second is spent.
TEST(Quota, RateLimitPerKeyCapsMaxThroughput) {
  const std::string text = unwrapped_lower_case(
      command_on_config({"run"}, kReadsOfOneKey,
                        {"store.limits.key_rate_limit=50k/s", "rank_by=max_throughput"})
          .out);
  const std::string label = "max throughput ";
  EXPECT_NEAR(std::stod(text.substr(text.find(label) + label.size())), 48.5, 2) << text;
  EXPECT_TRUE(has_printed(command_on_config({"capacity", "--rate", "1k/s"}, kReadsOfOneKey,
                                            {"store.limits.key_rate_limit=200/s"}),
                          "is the limit, not the nodes"));
}

// The example of the DynamoDB Developer Guide: 600 strongly consistent reads/s of a 20 KB item.
TEST(Quota, StronglyConsistentReadsHalveTheLimitOfDynamoDb) {
  for (const auto& [reads, limit] : {std::pair{"leader", 600.0}, {"follower", 1200.0}}) {
    EXPECT_NEAR(metric_of_config("/hotspot/key_rate/utilization", kReadsOfOneKey,
                                 {"product=dynamodb", "workload.value_size=20KiB",
                                  std::string{"store.replication.reads="} + reads}),
                1000 / limit, 0.01);
  }
}

TEST(Quota, StronglyConsistentReadsOfDynamoDbAreNeverStale) {
  EXPECT_EQ(metric_of_config(
                "/replication/stale_reads", kReadsOfOneKey,
                {"product=dynamodb", "store.capacity.consistent_reads=true", "workload.mix.put=1"}),
            0);
}

TEST(Quota, TableHasEnoughPartitionsForItsUnits) {
  EXPECT_EQ(metric_of_config("/capacity/throttled", kReadsOfOneKey,
                             {"store.capacity.write_units=10k/s", "workload.keys.count=1M",
                              R"(workload.mix={"put":1})", "workload.arrivals.rate=4k/s"}),
            0);
}

TEST(Quota, EachReadCostsACacheOneLookupInEitherOrder) {
  for (const char* order : {R"(["coalescing","front_cache"])", R"(["front_cache","coalescing"])"}) {
    EXPECT_NEAR(metric_of_config(
                    "/caches/utilization", kReadsOfOneKey,
                    {R"(store.caches={"count":1,"cores":1,"per_request":"100us"})",
                     "workload.arrivals.rate=8k/s", std::string{"store.mitigations="} + order}),
                0.8, 0.04);
  }
}

TEST(SpareZone, IsTheWorstOneWhereverItsNodesAreListed) {
  std::string racks;
  for (const int zone : {0, 1, 2, 2, 2, 2, 2})
    racks += fmt::format(R"(,"region0/zone{}/rack0")", zone);
  EXPECT_TRUE(has_printed(
      command_on_config(
          {"capacity", "--spare", "zone", "--seeds", "2"}, kReadsOfOneKey,
          {R"(cluster={"nodes":7})", "cluster.topology.node_racks=[" + racks.substr(1) + "]",
           "store.replication.spread=node", "workload.keys.count=1000"}),
      "too few replicas are up"));
}

TEST(ModelWarning, NamesACacheThatNoTrialFills) {
  for (const int entries : {1'000'000, 10'000'000}) {
    const Spoken said = command_on_config(
        {"check"}, kReadsOfOneKey,
        {"workload.keys.count=10M",
         fmt::format(R"(store.mitigations=[{{"kind":"front_cache","ttl":"10min","entries":{}}}])",
                     entries)});
    EXPECT_EQ(bool{has_printed(said, "may be far too low")}, entries > 1'000'000) << said.err;
  }
}

TEST(ModelWarning, NamesSaltsThatShareARange) {
  EXPECT_TRUE(has_printed(
      command_on_config({"run"}, R"({ "system": "orders", "duration": "200ms", "warmup": "0s",
    "orders": { "partition_by": "time" }, "store": { "placement": "range", "mitigations": ["salting"] } })"),
      "share one or two ranges"));
}

TEST(ModelWarning, AboutMitigationsIsPrintedByCapacityToo) {
  EXPECT_TRUE(
      has_printed(command_on_config({"capacity", "--quiet", "--seeds", "2"},
                                    R"({ "system": "orders", "duration": "200ms", "warmup": "0s",
    "cluster": { "nodes": 3, "node": { "cores": 1 } }, "workload": { "mix": { "place": 1 } }, "orders": { "partition_by": "time" },
    "store": { "placement": "range", "mitigations": [{ "kind": "salting", "keys": "all" }] } })"),
                  "share one or two ranges"));
}

TEST(ModelWarning, NamesReferenceTablesInAMigration) {
  const std::string config = R"({ "system": "table", "table": {
    "tables": { "places": { "rows": "1M", "columns": { "id": "unique" } } }, "plan": { "places": "reference" },
    "statements": { "q": { "tables": [{ "table": "places", "where": { "id": "$1" } }] } } } })";
  EXPECT_FALSE(has_printed(command_on_config({"check"}, config), "reference tables are"));
  EXPECT_TRUE(
      has_printed(command_on_config({"check"}, config, {R"(events=[{"at":"2s","add_nodes":1}])"}),
                  "reference tables are 100% of the data"));
}

}  // namespace
}  // namespace shardsim
