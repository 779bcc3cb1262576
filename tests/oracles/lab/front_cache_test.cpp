// Goal: the front cache serves the keys it holds, the adversarial workload maximizes node load, and
// a cache with n ln n entries bounds that load on n nodes. Method: deterministic cases, and values
// that an independent program measured.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "models/lab/studies.h"
#include "tests/oracles/lab/run_study.h"
#include "workloads/zipf.h"

namespace shardsim::lab_tests {
namespace {

nlohmann::json run_front_cache(const std::string& parameters) {
  return answer(study::front_cache, parameters);
}
double max_node_load(double cache, std::uint32_t nodes = 100) {
  return run_front_cache(
             fmt::format(R"({{"nodes": {}, "cache": {}}})", nodes, cache))["max_over_fair_share"]
      .get<double>();
}

TEST(FrontCache, WithoutCacheWorstCaseWorkloadTargetsASingleKey) {
  const auto m = run_front_cache(R"({"nodes": 100, "cache": 0})");
  EXPECT_EQ(m["entries"], 0);
  EXPECT_EQ(m["hit_fraction"], 0);
  EXPECT_EQ(m["asked_keys"], 1);
  EXPECT_EQ(m["max_over_fair_share"], 100);
}

TEST(FrontCache, ACacheForAllKeysIsRefused) {
  const auto too_large =
      study_with(study::front_cache, R"({"nodes": 100, "cache": 1, "keys": 461})");
  EXPECT_NE(too_large->objections(), std::vector<std::string>{}) << "n ln n = 460.5";
  EXPECT_EQ(run_front_cache(R"({"nodes": 100, "cache": 1, "keys": 462})")["hit_fraction"],
            0.997835);
}

TEST(FrontCache, LargerCacheLowersMaxNodeLoad) {
  double before = max_node_load(0.25);
  for (const double cache : {0.5, 1.0, 2.0, 4.0, 8.0}) {
    const double now = max_node_load(cache);
    EXPECT_LT(now, before) << cache;
    before = now;
  }
}

// The standard deviation over placements is below 5% of the value, and that of a mean over 50
// placements below 0.7%. The error of the other program is about the same, and it prints three
// digits.
TEST(FrontCache, AdversarialLoadMatchesIndependentImplementation) {
  EXPECT_NEAR(max_node_load(0.25), 2.08, 0.06);
  EXPECT_NEAR(max_node_load(1), 1.28, 0.04);
  EXPECT_NEAR(max_node_load(8), 1.03, 0.03);
}

TEST(FrontCache, HitRateMatchesZipfShareOfCachedKeys) {
  const auto m =
      run_front_cache(R"({"nodes": 100, "cache": 0.25, "requests": "zipf", "keys": 1000000,
                           "placements": 10})");
  EXPECT_EQ(m["entries"], 115);
  EXPECT_NEAR(m["hit_fraction"].get<double>(),
              workloads::Zipf(1'000'000, 0.99).top_ranks_probability(115), 1e-6);
  EXPECT_NEAR(m["max_over_fair_share"].get<double>(), 0.84, 0.04);
}

}  // namespace
}  // namespace shardsim::lab_tests
