// Goal: the queue recursion that calibration uses describes the simulator's node. Method: both run
// the same costs, on independent random numbers. At 50% utilization the p50 of 40,000 requests has
// a standard deviation of about 1%, and the p99 of 3%. Seeds are fixed, so there are no false
// positives.
#include <gtest/gtest.h>

#include "sim/tools/fit/calibration_steps.h"
#include "sim/tools/fit/fit_costs.h"
#include "tests/support/built_in.h"

namespace shardsim {
namespace {

TEST(NodeQueue, LatenciesEqualThoseOfTheSimulatedNode) {
  for (const NodeQueue& node :
       {NodeQueue{.rate = 5'000, .mean_us = 100},
        NodeQueue{.rate = 16'000, .cores = 4, .mean_us = 100, .cv = 0.55, .wake_us = 30},
        NodeQueue{.rate = 10'000, .cores = 2, .mean_us = 100, .cv = 0.1, .flush_us = 400}}) {
    const CalibratedCosts costs{
        .reads = {.request = {node.mean_us, 0, true}, .cv = node.cv, .has_cv = true},
        .log = {.flush = {node.flush_us, 0, node.flush_us > 0}},
        .mix = {.put = 1},
        .wake = {node.wake_us, 0, node.wake_us > 0}};
    const MeasuredLatency simulated =
        simulate_node_latency(costs, node.cores, node.rate, built_in()).latency;
    const MeasuredLatency queue = node_queue_latency(node);
    EXPECT_NEAR(queue.mean / simulated.mean, 1, 0.04) << node.cores;
    EXPECT_NEAR(queue.p50 / simulated.p50, 1, 0.04) << node.cores;
    EXPECT_NEAR(queue.p99 / simulated.p99, 1, 0.1) << node.cores;
  }
}

}  // namespace
}  // namespace shardsim
