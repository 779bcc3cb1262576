// Goal: the sanitizers see every mitigation, replication scheme and kind of migration at work,
// since they skip the long tests of these (tests/not_sanitized.txt). Method: runs of about 500
// requests under seed 1, in which a node crashes and another is so slow that work outlives its
// request.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <tuple>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/settings.h"
#include "tests/support/built_in.h"

namespace shardsim::short_runs {
namespace {

using Json = nlohmann::json;

/// A feature, and a metric that is above 0 if the feature has acted.
struct Feature {
  const char* name{};
  const char* metric{};
  const char* patch{"{}"};  ///< a JSON merge patch of the config
  const char* event{};
};

constexpr const char* kCapacity = R"({ "duration": "2500ms",
  "workload": { "arrivals": { "rate": 200 } }, "store": { "capacity": {
    "read_units": 120, "write_units": 120, "partitions": 8, "burst": "1s", "saved": "0s" } } })";
constexpr const char* kPartitionLimit = R"({ "duration": "2500ms",
  "workload": { "arrivals": { "rate": 200 }, "keys": { "distribution": "uniform" } },
  "store": { "mitigations": [{ "kind": "split_for_heat", "after": 1 }], "capacity": {
    "read_units": 1e6, "write_units": 1e6, "partitions": 1, "partition_read_units": 10,
    "partition_write_units": 10, "burst": "1s", "saved": "0s" } } })";
constexpr std::array kMitigations{
    Feature{"front_cache", "/mitigations/front_cache/hits"},
    Feature{"coalescing", "/mitigations/coalescing/coalesced"},
    Feature{"salting", "/mitigations/salting/hot_requests", R"({ "store": { "mitigations": [
      { "kind": "salting", "salts": 3, "hot": { "share": 0.2, "window": "50ms" } }] } })"},
    Feature{"key_copies", "/mitigations/key_copies/hot_requests", R"({ "store": { "mitigations": [
      { "kind": "key_copies", "salts": 3, "hot": { "share": 0.2, "window": "50ms" } }] } })"},
    Feature{"adaptive_capacity", "/mitigations/adaptive_capacity/acted", kCapacity},
    Feature{"split_for_heat", "/mitigations/split_for_heat/acted", kPartitionLimit},
};

constexpr std::array kMigrations{
    Feature{"join", "/rebalance/sent_bytes", "{}", R"({ "at": "50ms", "add_nodes": 2 })"},
    Feature{"leave", "/rebalance/sent_bytes", "{}", R"({ "at": "50ms", "remove": [0] })"},
    Feature{"lost_disk", "/rebalance/sent_bytes", "{}",
            R"({ "at": "50ms", "crash": [0], "for": "20ms", "disk": "lost" })"},
    Feature{"replacement", "/replacement/nodes",
            R"({ "duration": "2500ms", "workload": { "arrivals": { "rate": 200 } },
      "store": { "rebalance": { "replace_after": "1s" } } })",
            R"({ "at": "50ms", "crash": [0] })"},
    Feature{"greedy", "/rebalance/moves", R"({ "store": {
      "placement": { "strategy": "slots", "slots": 64 },
      "rebalance": { "planner": "greedy", "by": "load", "interval": "100ms" } } })"},
    Feature{"threshold", "/rebalance/moves", R"({ "store": {
      "placement": { "strategy": "slots", "slots": 64 },
      "rebalance": { "planner": "threshold", "by": "load", "interval": "100ms" } } })"},
    Feature{"split", "/rebalance/splits", R"({
      "workload": { "keys": { "distribution": "uniform" } }, "store": {
      "placement": { "strategy": "range", "partitions": 1 },
      "rebalance": { "planner": "greedy", "by": "load", "interval": "100ms",
                     "split": { "above_bytes": 0, "above_rate": 100 } } } })"},
    Feature{"merge", "/rebalance/merges", R"({ "store": {
      "placement": { "strategy": "range", "partitions": 16 },
      "rebalance": { "planner": "greedy", "by": "load", "interval": "100ms",
                     "merge": { "below_bytes": "1MB", "below_rate": 500 } } } })"},
};

constexpr std::array kSchemes{"leaderless", "raft", "primary_backup"};
constexpr std::array kSystems{"kv_store", "time_series", "feed", "video", "analytics", "orders"};

