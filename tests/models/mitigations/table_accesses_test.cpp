// Goal: salts, copies, capacity and limits act on each access of a table, in the same way for all
// systems. Method: short runs under seed 1, compared with arithmetic. Where a count is random, its
// tolerance is at least 5 standard errors, so a check fails by chance with a probability below
// 1e-6.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "models/store/access/hottest_key_meter.h"
#include "tests/models/mitigations/mitigated_run.h"

namespace shardsim::mitigation_tests {
namespace {

/// Runs a system with RF 1 and no retries on 16 nodes, measured for one second.
Metrics run_system(const char* system, std::vector<std::string> set) {
  set.insert(set.begin(), fmt::format("system={}", system));
  return run(R"({ "duration": "1200ms", "warmup": "200ms", "cluster": { "nodes": 16 },
      "store": { "replication": { "replicas": 1 } }, "clients": { "retries": 0 },
      "workload": { "arrivals": { "rate": 1000 }, "keys": { "count": "10k" } } })",
             set);
}

std::string on_all_keys(const char* kind, int salts) {
  return fmt::format(R"(store.mitigations=[{{"kind": "{}", "keys": "all", "salts": {}}}])", kind,
                     salts);
}

constexpr const char* kAmpleCapacity =
    R"(store.capacity={"read_units": 1e9, "write_units": 1e9, "partition_read_units": 1e9,
                       "partition_write_units": 1e9})";

TEST(TableAccesses, CopiesOfPagesLoseNoWrite) {
  const Metrics m = run(R"({ "system": "orders", "duration": "3s",
      "store": { "replication": { "scheme": "raft" },
                 "mitigations": [{ "kind": "key_copies", "hot": { "window": "300ms" } }] },
      "workload": { "arrivals": { "rate": 800 }, "keys": { "count": 500 } },
      "events": [{ "at": "1500ms", "crash": [0], "for": "20ms", "disk": "lost" },
                 { "at": "1900ms", "crash": [1], "for": "20ms", "disk": "lost" }] })");
  EXPECT_GT(m["/mitigations/key_copies/extra_writes"], 100);
  EXPECT_EQ(m["/replication/acknowledged_writes_lost"], 0);
}

TEST(TableAccesses, SaltingDividesAHotPartitionKeyOfManyColdRecords) {
  std::vector<std::string> set{R"(store.key_scheme={"scheme": "composite", "sort_keys": 1000})",
                               R"(workload.mix={"put": 1})", "workload.arrivals.rate=4000",
                               R"(workload.keys={"count": "1M", "locality": "adjacent",
          "distribution": {"hotspot": {"hot_keys": 0.001, "hot_requests": 0.5}}})"};
  const double plain = run_system("kv_store", set)["/hotspot/partition/max"];
  set.emplace_back(R"(store.mitigations=[{"kind": "salting", "hot": {"window": "100ms"}}])");
  // 250 ± 16 of 2,000 writes on each of 8 salts, and the most on any of them.
  EXPECT_NEAR(run_system("kv_store", set)["/hotspot/partition/max"] / plain, 1.0 / 8, 0.05);
}

TEST(TableAccesses, SaltsDoNotCoincideWithThoseOfTheSchema) {
  const Metrics m = run_system(
      "orders", {R"(orders={"partition_by": "time", "order_ids": "with_shard", "time_shards": 8})",
                 R"(store.placement={"strategy": "maglev"})", R"(workload.mix={"place": 1})",
                 "workload.arrivals.rate=6400", on_all_keys("salting", 8)});
  EXPECT_LT(m["/hotspot/partition/max"], 100 + 6 * 10) << "64 partition keys";
}

TEST(TableAccesses, ReadModifyWriteReadsOneCopyAndWritesAll) {
  const Metrics m = run_system("kv_store", {R"(workload.mix={"read_modify_write": 1})",
                                            on_all_keys("key_copies", 8), kAmpleCapacity});
  EXPECT_NEAR(m["/replication/reads"] / m["/requests/completed"], 1, 0.01);
  EXPECT_NEAR(m["/capacity/admitted"] / m["/requests/completed"], 1 + 8, 0.09);
}

TEST(TableAccesses, RequestsGoStraightToTheKeyThatTheyUse) {
  for (const auto& [kind, operation] :
       {std::pair{"key_copies", "get"}, {"salting", "put"}, {"salting", "scan"}}) {
    std::vector<std::string> set{fmt::format(R"(workload.mix={{"{}": 1}})", operation),
                                 "store.placement=range",
                                 R"(workload.scan_length={"constant": 1})"};
    const double plain = run_system("kv_store", set)["/network/messages"];
    set.push_back(on_all_keys(kind, 4));
    EXPECT_NEAR(run_system("kv_store", set)["/network/messages"] / plain, 1, 0.01) << operation;
  }
}

TEST(TableAccesses, CopiesOfEveryKeyAreStoredAndMoved) {
  for (const char* system : {"kv_store", "orders"}) {
    std::vector<std::string> set{R"(workload.mix={"get": 1})", "store.placement=slots",
                                 R"(events=[{"at": "100ms", "add_nodes": 16}])",
                                 "store.rebalance.throttle=100GB"};
    const Metrics plain = run_system(system, set);
    set.push_back(on_all_keys("key_copies", 4));
    const Metrics copied = run_system(system, set);
    EXPECT_NEAR(copied["/hotspot/storage/mean"] / plain["/hotspot/storage/mean"], 4, 1e-4)
        << system;
    // Half of 10,000 partition keys move, with a standard error of 1%.
    EXPECT_NEAR(copied["/rebalance/sent_bytes"] / plain["/rebalance/sent_bytes"], 4, 0.25)
        << system;
  }
}

TEST(TableAccesses, EachSaltIsChargedForAPageOrForAllItsRows) {
  const auto units_over_unsalted = [](const char* orders) {
    std::vector<std::string> set{R"(workload.mix={"list": 1})",
                                 "workload.value_size=32KiB",
                                 R"(workload.scan_length={"constant": 8})",
                                 "workload.arrivals.rate=100",
                                 "workload.keys.distribution=uniform",
                                 orders,
                                 kAmpleCapacity};
    const double plain = run_system("orders", set)["/capacity/read_units_per_s"];
    set.push_back(on_all_keys("salting", 8));
    return run_system("orders", set)["/capacity/read_units_per_s"] / plain;
  };
  EXPECT_NEAR(units_over_unsalted("orders.past_orders=8"), 1, 0.03);
  EXPECT_NEAR(units_over_unsalted("orders.past_orders=100") / 8, 1, 0.03);
}

TEST(TableAccesses, PartialUpdateIsChargedForTheWholeRecord) {
  const Metrics m =
      run_system("kv_store", {R"(workload.mix={"put": 1})", "workload.value_size=4KiB",
                              "workload.update_share=0.1", kAmpleCapacity});
  EXPECT_EQ(m["/capacity/write_units_per_s"], 4 * m["/capacity/admitted"]);
}

TEST(TableAccesses, BatchedWritesAreChargedAndThrottled) {
  const Metrics m = run_system("video", {"video.view_batch=1ms", R"(workload.mix={"view": 1})",
                                         R"(store.capacity={"write_units": 100, "saved": "0s"})"});
  EXPECT_NEAR(m["/capacity/write_units_per_s"], 100, 2);
  EXPECT_NEAR(m["/replication/acknowledged_writes"], 100, 2);
}

TEST(TableAccesses, WriteOfAllCopiesIsAdmittedAsAWhole) {
  // The bucket never holds more than one copy's units.
  const Metrics m =
      run_system("kv_store", {R"(workload.mix={"put": 1})", on_all_keys("key_copies", 8),
                              R"(store.capacity={"write_units": 800, "saved": "0s"})"});
  EXPECT_NEAR(m["/requests/completed"], 100, 2);
  EXPECT_EQ(m["/mitigations/key_copies/partly_written"], 0);
}

TEST(TableAccesses, IndexWithoutCapacityThrottlesWholeRequests) {
  for (const char* index : {"global", "async"}) {
    const Metrics m = run_system(
        "orders", {fmt::format("orders.by_order={}", index), R"(workload.mix={"place": 1})",
                   "workload.value_size=500B", "duration=10200ms", "workload.arrivals.rate=200",
                   R"(store.capacity={"table": "by_order", "write_units": 100, "saved": "0s"})"});
    // The outbox delays the charges of up to 100 ms, or 20 orders.
    EXPECT_NEAR(m["/requests/completed"], 1000, 40) << index;
    EXPECT_NEAR(m["/capacity/admitted"], 1000, 40) << index;
    EXPECT_EQ(m["/orders/half_written"], 0) << index;
    EXPECT_LT(m["/orders/index_backlog"], 45) << index;
  }
}

struct OneHotKey {
  const char* system;
  const char* write;
};
class KeyLimits : public testing::TestWithParam<OneHotKey> {
 protected:
  /// One key gets all 1,000 writes per second, each of one unit.
  static Metrics run_with(const std::string& setting, const std::string& mitigations) {
    return run_system(GetParam().system,
                      {fmt::format(R"(workload.mix={{"{}": 1}})", GetParam().write),
                       R"(workload.keys={"count": 100, "distribution": {"measured": {
                            "hottest": [{"share": 0.999999}], "exponent": 0}}})",
                       "store.limits.after_splits=false", "duration=3200ms", setting, mitigations});
  }
};
INSTANTIATE_TEST_SUITE_P(Of, KeyLimits,
                         testing::Values(OneHotKey{"kv_store", "put"},
                                         OneHotKey{"time_series", "write"},
                                         OneHotKey{"video", "view"},
                                         OneHotKey{"analytics", "event"},
                                         OneHotKey{"orders", "place"}),
                         [](const auto& row) { return row.param.system; });

