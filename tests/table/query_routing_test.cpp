// Goal: the subrequests of a table's queries, and the rows that they read, equal their closed
// forms. Method: short runs with seed 1 and about 1,000 requests. Where a value is random, the
// tolerance is at least 4 standard errors, so a correct model fails with probability below 1e-4 per
// check.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "models/table/execution/key_extremes.h"
#include "models/table/execution/table_workload.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

using RoutingJson = nlohmann::ordered_json;

/// A tenant has 100,000 rows, 1,000 per day; a user has 100.
constexpr const char* kEventTable = R"({
  "system": "table", "duration": "1s", "cluster": { "nodes": 8 },
  "store": { "placement": { "strategy": "slots", "slots": 32 },
             "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "table": {
    "rows": "100M", "row_size": "100B", "history": "100d",
    "columns": { "id": "unique", "tenant": { "distinct": 1000 },
                 "user": { "distinct": "1M", "within": "tenant" }, "region": { "distinct": 3 },
                 "price": { "distinct": "1M" }, "at": "time" } },
  "workload": { "arrivals": { "rate": "1k/s" } } })";

constexpr const char* kManyRanges =
    R"("placement": { "strategy": "range", "slots": null, "partitions": 256 })";
constexpr const char* kPerPartition = R"("subrequests": "per_partition")";

/// kEventTable with the single query "q" and further members of `table` and `store`.
ConfigFile event_config(const std::string& query, const std::string& table,
                        const std::string& store = "") {
  RoutingJson config = RoutingJson::parse(kEventTable);
  config["table"]["queries"]["q"] = RoutingJson::parse("{" + query + "}");
  config["table"].merge_patch(RoutingJson::parse("{" + table + "}"));
  config["store"].merge_patch(RoutingJson::parse("{" + store + "}"));
  return config_from_text(config.dump(), "c.json", {}, built_in());
}

RoutingJson event_metrics(const std::string& query, const std::string& table,
                          const std::string& store = "") {
  return RoutingJson::parse(run_scenario(event_config(query, table, store).scenario(0)).metrics);
}

double subrequests_of(const std::string& query, const std::string& table,
                      const std::string& store = "") {
  const RoutingJson metrics = event_metrics(query, table, store);
  EXPECT_EQ(metrics["requests"]["failed"]["total"], 0) << query;
  return metrics["ops"]["q"]["partitions_touched"].get<double>();
}

/// Rows that the shards return, per row of the result or, for an aggregate, per row read.
double read_amplification_of(const std::string& query, const std::string& table) {
  return event_metrics(query, table)["cost"]["read_amplification"].get<double>();
}

double shards_with_keys(double shards, double keys) {
  return shards * (1 - std::pow(1 - 1 / shards, keys));
}

// The number of shards with 10 random keys has a standard deviation below 1.
TEST(TableBatches, InListsAndMultiRowInsertsTouchTheShardsOfRandomKeys) {
  const std::string by_tenant =
      R"("shard_key": ["tenant"], "columns": { "tenant": { "distinct": "1M" } })";
  const std::vector<std::pair<std::string, std::string>> cases{
      {R"("in": { "id": 10 })", ""},
      {R"("in": { "id": 10 }, "update": true)", ""},
      {R"("insert": true, "rows": 10)", ""},
      {R"("in": { "tenant": 10 }, "rows": 2)", by_tenant}};
  for (const auto& [query, table] : cases) {
    EXPECT_NEAR(subrequests_of(query, table), shards_with_keys(8, 10), 0.13) << query;
    EXPECT_NEAR(subrequests_of(query, table, kPerPartition), shards_with_keys(32, 10), 0.13)
        << query;
  }
}

TEST(TableBatches, RowsThatShareTheShardKeyTouchOneShard) {
  const char* const key = R"("shard_key": ["tenant"])";
  EXPECT_EQ(subrequests_of(R"("insert": true, "rows": 10, "where": ["tenant"])", key), 1);
  EXPECT_EQ(subrequests_of(R"("where": ["tenant"], "in": { "id": 10 })", key), 1);
}

TEST(TableBatches, IndexesAndCapacityCountEveryInsertedRow) {
  const char* const insert = R"("insert": true, "rows": 10)";
  EXPECT_NEAR(subrequests_of(insert, R"("indexes": [{ "columns": ["price"] }])"),
              2 * shards_with_keys(8, 10), 0.18);
  // 10,000 rows/s are offered, so half of the requests fit.
  const RoutingJson metrics = event_metrics(
      insert, "", R"("capacity": { "write_units": 5000, "partitions": 1, "saved": "0s",
                                   "partition_write_units": 100000 })");
  EXPECT_GT(metrics["requests"]["failed"]["throttled"].get<double>(), 200);
}

