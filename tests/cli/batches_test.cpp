// Goal: the interval of a single run has the true value as often as it claims. Method: one server
// with exponential service, M/M/1, whose time in the system is exponential with the mean 1 / (mu -
// lambda). Bound: of 200 events of probability 0.95, at least 173 happen, except once in a million.

#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/stats/statistics.h"
#include "sim/tools/stats/verdicts.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

std::string metrics_of_mm1(std::uint64_t seed, const std::string& duration) {
  const std::string text = R"({
    "name": "mm1", "duration": ")" +
                           duration + R"(", "warmup": "1s",
    "cluster": { "nodes": 1, "topology": { "zones": 1, "racks": 1 },
                 "network": { "same_rack": "0s", "same_zone": "0s", "cross_zone": "0s" },
                 "node": { "servers": 1, "queue": 100000,
                           "service": { "coordinate": "0s", "get": { "exponential": "1ms" },
                                        "read_kib": "0s" } } },
    "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
    "workload": { "arrivals": { "rate": "500/s" }, "keys": { "count": 100 },
                  "mix": { "get": 1 }, "value_size": 1 },
    "clients": { "timeout": "10s", "retries": 0 } })";
  const ConfigFile config =
      config_from_text(text, "mm1.json", {.set = {}, .seed = std::to_string(seed)}, built_in());
  return run_scenario(config.scenario(0)).metrics;
}

TEST(Batches, HoldTheTruePercentileAsOftenAsTheySay) {
  constexpr std::uint64_t kRuns = 200;
  constexpr double kMean = 1e6 / (1000 - 500);  // us
  std::uint32_t medians = 0;
  std::uint32_t tails = 0;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const std::string metrics = metrics_of_mm1(seed, "40s");
    const auto holds = [&](const char* metric, double truth) {
      const Series one{.values = {numbers_of(metrics).at(metric)},
                       .batches = RunMetrics{metrics}.batches().at(metric)};
      const Figure found = mean_of(one, 0.05);
      return std::abs(found.value - truth) <= found.within ? 1u : 0u;
    };
    medians += holds("/metrics/ops/get/latency_us/p50", kMean * std::log(2));
    tails += holds("/metrics/ops/get/latency_us/p99", kMean * std::log(100));
  }
  EXPECT_GE(medians, 173u);
  EXPECT_GE(tails, 173u);
}

TEST(Batches, AreMissingWhereThereAreTooFewIntervals) {
  EXPECT_TRUE(RunMetrics{R"({"answer": 1})"}.batches().empty());
  EXPECT_TRUE(RunMetrics{metrics_of_mm1(1, "1100ms")}.batches().empty());
}

}  // namespace
}  // namespace shardsim
