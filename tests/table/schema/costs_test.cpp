// Goal: a statement's measured cost and the product's overheads are charged once, at the node that
// does the work. Method: runs with seed 1 and constant service times, against the sums of the
// overheads in docs/sql.md. Only the edges of a run and the sampled mean of an aggregate
// are random; the tolerances are over 4 standard errors, so a test fails by chance with probability
// below 1e-4.
#include <gtest/gtest.h>

#include <string>

#include "tests/support/allocations_in_run.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::sql_costs_test {
namespace {

using products_test::Metrics;
using products_test::Settings;

/// The unit of the overheads is 100 us, and a commit takes 300 us.
constexpr const char* kPricedShop = R"({ "system": "table", "product": "citus", "duration": "4s",
  "warmup": "0s", "workload": { "arrivals": { "rate": "1k/s" } },
  "cluster": { "shards": 4, "topology": { "zones": 1 },
    "node": { "servers": 64, "service": { "get": "100us", "put": "400us", "coordinate": "0s" } },
    "routers": { "per_request": "310us", "per_shard": "90us", "per_row": "0s" } },
  "store": { "replication": { "replicas": 1 } },
  "table": {
    "tables": {
      "plans": { "rows": 4, "columns": { "id": "unique" }, "primary_key": ["id"] },
      "shops": { "rows": 500, "columns": { "id": "unique" }, "primary_key": ["id"] },
      "orders": { "rows": "1M", "primary_key": ["id"],
        "columns": { "id": "unique", "status": { "distinct": 3 },
                     "shop_id": { "distinct": 500, "distribution": { "zipf": 0.5 } } },
        "foreign_keys": [{ "columns": ["shop_id"], "table": "shops" }] } },
    "statements": {
      "shop": { "calls": 0, "tables": [{ "table": "shops", "where": { "id": "$1" } }],
        "cost": { "per_subrequest": "20us", "for_rows": "1ms", "planning": "50us" } },
      "order": { "calls": 0, "tables": [{ "table": "orders", "where": { "id": "$1" } }],
        "cost": { "per_subrequest": "20us", "for_rows": "3200us", "planning": "50us" } },
      "sales": { "calls": 0, "cost": { "for_rows": "5ms", "planned": 0 },
        "tables": [{ "table": "orders", "where": { "shop_id": "$1" }, "aggregate": true }] },
      "plan": { "calls": 0, "tables": [{ "table": "plans", "where": { "id": "$1" } }],
        "cost": { "for_rows": "1ms", "planned": 0 } },
      "reprice": { "calls": 0, "cost": { "for_rows": "1ms" },
        "tables": [{ "table": "plans", "update": true, "where": { "id": "$1" } }] },
      "rename": { "calls": 0, "cost": { "for_rows": "1ms", "planned": 0 },
        "tables": [{ "table": "shops", "update": true, "where": { "id": "$s" } }] } },
    "transactions": { "edit": { "calls": 0, "steps": [{ "statement": "rename", "repeat": [3] }] } },
    "plan": { "plans": "reference", "orders": { "shard_key": "shop_id" } } } })";

double shard_us_per_call(const Metrics& m, double nodes) {
  return 1e6 * m["/hotspot/node/mean"] * 64 * nodes / m["/requests/offered_per_s"];
}

void expect_citus_costs(const Settings& settings, double workers_us, double coordinator_us) {
  const Metrics m{kPricedShop, settings};
  EXPECT_NEAR(shard_us_per_call(m, 4), workers_us, 0.01 * workers_us);
  EXPECT_NEAR(m["/routers/cpu_per_request_us"], coordinator_us, 0.01 * coordinator_us);
}

double plain_us_per_call(Settings settings) {
  settings.insert(settings.end(), {"product=postgresql", "cluster.routers.enabled=false"});
  return shard_us_per_call(Metrics{kPricedShop, settings}, 1);
}

TEST(SqlCosts, OneServerPaysTheMeasuredTimeAndItsOwnOverheads) {
  EXPECT_NEAR(plain_us_per_call({"table.statements.shop.calls=1"}), 1070 + 70 + 40, 12);
  EXPECT_NEAR(plain_us_per_call({"table.statements.rename.calls=1"}), 1000 + 70 + 300, 14);
  EXPECT_NEAR(plain_us_per_call({"table.transactions.edit.calls=1"}), 3 * 1070 + 110 + 300, 36);
}

TEST(SqlCosts, FactorScalesTheServiceTimesOfAProductWithoutMeasuredCosts) {
  constexpr const char* kUnpriced = R"({ "system": "table", "product": "mongodb", "duration": "1s",
    "cluster": { "shards": 2 }, "workload": { "arrivals": { "rate": "1k/s" } },
    "table": { "tables": { "notes": { "rows": "1M", "columns": { "id": "unique" }, "primary_key": ["id"] } },
      "statements": { "read": { "tables": [{ "table": "notes", "where": { "id": "$1" } }] } },
      "plan": { "notes": { "shard_key": "id" } } } })";
  const Metrics plain{kUnpriced, {}};
  const Metrics scaled{kUnpriced, {"table.costs.factor=1.5"}};
  for (const char* cost : {"/hotspot/node/mean", "/routers/cpu_per_request_us"})
    EXPECT_NEAR(scaled[cost] / plain[cost], 1.5, 0.01) << cost;
}