TEST(TableScatterGather, SendsOneSubrequestPerNodeOrPartition) {
  const char* const query = R"("where": ["user"])";
  EXPECT_EQ(subrequests_of(query, "", kManyRanges), 8);
  EXPECT_EQ(subrequests_of(query, ""), 8);
  EXPECT_EQ(subrequests_of(query, "", kPerPartition), 32);
}

TEST(TableTopN, EachShardReadsNRowsOrAllItsMatchingRows) {
  EXPECT_NEAR(read_amplification_of(R"("where": ["tenant"], "rows": 20)", ""), 8, 0.05);
  EXPECT_NEAR(read_amplification_of(R"("where": ["user"], "rows": 50)", ""), 100.0 / 50, 0.02);
  EXPECT_NEAR(read_amplification_of(R"("where": ["user"], "rows": 500)", ""), 1, 0.01);
}

// 400 rows match, 50 on each shard.
TEST(TableAggregates, ShardsReturnFinishedGroupsOnlyIfTheseIncludeTheShardKey) {
  const std::string filter = R"("range": { "price": 4e-6 }, )";
  const char* const key = R"("shard_key": ["tenant"])";
  const auto rows_returned = [&](const char* aggregate) {
    return 400 * read_amplification_of(filter + aggregate, key);
  };
  EXPECT_NEAR(rows_returned(R"("aggregate": true)"), 8, 0.1);
  EXPECT_NEAR(rows_returned(R"("group_by": ["region"], "rows": 2)"), 8 * 3, 0.3);
  EXPECT_NEAR(rows_returned(R"("group_by": ["tenant"], "rows": 2)"), 8 * 2, 0.2);
}

// An interval with share s of the rows spans 1 + 256 s ranges on average; the standard deviation
// is below 1.
TEST(TablePrefixes, QueryReadsTheRangesUnderItsLongestPrefix) {
  const std::string store = fmt::format("{}, {}", kManyRanges, kPerPartition);
  const std::string columns = R"("columns": { "tenant": { "distinct": 16 } }, )";
  const std::string ordered = columns + R"("shard_key": ["tenant", "region", "price"])";
  EXPECT_NEAR(subrequests_of(R"("where": ["tenant"])", ordered, store), 1 + 16, 0.3);
  EXPECT_NEAR(subrequests_of(R"("where": ["tenant", "region"])", ordered, store), 1 + 16 / 3.0,
              0.2);
  EXPECT_NEAR(
      subrequests_of(R"("where": ["tenant", "region"], "range": { "price": 0.3 })", ordered, store),
      1 + 1.6, 0.2);
  EXPECT_EQ(subrequests_of(R"("where": ["tenant", "region", "price"])", ordered, store), 1);
}

TEST(TablePrefixes, SortKeyDividesAPartitionKeyOnlyUnderRangePlacement) {
  const std::string store = fmt::format("{}, {}", kManyRanges, kPerPartition);
  const char* const key =
      R"("columns": { "tenant": { "distinct": 16 } }, "shard_key": ["tenant"], "sort_key": ["at"])";
  EXPECT_NEAR(subrequests_of(R"("where": ["tenant"])", key, store), 1 + 16, 0.3);
  // The 16 tenants have equal shares, so each ends close to the end of a range.
  EXPECT_NEAR(subrequests_of(R"("where": ["tenant"], "last": "25d")", key, store), 1 + 4, 0.5);
  EXPECT_EQ(subrequests_of(R"("where": ["tenant"])", key, kPerPartition), 1);
}

TEST(TablePrefixes, OrderedTimeIsNotBucketed) {
  const RoutingJson metrics =
      event_metrics(R"("last": "1h", "rows": 10)", R"("shard_key": ["at"])", kManyRanges);
  EXPECT_EQ(metrics["ops"]["q"]["partitions_touched"], 1);
  EXPECT_NEAR(metrics["table"]["largest_partition_bytes"].get<double>(), 100, 1e-6);
}

// A user has one row per daily bucket, and half a row in the newest.
TEST(TableBuckets, LatestRowsReadOlderBucketsUntilThereAreEnough) {
  const char* const key = R"("shard_key": ["user", "at"])";
  EXPECT_EQ(subrequests_of(R"("where": ["user"], "rows": 3)", key), 4);
  EXPECT_EQ(subrequests_of(R"("where": ["user"], "rows": 3, "last": "50d")", key), 4);
  EXPECT_EQ(subrequests_of(R"("where": ["tenant"], "rows": 3)", R"("shard_key": ["tenant", "at"])"),
            1);
  EXPECT_NEAR(subrequests_of(R"("where": ["user"], "rows": 30, "last": "9d")", key),
              shards_with_keys(8, 10), 0.13)
      << "all buckets of the range are read in parallel";
  EXPECT_EQ(subrequests_of(R"("where": ["user", "id"])", key), 8);
  EXPECT_EQ(subrequests_of(R"("where": ["user"], "rows": 3)",
                           R"("shard_key": ["user", "at"], "time_bucket": "1m")"),
            8)
      << "too many buckets";
}

