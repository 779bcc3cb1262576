// Goal: a scatter-gather does on every shard what a routed read does on one. Method: only one kind
// of work takes time, so the ratio of two designs' CPU loads is a count. Seeds are fixed, so there
// are no false positives.
#include <gtest/gtest.h>

#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

double mean_cpu_of(const std::string& config, const std::vector<std::string>& settings) {
  return metric_of_config("/hotspot/node/mean", config, settings);
}

/// Eight shards, on which only these kinds of work take time.
std::string config_paying_for(std::initializer_list<const char*> work, const char* rest) {
  nlohmann::json config = nlohmann::json::parse(R"({ "duration": "1s", "warmup": "0s",
    "cluster": { "nodes": 8 }, "store": { "replication": { "replicas": 1 } },
    "workload": { "arrivals": { "rate": "200/s" } } })");
  nlohmann::json& service = config["cluster"]["node"]["service"];
  for (const char* kind : {"coordinate", "get", "multi_get", "put", "multi_put", "scan", "scan_row",
                           "read_kib", "write_kib"})
    service[kind] = "0us";
  for (const char* kind : work) service[kind] = "10us";
  config.merge_patch(nlohmann::json::parse(rest));
  return config.dump();
}

TEST(ScatterCost, EveryShardLooksUpEachValueOfAList) {
  const std::string config = config_paying_for({"get", "multi_get", "scan"}, R"({ "system": "table",
    "table": { "rows": "100M", "queries": { "q": { "in": { "id": 20 } } },
      "columns": { "id": "unique", "email": "unique", "tenant": { "distinct": 100 }, "user": { "distinct": "1M" } } } })");
  const double routed = mean_cpu_of(config, {R"(table.shard_key=["id"])"});
  EXPECT_NEAR(mean_cpu_of(config, {R"(table.shard_key=["email"])"}) / routed, 8, 0.1);
  const std::string query = R"(table.queries.q={ "where": ["tenant"], "in": { "user": 20 } })";
  for (const auto& [key, shards] : {std::pair{"user", 1}, {"tenant", 1}, {"email", 8}}) {
    EXPECT_NEAR(
        mean_cpu_of(config, {query, fmt::format(R"(table.shard_key=["{}"])", key)}) / routed,
        shards, 0.1)
        << key;
  }
}

TEST(ScatterCost, ListWithTooManyBucketsCostsAsMuchAsUnderAnUnrelatedKey) {
  const std::string config = config_paying_for({"scan"}, R"({ "system": "table",
    "table": { "rows": "100M", "time_bucket": "1h", "queries": { "q": { "in": { "user": 100 }, "last": "5h", "aggregate": true } },
      "columns": { "id": "unique", "user": { "distinct": "1M" }, "at": "time" } } })");
  EXPECT_NEAR(mean_cpu_of(config, {R"(table.shard_key=["user","at"])"}) /
                  mean_cpu_of(config, {R"(table.shard_key=["id"])"}),
              1, 0.02);
}

constexpr const char* kUsersByIdSchema = R"({ "system": "table", "table": {
  "tables": { "users": { "rows": "1M", "primary_key": ["id"],
    "columns": { "id": "unique", "email": "unique", "phone": "unique", "city": { "distinct": 100 } } } },
  "plan": { "users": { "shard_key": "id", "lookups": ["email"] } },
  "statements": { "q": { "tables": [{ "table": "users", "in": "email", "list_length": 2, "rows": 2 }] } } } })";

TEST(ScatterCost, ListOfTwoReadsTwoLookupEntriesAndTwoRows) {
  EXPECT_NEAR(metric_of_config("/requests/partitions_touched",
                               config_paying_for({"get"}, kUsersByIdSchema), {"cluster.nodes=64"}),
              2 * (2 - 1.0 / 64), 0.06);
}

TEST(ScatterCost, OneLookupValueBeatsAList) {
  EXPECT_EQ(
      metric_of_config("/requests/partitions_touched", config_paying_for({"get"}, kUsersByIdSchema),
                       {R"(table.plan.users.lookups=["email","phone"])",
                        R"(table.statements.q.tables.0.where={"phone":"$1"})"}),
      2);
}

TEST(ScatterCost, UnitCostsAlsoChargeEachValueOnEveryShard) {
  const auto cpu = [](const char* key) {
    return mean_cpu_of(
        config_paying_for({"scan_row", "multi_get"}, kUsersByIdSchema),
        {"table.costs.read=1us", "workload.arrivals.rate=20/s",
         "table.statements.q.tables.0.list_length=1000", "table.statements.q.tables.0.rows=1000",
         fmt::format(R"(table.plan.users={{"shard_key":"{}"}})", key)});
  };
  EXPECT_NEAR(cpu("id") / cpu("email"), 8, 1);
}

TEST(ScatterCost, UnroutedUpdateWritesEachOfItsRows) {
  const auto cpu = [](int rows) {
    return mean_cpu_of(
        config_paying_for({"put", "multi_put"}, kUsersByIdSchema),
        {fmt::format(
            R"(table.statements.q.tables=[{{ "table": "users", "update": true, "where": {{ "city": "$1" }}, "rows": {} }}])",
            rows)});
  };
  EXPECT_NEAR((cpu(96) - cpu(64)) / (cpu(128) - cpu(64)), 0.5, 0.02);
}

TEST(ScatterCost, EveryShardLooksUpEachPulledAuthor) {
  const std::string config = config_paying_for({"scan", "multi_scan"},
                                               R"({ "system": "feed", "feed": { "fan_out": "read" },
    "workload": { "keys": { "count": "10k" }, "mix": { "home": 1 } } })");
  EXPECT_NEAR(mean_cpu_of(config, {"feed.partition_by=tweet"}) /
                  mean_cpu_of(config, {"feed.partition_by=user"}),
              8, 0.1);
  EXPECT_GT(
      mean_cpu_of(config, {"feed.partition_by=tweet", "feed.fan_out=hybrid", "feed.threshold=100"}),
      mean_cpu_of(config, {"feed.partition_by=tweet", "feed.fan_out=write"}));
}

TEST(ScatterCost, IdleSecondariesAddNoRowsToAVideoList) {
  const std::string config =
      config_paying_for({"scan_row"}, R"({ "system": "video", "product": "mongodb",
    "video": { "tags": 100 }, "workload": { "keys": { "count": "1M" }, "mix": { "tag": 1 } } })");
  EXPECT_NEAR(24 * mean_cpu_of(config, {"store.replication.replicas=3", "cluster.nodes=24"}) /
                  (8 * mean_cpu_of(config, {})),
              1, 0.02);
}

}  // namespace
}  // namespace shardsim
