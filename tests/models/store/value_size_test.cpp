// Goal: a value's size adds transfer time at network interfaces and CPU time on nodes, once each.
// Method: deterministic runs without queueing, compared with closed-form latencies.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

/// A deterministic config: 100 MB/s interfaces, 100 us one-way latency, and scans of 10 rows.
/// There are many keys, so that no scan is cut short by the end of the table.
constexpr const char* kDeterministicConfig = R"({
  "name": "sizes", "duration": "20s",
  "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
    "network": { "same_rack": "100us", "same_zone": "100us", "jitter": "0s", "bandwidth": "800Mbit/s" },
    "node": { "service": { "coordinate": "10us", "get": "200us", "put": "300us", "scan": "100us",
                           "scan_row": "1us", "read_kib": "7us", "write_kib": "30us" } } },
  "store": { "placement": { "strategy": "range", "partitions": 1 },
             "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
  "workload": { "arrivals": { "process": "constant", "rate": 2 }, "keys": { "count": "100k" },
                "scan_length": { "constant": 10 } }
})";

Scenario scenario(const std::string& operation, int bytes, std::vector<std::string> set = {}) {
  set.push_back(fmt::format("workload.mix={{\"{}\": 1}}", operation));
  set.push_back(fmt::format("workload.value_size={}", bytes));
  return config_from_text(kDeterministicConfig, "sizes", {.set = set, .seed = {}}, built_in())
      .scenario(0);
}

TEST(ValueSize, AddsTransferTimeAndCpuTimeOnceEach) {
  for (const int bytes : {100, 1024, 1'000'000}) {
    const double kib = bytes / 1024.0;
    // In microseconds: the round trip with a 100-byte header each way, plus coordination.
    const double ways = 2 * (100 + 1) + 10;
    const auto through = [](double payload) { return payload / 100; };
    const auto expect_mean = [&](const char* operation, double expected) {
      const Numbers m = parse_numeric_metrics(run_scenario(scenario(operation, bytes)).metrics);
      // Each step rounds to a nanosecond, and metrics have six digits.
      EXPECT_NEAR(m.at(fmt::format("/metrics/ops/{}/latency_us/mean", operation)), expected,
                  0.02 + 1e-5 * expected)
          << operation << " of " << bytes;
    };
    expect_mean("get", ways + 200 + 7 * kib + through(bytes));
    expect_mean("put", ways + 300 + 30 * kib + through(bytes));
    expect_mean("scan", ways + 100 + 10 * (1 + 7 * kib) + through(10 * bytes));
  }
}

TEST(ValueSize, PartialUpdateIsChargedOnlyForWrittenBytes) {
  constexpr double kKib = 20'000 / 1024.0;
  const auto mean = [](const char* operation) {
    const Scenario e = scenario(operation, 20'000, {"workload.update_share=0.1"});
    return parse_numeric_metrics(run_scenario(e).metrics)
        .at(fmt::format("/metrics/ops/{}/latency_us/mean", operation));
  };
  // 2,000 bytes are transferred at 100 bytes/us and written; all 20,000 are read.
  const double written = 2 * (100 + 1) + 10 + 20 + 300 + 3 * kKib;
  EXPECT_NEAR(mean("put"), written, 0.05);
  EXPECT_NEAR(mean("read_modify_write"), written + 200 + 7 * kKib, 0.05);
}

}  // namespace
}  // namespace shardsim