TEST(TableBuckets, OpenColumnWithFewerValuesThanShardsIsEnumerated) {
  const char* const query = R"("where": ["user"], "rows": 10)";
  const std::string key = R"("shard_key": ["user", "region"])";
  EXPECT_NEAR(subrequests_of(query, key), shards_with_keys(8, 3), 0.08);
  EXPECT_EQ(subrequests_of(query, key + R"(, "columns": { "region": { "distinct": 8 } })"), 8);
  EXPECT_EQ(
      subrequests_of(query, key + R"(, "indexes": [{ "columns": ["user"], "covering": true }])"),
      1);
}

PartitionKeyExtremes extremes_of(const std::string& query, const std::string& table) {
  const ConfigFile config = event_config(query, table);
  const Scenario scenario = config.scenario(0);
  const auto workload = build_scenario_workload(scenario);
  return table_key_extremes(dynamic_cast<const TableWorkload&>(*workload), {});
}

TEST(TableKeyExtremes, EqualTheirClosedForms) {
  const char* const insert = R"("insert": true, "rows": 10)";
  const PartitionKeyExtremes bucketed = extremes_of(insert, R"("shard_key": ["tenant", "at"])");
  EXPECT_NEAR(bucketed.largest_bytes, 1000 * 100, 1e-3);
  EXPECT_NEAR(bucketed.write_share, 10.0 / 1000, 1e-9);
  EXPECT_EQ(bucketed.read_share, 0);
  EXPECT_NEAR(extremes_of(insert, R"("indexes": [{ "columns": ["at"] }])").write_share, 10, 1e-9);
  EXPECT_NEAR(extremes_of(R"("where": ["id"], "recent": 50)", "").read_share, 1.0 / 50, 1e-9);
  const char* const hot_row = R"("columns": { "id": { "kind": "unique", "distribution": {
      "measured": { "hottest": [{ "share": 0.2 }], "exponent": 0 } } } })";
  EXPECT_NEAR(extremes_of(R"("where": ["id"], "update": true)", hot_row).write_share, 0.2, 1e-6);
  const char* const rare_top_value = R"("shard_key": ["price"], "columns": { "price": {
      "distribution": { "measured": { "hottest": [{ "share": 1e-5 }], "exponent": 0 } } } })";
  EXPECT_NEAR(extremes_of(insert, rare_top_value).largest_bytes, 1e-5 * 1e10, 1e-3);
}

TEST(TableQuerySettings, ErrorsNameTheFix) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {R"("in": { "usr": 3 })", R"(did you mean "user"?)"},
      {R"("in": { "id": 0.5 })", "a whole number"},
      {R"("in": { "id": 2, "user": 2 })", "one IN list"},
      {R"("in": { "region": 4 })", "has only 3 values"},
      {R"("in": { "user": 4 }, "where": ["user"])", "two filters"},
      {R"("range": { "price": 2 })", "at most 1"},
      {R"("range": { "at": 0.1 })", R"("last")"},
      {R"("group_by": ["at"])", "group by a period"},
      {R"("insert": true, "aggregate": true)", "only a read aggregates"},
      {R"("insert": true, "rows": 2, "where": ["id"])", "differs in every row"},
      {R"("update": true, "rows": 2)", R"(use "in")"}};
  for (const auto& [query, expected] : cases) {
    try {
      event_config(query, "");
      ADD_FAILURE() << query;
    } catch (const UsageError& e) {
      EXPECT_NE(std::string{e.what()}.find(expected), std::string::npos) << e.what();
    }
  }
}

TEST(TableAllocation, ListsPrefixesBucketWalksAndAggregatesDoNotAllocate) {
  RoutingJson config = RoutingJson::parse(kEventTable);
  config.merge_patch(RoutingJson::parse(R"({ "duration": "9s",
    "store": { "placement": { "strategy": "range", "slots": null, "partitions": 64 } },
    "table": { "shard_key": ["user", "at"], "sort_key": ["at"],
      "indexes": [{ "columns": ["id"] }],
      "queries": { "latest": { "where": ["user"], "rows": 3 }, "list": { "in": { "id": 5 } },
                   "count": { "where": ["price"], "aggregate": true } } },
    "events": [{ "at": "0.5s", "slow": [0, 1, 2, 3], "factor": 30, "for": "200ms" }] })"));
  const ConfigFile file = config_from_text(config.dump(), "c.json", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(file.scenario(0), 7s, 8s);
  EXPECT_GT(counted.before, 100u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
