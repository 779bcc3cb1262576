// Goal: a mitigation or capacity setting means the same in `table` as in `kv_store`. Method: send
// the same reads and updates of one record to both systems, with seed 1. Common random numbers give
// both the same arrivals, operations and salts, so the results must be equal. The record has
// another hash in each system, so loads are compared in sorted order. Two of its four salts share
// one of the 16,384 slots with probability 4e-4, which is the false-positive rate.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <numeric>
#include <string>
#include <vector>

#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/scenario/run.h"
#include "sim/scenario/run_observer.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim::same_as_kv_store {
namespace {

constexpr const char* kKvStore = R"(
  "workload": { "arrivals": { "rate": 400 }, "value_size": "6KB", "keys": { "count": 1 },
                "mix": { "get": 0.8, "put": 0.2 } })";
constexpr const char* kTable = R"(
  "system": "table",
  "table": { "rows": 1, "row_size": "6KB", "columns": { "id": "unique" },
             "queries": { "get": { "where": ["id"] }, "edit": { "update": true, "where": ["id"] } } },
  "workload": { "arrivals": { "rate": 400 }, "mix": { "get": 0.8, "edit": 0.2 } })";

constexpr const char* kAmple =
    R"("capacity": { "write_units": 1e6, "partition_write_units": 1e6 })";
constexpr const char* kScarce =
    R"("capacity": { "write_units": 800, "partitions": 4, "saved": "0s" })";

struct Setting {
  const char* name;
  const char* mitigations;
  const char* store = kAmple;  ///< further members of `store`
};

SystemReport report_of(const char* system, const Setting& setting) {
  struct Reporter final : RunObserver {
    void ended(RunParts run, const std::string&) override { run.system.report(report); }
    SystemReport report;
  } reporter;
  const std::string config = fmt::format(
      R"({{ "seed": 1, "duration": "3s",
            "cluster": {{ "nodes": 8, "node": {{ "database": "cassandra", "record_overhead": "0B" }},
                          "topology": {{ "zones": 1, "racks": 1 }} }},
            "store": {{ "placement": "slots", "replication": {{ "replicas": 1 }}, "mitigations": [{}], {} }},
            {} }})",
      setting.mitigations, setting.store, system);
  run_scenario(config_from_text(config, "c.json", {}, built_in()).scenario(0),
               {.observer = &reporter, .chance = false});
  std::erase(reporter.report.partition_requests, 0);
  std::ranges::sort(reporter.report.partition_requests, std::greater{});
  return reporter.report;
}

class SameAsKvStore : public testing::TestWithParam<Setting> {};
INSTANTIATE_TEST_SUITE_P(
    Every, SameAsKvStore,
    testing::Values(
        Setting{"NoMitigation", ""}, Setting{"FrontCache", R"("front_cache")"},
        Setting{"Coalescing", R"("coalescing")"},
        Setting{"SaltingOfAllKeys", R"({ "kind": "salting", "salts": 4, "keys": "all" })"},
        Setting{"SaltingOfHotKeys", R"({ "kind": "salting", "salts": 4 })"},
        Setting{"CopiesOfAllKeys", R"({ "kind": "key_copies", "salts": 4, "keys": "all" })"},
        Setting{"CopiesOfHotKeys", R"({ "kind": "key_copies", "salts": 4 })"},
        Setting{"ScarceCapacity", "", kScarce},
        Setting{"AdaptiveCapacity", R"("adaptive_capacity")", kScarce},
        Setting{"SplitForHeat", R"({ "kind": "split_for_heat", "after": 1 })", kScarce},
        Setting{"RateLimitPerKey", "", R"("capacity": {}, "limits": { "key_rate_limit": 200 })"}),
    [](const auto& setting) { return setting.param.name; });

TEST_P(SameAsKvStore, ReadsAndUpdatesOfARecordGiveTheSameLoadsUnitsAndBytes) {
  const SystemReport kv = report_of(kKvStore, GetParam());
  const SystemReport table = report_of(kTable, GetParam());
  ASSERT_GT(kv.capacity.admitted, 100u);
  EXPECT_EQ(table.partition_requests, kv.partition_requests);
  EXPECT_EQ(table.capacity.admitted, kv.capacity.admitted);
  EXPECT_EQ(table.capacity.throttled, kv.capacity.throttled);
  EXPECT_EQ(table.capacity.read_units, kv.capacity.read_units);
  EXPECT_EQ(table.capacity.write_units, kv.capacity.write_units);
  EXPECT_EQ(std::accumulate(table.storage_bytes.begin(), table.storage_bytes.end(), 0.0),
            std::accumulate(kv.storage_bytes.begin(), kv.storage_bytes.end(), 0.0));
}

}  // namespace
}  // namespace shardsim::same_as_kv_store
