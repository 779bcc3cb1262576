#pragma once

#include <gtest/gtest.h>

#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <cstddef>
#include <vector>

namespace shardsim {

inline constexpr double kOracleSignificance = 1e-6;  ///< significance level of one comparison

/// Asserts that the mean of a correlated series agrees with theory. It takes the means of 50
/// batches, which are independent since a batch is far longer than the correlation time, and uses
/// Student's t. It also asserts that the series is long enough to find a relative error of
/// `precision`.
inline void expect_mean(const std::vector<double>& series, double theory, const char* what,
                        double precision = 0.08) {
  constexpr std::size_t kBatches = 50;
  const std::size_t length = series.size() / kBatches;
  std::vector<double> means;
  for (std::size_t b = 0; b < kBatches; ++b) {
    double sum = 0;
    for (std::size_t i = 0; i < length; ++i) sum += series[b * length + i];
    means.push_back(sum / static_cast<double>(length));
  }
  double mean = 0;
  for (const double m : means) mean += m / kBatches;
  double variance = 0;
  for (const double m : means) variance += (m - mean) * (m - mean) / (kBatches - 1);
  const boost::math::students_t t{kBatches - 1};
  const double bound =
      quantile(complement(t, kOracleSignificance / 2)) * std::sqrt(variance / kBatches);
  EXPECT_NEAR(mean, theory, bound) << what;
  EXPECT_LT(bound, precision * theory) << what << ": too short a run to say anything";
}

/// Erlang C: the probability that a customer of an M/M/c queue with the offered load a must wait.
inline double erlang_c(double a, std::uint32_t c) {
  double term = 1;
  double sum = 1;
  for (std::uint32_t k = 1; k < c; ++k) {
    term *= a / k;
    sum += term;
  }
  term *= a / c;
  const double waiting = term / (1 - a / c);
  return waiting / (sum + waiting);
}

}  // namespace shardsim
