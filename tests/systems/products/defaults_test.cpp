// Goal: `product` selects an architecture, explicit settings override it, and combinations that
// make no sense are refused. Method: inspect parsed configs and short runs with seed 1. No check
// depends on chance.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>

#include "sim/products/products.h"
#include "sim/records/whole_file.h"
#include "sim/tools/output/explainer.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/runs/result_file.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

/// The value of a setting after defaults are applied, as JSON text; empty if it does not exist.
std::string resolved(const std::string& config, const char* pointer, Settings settings = {}) {
  Scenario scenario = scenario_of(config, std::move(settings));
  const JsonValue all = parse_json(resolved_config(scenario), "resolved");
  const JsonValue* value = value_at(all, pointer);
  return value == nullptr ? "" : compact_json_text(*value);
}

std::string config_on(const DatabaseProduct& product, std::string_view system = "kv_store") {
  return fmt::format(R"({{ "product": "{}", "system": "{}", "duration": "200ms",
                           "workload": {{ "arrivals": {{ "rate": "200/s" }} }} }})",
                     product.name, system);
}

TEST(ProductFacts, EachHasASourceAndTakesEffectWithoutWarning) {
  for (const DatabaseProduct& product : database_products()) {
    const std::string config = config_on(product);
    EXPECT_TRUE(config_from_text(config, "c.json", {}, built_in()).without_effect.empty());
    for (const ProductFact& fact : product.facts) {
      EXPECT_FALSE(fact.source.empty()) << product.name << fact.setting;
      if (fact.condition.holds != nullptr && !fact.condition.holds({})) continue;
      if (fact.setting.starts_with("/table/")) continue;
      const Settings ranges{"store.placement=range"};
      EXPECT_NE(resolved(config, std::string{fact.setting}.c_str(),
                         fact.setting == "/store/placement/partition_size" ? ranges : Settings{}),
                "")
          << product.name << fact.setting;
    }
  }
}

TEST(ProductFacts, ResolvedConfigRerunsBitIdentically) {
  for (const DatabaseProduct& product : database_products()) {
    Scenario scenario = scenario_of(config_on(product));
    EXPECT_EQ(run_scenario(scenario_of(resolved_config(scenario))).metrics,
              run_scenario(scenario).metrics)
        << product.name;
  }
}

TEST(ProductFacts, ExplicitSettingsOverrideThemAndSilenceThoseThatNoLongerApply) {
  constexpr const char* kCitus = R"({ "product": "citus" })";
  EXPECT_EQ(resolved(kCitus, "/store/placement/slots"), "32");
  EXPECT_EQ(resolved(kCitus, "/store/placement/slots", {"store.placement=slots"}), "32");
  EXPECT_EQ(resolved(kCitus, "/store/placement/slots", {"store.placement.slots=64"}), "64");
  EXPECT_EQ(resolved(kCitus, "/store/placement/slots", {"cluster.shards=40"}), "40");
  const ConfigFile leaderless = config_from_text(
      R"({ "product": "citus", "cluster": { "routers": { "enabled": false } },
           "store": { "placement": "ring", "replication": { "scheme": "leaderless" } } })",
      "c.json", {}, built_in());
  EXPECT_TRUE(leaderless.without_effect.empty());
  EXPECT_FALSE(leaderless.first->system_properties().has_leaders);
  EXPECT_FALSE(leaderless.first->cluster.routers.is_on());
}

TEST(ProductFacts, QuorumsFollowTheReplicationFactor) {
  constexpr const char* kReadQuorum = "/store/replication/read_quorum";
  EXPECT_EQ(
      resolved(R"({ "product": "cassandra" })", kReadQuorum, {"store.replication.replicas=5"}),
      "3");
  EXPECT_EQ(resolved("{}", kReadQuorum, {"store.replication.replicas=1"}), "1");
  EXPECT_TRUE(
      contains(errors_of("{}", {"store.replication.replicas=1", "store.replication.read_quorum=2"}),
               "can't be met"));
}

