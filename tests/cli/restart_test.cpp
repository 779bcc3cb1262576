// Goal: a planned restart fails no request and loses no write where a crash does, and the estimated
// time of a move whose senders take turns is that of the finished move. Method: small clusters.
// Seeds are fixed, so there are no false positives; a random count may be off by five standard
// deviations.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/config_commands.h"

namespace shardsim {
namespace {

constexpr const char* kSixNodesWithoutRetries = R"({
  "cluster": { "nodes": 6 }, "clients": { "retries": 0 }, "duration": "16s", "warmup": "500ms",
  "workload": { "rates": { "get": "500/s", "put": "1000/s" },
                "keys": { "count": "10k", "distribution": "uniform" } } })";

nlohmann::json result_of_six_nodes(std::vector<std::string> settings, const std::string& events) {
  settings.push_back("events=" + events);
  const Spoken said = command_on_config({"run", "--json"}, kSixNodesWithoutRetries, settings);
  EXPECT_EQ(said.status, 0) << said.err;
  return nlohmann::json::parse(said.out);
}

TEST(PlannedRestart, FailsNoRequestWhereACrashDoes) {
  const std::vector<std::vector<std::string>> stores{
      {},
      {"store.replication.scheme=raft"},
      {"store.replication.scheme=raft", "strategy=modulo"},
      {"store.replication.scheme=primary_backup", "strategy=rendezvous"},
      {"product=redis_cluster"},
      {"product=mongodb"}};
  for (const std::vector<std::string>& store : stores) {
    SCOPED_TRACE(store.empty() ? "leaderless" : store.back());
    const nlohmann::json planned = result_of_six_nodes(
        store, R"([{"at": "1s", "restart": ["all"], "for": "600ms", "wait": "1800ms"}])");
    EXPECT_EQ(planned["metrics"]["events"].size(), 2U * 6);
    EXPECT_EQ(planned["metrics"]["requests"]["failed"]["total"], 0);
    EXPECT_EQ(planned["summary"]["lost_writes"], 0);
    EXPECT_LT(planned["summary"]["worst_p99_us"], 50'000) << "no election timeout has passed";
    const nlohmann::json crashed =
        result_of_six_nodes(store, R"([{"at": "1s", "crash": [0], "for": "600ms"}])");
    EXPECT_GT(crashed["metrics"]["requests"]["failed"]["total"], 0);
  }
}

TEST(PlannedRestart, OfTheOnlyReplicaFailsItsShareForTheDowntime) {
  const nlohmann::json events =
      result_of_six_nodes({"replicas=1", "strategy=modulo"},
                          R"([{"at": "1s", "restart": [4, 2], "for": "2s"}])")["metrics"]["events"];
  ASSERT_EQ(events.size(), 4U);
  EXPECT_EQ(events[2]["at_s"], 1 + 2 + 5);
  const double expected = 2 * 1500.0 / 6;
  EXPECT_NEAR(events[0]["errors"].get<double>() + events[2]["errors"].get<double>(), 2 * expected,
              5 * std::sqrt(2 * expected));
}

TEST(MoveWithOneSenderAtATime, IsEstimatedFromAllSenders) {
  const auto join_s = [](const char* duration, int shards, int slow_node) {
    const Spoken said = command_on_config(
        {"run", "--json"},
        R"({ "product": "redis_cluster", "store": { "replication": { "replicas": 1 } },
             "workload": { "rates": { "get": "10/s" }, "value_size": "16KB",
                           "keys": { "count": "1M", "distribution": "uniform" } } })",
        {duration, fmt::format("shards={}", shards),
         fmt::format(
             R"(events=[{{"at": "0s", "slow": [{}], "factor": 10}}, {{"at": "1s", "add_nodes": 1}}])",
             slow_node)});
    return nlohmann::json::parse(said.out)["metrics"]["rebalance"]["join"]["time_s"].get<double>();
  };
  for (const int shards : {6, 8}) {
    for (const int slow_node : {0, 3}) {
      const double finished_s = join_s("duration=100s", shards, slow_node);
      EXPECT_NEAR(join_s("duration=2s", shards, slow_node), finished_s, 0.05 * finished_s);
    }
  }
}

}  // namespace
}  // namespace shardsim
