// Goal: order requests do not allocate, unless they place new orders. Method: count allocations in
// a run that only reads and updates 2,000 orders.
#include <gtest/gtest.h>

#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

TEST(OrdersAllocation, NoAllocationsOnceEveryOrderWasUpdated) {
  const ConfigFile config = config_from_text(R"({
    "system": "orders", "duration": "21s",
    "cluster": { "nodes": 20, "node": { "servers": 4, "service": { "put": "142us" } } },
    "orders": { "partition_by": "order", "by_customer": "global", "commit": "two_phase",
                "by_time": "async", "past_orders": 10 },
    "workload": { "arrivals": { "rate": "20k/s" },
                  "keys": { "count": 200, "distribution": "uniform" },
                  "mix": { "get": 0.4, "list": 0.2, "update": 0.4 } },
    "events": [{ "at": "2s", "slow": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "factor": 30,
                 "for": "100ms" }] })",
                                             "steady", {}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 10s, 20s);
  EXPECT_GE(counted.requests, 190'000u);
  EXPECT_GT(counted.before, 1'000u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