TEST_P(KeyLimits, CountTheWritesOfTheHottestKey) {
  const Metrics m = run_with("store.limits.key_writes=400", "store.mitigations=[]");
  EXPECT_NEAR(m["/limits/key_writes/value"], 1000, 100);
}

TEST_P(KeyLimits, RateLimitThrottlesTheHottestKey) {
  // The burst of 200 writes ends 50 ms after the warm-up.
  const Metrics m = run_with("store.limits.key_rate_limit=200", "store.mitigations=[]");
  EXPECT_NEAR(m["/requests/completed"], 3 * 200 + 40, 100);
}

TEST(TableAccesses, KeyLimitCountsEachSaltAndTheUnitsOfAPage) {
  std::vector<std::string> set{R"(orders={"by_time": "async", "range_orders": 1024})",
                               R"(workload.mix={"range": 1})", "workload.value_size=256B",
                               R"(store.limits={"key_reads": 6000, "read_unit": "4KiB",
                                                "after_splits": false})"};
  const Metrics whole = run_system("orders", set);
  EXPECT_NEAR(whole["/limits/key_reads/value"] / whole["/requests/offered"], 64, 1);
  set.push_back(on_all_keys("salting", 4));
  const Metrics salted = run_system("orders", set);
  EXPECT_NEAR(salted["/limits/key_reads/value"] / salted["/requests/offered"], 16, 1);
}

TEST(TableAccesses, RangeScansCountTowardTheLimitsOfTheirFirstKey) {
  const Metrics m =
      run_system("kv_store", {R"(workload.mix={"scan": 1})", "workload.keys.count=1",
                              "duration=3200ms", R"(store.limits={"key_rate_limit": 100})"});
  EXPECT_NEAR(m["/requests/completed"], 3 * 100, 3);
}

TEST(TableAccesses, SaltsDivideTheWritesOfAShardKeyOfATable) {
  const Metrics m = run_system(
      "table", {R"(table={"columns": {"id": "unique", "day": {"distinct": 1}}, "shard_key": ["day"],
                          "queries": {"add": {"insert": true}}})",
                "store.limits.key_writes=100", on_all_keys("salting", 2)});
  EXPECT_NEAR(m["/limits/key_writes/value"], 500, 1e-6);
}

HottestKeyUnits measure_keys(std::uint64_t (*key_of)(std::uint64_t bits, int index)) {
  RunCounters counters;
  HottestKeyMeter meter{counters};
  const RandomStream stream{1, Purpose::test};
  for (int i = 0; i < 200'000; ++i)
    meter.add(key_of(stream.bits({.request = static_cast<std::uint64_t>(i)}).a, i), 1);
  HottestKeyUnits hottest;
  meter.report(hottest);
  return hottest;
}

TEST(HottestKeyMeter, DoesNotOverstateTheLargestOfEqualKeys) {
  // The largest of the 2,000 counts would be about 135.
  EXPECT_LT(measure_keys([](std::uint64_t bits, int) { return bits % 2000; }).units, 100 + 5 * 10);
}

TEST(HottestKeyMeter, CountsOneOfSeveralKeysThatTakeTurns) {
  const auto in_turn = [](std::uint64_t, int i) { return static_cast<std::uint64_t>(i % 10); };
  EXPECT_NEAR(measure_keys(in_turn).units, 20'000, 10);
}

TEST(HottestKeyMeter, FindsAKeyWithOnePercentAndFollowsItsSuccessor) {
  const HottestKeyUnits hottest = measure_keys([](std::uint64_t bits, int i) -> std::uint64_t {
    return bits % 100 != 0 ? bits : 1 + (i >= 131'072);
  });
  EXPECT_NEAR(hottest.units, 2000, 5 * 45);
  EXPECT_NEAR(hottest.standard_error, 45, 3);
}

TEST(TableAccesses, FanOutOfATimelineCountsPartitionsAndNotFollowees) {
  const Metrics m = run_system(
      "feed", {R"(feed={"fan_out": "read", "followers": {"mean": 40}})",
               R"(workload.mix={"home": 1})", "cluster.nodes=4", "workload.keys.count=100k",
               "workload.arrivals.rate=100", "store.placement=modulo"});
  EXPECT_GT(m["/ops/home/partitions_touched"], 3.9);
  EXPECT_LE(m["/ops/home/partitions_touched"], 4);
}

}  // namespace
}  // namespace shardsim::mitigation_tests
