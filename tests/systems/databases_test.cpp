// Goal: a database preset sets service times, explicit settings override them, and invalid ones are
// rejected. Method: parse configs without running them.
#include "sim/products/databases.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

NodeConfig node_in(const std::string& node, const std::string& system = "kv_store") {
  const std::string text =
      fmt::format(R"({{ "system": "{}", "cluster": {{ "node": {{ {} }} }} }})", system, node);
  return config_from_text(text, "c.json", {}, built_in()).scenario(0).cluster.node;
}

ServiceConfig costs_in(const std::string& node, const std::string& system = "kv_store") {
  return node_in(node, system).service;
}

TEST(Databases, PresetFillsUnsetServiceTimes) {
  const ServiceConfig redis = costs_in(R"("service": { "get": "20us" }, "database": "redis")");
  EXPECT_EQ(redis.get.mean(), 20us);
  EXPECT_EQ(redis.put.mean(), 12'800ns);
  EXPECT_EQ(redis.multi_get.mean() + redis.read_kib, 1'400ns);
}

TEST(Databases, EachSystemHasItsOwnDefaultPreset) {
  EXPECT_EQ(costs_in("").get.mean(), 190us);
  EXPECT_EQ(costs_in("", "time_series").scan_row.mean(), 96ns);
  EXPECT_EQ(costs_in("", "feed").multi_put.mean(), 1700ns);
  EXPECT_EQ(costs_in("", "video").get.mean(), 500us);
  EXPECT_EQ(costs_in("", "analytics").append.mean(), 200us);
  EXPECT_EQ(costs_in(R"("database": "cassandra")", "video").get.mean(), 190us);
}

TEST(Databases, AnOrderIsThreeStatementsUnlessItsTimeIsStated) {
  EXPECT_EQ(costs_in("", "orders").put.mean(), 3 * 142us);
  EXPECT_EQ(costs_in(R"("database": "cassandra")", "orders").put.mean(), 3 * 250us);
  EXPECT_EQ(costs_in(R"("service": { "put": "1ms" })", "orders").put.mean(), 1ms);
}

TEST(Databases, PresetSetsCommitLogCostsOnlyIfLogIsEnabled) {
  const StorageConfig measured = node_in(R"("database": "postgresql", "log": {})").storage;
  EXPECT_TRUE(measured.has_log);
  EXPECT_EQ(measured.flush.mean(), 117us);
  EXPECT_EQ(measured.stall, 5ms);
  EXPECT_EQ(measured.stall_every, 80ms);
  const StorageConfig own =
      node_in(R"("log": { "flush": "1ms", "stall": "0s" })", "orders").storage;
  EXPECT_EQ(own.flush.mean(), 1ms);
  EXPECT_EQ(own.stall, 0s);
  EXPECT_FALSE(node_in(R"("database": "postgresql")").storage.has_log);
  EXPECT_EQ(node_in(R"("database": "redis", "log": {})", "orders").storage.stall, 0s);
}

TEST(Databases, EveryPresetServiceTimeCitesASource) {
  for (const Database& d : database_presets()) {
    for (const NamedCost& c : service_times_of(d)) {
      EXPECT_FALSE(c.cost.source.empty()) << d.name << " " << c.setting;
    }
  }
}

TEST(CostsOfAMessage, DefaultBatchedServiceTimesNeverExceedSingleRecordServiceTimes) {
  const ServiceConfig quick =
      costs_in(R"("service": { "get": "2us", "put": "1us", "scan": "3us" })");
  EXPECT_EQ(quick.multi_get.mean(), 2us);
  EXPECT_EQ(quick.multi_put.mean(), 1us);
  EXPECT_EQ(quick.multi_scan.mean(), 3us);
  EXPECT_EQ(quick.append.mean(), 1us) << "append defaults to at most the cost of a put";
  const ServiceConfig own =
      costs_in(R"("service": { "get": "2us", "multi_get": "5us", "put": "1ms", "append": "4us" })");
  EXPECT_EQ(own.multi_get.mean(), 5us);
  EXPECT_EQ(own.append.mean(), 4us);
}

TEST(CostsOfAMessage, InvalidValuesAreRejectedWithSourceLocation) {
  const auto error = [](const std::string& text) {
    try {
      config_from_text(text, "c.json", {}, built_in());
    } catch (const UsageError& e) {
      return e.messages().at(0);
    }
    return std::string{"it was taken"};
  };
  EXPECT_EQ(error(R"({ "cluster": { "node": { "database": "redsi" } } })"),
            "c.json:1: /cluster/node/database: there is no \"redsi\"; one of \"cassandra\", "
            "\"redis\", \"postgresql\", \"memcached\", \"rocksdb\", \"kafka\", \"prometheus\", "
            "\"cockroachdb\", \"scylladb\", \"mongodb\", \"prometheus_server\", \"vitess\"; "
            "did you mean \"redis\"?");
  EXPECT_EQ(error(R"({ "cluster": { "node": { "service": { "multi_get": "-1us" } } } })"),
            "c.json:1: /cluster/node/service/multi_get: \"-1us\" is out of range; at least 0");
  EXPECT_EQ(error(R"({ "workload": { "mix": { "multi_get": 1 }, "multi_keys": 0 } })"),
            "c.json:1: /workload/multi_keys: 0 is out of range; 1 to 1000");
}

}  // namespace
}  // namespace shardsim
