// Goal: the batch-means confidence interval of a single run has its nominal coverage. Method: an
// M/M/1 queue, whose latency is exponential with mean 1 / (mu - lambda). Bound: in 200 trials at p
// = 0.95, fewer than 173 succeed with a probability below 1e-6.

#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "sim/metrics/run_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/statistics.h"
#include "sim/tools/results/verdicts.h"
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
  return run_scenario(config.scenario(0), {.chance = false}).metrics;
}

TEST(BatchesSlow, BatchMeansConfidenceIntervalsCoverTruePercentiles) {
  constexpr std::uint64_t kRuns = 200;
  constexpr double kMean = 1e6 / (1000 - 500);  // us
  std::uint32_t medians = 0;
  std::uint32_t tails = 0;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const std::string metrics = metrics_of_mm1(seed, "40s");
    const auto covers = [&](const char* metric, double truth) {
      const Series one{.values = {parse_numeric_metrics(metrics).at(metric)},
                       .batches = RunMetrics{metrics}.batches().at(metric)};
      const Estimate found = mean_of(one, 0.05);
      return std::abs(found.value - truth) <= found.within ? 1u : 0u;
    };
    medians += covers("/metrics/ops/get/latency_us/p50", kMean * std::log(2));
    tails += covers("/metrics/ops/get/latency_us/p99", kMean * std::log(100));
  }
  EXPECT_GE(medians, 173u);
  EXPECT_GE(tails, 173u);
}

TEST(Batches, TooShortRunHasNoBatchConfidenceIntervals) {
  EXPECT_TRUE(RunMetrics{R"({"answer": 1})"}.batches().empty());
  EXPECT_TRUE(RunMetrics{metrics_of_mm1(1, "1100ms")}.batches().empty());
}

}  // namespace
}  // namespace shardsim