TEST(SqlCosts, AggregateOverSkewedTenantsKeepsItsMeasuredMean) {
  EXPECT_NEAR(plain_us_per_call({"table.statements.sales.calls=1"}), 5070, 500);
}

TEST(SqlCosts, RoutedReadOnCitusIsOneTask) {
  expect_citus_costs({"table.statements.shop.calls=1"}, 1070 + 190 + 120, 310 + 90);
}

TEST(SqlCosts, ScatterGatherRepeatsTheFixedPartAndDividesTheRows) {
  expect_citus_costs({"table.statements.order.calls=1"}, 32 * (70 + 190) + 3200 + 4 * 120,
                     310 + 32 * 90);
  const Metrics m{kPricedShop, {"table.statements.order.calls=1"}};
  EXPECT_NEAR(m["/hotspot/node/max_over_mean"], 1, 0.01);
}

TEST(SqlCosts, TransactionPaysPerStatementAndCommitsOnce) {
  expect_citus_costs({"table.transactions.edit.calls=1"}, 3 * 1190 + 120 + 350 + 300,
                     60 + 3 * (250 + 90) + 430 + 290);
}

TEST(SqlCosts, WriteToAReferenceTableRunsAndCommitsInTwoPhasesOnEveryWorker) {
  expect_citus_costs(
      {"table.statements.reprice.calls=1", "workload.arrivals.rate=100/s", "duration=20s"},
      4 * (1190 + 120 + 350 + 2 * 300), 310 + 4 * 90 + 430 + 290 + 970 + 4 * 240);
}

TEST(SqlCosts, CoordinatorReadsReferenceAndSingleShardTablesItself) {
  for (const std::string role : {"reference", "single_shard"}) {
    const Metrics m{kPricedShop,
                    {"table.statements.plan.calls=1", "table.statements.shop.calls=1e-9",
                     "table.plan.plans=" + role}};
    EXPECT_EQ(m["/hotspot/node/mean"], 0) << role;
    EXPECT_NEAR(m["/routers/cpu_per_request_us"], role == "reference" ? 1310 : 1130, 13) << role;
  }
}

TEST(SqlCosts, WithoutACoordinatorTheWorkersDoItsWork) {
  const Metrics m{kPricedShop, {"table.statements.shop.calls=1", "cluster.routers.enabled=false"}};
  EXPECT_NEAR(shard_us_per_call(m, 4), 1380 + 400, 18);
}

TEST(SqlCosts, FactorScalesShardsAndRouters) {
  expect_citus_costs({"table.statements.rename.calls=1", "table.costs.factor=2"},
                     2 * (1190 + 120 + 300), 2 * (310 + 90 + 290));
}

TEST(SqlCosts, ReadReplicasShareTheReadsButNotTheWrites) {
  const auto imbalance = [](const char* statement) {
    return Metrics{
        kPricedShop,
        {"product=postgresql", "cluster.routers.enabled=false", "store.replication.replicas=3",
         "store.replication.reads=follower", statement}}["/hotspot/node/max_over_mean"];
  };
  EXPECT_LT(imbalance("table.statements.sales.calls=1"), 1.2);
  EXPECT_NEAR(imbalance("table.statements.rename.calls=1"), 1370 / ((1370 + 2 * 300) / 3.0), 0.02);
}

// A slowdown at the start grows the pools to their final size.
TEST(SqlCosts, PricedCallsDoNotAllocate) {
  const AllocationsInRun counted = allocations_in_run(
      products_test::scenario_of(
          kPricedShop,
          {"table.transactions.edit.calls=1", "table.tables.shops.rows=100",
           "table.tables.orders.columns.shop_id.distinct=100", "duration=8s",
           "store.placement.slots=4", "workload.arrivals.rate=700/s",
           R"(events=[{ "at": "0s", "slow": [0, 1, 2, 3], "factor": 100, "for": "400ms" }])"}),
      6s, 8s);
  EXPECT_GT(counted.requests, 1000u);
  EXPECT_EQ(counted.between, 0u);
}

TEST(SchemaScale, AddsTenantsOfTheSameSize) {
  const Settings staging{"table.statements.sales.calls=1", "duration=0.1s"};
  Settings production = staging;
  production.emplace_back("table.scale=50");
  const Metrics small{kPricedShop, staging};
  const Metrics large{kPricedShop, production};
  const double largest = small["/table/largest_partition_bytes"];
  EXPECT_NEAR(large["/table/largest_partition_bytes"], largest, 1e-6 * largest);
  EXPECT_EQ(large["/table/partition_keys"], 50 * small["/table/partition_keys"]);
}

}  // namespace
}  // namespace shardsim::sql_costs_test