TEST(ProductFacts, SortKeyMakesMongoDbAndDynamoDbSplitPartitionKeys) {
  constexpr const char* kEvents = R"({ "system": "table", "table": {
    "columns": { "tenant": { "distinct": 100 }, "id": "growing" },
    "queries": { "add": { "insert": true } } } })";
  constexpr const char* kStrategy = "/store/placement/strategy";
  constexpr const char* kSortKey = R"(table.sort_key=["id"])";
  EXPECT_EQ(resolved(kEvents, kStrategy, {"product=mongodb"}), R"("slots")");
  EXPECT_EQ(resolved(kEvents, kStrategy, {"product=mongodb", kSortKey}), R"("range")");
  EXPECT_EQ(resolved(kEvents, kStrategy, {"product=dynamodb", kSortKey}), R"("range")");
  EXPECT_EQ(resolved(kEvents, kStrategy, {"product=cassandra", kSortKey}), R"("ring")");
  const Settings with_local_index{"product=dynamodb", kSortKey,
                                  R"(table.indexes=[{ "columns": ["id"], "kind": "local" }])"};
  EXPECT_EQ(resolved(kEvents, kStrategy, with_local_index), R"("slots")");
  EXPECT_NE(resolved(kEvents, "/store/limits/partition_size", with_local_index),
            resolved(kEvents, "/store/limits/partition_size", {"product=dynamodb"}));
}

TEST(ProductSystems, EachCombinationRunsWithoutErrorsOrIsRefusedWithAReason) {
  for (const DatabaseProduct& product : database_products().subspan(1)) {
    for (const SystemKind* system : built_in().systems) {
      const std::string config = config_on(product, system->name);
      if (contains(std::string{product.refused_systems}, std::string{system->name})) {
        EXPECT_TRUE(contains(errors_of(config), std::string{product.why_refused}));
      } else {
        EXPECT_EQ(errors_of(config), "") << product.name << " " << system->name;
      }
    }
  }
  EXPECT_TRUE(contains(errors_of(R"({ "system": "lab", "product": "citus" })"), "no database"));
}

TEST(ProductOfShardList, RedisListSelectsRedisClusterUnlessTheConfigNamesAProduct) {
  const std::filesystem::path file =
      std::filesystem::path{testing::TempDir()} / "shardsim_product_of_list.txt";
  write_atomically(file,
                   "e7d1eecce10fd6bb5eb35b9f99a514335d9ba9ca 10.0.0.1:6379@16379 myself,master - 0 "
                   "0 1 connected 0-8191\n"
                   "67ed2db8d677e59ec4a4cefb06858cf2a1a89fa1 10.0.0.2:6379@16379 master - 0 0 2 "
                   "connected 8192-16383\n");
  const std::string config = fmt::format(
      R"({{ "cluster": {{ "nodes": 2 }}, "store": {{ "shards": {{ "file": "{}" }} }} }})",
      file.string());
  EXPECT_EQ(resolved(config, "/product"), R"("redis_cluster")");
  EXPECT_EQ(resolved(config, "/cluster/node/database"), R"("redis")");
  EXPECT_EQ(resolved(config, "/store/replication/replicas"), "1") << "as listed";
  EXPECT_EQ(resolved(config, "/cluster/node/database", {"product=generic"}), R"("cassandra")");
  std::filesystem::remove(file);
}

TEST(NamedDatabase, BringsItsSchemeUnlessTheConfigSetsQuorums) {
  const auto scheme = [](const char* database, std::vector<std::string> set = {}) {
    set.push_back(std::string{"cluster.node.database="} + database);
    return resolved("{}", "/store/replication/scheme", std::move(set));
  };
  EXPECT_EQ(scheme("postgresql"), R"("primary_backup")");
  EXPECT_EQ(scheme("cockroachdb"), R"("raft")");
  EXPECT_EQ(scheme("cassandra"), R"("leaderless")");
  EXPECT_EQ(scheme("postgresql", {"store.replication.read_quorum=1"}), R"("leaderless")");
  EXPECT_EQ(scheme("postgresql", {"consistency=QUORUM"}), R"("leaderless")");
}

