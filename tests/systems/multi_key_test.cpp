// Goal: multi-key requests send one message per node, cost the configured time per message and per
// record, and give the same guarantees as single-key requests. Method: compare the total CPU time
// with the expected number of messages; count lost writes and stale reads while nodes fail and
// join.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

constexpr double kFirstRecordCost = 100e-6;  ///< seconds for a message's first record
constexpr double kExtraRecordCost = 10e-6;   ///< seconds per additional record
constexpr double kRate = 500;

Numbers metrics_in(const std::string& text) {
  return parse_numeric_metrics(
      run_scenario(config_from_text(text, "c.json", {}, built_in()).scenario(0)).metrics);
}

struct MultiKeyCase {
  const char* name;
  double nodes;
  double replicas;
  const char* store;     ///< members of `store`, besides the replicas
  const char* workload;  ///< members of `workload`
  double keys;           ///< records per request and replica
  double messages;       ///< expected messages per request
};

/// The expected number of nodes contacted if each of `keys` keys is on `replicas` of `nodes` nodes.
double expected_nodes_contacted(double nodes, double keys, double replicas = 1) {
  return nodes * (1 - std::pow(1 - replicas / nodes, keys));
}

class SeveralKeys : public testing::TestWithParam<MultiKeyCase> {};
INSTANTIATE_TEST_SUITE_P(
    Every, SeveralKeys,
    testing::Values(
        MultiKeyCase{"GetsOnFiveNodes", 5, 1, "", R"("mix": { "multi_get": 1 }, "multi_keys": 100)",
                     100, expected_nodes_contacted(5, 100)},
        MultiKeyCase{"GetsOnFortyNodes", 40, 1, "",
                     R"("mix": { "multi_get": 1 }, "multi_keys": 100)", 100,
                     expected_nodes_contacted(40, 100)},
        MultiKeyCase{"PutsToAllReplicas", 20, 3, "",
                     R"("mix": { "multi_put": 1 }, "multi_keys": 10)", 10,
                     expected_nodes_contacted(20, 10, 3)},
        // Each of the three nodes leads some of the keys, and writes to the two others.
        MultiKeyCase{"PutsThroughLeaders", 3, 3, R"(, "scheme": "raft")",
                     R"("mix": { "multi_put": 1 }, "multi_keys": 50)", 50, 9},
        MultiKeyCase{"ReadsOfLeaders", 10, 3, R"(, "scheme": "raft")",
                     R"("mix": { "multi_get": 1 }, "multi_keys": 30)", 30,
                     expected_nodes_contacted(10, 30)},
        MultiKeyCase{
            "NamesOfASaltedKey", 10, 1,
            R"(}, "mitigations": [{ "kind": "salting", "keys": "all", "salts": 20 }], "rebalance": {)",
            R"("mix": { "get": 1 })", 20, expected_nodes_contacted(10, 20)}),
    [](const auto& i) { return i.param.name; });

TEST_P(SeveralKeys, MultiKeyRequestsSendOneMessagePerNode) {
  const MultiKeyCase& s = GetParam();
  const std::string text = fmt::format(
      R"({{ "seed": 1, "duration": "9s", "warmup": "1s",
            "cluster": {{ "nodes": {0}, "node": {{ "servers": 8, "service": {{
              "coordinate": "0s", "get": "100us", "multi_get": "10us", "put": "100us",
              "multi_put": "10us", "read_kib": "0s", "write_kib": "0s" }} }} }},
            "store": {{ "placement": "modulo", "replication": {{ "replicas": {1}, "read_quorum": 1,
                        "write_quorum": {1} {2} }} }},
            "workload": {{ "arrivals": {{ "process": "constant", "rate": {3} }}, {4},
                           "keys": {{ "count": "1G", "distribution": "uniform" }} }} }})",
      s.nodes, s.replicas, s.store, kRate, s.workload);
  const Numbers m = metrics_in(text);
  const double records = s.keys * (std::string_view{s.name}.starts_with("Puts") ? s.replicas : 1);
  const double work = s.messages * kFirstRecordCost + (records - s.messages) * kExtraRecordCost;
  const double busy = m.at("/metrics/hotspot/node/mean") * s.nodes * 8 / kRate;
  // The number of nodes per request has a standard deviation below 1.6. Over 4,000 requests, 4.9
  // standard errors are 0.13 messages of 90 us, less than 1% of the work.
  EXPECT_NEAR(busy / work, 1, 0.01);
  EXPECT_EQ(m.at("/metrics/requests/failed/total"), 0);
}

// Half of the records fit into memory, and all are equally popular. 400 requests for 50 keys have
// read 20,000 records: a standard error of 0.0036 of the misses. Each write is one of ten records,
// on three nodes, with a flush for each message.
TEST(SeveralKeysStored, MultiKeyRequestsMissCachePerRecordAndFlushLogPerMessage) {
  const auto stored = [](const char* workload) {
    return metrics_in(fmt::format(
        R"({{ "seed": 1, "duration": "5s", "warmup": "1s",
              "cluster": {{ "nodes": 3, "node": {{ "memory": "50MB", "log": {{ "flush": "100us" }},
                                                 "disk": {{ "read": "100us" }} }} }},
              "store": {{ "replication": {{ "replicas": 3, "read_quorum": 1, "write_quorum": 3,
                                          "read_from": "quorum" }} }},
              "workload": {{ "arrivals": {{ "process": "constant", "rate": 100 }}, {},
                             "value_size": 1000,
                             "keys": {{ "count": "100k", "distribution": "uniform" }} }} }})",
        workload));
  };
  const Numbers reads = stored(R"("mix": { "multi_get": 1 }, "multi_keys": 50)");
  EXPECT_NEAR(reads.at("/metrics/storage/miss_fraction"), 0.5, 0.02);
  // The 50 keys are in one message. A job waits for the misses one by one.
  EXPECT_NEAR(reads.at("/metrics/storage/disk_wait_mean_us"), 25 * 100, 100);
  const Numbers writes = stored(R"("mix": { "multi_put": 1 }, "multi_keys": 10)");
  EXPECT_EQ(writes.at("/metrics/storage/flushes"), 400 * 3);
}

