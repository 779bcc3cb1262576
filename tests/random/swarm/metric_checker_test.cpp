// Goal: throughput, staleness and t-visibility equal their definitions. Method: small runs with a
// closed form, each of which must also pass the metric checker. All have seed 1, and each
// statistical bound is at least five standard errors wide (false-positive rate below 1e-6).
#include "tests/random/swarm/metric_checker.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/survival_bounds.h"
#include "tests/support/built_in.h"

namespace shardsim::swarm {
namespace {

Numbers metrics_that_pass_the_checker(const std::string& members) {
  const std::string config = R"({ "seed": 1, )" + members + "}";
  EXPECT_EQ(run_with_checked_metrics(config, "checked", false, built_in()).violation.text, "")
      << config;
  return parse_numeric_metrics(
      run_scenario(config_from_text(config, "plain", {}, built_in()).scenario(0), {.chance = false})
          .metrics);
}

TEST(MetricDefinitions, ThroughputOfASaturatedCoreIsIndependentOfItsQueue) {
  for (const int clients : {4, 50, 150}) {
    const Numbers m =
        metrics_that_pass_the_checker(fmt::format(R"("warmup": "200ms", "duration": "300ms",
      "cluster": {{ "nodes": 1, "topology": {{ "zones": 1 }},
                   "node": {{ "cores": 1, "service": {{ "get": "1ms", "coordinate": "0s" }} }} }},
      "store": {{ "replication": {{ "replicas": 1 }} }},
      "workload": {{ "arrivals": {{ "process": "closed_loop", "clients": {} }},
                    "mix": {{ "get": 1 }}, "keys": {{ "count": 1 }}, "value_size": "1B" }})",
                                                  clients));
    EXPECT_NEAR(m.at("/metrics/requests/goodput_per_s"), 1000, 10.1) << clients;
  }
}

// A hit is stale from the first write after its fill, on average 2 ms later, until the TTL ends.
TEST(MetricDefinitions, CachedReadsAreStaleByHalfTheTtlAndHideWrites) {
  for (const int ttl_ms : {100, 500}) {
    const Numbers m = metrics_that_pass_the_checker(fmt::format(R"("duration": "1s",
      "cluster": {{ "nodes": 3, "topology": {{ "zones": 1 }} }},
      "store": {{ "mitigations": [{{ "kind": "front_cache", "ttl": "{}ms", "invalidation": "ttl",
                                   "warm": false }}] }},
      "workload": {{ "arrivals": {{ "rate": "2k/s" }}, "keys": {{ "count": 1 }},
                    "mix": {{ "get": 3, "put": 1 }} }})",
                                                                ttl_ms));
    EXPECT_NEAR(m.at("/metrics/replication/staleness_mean_us") / 1000, (ttl_ms - 2) / 2.0,
                0.05 * ttl_ms);
    EXPECT_LT(m.at("/metrics/replication/t_visibility/at_1ms"), 0.1);
  }
}

// The survival after 1, 3 and 5 s is 4/5, 4/5 * 2/3 and 0, with ages of 2 and 4 s in between.
TEST(SurvivalBounds, PassesTheWeightOfUnfinishedDurationsToLongerOnes) {
  constexpr Nanos kSecond = 1'000'000'000;
  const SurvivalBounds bounds{
      {{0, kSecond}, {8 * kSecond}, {0, 3 * kSecond}, {6 * kSecond}, {0, 5 * kSecond}},
      0,
      10 * kSecond};
  EXPECT_DOUBLE_EQ(bounds.percentile_us(0.46).high, 3e6 * 1.004);
  EXPECT_DOUBLE_EQ(bounds.percentile_us(0.47).low, 5e6 * 0.996);
  EXPECT_EQ(bounds.never_fraction().high, 0);
}

}  // namespace
}  // namespace shardsim::swarm
