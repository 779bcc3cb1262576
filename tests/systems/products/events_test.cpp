// Goal: every cell of "Six events" in docs/products.md holds. Method: 12 nodes with 600 MB of
// uniform data and seed 1, against arithmetic. With 16 cores, only the throttles limit streaming.
// Durations may be off by 15%, since the slowest sender has a random number of partitions. That and
// the bounds on errors are over four standard deviations, so another seed fails less than once in
// 1,000 times.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "sim/products/products.h"
#include "sim/tools/runs/not_modeled.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

constexpr double kDataMb = 600;
constexpr double kMbPerMib = 1.048576;
constexpr double kEventRate = 100;

/// An event's expected duration, and a part of an omission that its run prints.
struct EventCell {
  double seconds{};
  const char* omission{""};
};

struct ProductEvents {
  const char* product{};
  /// Enough partitions for even shares, and a throttle where the product has none.
  Settings settings{};
  int nodes_per_shard{1};
  EventCell join{};  ///< 0 s: the product refuses it
  EventCell decommission{};
  std::pair<double, double> failover_s{};
  double share_led_by_one_node{};
  EventCell refill{};
  bool replaces_dead_node{};
  const char* outage_omission{""};
  const char* region_omission{""};
};

// A zone has four nodes and one replica of everything, so a node has 1/4 of the data, a new one
// gets 1/5 from its zone, and eight nodes can refill it. Four shards have the same shares.
const std::vector<ProductEvents> kProductEvents{
    {.product = "cassandra",
     .settings = {"store.placement.virtual_nodes=256"},
     .join = {kDataMb / 5 / 4 / (24 * kMbPerMib)},
     .decommission = {kDataMb / 4 / (24 * kMbPerMib)},
     .refill = {kDataMb / 4 / 8 / (24 * kMbPerMib)},
     .outage_omission = "power loss",
     .region_omission = "never leave their datacenter"},
    {.product = "scylladb",
     .settings = {"store.placement.slots=16384", "store.rebalance.throttle=25MB"},
     .join = {kDataMb / 5 / 4 / 25, "priority of streaming"},
     .decommission = {kDataMb / 4 / 25, "priority of streaming"},
     .refill = {kDataMb / 4 / 8 / 25, "tablet by tablet"},
     .outage_omission = "power loss",
     .region_omission = "never leave their datacenter"},
    {.product = "cockroachdb",
     .settings = {"store.placement.partitions=16384"},
     .join = {kDataMb / 5 / (32 * kMbPerMib), "nearest to the recipient"},
     .decommission = {kDataMb / 4 / 3 / (32 * kMbPerMib), "nearest to the recipient"},
     .failover_s = {3, 5},
     .share_led_by_one_node = 1.0 / 12,
     .refill = {kDataMb / 4 / (32 * kMbPerMib), "empty replica"},
     .replaces_dead_node = true,
     .region_omission = "home regions"},
    // Of the leaver's partitions, 6 in 11 of those that it led also move a replica in another zone.
    {.product = "dynamodb",
     .settings = {"store.placement.slots=16384"},
     .join = {kDataMb / 5 / 12 / 25, "speed of migration"},
     .decommission = {(kDataMb / 4 + kDataMb / 12 * 6 / 11) / 9 / 25, "speed of migration"},
     .failover_s = {2, 3},
     .share_led_by_one_node = 1.0 / 12,
     .refill = {kDataMb / 4 / 8 / 25, "automatic replacement"},
     .outage_omission = "loss of routers",
     .region_omission = "global tables"},
    {.product = "mongodb",
     .nodes_per_shard = 3,
     .join = {kDataMb / 5 / 25, "receiving primary"},
     .decommission = {kDataMb / 4 / 25, "receiving primary"},
     .failover_s = {10, 12},
     .share_led_by_one_node = 0.25,
     .refill = {kDataMb / 4 / 25, "speed of a rebuild"},
     .outage_omission = "loss of routers",
     .region_omission = "loss of routers"},
    {.product = "citus",
     .settings = {"cluster.node.record_layout=exact"},
     .nodes_per_shard = 3,
     .join = {kDataMb * 6 / 32 / 25, "receiving primary"},
     .decommission = {kDataMb / 4 / 25, "receiving primary"},
     .failover_s = {30, 30.3},
     .share_led_by_one_node = 0.25,
     .refill = {kDataMb / 4 / 25, "speed of a rebuild"},
     .outage_omission = "failure of the coordinator",
     .region_omission = "only coordinator"},
    {.product = "vitess",
     .nodes_per_shard = 3,
     .join = {kDataMb / 5 / 4 / 25, "resharding"},
     .decommission = {kDataMb / 4 / 25, "resharding"},
     .failover_s = {6, 6.3},
     .share_led_by_one_node = 0.25,
     .refill = {kDataMb / 4 / 25, "from a backup"},
     .outage_omission = "loss of routers",
     .region_omission = "loss of routers"},
    // Six shards. Each slot takes 5 ms to hand over.
    {.product = "redis_cluster",
     .settings = {"store.rebalance.throttle=25MB", "store.rebalance.batch=0"},
     .nodes_per_shard = 2,
     .join = {(kDataMb / 25 + 16384 * 0.005) / 7, "receiving primary"},
     .decommission = {(kDataMb / 25 + 16384 * 0.005) / 6, "receiving primary"},
     .failover_s = {20, 20.5},
     .share_led_by_one_node = 1.0 / 6,
     .refill = {5 + kDataMb / 6 / 25, "restarts empty"}},
    {.product = "postgresql",
     .settings = {"store.replication.replicas=3", "cluster.nodes=3",
                  "cluster.node.record_layout=exact"},
     .nodes_per_shard = 3,
     .failover_s = {30, 30.3},
     .share_led_by_one_node = 1,
     .refill = {kDataMb / 25, "speed of a rebuild"}},
};

