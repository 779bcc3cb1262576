// Goal: calls on several tables reach the shards, and take the round trips, that their plan
// implies. Method: runs with seed 1 and constant times, against closed forms. A run has 8,000
// calls, and tolerances of random values are at least 4 standard errors, so a test fails by chance
// with probability below 1e-4.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>

#include "tests/support/allocations_in_run.h"
#include "tests/table/schema/shop.h"

namespace shardsim::schema_test {
namespace {

constexpr const char* kLatency = "/requests/latency_us/mean";
constexpr const char* kSingleShard = "/table/calls/single_shard_fraction";
constexpr const char* kScatterGather = "/table/calls/scatter_gather_fraction";
constexpr const char* kDistributed = "/table/calls/distributed_fraction";
constexpr const char* kTwoPhases = "/table/calls/two_phase_commit_fraction";
constexpr const char* kCrossShardJoins = "/table/calls/cross_shard_join_fraction";
// Round trips in us: from the client to a router, and from there to a shard.
constexpr double kToRouter = 200;
constexpr double kRead = 250;
constexpr double kWrite = 270;

TEST(SchemaJoins, JoinWithAReferenceTableTakesOneRoundTrip) {
  const Metrics m{kShop, {"table.statements.account.calls=1"}};
  EXPECT_NEAR(m[kLatency], kToRouter + kRead, 1e-6);
  EXPECT_EQ(m[kSingleShard], 1);
  EXPECT_EQ(m[kCrossShardJoins], 0);
}

TEST(SchemaJoins, RouterJoinsTablesOfTwoFamiliesInTurn) {
  const Metrics m{kShop, {"table.statements.account.calls=1", "table.plan.plans=single_shard"}};
  EXPECT_NEAR(m[kLatency], kToRouter + 2 * kRead, 1e-6);
  EXPECT_EQ(m[kCrossShardJoins], 1);
  EXPECT_NEAR(m[kDistributed], 0.75, 0.02);
}

TEST(SchemaJoins, CoLocatedJoinStaysOnOneShardUnderEveryPlacement) {
  for (const std::string placement : {"modulo", "ring", "range", "slots"}) {
    const Metrics m{
        kShop,
        {"table.statements.latest.calls=1", "store.placement=" + placement, "duration=0.2s"}};
    EXPECT_NEAR(m[kLatency], kToRouter + kRead, 1e-6) << placement;
    EXPECT_EQ(m["/ops/latest/partitions_touched"], 1) << placement;
  }
}

TEST(SchemaJoins, SameJoinIsAScatterGatherIfEveryTableIsShardedByItsId) {
  const Metrics m{kShop, {"table.statements.latest.calls=1", "table.plan.orders.shard_key=id"}};
  EXPECT_EQ(m[kScatterGather], 1);
  EXPECT_EQ(m["/ops/latest/partitions_touched"], 4);
}

TEST(SchemaReads, LookupIndexReplacesAScatterGatherByASecondRoundTrip) {
  const Metrics without{kShop, {"table.statements.login.calls=1"}};
  EXPECT_EQ(without[kScatterGather], 1);
  const Metrics with{
      kShop, {"table.statements.login.calls=1", R"(table.plan.accounts={ "lookups": ["email"] })"}};
  EXPECT_EQ(with[kSingleShard], 1);
  EXPECT_NEAR(with[kLatency], kToRouter + 2 * kRead, 1e-6);
}

TEST(SchemaReads, InListReachesTheExpectedNumberOfShards) {
  const Metrics m{kShop, {"table.statements.some.calls=1"}};
  EXPECT_NEAR(m["/ops/some/partitions_touched"], 4 * (1 - std::pow(0.75, 5)), 0.04);
}

// A value with share s is asked for with probability s and has 200 s rows.
TEST(SchemaReads, AggregateReadsMoreRowsOfALargeTenant) {
  const Metrics m{kShop,
                  {"table.statements.spent.calls=1", "cluster.node.service.scan_row=1us",
                   "table.tables.accounts.rows=10", "table.tables.orders.rows=200",
                   R"(table.tables.orders.columns.account_id={ "distinct": 10, "distribution":
                      { "measured": { "hottest": [{ "share": 0.55 }], "exponent": 0 } } })"}};
  EXPECT_NEAR(m[kLatency] - kToRouter - kRead, 200 * (0.55 * 0.55 + 9 * 0.05 * 0.05), 2.5);
}

TEST(SchemaWrites, LoneWriteTakesOneRoundTrip) {
  const Metrics m{kShop, {"table.statements.charge.calls=1"}};
  EXPECT_NEAR(m[kLatency], kToRouter + kWrite, 1e-6);
}

TEST(SchemaWrites, WriteToAReferenceTableCommitsOnEveryShard) {
  const Metrics m{kShop, {"table.statements.reprice.calls=1"}};
  EXPECT_EQ(m["/ops/reprice/partitions_touched"], 4);
  EXPECT_EQ(m[kTwoPhases], 1);
  EXPECT_NEAR(m[kLatency], kToRouter + 5 * kWrite, 1e-6);
}

TEST(SchemaTransactions, StatementsThatShareAKeyCommitInOnePhase) {
  const Metrics m{kShop, {"table.transactions.checkout.calls=1"}};
  EXPECT_EQ(m[kSingleShard], 1);
  EXPECT_NEAR(m[kLatency], kToRouter + 4 * kRead + kWrite, 1e-6);
}

TEST(SchemaTransactions, TwoIndependentKeysNeedTwoPhasesUnlessTheyShareAShard) {
  const Metrics m{kShop, {kOnlyTransfers}};
  EXPECT_NEAR(m[kDistributed], 0.75, 0.02);
  EXPECT_EQ(m[kTwoPhases], m[kDistributed]);
  EXPECT_NEAR(m[kLatency], kToRouter + 2 * kRead + kWrite * (1 + 4 * m[kTwoPhases]), 1);
}

TEST(SchemaTransactions, ShardsThatCommitOneByOneTakeOneWriteEach) {
  const Metrics m{kShop, {kOnlyTransfers, "table.commit=one_by_one"}};
  EXPECT_EQ(m[kTwoPhases], 0);
  EXPECT_NEAR(m[kLatency], kToRouter + 2 * kRead + kWrite * (1 + m[kDistributed]), 1);
}

TEST(SchemaChanges, StatementsThatAreGivenTheTenantReachOneShardTogether) {
  constexpr const char* kByIds = R"(table.statements.items={ "calls": 0, "tables": [
    { "table": "items", "in": "order_id", "list_length": 5, "rows": 15 }] })";
  constexpr const char* kById = R"(table.statements.ship={ "calls": 0, "tables": [
    { "table": "orders", "update": true, "where": { "id": "$1" } }] })";
  constexpr const char* kBoth = R"(table.transactions.both={
    "steps": [{ "statement": "items" }, { "statement": "ship", "repeat": [2] }] })";
  EXPECT_EQ((Metrics{kShop, {kByIds, kById, kBoth}}[kScatterGather]), 1);
  const Metrics m{kShop, {kByIds, kById, kBoth, "table.sql=changed"}};
  EXPECT_EQ(m[kSingleShard], 1);
  EXPECT_EQ(m["/ops/both/partitions_touched"], 1);
}

