// Goal: once every key has been written, no request allocates memory in the clients, the store, the
// engine or the metrics. Method: run twenty nodes at the utilization of thousand_nodes, and count
// calls of operator new over a million requests.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"
#include "tests/support/allocations_in_run.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

// A config with 40,000 requests/s, half of them puts: after five seconds each of 2,000 keys has
// been written, except with a probability of 2000 e^-50.
constexpr const char* kSteady = R"({
  "name": "steady", "duration": "32s",
  "cluster": { "nodes": 20, "node": { "servers": 4 } },
  "store": { "placement": { "strategy": "ring", "virtual_nodes": 128 },
             "replication": { "replicas": 3, "read_quorum": 2, "write_quorum": 2 } },
  "workload": {
    "arrivals": { "process": "poisson", "rate": "40k/s" },
    "keys": { "count": 2000, "distribution": "uniform" },
    "mix": { "get": 0.5, "put": 0.5 }, "value_size": "1KiB"
  },
  "clients": { "timeout": "100ms", "retries": 1 }
})";

// A stall before the measured window drives the queues to their peak, so that all pools are already
// at full size.
constexpr const char* kStall =
    R"(events=[{"at": "2s", "slow": [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], "factor": 30, "for": "100ms"}])";
const std::vector<std::string> kPlain{kStall};
const std::vector<std::string> kProtected{kStall,
                                          "store.replication.read_from=quorum",
                                          "store.replication.replica_choice=c3",
                                          "clients.retry_budget.share=0.1",
                                          "clients.circuit_breaker.window=1s",
                                          "clients.hedge.after=2ms",
                                          "clients.hedge.at_most_extra=0.2",
                                          "cluster.node.queue_order=priority",
                                          "cluster.node.shedding=deadline"};

class Allocation : public testing::TestWithParam<std::vector<std::string>> {};
INSTANTIATE_TEST_SUITE_P(PlainAndProtected, Allocation, testing::Values(kPlain, kProtected));

TEST_P(Allocation, SteadyStateRequestsDoNotAllocate) {
  const ConfigFile config = config_from_text(
      kSteady, "steady", ConfigOverrides{.set = GetParam(), .seed = {}}, built_in());
  const AllocationsInRun counted = allocations_in_run(config.scenario(0), 5s, 31s);
  EXPECT_GE(counted.requests, 1'000'000u);
  EXPECT_GT(counted.before, 1'000u) << "the allocation counter works";
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim
