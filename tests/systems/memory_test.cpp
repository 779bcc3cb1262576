// Goal: nodes start with a warm cache, as after days of requests. Method: compare the cache miss
// rate at the start with the rate after minutes of the same workload.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

class MemorySlow : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(TimeSeries, MemorySlow,
                         testing::Values(R"("write": 0.9, "last": 0.1)",
                                         R"("last": 0.5, "recent": 0.5)"));

TEST_P(MemorySlow, InitialCacheMissRateMatchesSteadyState) {
  const auto misses = [](const char* warmup, const char* duration) {
    return metrics_of("time_series", "",
                      fmt::format(R"("warmup": "{}", "duration": "{}",
      "cluster": {{ "nodes": 6, "node": {{ "memory": "5MiB", "disk": {{ "read": "1ms" }} }} }},
      "workload": {{ "arrivals": {{ "rate": "500/s" }}, "keys": {{ "count": "100k" }},
                     "mix": {{ {} }} }})",
                                  warmup, duration, GetParam()))["storage"]["miss_fraction"]
        .get<double>();
  };
  EXPECT_NEAR(misses("0s", "5s"), misses("200s", "205s"), 0.1);
}

}  // namespace
}  // namespace shardsim
