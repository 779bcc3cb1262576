// Goal: `fit` estimates a table's distinct values from a sample of its rows. Method: samples are
// drawn from populations of known size with seed 1984, so the tests are deterministic. Tolerances
// are at least four standard errors: another seed fails a check with a probability below 0.1%.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "sim/cluster/types.h"
#include "sim/engine/random.h"
#include "tests/tools/fit/fit_support.h"
#include "workloads/profiling/unseen_values.h"
#include "workloads/zipf.h"

namespace shardsim::fit_support {
namespace {

constexpr unsigned kPopulationSeed = 1984;

struct DistinctValueCounts {
  double seen{};
  double estimated{};
};

DistinctValueCounts sample_zipf_population(std::uint64_t values, double exponent,
                                           std::uint64_t rows) {
  const workloads::Zipf zipf{values, exponent};
  const RandomStream random{kPopulationSeed, Purpose::key};
  workloads::UnseenValueEstimator estimator;
  std::vector<bool> occurred(values + 1);
  for (std::uint64_t row = 0; row < rows; ++row) {
    const std::uint64_t value = zipf.draw(random, RequestId{row});
    occurred[value] = true;
    estimator.add(xxhash_of_name(std::to_string(value)));
  }
  const auto seen = static_cast<double>(std::ranges::count(occurred, true));
  return {seen, seen * (1 + estimator.unseen_per_seen_value())};
}

TEST(DistinctValues, EstimateMatchesAUniformPopulation) {
  EXPECT_EQ(sample_zipf_population(50, 0, 2000).estimated, 50);
  EXPECT_NEAR(sample_zipf_population(5000, 0, 5000).estimated / 5000, 1, 0.09);
  EXPECT_NEAR(sample_zipf_population(20'000, 0, 5000).estimated / 20'000, 1, 0.18);
  // These values exceed the estimator's memory.
  EXPECT_NEAR(sample_zipf_population(500'000, 0, 200'000).estimated / 500'000, 1, 0.18);
}

TEST(DistinctValues, EstimateOfASkewedPopulationIsALowerBoundFarAboveTheSample) {
  for (const double exponent : {0.5, 0.8, 1.1}) {
    const DistinctValueCounts counts = sample_zipf_population(100'000, exponent, 20'000);
    EXPECT_GT(counts.estimated, 2.5 * counts.seen) << exponent;
    EXPECT_LT(counts.estimated, 100'000) << exponent;
  }
}

TEST(DistinctValues, FittedConfigHasTheEstimateAndOutputNamesTheEstimator) {
  const InFreshFolder folder{"distinct_values"};
  std::mt19937_64 random{kPopulationSeed};
  const std::string screen = fit_text(table_text("time,rider,city", 5000, [&](int i) {
    const auto rider = random() % 20'000;
    return fmt::format("{},r{},c{}", i, rider, rider % 40);
  }));
  ASSERT_TRUE(shows(screen, {"Chao1", "distinct in the file"}));
  const nlohmann::json columns = fitted_json()["table"]["columns"];
  EXPECT_NEAR(columns["rider"]["distinct"].get<double>() / 20'000, 1, 0.18);
  EXPECT_EQ(columns["city"]["distinct"], 40);
}

TEST(DistinctValues, AListOfCountsIsTakenToBeComplete) {
  const InFreshFolder folder{"distinct_counts"};
  fit_text(table_text("tenant,requests", 80, [](int i) { return fmt::format("t{},100", i); }));
  EXPECT_EQ(fitted_json()["table"]["columns"]["tenant"]["distinct"], 80);
}

}  // namespace
}  // namespace shardsim::fit_support
