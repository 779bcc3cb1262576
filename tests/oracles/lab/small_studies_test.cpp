// Goal: lab experiments on a single algorithm agree with worked examples and closed forms.
#include <gtest/gtest.h>

#include <cmath>
#include <vector>

#include "models/lab/studies.h"
#include "tests/oracles/lab/run_study.h"

namespace shardsim::lab_tests {
namespace {

// The mean number of jump hash iterations is the harmonic number H_n, with a variance of H_n minus
// the sum of 1/k^2. The bound is 5.4 standard errors of a mean over 100,000 keys.
TEST(JumpSteps, MeanJumpHashIterationCountIsHarmonicNumberOfBucketCount) {
  for (const int buckets : {1, 2, 50, 5000}) {
    double mean = 0;
    double variance = 0;
    for (int k = 1; k <= buckets; ++k) {
      mean += 1.0 / k;
      variance += 1.0 / k - 1.0 / k / k;
    }
    const auto m = answer(study::jump_steps,
                          R"({"keys": 100000, "buckets": )" + std::to_string(buckets) + "}");
    EXPECT_NEAR(m["steps"], mean, 5.4 * std::sqrt(variance / 1e5) + 1e-5 * mean) << buckets;
  }
}

std::vector<int> slots_of(const std::string& parameters) {
  const auto m = answer(study::maglev_fill, parameters);
  std::vector<int> slots;
  for (const auto& slot : m["slots"]) slots.push_back(slot["backend"]);
  return slots;
}

TEST(Supermarket, QueueingModelReportsMetricsWithFewerRequestsThanServers) {
  const auto m = answer(study::supermarket, R"({"requests": 100, "servers": 1000})");
  EXPECT_GT(m.at("mean_time"), 0.0);
  EXPECT_TRUE(m.at("with_two_fraction").is_number());
}

// The expected tables are Table 1 of the paper, which the defaults give, and those in the tests of
// go-maglev.
TEST(MaglevFill, ReproducesTheLookupTableOfTheMaglevPaper) {
  EXPECT_EQ(slots_of("{}"), (std::vector{1, 0, 1, 0, 2, 2, 0}));
  EXPECT_EQ(slots_of(R"({"without": [1]})"), (std::vector{0, 0, 0, 0, 2, 2, 2}));
  const std::string other = R"("backends": [{"offset": 2, "skip": 4}, {"offset": 0, "skip": 5},
                                            {"offset": 1, "skip": 2}])";
  EXPECT_EQ(slots_of("{" + other + "}"), (std::vector{1, 2, 0, 2, 0, 1, 0}));
  EXPECT_EQ(slots_of("{" + other + R"(, "without": [1]})"), (std::vector{0, 2, 0, 2, 0, 2, 0}));
}

TEST(MaglevFill, RefusesNoBackendsAndMoreBackendsThanSlots) {
  EXPECT_FALSE(study_with(study::maglev_fill, R"({"without": [0, 1, 2]})")->objections().empty());
  EXPECT_FALSE(study_with(study::maglev_fill, R"({"table_size": 2, "backends": [
      {"offset": 0, "skip": 1}, {"offset": 1, "skip": 1}, {"offset": 0, "skip": 1}]})")
                   ->objections()
                   .empty());
}

// A single node owns all keys. With one probe, the placement is a plain ring; with k probes, the
// largest share is k / (k - 1) times the mean.
TEST(MultiProbeArcs, MultiProbeHashingLoadImbalanceMatchesTheory) {
  const auto alone = answer(study::multi_probe_arcs, R"({"nodes": 1})");
  EXPECT_EQ(alone["max_over_mean"], 1);
  const auto ring = answer(study::multi_probe_arcs, R"({"nodes": 1000, "probes": 1})");
  EXPECT_GT(ring["max_over_mean"], 4);
  EXPECT_NEAR(ring["cv"], 1, 5.4 * 0.032) << "a ring's; it varies by 3.2%";
  const auto flat = answer(study::multi_probe_arcs, R"({"nodes": 1000, "probes": 21})");
  EXPECT_NEAR(flat["max_over_mean"], 1.05, 0.0105);
  EXPECT_LT(flat["min_over_mean"], 0.1);
}

}  // namespace
}  // namespace shardsim::lab_tests
