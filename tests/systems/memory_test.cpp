// Goal: nodes begin with the records in memory that days of requests would have left there. Method:
// the reads that need the disk at the beginning are compared with those after minutes of the same
// requests.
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
