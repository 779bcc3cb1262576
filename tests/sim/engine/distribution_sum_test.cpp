// Goal: draw_sum(n) has the distribution of a sum of n draws and takes O(1) time. Method: 400,000
// sums are compared with their exact distribution or, without a closed form, with as many
// explicitly added sums.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <boost/math/distributions/binomial.hpp>
#include <boost/math/distributions/gamma.hpp>
#include <boost/math/distributions/poisson.hpp>
#include <cmath>
#include <cstdint>
#include <vector>

#include "sim/engine/distribution.h"

namespace shardsim {
namespace {

constexpr std::uint64_t kSeed = 1;
constexpr std::size_t kSums = 400'000;
// By the Dvoretzky-Kiefer-Wolfowitz-Massart inequality, the empirical CDF of correct sums deviates
// by more than this once in 10^6 runs.
const double kDkwBound = std::sqrt(std::log(2e6) / (2.0 * kSums));
// The error bound of draw_sum() where it approximates, as stated in distribution.cpp.
constexpr double kError = 0.005;

std::vector<double> sums(const Distribution& d, std::uint64_t n) {
  const RandomStream stream{kSeed, Purpose::test};
  std::vector<double> all;
  for (std::size_t i = 0; i < kSums; ++i) all.push_back(d.draw_sum(n, stream.bits({i}).a));
  std::ranges::sort(all);
  return all;
}

/// The Kolmogorov-Smirnov distance between the sums and `reference_cdf`, evaluated at every 40th
/// sum.
template <class Chance>
double ks_distance(const std::vector<double>& sums, const Chance& reference_cdf) {
  double max_distance = 0;
  for (std::size_t i = 0; i < sums.size(); i += 40) {
    const auto up_to = static_cast<double>(std::ranges::upper_bound(sums, sums[i]) - sums.begin());
    max_distance = std::max(
        max_distance, std::abs(reference_cdf(sums[i]) - up_to / static_cast<double>(sums.size())));
  }
  return max_distance;
}
template <class Law>
auto cdf_of(const Law& law) {
  return [law](double x) { return boost::math::cdf(law, x); };
}

const std::array kKinds{
    Distribution::constant(3),
    Distribution::uniform(1, 5),
    Distribution::exponential(3),
    Distribution::lognormal(3, 1),
    Distribution::pareto(1, 1.5),
    Distribution::gamma(3, 2),
    Distribution::weibull(3, 0.5),
    Distribution::poisson(3),
    Distribution::mixture({{0.5, Distribution::constant(1)}, {0.5, Distribution::exponential(5)}})};

TEST(SumsOfDraws, SumOfOneEqualsSingleDraw) {
  for (const Distribution& d : kKinds) {
    for (const std::uint64_t bits : {std::uint64_t{0}, mix64(kSeed, 1), UINT64_MAX}) {
      EXPECT_EQ(d.draw_sum(1, bits), d.draw(bits));
      EXPECT_EQ(Durations{d}.draw_sum(1, bits), Durations{d}.draw(bits));
      EXPECT_EQ(d.draw_sum(0, bits), 0);
    }
  }
}

TEST(SumsOfDraws, ExponentialSumsFollowGamma) {
  for (const std::uint64_t n : {2u, 3u, 10u, 100u, 1'000'000u}) {
    const std::vector<double> all = sums(Distribution::exponential(3), n);
    const boost::math::gamma_distribution<> law{static_cast<double>(n), 3};
    EXPECT_LT(ks_distance(all, cdf_of(law)), kDkwBound) << n;
    // The mean and the variance have standard errors of sd / sqrt(N) and variance x sqrt((2 + 6 /
    // n) / N); the limits are 4.9 of them, which 1 in 10^6 runs exceeds.
    double mean = 0;
    double square = 0;
    for (const double x : all) mean += x / kSums;
    for (const double x : all) square += (x - mean) * (x - mean) / kSums;
    const double variance = boost::math::variance(law);
    EXPECT_NEAR(mean, boost::math::mean(law), 4.9 * std::sqrt(variance / kSums)) << n;
    EXPECT_NEAR(square, variance,
                4.9 * variance * std::sqrt((2 + 6 / static_cast<double>(n)) / kSums))
        << n;
    // 1% of the sums exceed the exact p99, within 4.9 standard deviations.
    const double p99 = boost::math::quantile(law, 0.99);
    const auto above = static_cast<double>(all.end() - std::ranges::upper_bound(all, p99));
    EXPECT_NEAR(above / kSums, 0.01, 4.9 * std::sqrt(0.01 * 0.99 / kSums)) << n;
  }
}

TEST(SumsOfDraws, ConstantGammaPoissonAndMixtureSumsAreExact) {
  EXPECT_EQ(Distribution::constant(3).draw_sum(1'000'000, 7), 3e6);
  EXPECT_LT(ks_distance(sums(Distribution::gamma(300, 2), 10),
                        cdf_of(boost::math::gamma_distribution<>{2.5, 1200})),
            kDkwBound);
  EXPECT_LT(ks_distance(sums(Distribution::poisson(0.35), 100),
                        cdf_of(boost::math::poisson_distribution<>{35})),
            kDkwBound);
  // Each value is 1 with a probability of 0.3, else 0.
  const auto coins =
      Distribution::mixture({{0.3, Distribution::constant(1)}, {0.7, Distribution::constant(0)}});
  for (const unsigned n : {2u, 30u, 1000u}) {
    EXPECT_LT(ks_distance(sums(coins, n), cdf_of(boost::math::binomial_distribution<>(n, 0.3))),
              kDkwBound)
        << n;
  }
}

/// The probability that the sum of n uniform numbers is at most x: Irwin and Hall, 1927.
double irwin_hall(int n, double x) {
  double sum = 0;
  double term = 1 / std::tgamma(n + 1);
  for (int k = 0; k <= x && k <= n; ++k) {
    sum += term * std::pow(x - k, n);
    term *= -static_cast<double>(n - k) / (k + 1);
  }
  return sum;
}

TEST(SumsOfDraws, UniformSumsAreExactUpToFourTermsAndCloseBeyond) {
  for (const int n : {2, 4, 5, 8, 12}) {
    const std::vector<double> all =
        sums(Distribution::uniform(0, 1), static_cast<std::uint64_t>(n));
    EXPECT_LT(ks_distance(all, [n](double x) { return irwin_hall(n, x); }),
              kDkwBound + (n > 4 ? kError : 0))
        << n;
  }
}

TEST(SumsOfDraws, WeibullShapeOneSumsApproximateGamma) {
  for (const unsigned n : {3u, 5u, 20u, 100u, 10'000u}) {
    EXPECT_LT(ks_distance(sums(Distribution::weibull(3, 1), n),
                          cdf_of(boost::math::gamma_distribution<>{static_cast<double>(n), 3})),
              kDkwBound + (n > 4 ? kError : 0))
        << n;
  }
}

TEST(SumsOfDraws, HeavyTailedSumsMatchExplicitSummation) {
  const RandomStream stream{kSeed + 1, Purpose::test};
  for (const Distribution& d : {Distribution::lognormal(3, 0.5), Distribution::lognormal(3, 3),
                                Distribution::pareto(1, 1.2), Distribution::pareto(1, 2.5),
                                Distribution::weibull(3, 0.3)}) {
    constexpr std::uint32_t kMany = 12;
    std::vector<double> added;
    for (std::size_t i = 0; i < kSums; ++i) {
      double sum = 0;
      for (std::uint32_t k = 0; k < kMany; ++k) sum += d.draw(stream.bits({i, k}).a);
      added.push_back(sum);
    }
    std::ranges::sort(added);
    const auto reference_cdf = [&added](double x) {
      return static_cast<double>(std::ranges::upper_bound(added, x) - added.begin()) / kSums;
    };
    EXPECT_LT(ks_distance(sums(d, kMany), reference_cdf), 2 * kDkwBound + kError)
        << d.first_parameter();
  }
}

TEST(SumsOfDraws, BillionTermSumTakesConstantTime) {
  for (const Distribution& d : kKinds) {
    for (std::uint64_t i = 0; i < 1000; ++i) {
      EXPECT_GE(Durations{d}.draw_sum(1'000'000'000, mix64(kSeed, i)), Duration{1'000'000'000});
    }
  }
}

TEST(SumsOfDraws, SumsStayInRangeForExtremeParameters) {
  for (const Distribution& wild :
       {Distribution::pareto(1, 1e-300), Distribution::exponential(1e300),
        Distribution::lognormal(1e18, 1e200), Distribution::uniform(0, 1e308),
        Distribution::constant(1e19), Distribution::gamma(1e300, 100), Distribution::gamma(1, 1e-9),
        Distribution::weibull(1e300, 0.1), Distribution::weibull(1, 1e300),
        Distribution::poisson(1e300), Distribution::lognormal(1, 1e-9)}) {
    for (const std::uint64_t n : {2u, 1000u, UINT32_MAX}) {
      const Duration sum = Durations{wild}.draw_sum(n, mix64(kSeed, n));
      EXPECT_GE(sum, Duration{0});
      EXPECT_LE(sum, Durations::kLongest);
    }
  }
}

}  // namespace
}  // namespace shardsim