/// Runs one node whose disk serves one access per millisecond and whose memory caches almost none
/// of its data.
Numbers run_disk_bound(const char* system, const char* store, const char* workload) {
  return metrics_in(fmt::format(
      R"({{ "seed": 1, "duration": "21s", "warmup": "1s", "system": {},
            "cluster": {{ "nodes": 1, "node": {{ "memory": "1MB",
                                               "disk": {{ "read": "1ms", "places": 1 }} }} }},
            "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} {} }},
            "workload": {{ "arrivals": {{ "process": "constant", "rate": 5 }}, {} }} }})",
      system, store, workload));
}

// A dashboard reads 20 points per device, and each device's points are a separate disk access under
// every partitioning.
TEST(ScansStored, DashboardTakesOneDiskAccessPerDevice) {
  for (const char* by : {"device", "window", "device_and_window"}) {
    const std::string system = fmt::format(
        R"("time_series", "time_series": {{ "partition_by": "{}", "dashboard_devices": 50 }})", by);
    const Numbers m = run_disk_bound(system.c_str(), "",
                                     R"("mix": { "dashboard": 1 },
                                 "keys": { "count": "10M", "distribution": "uniform" })");
    EXPECT_NEAR(m.at("/metrics/storage/disk_wait_mean_us"), 50'000, 50) << by;
    EXPECT_NEAR(m.at("/metrics/storage/disk_utilisation"), 5 * 0.050, 1e-3) << by;
  }
}

// 1,000 rows of 1,000 bytes are 7.6 times 128 KiB, whatever the page size.
TEST(ScansStored, ContiguousScanTakesOneDiskAccessPer128KiB) {
  for (const char* page : {"1000", "100", "7"}) {
    const std::string store = fmt::format(
        R"(, "placement": {{ "strategy": "range", "partitions": 1 }}, "scan_page": {})", page);
    const Numbers m = run_disk_bound(
        R"("kv_store")", store.c_str(),
        R"("mix": { "scan": 1 }, "scan_length": { "constant": 1000 }, "value_size": 1000,
                                 "keys": { "count": "10M", "distribution": "uniform" })");
    EXPECT_NEAR(m.at("/metrics/storage/disk_utilisation"), 5 * 0.008, 1e-4) << page;
  }
}

TEST(SeveralKeysInTrouble, MultiKeyRequestsHaveNoLostWritesOrStaleReadsUnderFaults) {
  for (const char* replication :
       {R"("read_quorum": 2, "write_quorum": 2)", R"("scheme": "raft")",
        R"("scheme": "primary_backup")",
        R"("read_quorum": 2, "write_quorum": 2, "hinted_handoff": true)"}) {
    const Numbers m = metrics_in(fmt::format(
        R"({{ "seed": 3, "duration": "12s", "warmup": "1s",
              "cluster": {{ "nodes": 6, "failure_detection": "300ms" }},
              "store": {{ "replication": {{ "replicas": 3, {} }} }},
              "workload": {{ "arrivals": {{ "rate": "300/s" }}, "keys": {{ "count": 2000 }}, "value_size": "1KiB",
                             "mix": {{ "multi_get": 1, "multi_put": 1, "get": 1 }}, "multi_keys": 12 }},
              "clients": {{ "timeout": "200ms", "retries": 3 }},
              "events": [ {{ "at": "3s", "crash": [1], "for": "2s" }}, {{ "at": "7s", "add_nodes": 2 }},
                          {{ "at": "9s", "loss": 0.02, "for": "1s" }} ] }})",
        replication));
    EXPECT_GT(m.at("/metrics/ops/multi_put/completed"), 900) << replication;
    EXPECT_GT(m.at("/metrics/ops/multi_get/completed"), 900) << replication;
    EXPECT_EQ(m.at("/metrics/replication/acknowledged_writes_lost"), 0) << replication;
    EXPECT_EQ(m.at("/metrics/replication/stale_reads"), 0) << replication;
    const std::string parts = "/metrics/ops/multi_put/latency_parts_us/all/";
    double sum = 0;
    for (const char* part : {"client_wait", "network", "queue", "service", "retry", "straggler"}) {
      sum += m.at(parts + part);
    }
    const double mean = m.at("/metrics/ops/multi_put/latency_us/completed/mean");
    EXPECT_NEAR(sum / mean, 1, 1e-3) << "the parts of a latency add up to it: " << replication;
  }
}

TEST(SeveralKeysAllocate, MultiKeyRequestsDoNotAllocateOnceEveryKeyIsWritten) {
  // 60,000 records are written before the measured span, so each of the 1,000 keys is written,
  // except with probability 1,000 e^-60.
  const ConfigFile config = config_from_text(
      R"({ "duration": "9s", "cluster": { "nodes": 10 },
           "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": 1000, "distribution": "uniform" },
                         "mix": { "multi_get": 0.5, "multi_put": 0.5 }, "multi_keys": 15 },
           "events": [ { "at": "1s", "slow": [0, 1, 2, 3, 4], "factor": 20, "for": "300ms" } ] })",
      "c.json", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 4s, 8s);
  EXPECT_GE(counted.requests, 6'000u);
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