TEST(NamedDatabase, WarnsOfDefaultsThatBelongToAnotherProduct) {
  constexpr const char* kJoin =
      R"({ "duration": "1s", "events": [{ "at": "0s", "add_nodes": 1 }] })";
  constexpr const char* kScheme = "/store/replication/scheme";
  constexpr const char* kThrottle = "/store/rebalance/throttle";
  constexpr const char* kPostgres = "cluster.node.database=postgresql";
  EXPECT_EQ(warnings_about(kScheme, kJoin, {kPostgres}), "");
  EXPECT_TRUE(
      contains(warnings_about(kScheme, kJoin, {kPostgres, "consistency=ONE"}), "one primary"));
  EXPECT_EQ(warnings_about(kScheme, kJoin, {kPostgres, "store.replication.scheme=leaderless"}), "");
  EXPECT_EQ(warnings_about(kScheme, kJoin, {"cluster.node.database=cassandra"}), "");
  EXPECT_TRUE(contains(warnings_about(kThrottle, kJoin, {"cluster.node.database=redis"}), "25MB"));
  EXPECT_EQ(warnings_about(kThrottle, kJoin, {kPostgres, "store.rebalance.throttle=1MB"}), "");
  EXPECT_EQ(warnings_about(kThrottle, kJoin, {}), "");
}

// 6,000 records of 1 KB move from two nodes, in 600 calls of two round trips to the tool (100 us
// each way) and one to the new node (in the same rack, 50 us each way). Each sender starts after up
// to one chunk of 64 records.
TEST(RedisMigration, MovesTenKeysPerCallFromOneNodeAtATime) {
  const Metrics m{R"({ "product": "redis_cluster", "duration": "1s",
    "cluster": { "nodes": 2, "topology": { "zones": 1, "racks": 1 } },
    "store": { "replication": { "replicas": 1 }, "rebalance": { "partition_overhead": "0s" } },
    "workload": { "arrivals": { "rate": 100 }, "keys": { "count": 18000 }, "value_size": "1KB" },
    "events": [{ "at": "0s", "add_nodes": 1 }] })",
                  {}};
  const double calls = m["/rebalance/keys_moved_over_all"] * 18000 / 10;
  EXPECT_NEAR(calls, 600, 30);
  EXPECT_GE(m["/rebalance/duration_s"], calls * 500e-6);
  EXPECT_LE(m["/rebalance/duration_s"], (calls + 2 * 6.6) * 500e-6 + 0.002);
}

// A third of the 16,384 slots move, at 5 ms each. The two senders start after up to one chunk of
// 64 records each, which stand for 1.1% of the slots.
TEST(RedisMigration, PaysForEachSlotThatItHandsOver) {
  const Metrics m{R"({ "product": "redis_cluster", "duration": "40s",
    "cluster": { "nodes": 2, "topology": { "zones": 1, "racks": 1 } },
    "store": { "replication": { "replicas": 1 } },
    "workload": { "arrivals": { "rate": 10 }, "keys": { "count": 18000 }, "value_size": "1KB" },
    "events": [{ "at": "0s", "add_nodes": 1 }] })",
                  {}};
  const double expected_s = 16384.0 / 3 * 5e-3 + 600 * 500e-6;
  EXPECT_GE(m["/rebalance/duration_s"], expected_s * 0.999);
  EXPECT_LE(m["/rebalance/duration_s"], expected_s * 1.022);
}

std::string header_of(const std::string& config) {
  const ConfigFile file = config_from_text(config, "c.json", {}, built_in());
  std::ostringstream unused;
  return scenario_setup_summary(file, {}).render({.out = unused, .err = unused, .width = 1000});
}

TEST(ProductHeader, NamesTheShardsAndWhatIsBorrowed) {
  const std::string vitess =
      header_of(R"({ "system": "table", "product": "vitess", "cluster": { "shards": 8 } })");
  EXPECT_TRUE(contains(vitess, "table on vitess, 8 shards x 3 nodes")) << vitess;
  EXPECT_TRUE(contains(vitess, "borrowed from postgresql")) << vitess;
  EXPECT_FALSE(contains(vitess, "generic")) << vitess;
  EXPECT_TRUE(contains(header_of(R"({ "system": "table" })"), "generic Dynamo-style store"));
}

TEST(ProductExplanation, ListsEveryFactWithItsSource) {
  const Explainer explainer{built_in()};
  for (const DatabaseProduct& product : database_products()) {
    const Explanation first = explainer.explain(std::string{product.name}).at(0);
    EXPECT_EQ(first.kind, "product");
    EXPECT_TRUE(std::ranges::equal(first.settings, product.facts, {}, &FieldRow::meaning,
                                   &ProductFact::source));
  }
}

}  // namespace
}  // namespace shardsim::products_test
