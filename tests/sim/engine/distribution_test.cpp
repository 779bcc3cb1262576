// Goal: draws fit into integers whatever the parameters are, since a config may have any.
#include "sim/engine/distribution.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <boost/math/distributions/gamma.hpp>
#include <boost/math/distributions/poisson.hpp>
#include <boost/math/distributions/weibull.hpp>
#include <cmath>
#include <cstdint>
#include <vector>

namespace shardsim {
namespace {

// Random-bit inputs: the extreme values and some between them.
constexpr std::array<std::uint64_t, 5> kBits{0, 1, UINT64_MAX / 2, UINT64_MAX - 1, UINT64_MAX};

TEST(Draws, DurationsAndSizesAreCappedForExtremeParameters) {
  for (const Distribution& wild :
       {Distribution::pareto(1, 1e-300), Distribution::pareto(1e18, 0.01),
        Distribution::exponential(1e300), Distribution::lognormal(1e18, 1e200),
        Distribution::uniform(0, 1e308), Distribution::constant(1e19)}) {
    bool reaches_cap = false;
    for (const std::uint64_t bits : kBits) {
      const Duration span = Durations{wild}.draw(bits);
      const Bytes size = Sizes{wild}.draw(bits);
      EXPECT_GE(span, Duration{0});
      EXPECT_LE(span, Durations::kLongest);
      EXPECT_GE(size, Bytes{1});
      EXPECT_LE(size, Sizes::kLargest);
      reaches_cap = reaches_cap || (span == Durations::kLongest && size == Sizes::kLargest);
    }
    EXPECT_TRUE(reaches_cap) << "kind " << static_cast<int>(wild.kind());
  }
}

TEST(Draws, DurationsAreRoundedToTheNearestNanosecond) {
  EXPECT_EQ(Durations{Distribution::constant(1.5)}.draw(0), Duration{2});
  EXPECT_EQ(Durations{Distribution::constant(1.4)}.draw(0), Duration{1});
  const auto longest = static_cast<double>(Durations::kLongest.count());
  EXPECT_EQ(Durations{Distribution::constant(longest - 16)}.draw(0),
            Durations::kLongest - Duration{16});
}

TEST(Draws, InfiniteMeanIsCapped) {
  EXPECT_EQ(Durations{Distribution::pareto(1e6, 1)}.mean(), Durations::kLongest);
  EXPECT_EQ(Durations{Distribution::pareto(1e6, 2)}.mean(), Duration{2'000'000});
}

Distribution ssd() {
  return Distribution::mixture(
      {{0.9122, Distribution::pareto(0.235, 10)}, {0.0878, Distribution::exponential(1 / 1.66)}});
}

TEST(Mixtures, MixtureMeanAndVarianceMatchValuesComputedFromItsComponents) {
  // A mixture of two constants: its mean is 0.25 x 2 + 0.75 x 6, its variance 0.25 x 0.75 x 4^2.
  const auto two =
      Distribution::mixture({{0.25, Distribution::constant(2)}, {0.75, Distribution::constant(6)}});
  EXPECT_DOUBLE_EQ(two.mean(), 5);
  EXPECT_NEAR(two.squared_cv(), 3.0 / 25, 1e-12);
  // The mean and mean square of a Pareto are s m / (s - 1) and s m^2 / (s - 2), of an exponential m
  // and 2 m^2.
  const double mean = 0.9122 * 10 * 0.235 / 9 + 0.0878 / 1.66;
  const double square = 0.9122 * 10 * 0.235 * 0.235 / 8 + 0.0878 * 2 / (1.66 * 1.66);
  EXPECT_NEAR(ssd().mean(), mean, 1e-12);
  EXPECT_NEAR(ssd().squared_cv(), square / (mean * mean) - 1, 1e-9);
  const auto wild = Distribution::mixture(
      {{0.5, Distribution::pareto(1, 1.5)}, {0.5, Distribution::constant(0)}});
  EXPECT_DOUBLE_EQ(wild.mean(), 1.5);
  EXPECT_TRUE(std::isinf(wild.squared_cv()));
}

TEST(Mixtures, SamplesMatchMixtureCdf) {
  // A million draws: a share has a standard error of at most 0.0005, 4.9 of them are 0.00245.
  constexpr int kDraws = 1'000'000;
  const RandomStream stream{1, Purpose::test};
  std::vector<double> drawn;
  double sum = 0;
  for (int i = 0; i < kDraws; ++i) {
    drawn.push_back(ssd().draw(stream.bits({static_cast<std::uint64_t>(i)}).a));
    sum += drawn.back();
  }
  std::ranges::sort(drawn);
  const double sd = ssd().mean() * std::sqrt(ssd().squared_cv());
  EXPECT_NEAR(sum / kDraws, ssd().mean(), 4.9 * sd / std::sqrt(kDraws));
  for (const double t : {0.1, 0.2, 0.24, 0.26, 0.3, 0.5, 1.0, 2.0, 4.0}) {
    const double pareto = t < 0.235 ? 0 : 1 - std::pow(0.235 / t, 10.0);
    const double probability = 0.9122 * pareto + 0.0878 * (1 - std::exp(-1.66 * t));
    const auto below = static_cast<double>(std::ranges::lower_bound(drawn, t) - drawn.begin());
    EXPECT_NEAR(below / kDraws, probability, 0.00245) << t;
  }
}

TEST(Mixtures, ExtremeRandomInputsYieldEachComponentsMinAndMax) {
  const auto two = Distribution::mixture(
      {{0.5, Distribution::uniform(1, 2)}, {0.5, Distribution::uniform(3, 4)}});
  constexpr std::uint64_t kHalf = std::uint64_t{1} << 63;
  EXPECT_NEAR(two.draw(0), 1, 1e-12);
  EXPECT_NEAR(two.draw(kHalf - 1), 2, 1e-12);
  EXPECT_NEAR(two.draw(kHalf), 3, 1e-12);
  EXPECT_NEAR(two.draw(UINT64_MAX), 4, 1e-12);
}

/// Expects the Kolmogorov-Smirnov distance between the draws and `law` to be below sqrt(ln(2e6) /
/// 2n), which fails once in 1e6 runs by the Dvoretzky-Kiefer-Wolfowitz-Massart inequality. Also
/// compares the moments.
template <class Law>
void expect_matches_distribution(const Distribution& d, const Law& law,
                                 bool whole_numbers = false) {
  constexpr int kDraws = 100'000;
  const RandomStream stream{1, Purpose::test};
  std::vector<double> drawn;
  for (int i = 0; i < kDraws; ++i) {
    drawn.push_back(d.draw(stream.bits({static_cast<std::uint64_t>(i)}).a));
  }
  std::ranges::sort(drawn);
  double distance = 0;
  for (std::size_t i = 0; i < drawn.size(); ++i) {
    if (whole_numbers && i + 1 < drawn.size() && drawn[i + 1] == drawn[i]) continue;
    const double below = static_cast<double>(i + 1) / kDraws;
    distance = std::max(distance, std::abs(boost::math::cdf(law, drawn[i]) - below));
  }
  EXPECT_LT(distance, std::sqrt(std::log(2e6) / (2 * kDraws)));
  EXPECT_NEAR(d.mean(), boost::math::mean(law), 1e-9 * d.mean());
  const double m = boost::math::mean(law);
  EXPECT_NEAR(d.squared_cv(), boost::math::variance(law) / (m * m), 1e-9 * d.squared_cv());
}

TEST(Draws, GammaWeibullAndPoissonMatchTheirCdfs) {
  expect_matches_distribution(Distribution::gamma(300, 0.5),
                              boost::math::gamma_distribution<>{4, 75});
  expect_matches_distribution(Distribution::gamma(300, 2),
                              boost::math::gamma_distribution<>{0.25, 1200});
  expect_matches_distribution(Distribution::weibull(std::tgamma(1.5), 2),
                              boost::math::weibull_distribution<>{2, 1});
  expect_matches_distribution(Distribution::weibull(6, 0.5),
                              boost::math::weibull_distribution<>{0.5, 3});
  expect_matches_distribution(Distribution::poisson(3.5), boost::math::poisson_distribution<>{3.5},
                              true);
  expect_matches_distribution(Distribution::poisson(5000),
                              boost::math::poisson_distribution<>{5000}, true);
}

TEST(Draws, GammaWeibullAndPoissonStayInRangeForExtremeParameters) {
  for (const Distribution& wild :
       {Distribution::gamma(1e300, 100), Distribution::gamma(1e-300, 1e-9),
        Distribution::weibull(1e300, 0.1), Distribution::weibull(1, 1e300),
        Distribution::poisson(1e300), Distribution::poisson(1e-300)}) {
    for (const std::uint64_t bits : kBits) {
      EXPECT_GE(Durations{wild}.draw(bits), Duration{0});
      EXPECT_LE(Durations{wild}.draw(bits), Durations::kLongest);
    }
  }
}

}  // namespace
}  // namespace shardsim