std::string omissions_text(const std::string& config, Settings settings) {
  ConfigOverrides overrides;
  overrides.set = std::move(settings);
  std::string all;
  for (const AppliedOmission& applied :
       omissions_of(config_from_text(config, "c.json", overrides, built_in())))
    all.append(applied.what).append("\n");
  return all;
}

class ProductEvent : public testing::TestWithParam<ProductEvents> {
 protected:
  static std::string config_of(const std::string& event) {
    return fmt::format(R"({{ "product": "{}", "duration": "40s", "warmup": "0s",
      "cluster": {{ "nodes": 12, "node": {{ "servers": 16 }} }},
      "events": [{{ "at": "2s", {} }}],
      "workload": {{ "keys": {{ "count": "60k", "distribution": "uniform" }}, "value_size": "10KB",
                    "mix": {{ "get": 0.5, "put": 0.5 }}, "arrivals": {{ "rate": {} }} }} }})",
                       GetParam().product, event, kEventRate);
  }
  static Metrics run(const std::string& event, const char* omission = "", Settings settings = {}) {
    settings.insert(settings.end(), GetParam().settings.begin(), GetParam().settings.end());
    EXPECT_TRUE(contains(omissions_text(config_of(event), settings), omission)) << omission;
    return {config_of(event), settings};
  }
  static void expect_migration(const std::string& event, const EventCell& cell) {
    if (cell.seconds == 0) {
      EXPECT_NE(errors_of(config_of(event), GetParam().settings), "");
      return;
    }
    const Metrics m = run(event, cell.omission);
    EXPECT_NEAR(m["/rebalance/duration_s"], cell.seconds, 0.15 * cell.seconds);
    EXPECT_EQ(m["/requests/failed/total"], 0);
  }
  static void expect_survival(const char* domain, const char* omission, Settings settings) {
    settings.emplace_back("warmup=34s");
    const Metrics m = run(fmt::format(R"("outage": ["{}"])", domain), omission, settings);
    EXPECT_EQ(m["/faults/nodes_down_at_end"],
              find_product(GetParam().product)->is_unsharded ? 1 : 4);
    EXPECT_GT(m["/requests/offered"], 0);
    EXPECT_EQ(m["/requests/failed/total"], 0);
  }
};

TEST_P(ProductEvent, JoinTakesTheTimeOfItsSenders) {
  expect_migration(fmt::format(R"("add_nodes": {})", GetParam().nodes_per_shard), GetParam().join);
}

TEST_P(ProductEvent, DecommissionTakesTheTimeOfItsSenders) {
  std::string nodes = "0";
  for (int i = 1; i < GetParam().nodes_per_shard; ++i) nodes += fmt::format(", {}", i);
  expect_migration(R"("remove": [)" + nodes + "]", GetParam().decommission);
}

