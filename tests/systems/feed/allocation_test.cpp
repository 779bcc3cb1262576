// Goal: neither reads nor fan-out allocate. Method: count allocations in a part of a run in which
// no hash table grows: between 600 and 780 posts.
#include <gtest/gtest.h>

#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

TEST(FeedAllocation, NoAllocationsInSteadyState) {
  const ConfigFile config = config_from_text(R"({
    "system": "feed", "duration": "10s",
    "cluster": { "nodes": 20, "node": { "cores": 12 } },
    "store": { "placement": { "strategy": "modulo" } },
    "feed": { "fan_out": "hybrid", "threshold": 500, "cache": "100ms" },
    "workload": { "arrivals": { "rate": "12k/s" },
                  "keys": { "count": "100k", "distribution": { "zipf": 0.24 } },
                  "mix": { "home": 0.9, "user": 0.06, "tweet": 0.02, "follow": 0.01, "post": 0.01 } },
    "events": [{ "at": "1s", "slow": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "factor": 30,
                 "for": "100ms" }] })",
                                             "steady", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 8s, 9500ms);
  EXPECT_GE(counted.requests, 16'000u);
  EXPECT_GT(counted.before, 1'000u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
