// Goal: `outbox_batching` saves the predicted CPU time at the predicted lag in every system with an
// outbox, and changes nothing else about the index entries. Method: compare runs that only insert,
// with constant service times, with closed forms and with unbatched runs.
//
// Each bound is 5 standard deviations, so a correct model fails a check under fewer than one in a
// million seeds.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "sim/scenario/run_estimate.h"
#include "tests/support/allocations_in_run.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

/// A system in which each `insert` causes one asynchronous index entry.
struct BatchedIndex {
  const char* name;
  const char* system;
  const char* settings;
  const char* insert;
  bool is_by_time{};  ///< otherwise the entries scatter evenly over the nodes
};
constexpr BatchedIndex kBatchedIndexes[] = {
    {"OrdersByTime", "orders", R"("by_time": "async", "time_shards": 16)", "place", true},
    {"OrdersById", "orders", R"("by_order": "async")", "place"},
    {"VideosByCreator", "video",
     R"("partition_by": "video", "by_creator": "async", "creator_exponent": 0)", "upload"},
    {"TableByUser", "table", R"("rows": "1M", "shard_key": ["id"],
       "columns": { "id": "unique", "user": { "distinct": "100k" } },
       "indexes": [{ "columns": ["user"], "kind": "async" }],
       "queries": { "add": { "insert": true } })",
     "add"}};

class OutboxBatching : public testing::TestWithParam<BatchedIndex> {
 protected:
  static constexpr int kSeed = 1;
  static constexpr double kNodes = 8;
  static constexpr double kRate = 8000;
  static constexpr double kIntervalS = 0.02;
  static constexpr double kPutS = 142e-6;
  static constexpr double kMultiPutS = 7.3e-6;
  static constexpr double kSigmas = 5;

  struct Variant {
    bool is_batching{true};
    const char* scheme{"leaderless"};
    const char* store{""};  ///< further members of `store`, each after a comma
    const char* length{R"("duration": "1100ms", "warmup": "100ms")"};
  };
  static Scenario scenario_of(const Variant& variant) {
    const BatchedIndex& index = GetParam();
    const std::string text = fmt::format(
        R"({{ "system": "{0}", "seed": {1}, {2},
          "{0}": {{ {3}, "outbox_interval": "20ms", "outbox_batching": {4} }},
          "cluster": {{ "nodes": 8, "node": {{ "servers": 4, "service": {{ "coordinate": "0s",
            "put": {{ "constant": "142us" }}, "multi_put": {{ "constant": "7.3us" }},
            "write_kib": "0s" }} }} }},
          "store": {{ "placement": "modulo",
                      "replication": {{ "replicas": 1, "scheme": "{5}" }}{6} }},
          "workload": {{ "arrivals": {{ "rate": "8k/s" }}, "mix": {{ "{7}": 1 }}{8} }} }})",
        index.system, kSeed, variant.length, index.settings, variant.is_batching, variant.scheme,
        variant.store, index.insert,
        index.system == std::string{"table"} ? "" : R"(, "keys": { "distribution": "uniform" })");
    return config_from_text(text, "c.json", {}, built_in()).scenario(0);
  }
  static nlohmann::json metrics_with(const Variant& variant) {
    return nlohmann::json::parse(run_scenario(scenario_of(variant)).metrics);
  }

  /// The pairs of a node's outbox and a shard to which it writes.
  static double queue_count() { return GetParam().is_by_time ? kNodes : kNodes * kNodes; }
  /// A poll writes to a shard unless its Poisson number of entries is 0.
  static double batches_per_s() {
    return queue_count() / kIntervalS * -std::expm1(-kRate * kIntervalS / queue_count());
  }
  /// The mean CPU utilization at `rate` inserts/s.
  static double utilization(double rate) {
    return (rate * (kPutS + kMultiPutS) + batches_per_s() * (kPutS - kMultiPutS)) / (4 * kNodes);
  }
  /// The standard deviation of utilization(kRate) in a run of `run_s`, if all counts were Poisson.
  static double utilization_sigma(double run_s) {
    return (std::sqrt(kRate / run_s) + std::sqrt(batches_per_s() / run_s)) * kPutS / (4 * kNodes);
  }

  testing::ScopedTrace seed_{__FILE__, __LINE__, fmt::format("seed {}", kSeed)};
};
INSTANTIATE_TEST_SUITE_P(Every, OutboxBatching, testing::ValuesIn(kBatchedIndexes),
                         [](const auto& i) { return i.param.name; });

TEST_P(OutboxBatching, BatchSizeCpuAndLagMatchClosedForms) {
  for (const char* scheme : {"leaderless", "raft"}) {
    SCOPED_TRACE(scheme);
    const nlohmann::json m = metrics_with({.scheme = scheme});
    const double inserts = m["requests"]["offered"];
    // The number of batches is binomial. About 4 inserts are in flight at each end of the run.
    const double polls = queue_count() / kIntervalS;
    const double batches_sigma = std::sqrt(batches_per_s() * (1 - batches_per_s() / polls) + 8);
    const double messages = m["hotspot"]["node_requests"]["mean"].get<double>() * kNodes;
    const double batches_at_rate = polls * -std::expm1(-inserts / polls);
    EXPECT_NEAR(messages - inserts, batches_at_rate, kSigmas * batches_sigma);
    EXPECT_NEAR(m["hotspot"]["node"]["mean"].get<double>(), utilization(inserts),
                kSigmas * batches_sigma * kPutS / (4 * kNodes));

    // An entry waits a uniform part of the interval, then for a round trip and its batch.
    constexpr double kMaxWriteUs = 2000;
    const nlohmann::json& lag = m[GetParam().system]["index_lag_us"];
    for (const auto& [name, quantile] : {std::pair{"p50", 0.5}, std::pair{"p99", 0.99}}) {
      const double sigma = std::sqrt(quantile * (1 - quantile) / inserts);
      EXPECT_GT(lag[name], 1e6 * kIntervalS * (quantile - kSigmas * sigma));
      EXPECT_LT(lag[name], 1e6 * kIntervalS * (quantile + kSigmas * sigma) + kMaxWriteUs);
    }
  }
}

TEST_P(OutboxBatching, EachEntryIsAcknowledgedChargedAndStoredAsWithoutBatching) {
  constexpr const char* kCapacity =
      R"(, "capacity": { "write_units": "1M/s", "partition_write_units": "1M/s" })";
  const nlohmann::json batched = metrics_with({.store = kCapacity});
  const nlohmann::json single = metrics_with({.is_batching = false, .store = kCapacity});
  // The runs have the same requests, but differ in the entries that are pending at either end.
  const double tolerance = kSigmas * std::sqrt(2 * kRate * kIntervalS) / kRate;
  for (const char* path : {"/replication/acknowledged_writes", "/capacity/write_units_per_s"}) {
    const nlohmann::json::json_pointer metric{path};
    EXPECT_NEAR(batched[metric].get<double>() / single[metric].get<double>(), 1, tolerance) << path;
  }
  EXPECT_NEAR(batched["cost"]["write_amplification"].get<double>() /
                  single["cost"]["write_amplification"].get<double>(),
              1, tolerance);
}

TEST_P(OutboxBatching, CheckAndSampledRunsPredictTheUtilization) {
  EXPECT_NEAR(estimate_run_cost(scenario_of({})).mean_utilisation, utilization(kRate),
              kSigmas * utilization_sigma(0.25));
  if (GetParam().is_by_time) return;  // such a run is never sampled
  const RunResult run =
      run_scenario(scenario_of({.length = R"("duration": "1min", "detail": "1M")"}));
  EXPECT_FALSE(run.sampling.empty());
  EXPECT_NEAR(nlohmann::json::parse(run.metrics)["hotspot"]["node"]["mean"].get<double>(),
              utilization(kRate), kSigmas * utilization_sigma(1));
}

// An update that followed its order to the new node's time shard would leave the entry's newest
// version outside its partition, which counts as a lost write.
TEST(BatchedTimeIndex, EntryKeepsItsShardWhenItsOrderMigrates) {
  const nlohmann::json m =
      metrics_of("orders", R"("by_time": "async", "time_shards": 16, "outbox_batching": true,
                   "order_ids": "with_shard", "recent_orders": 500)",
                 R"("seed": 1, "duration": "2s", "cluster": { "nodes": 4 },
         "store": { "placement": "modulo", "replication": { "replicas": 1 } },
         "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 100 },
                       "mix": { "place": 0.2, "update": 0.8 } },
         "events": [{ "at": "1s", "add_nodes": 1 }])");
  EXPECT_GT(m["rebalance"]["sent_bytes"], 0);
  EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
}

TEST(BatchedTimeIndex, LargeBacklogIsSentInSeveralBatches) {
  const nlohmann::json m =
      metrics_of("orders", R"("by_time": "async", "outbox_batching": true, "outbox_interval": "1s",
                   "lines": 499)",
                 R"("seed": 1, "duration": "5s", "warmup": "1s", "cluster": { "nodes": 1 },
         "store": { "replication": { "replicas": 1 } },
         "workload": { "arrivals": { "process": "constant", "rate": "200/s" },
                       "mix": { "place": 1 } })");
  // Two entries of 500 records fill a batch. One message of each kind may straddle an end.
  EXPECT_NEAR(m["hotspot"]["node_requests"]["mean"].get<double>(), 800 + 400, 2);
}

TEST(BatchedTimeIndex, NoAllocationsOnceEveryOrderWasUpdated) {
  const ConfigFile config = config_from_text(R"({
    "system": "orders", "seed": 1, "duration": "11s", "cluster": { "nodes": 8 },
    "orders": { "partition_by": "order", "by_customer": "async", "by_time": "async",
                "outbox_batching": true, "outbox_interval": "20ms", "recent_orders": 200 },
    "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "update": 1 },
                  "keys": { "count": 20, "distribution": "uniform" } },
    "events": [{ "at": "1s", "slow": [0, 1, 2, 3, 4, 5, 6, 7], "factor": 30, "for": "100ms" }] })",
                                             "steady", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 8s, 10s);
  EXPECT_GE(counted.requests, 9'000u);
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