Json config_of(std::string_view system, std::string_view scheme) {
  Json config = Json::parse(R"({ "duration": "500ms", "warmup": "0s",
    "cluster": { "nodes": 6, "topology": { "zones": 1 } },
    "store": { "placement": { "strategy": "ring", "virtual_nodes": 8 } },
    "clients": { "timeout": "30ms", "retries": 1 },
    "workload": { "arrivals": { "rate": "1k/s" }, "value_size": "200B",
                  "keys": { "count": 50, "distribution": { "zipf": 2 } } },
    "events": [{ "at": "200ms", "slow": [1], "factor": 200, "for": "100ms" },
               { "at": "250ms", "crash": [2], "for": "100ms" }] })");
  config["system"] = system;
  config["store"]["replication"]["scheme"] = scheme;
  if (system == "time_series") config["workload"]["mix"] = {{"write", 1}, {"recent", 3}};
  if (system == "analytics") config["workload"]["mix"] = {{"event", 1}, {"dashboard", 1}};
  if (system == "video") config["video"]["by_creator"] = "global";
  if (system == "orders") config["orders"] = {{"partition_by", "order"}, {"by_customer", "global"}};
  return config;
}

void expect_to_act(const Feature& feature, Json config) {
  config.merge_patch(Json::parse(feature.patch));
  if (feature.event != nullptr) config["events"].push_back(Json::parse(feature.event));
  SCOPED_TRACE(config.dump());
  const Json metrics = Json::parse(
      run_scenario(config_from_text(config.dump(), "short.json", {}, built_in()).scenario(0))
          .metrics);
  EXPECT_GT(metrics.at(Json::json_pointer{feature.metric}), 0) << feature.metric;
  EXPECT_GT(metrics["requests"]["completed"], 0);
}

using Case = std::tuple<Feature, const char*>;
std::string name_of_case(const testing::TestParamInfo<Case>& info) {
  return fmt::format("{}_{}", std::get<0>(info.param).name, std::get<1>(info.param));
}

class ShortRunWithMitigation : public testing::TestWithParam<Case> {};
INSTANTIATE_TEST_SUITE_P(Of, ShortRunWithMitigation,
                         testing::Combine(testing::ValuesIn(kMitigations),
                                          testing::ValuesIn(kSystems)),
                         name_of_case);

TEST_P(ShortRunWithMitigation, ActsDespiteFaults) {
  const auto& [mitigation, system] = GetParam();
  for (const char* scheme : {"leaderless", "raft"}) {
    Json config = config_of(system, scheme);
    config["store"]["mitigations"] = Json::array({mitigation.name});
    expect_to_act(mitigation, config);
  }
}

class ShortRunWithMigration : public testing::TestWithParam<Case> {};
INSTANTIATE_TEST_SUITE_P(Of, ShortRunWithMigration,
                         testing::Combine(testing::ValuesIn(kMigrations),
                                          testing::ValuesIn(kSchemes)),
                         name_of_case);

TEST_P(ShortRunWithMigration, MovesDataDespiteFaults) {
  const auto& [migration, scheme] = GetParam();
  for (const char* system : {"kv_store", "orders"})
    expect_to_act(migration, config_of(system, scheme));
}

TEST(ShortRuns, CoverEveryMitigationSchemeAndPlanner) {
  std::set<std::string> covered{kSchemes.begin(), kSchemes.end()};
  for (const Feature& feature : kMitigations) covered.insert(feature.name);
  for (const Feature& feature : kMigrations) covered.insert(feature.name);
  covered.insert("minimal");  // the planner of joins and leaves
  const std::set<std::string> settings{"/store/mitigations/#/kind", "/store/replication/scheme",
                                       "/store/rebalance/planner"};
  std::set<std::string> found;
  for (const FieldRow& row : setting_rows(built_in())) {
    if (!settings.contains(row.pointer)) continue;
    found.insert(row.pointer);
    for (const auto& [choice, meaning] : row.options)
      EXPECT_TRUE(covered.contains(std::string{choice})) << row.pointer << ": add " << choice;
  }
  EXPECT_EQ(found, settings);
}

}  // namespace
}  // namespace shardsim::short_runs