TEST_P(ProductEvent, CrashFailsTheWritesOfItsLeadersUntilTheFailover) {
  const auto [min_s, max_s] = GetParam().failover_s;
  const Metrics m = run(R"("crash": [0])", "", {R"(workload.mix={ "put": 1 })"});
  if (max_s == 0) {
    EXPECT_EQ(m["/requests/failed/total"], 0);
    return;
  }
  EXPECT_GE(m["/replication/failover/longest_s"], min_s);
  EXPECT_LE(m["/replication/failover/longest_s"], max_s + 0.01);
  // The last second's requests are answered within their timeout, or on Redis all fail.
  const double per_s = kEventRate * GetParam().share_led_by_one_node;
  const double noise = 4 * std::sqrt(per_s * max_s);
  EXPECT_GT(m["/requests/failed/total"], per_s * (min_s - 1) - noise);
  EXPECT_LT(m["/requests/failed/total"], per_s * max_s + kEventRate + noise);
}

TEST_P(ProductEvent, EmptyNodeIsRefilledByItsSenders) {
  const EventCell& cell = GetParam().refill;
  const Metrics m = run(R"("crash": [1], "for": "1s", "disk": "lost")", cell.omission);
  EXPECT_NEAR(m["/rebalance/duration_s"], cell.seconds, 0.15 * cell.seconds);
}

TEST_P(ProductEvent, DeadNodeIsReplacedOnlyWhereThatIsAutomatic) {
  const Metrics m = run(R"("crash": [1])", "", {"duration=6min", "workload.arrivals.rate=1"});
  ASSERT_EQ(m["/rebalance/count"], GetParam().replaces_dead_node ? 1 : 0);
  if (!GetParam().replaces_dead_node) return;
  EXPECT_EQ(m["/rebalance/operations/0/start_s"], 2 + 300);
}

TEST_P(ProductEvent, ZoneOutageFailsNothingAfterTheFailover) {
  expect_survival("region0/zone0", GetParam().outage_omission, {});
}

TEST_P(ProductEvent, RegionOutageFailsNothingAfterTheFailover) {
  expect_survival("region0", GetParam().region_omission,
                  {"cluster.topology.regions=3", "cluster.topology.zones=2"});
}

INSTANTIATE_TEST_SUITE_P(Products, ProductEvent, testing::ValuesIn(kProductEvents),
                         [](const auto& row) { return std::string{row.param.product}; });

TEST(ProductEventTable, HasEveryProductButTheGenericOne) {
  EXPECT_EQ(kProductEvents.size(), database_products().size() - 1);
}

TEST(ProductEventTable, ReplacementThatWouldBeRefusedBecomesAnOmission) {
  constexpr const char* kCrash =
      R"({ "product": "cockroachdb", "events": [{ "at": "1s", "crash": [0] }] })";
  constexpr const char* kOmission = "replacement of a dead node";
  EXPECT_FALSE(contains(omissions_text(kCrash, {}), kOmission));
  for (const Settings& settings :
       std::vector<Settings>{{"cluster.nodes=3"},
                             {"detail=5M"},
                             {"store.replication.replicas=1"},
                             {"cluster.failure_detection=10min"},
                             {"cluster.nodes=9", "store.replication.replica_sets=dedicated"}})
    EXPECT_TRUE(contains(omissions_text(kCrash, settings), kOmission)) << settings.back();
  EXPECT_NE(errors_of(kCrash, {"cluster.nodes=3", "store.rebalance.replace_after=5min"}), "");
}

TEST(ProductEventTable, EmptyCassandraNodeServesNoStaleRead) {
  constexpr const char* kLostDisk = R"({ "product": "cassandra", "duration": "4s",
    "cluster": { "nodes": 6 }, "events": [{ "at": "2s", "crash": [1], "for": "10ms", "disk": "lost" }],
    "store": { "replication": { "consistency": { "reads": "ONE", "writes": "ALL" } },
               "rebalance": { "throttle": "100KB", "chunk": "1KiB" } },
    "workload": { "keys": { "count": 1000 }, "mix": { "get": 0.5, "put": 0.5 }, "arrivals": { "rate": 2000 } } })";
  EXPECT_EQ(Metrics(kLostDisk, {})["/replication/stale_reads"], 0);
  EXPECT_GT(Metrics(kLostDisk,
                    {"store.replication.down_until_rebuilt=false"})["/replication/stale_reads"],
            0);
  EXPECT_EQ(Metrics(kLostDisk, {"warmup=3.8s"})["/requests/failed/total"], 0);
}

}  // namespace
}  // namespace shardsim::products_test
