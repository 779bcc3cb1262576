// Goal: routers cost their CPU time per request, shard and row, add one round trip, and queue only
// if their number is fixed. Method: runs with seed 1 and constant times, against closed forms.
// Tolerances of random values are at least 4 standard errors, so a test fails by chance with
// probability below 1e-4.
#include <gtest/gtest.h>

#include "tests/support/allocations_in_run.h"
#include "tests/systems/products/product_runs.h"

namespace shardsim::products_test {
namespace {

// Every message takes 100 us, and a read at a node 50 us.
constexpr const char* kRouted = R"({ "duration": "2s",
  "cluster": { "nodes": 4, "topology": { "zones": 1 },
    "network": { "same_rack": "100us", "jitter": "0s", "bandwidth": 0 },
    "node": { "servers": 64,
              "service": { "get": "50us", "scan": "50us", "scan_row": "0s", "read_kib": "0s" } },
    "routers": { "per_request": "200us", "per_shard": "30us", "per_row": "2us" } },
  "store": { "placement": "modulo", "replication": { "scheme": "raft", "replicas": 1 } },
  "workload": { "arrivals": { "rate": "1k/s" }, "keys": { "distribution": "uniform" },
                "mix": { "get": 1 }, "scan_length": { "constant": 40 } } })";

constexpr const char* kMeanLatency = "/requests/latency_us/mean";
constexpr const char* kRouterCpu = "/routers/cpu_per_request_us";

// Requests in flight at the end have been routed but not merged; that is under 0.5% of them.
TEST(Routers, PointReadTakesFourMessagesAndOneSubrequest) {
  const Metrics m{kRouted, {}};
  EXPECT_NEAR(m[kMeanLatency], 4 * 100 + 50 + 200 + 30, 1e-6);
  EXPECT_NEAR(m[kRouterCpu], 200 + 30, 0.005 * 30);
  EXPECT_EQ(m["/replication/leaders/redirects"], 0);
}

TEST(Routers, ScatterGatherPaysPerShardAndPerRowButNoFurtherRoundTrip) {
  const Metrics m{kRouted, {R"(workload.mix={ "scan": 1 })"}};
  EXPECT_NEAR(m[kMeanLatency], 4 * 100 + 50 + 200 + 4 * 30 + 40 * 2, 1e-6);
  EXPECT_NEAR(m[kRouterCpu], 200 + 4 * 30 + 40 * 2, 0.005 * 200);
}

TEST(Routers, FollowerReadsAreSpreadOverAllReplicasWithoutForwarding) {
  const Metrics m{kRouted,
                  {"cluster.nodes=3", "workload.keys.count=1", "store.replication.replicas=3",
                   "store.replication.reads=follower"}};
  EXPECT_NEAR(m[kMeanLatency], 4 * 100 + 50 + 200 + 30, 1e-6);
  EXPECT_LT(m["/hotspot/node_requests/max_over_mean"], 1.15);
}

TEST(Routers, DefaultTierHasEnoughCoresAndReportsHowMany) {
  const Metrics m{kRouted, {"duration=100ms", "workload.arrivals.rate=100k/s"}};
  EXPECT_NEAR(m[kMeanLatency], 680, 1e-6);
  EXPECT_NEAR(m["/routers/cores_busy"], 100'000 * 230e-6, 1.1);
}

// M/D/1 at 50% utilization waits half a service time on average (Pollaczek and Khinchine).
TEST(Routers, FixedRouterQueuesAndLimitsMaxThroughput) {
  const Metrics m{kRouted,
                  {"duration=8s", "workload.arrivals.rate=2500/s", "cluster.routers.count=1",
                   "cluster.routers.cores=1", "cluster.routers.per_shard=0s"}};
  // The reply also waits for the router's core, so the first wait is a lower bound.
  EXPECT_GT(m["/requests/latency_parts_us/all/queue"], 0.85 * 100);
  EXPECT_NEAR(m["/hotspot/max_throughput_per_s"], 1 / 200e-6, 5);
}

TEST(Routers, RequestsDoNotAllocate) {
  const AllocationsInRun counted = allocations_in_run(
      scenario_of(kRouted, {"duration=4s", R"(workload.mix={ "get": 1, "scan": 1 })",
                            R"(events=[{ "at": "0s", "slow": [0, 1, 2, 3], "factor": 2000,
                                         "for": "100ms" }])"}),
      2s, 4s);
  EXPECT_GT(counted.requests, 1000u);
  EXPECT_EQ(counted.between, 0u);
}

}  // namespace
}  // namespace shardsim::products_test