// Citus measured 171 updates/s against 5,753 inserts/s on a reference table (its pull request
// 2333).
TEST(SchemaWrites, CitusUpdatesATableOneAtATimeUnlessItKnowsTheShard) {
  const auto lock_utilization_per_hold = [](const char* table, const char* column) {
    const Metrics m{
        R"({ "system": "table", "product": "citus", "duration": "40s", "warmup": "0s",
      "workload": { "arrivals": { "rate": "20/s" } }, "table": {
        "tables": { "all": { "columns": { "id": "unique" } },
                    "split": { "columns": { "id": "unique", "key": "unique" } } },
        "plan": { "all": "reference", "split": { "shard_key": "key" } } } })",
        {fmt::format(R"(table.statements.s={{ "tables": [{{ "table": "{}", "update": true,
                                    "where": {{ "{}": "$1" }} }}] }})",
                     table, column)}};
    return m["/hotspot/lock_max"] / (20e-6 * m["/requests/latency_us/p50"]);
  };
  // One lock is held for most of the latency of every call.
  EXPECT_GT(lock_utilization_per_hold("all", "id"), 0.6);
  EXPECT_GT(lock_utilization_per_hold("split", "id"), 0.6);
  EXPECT_LT(lock_utilization_per_hold("split", "key"), 0.05);
}

TEST(SchemaTransactions, RemoteParameterDiffersWithItsProbability) {
  const Metrics m{kShop, {kOnlyTransfers, R"(table.transactions.transfer.remote={
                                               "$b": { "of": "$a", "probability": 0.2 } })"}};
  EXPECT_NEAR(m[kDistributed], 0.2 * 0.75, 0.016);
}

TEST(SchemaTransactions, RowLockIsHeldUntilTheCommit) {
  const Metrics m{
      kShop,
      {"table.transactions.checkout.calls=1", "cluster.node.contention=row_locks",
       "table.tables.accounts.rows=4", "table.tables.orders.columns.account_id.distinct=1",
       R"(table.tables.accounts.columns.id={ "kind": "unique", "distribution":
                      { "measured": { "hottest": [{ "share": 1 }] } } })",
       "workload.arrivals.rate=400/s"}};
  EXPECT_NEAR(m["/hotspot/max_throughput_per_s"], 1e6 / (4 * kRead + kWrite), 2);
}

TEST(SchemaTransactions, OppositeTransfersBetweenFewAccountsDoNotDeadlock) {
  const Metrics m{
      kShop,
      {kOnlyTransfers, "cluster.node.contention=row_locks", "table.tables.accounts.rows=4",
       "workload.arrivals.rate=300/s", "table.tables.orders.columns.account_id.distinct=4"}};
  EXPECT_GT(m["/requests/latency_parts_us/all/lock"], 100);
  EXPECT_EQ(m["/requests/failed/timeout"], 0);
}

TEST(SchemaRebalancing, CoLocatedRowsStayTogetherWhileTheyMove) {
  const Metrics m{kShop,
                  {"table.transactions.checkout.calls=1", "store.placement=slots",
                   "store.rebalance.throttle=10GB", "table.tables.items.rows=20M",
                   R"(events=[{ "at": "0.5s", "add_nodes": 1 }])"}};
  EXPECT_GT(m["/rebalance/sent_bytes"], 1e8);
  EXPECT_EQ(m[kSingleShard], 1);
}

TEST(SchemaStorage, EveryShardStoresTheReferenceTables) {
  const Settings large{"table.statements.account.calls=1", "table.tables.plans.rows=100M",
                       "duration=0.1s"};
  const Metrics m{kShop, large};
  const double all_bytes =
      m["/table/largest_partition_bytes"] / m["/table/largest_partition_fraction"];
  EXPECT_NEAR(all_bytes / (200 * (81e6 + 4 * 100e6)), 1, 1e-4);
}

TEST(SchemaOperations, CallsBeyondTheMostFrequentOnesRunAsOneOperation) {
  std::string statements;
  for (int i = 0; i < 100; ++i) {
    statements += (i == 0 ? R"("other)" : R"(, "s)" + std::to_string(i)) +
                  R"(": { "tables": [{ "table": "accounts", "where": { ")" +
                  (i < 90 ? "id" : "email") + R"(": "$1" } }] })";
  }
  const Metrics m{kShop, {"table.transactions={}", "table.statements={" + statements + "}"}};
  EXPECT_NEAR(m["/ops/other_/offered"] / m["/requests/offered"], 0.37, 0.022);
  EXPECT_NEAR(m[kScatterGather], 0.1, 0.014);
}

// A slowdown at the start grows the pools to their final size.
TEST(SchemaAllocations, TransactionsDoNotAllocate) {
  const AllocationsInRun counted = allocations_in_run(
      scenario_of(kShop, {kOnlyTransfers, "cluster.node.contention=row_locks",
                          "table.tables.accounts.rows=100", "table.plan.plans=single_shard",
                          "table.tables.orders.columns.account_id.distinct=100",
                          R"(events=[{ "at": "0s", "slow": [0, 1, 2, 3], "factor": 100,
                                       "for": "100ms" }])"}),
      2s, 4s);
  EXPECT_GT(counted.requests, 1000u);
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim::schema_test
