#include "sim/engine/distribution.h"

#include <algorithm>
#include <boost/math/special_functions/erf.hpp>
#include <boost/math/special_functions/gamma.hpp>
#include <boost/random/binomial_distribution.hpp>
#include <boost/random/gamma_distribution.hpp>
#include <boost/random/poisson_distribution.hpp>
#include <boost/random/weibull_distribution.hpp>
#include <cmath>
#include <limits>
#include <utility>

#include "sim/engine/check.h"
#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"

namespace shardsim {

Distribution::Distribution(Kind kind, double a, double b) : kind_(kind), a_(a), b_(b) {}

Distribution Distribution::constant(double value) { return {Kind::constant, value, 0}; }

Distribution Distribution::uniform(double min_value, double max_value) {
  SHARDSIM_CHECK(0 <= min_value && min_value <= max_value,
                 "a uniform distribution has 0 <= min <= max");
  return {Kind::uniform, min_value, max_value};
}

Distribution Distribution::exponential(double mean) {
  SHARDSIM_CHECK(mean > 0, "an exponential mean is positive");
  return {Kind::exponential, mean, 0};
}

Distribution Distribution::lognormal(double mean, double cv) {
  SHARDSIM_CHECK(mean > 0 && cv > 0, "a lognormal has a positive mean and cv");
  Distribution d{Kind::lognormal, mean, cv};
  const double variance_of_log = std::log1p(cv * cv);
  d.sigma_ = std::sqrt(variance_of_log);
  d.mu_ = std::log(mean) - variance_of_log / 2;
  return d;
}

Distribution Distribution::pareto(double min_value, double shape) {
  SHARDSIM_CHECK(min_value > 0 && shape > 0, "a Pareto has a positive minimum and shape");
  return {Kind::pareto, min_value, shape};
}

Distribution Distribution::gamma(double mean, double cv) {
  SHARDSIM_CHECK(mean > 0 && cv > 0 && cv <= kMaxCv, "a gamma has a positive mean and cv");
  return {Kind::gamma, mean, cv};
}

Distribution Distribution::weibull(double mean, double shape) {
  SHARDSIM_CHECK(mean > 0 && shape >= kMinShape, "a Weibull has a positive mean and shape");
  Distribution d{Kind::weibull, mean, shape};
  d.mu_ = mean / std::tgamma(1 + 1 / shape);
  return d;
}

Distribution Distribution::poisson(double mean) {
  SHARDSIM_CHECK(mean > 0, "a Poisson has a positive mean");
  return {Kind::poisson, mean, 0};
}

Distribution Distribution::mixture(std::vector<MixturePart> parts) {
  SHARDSIM_CHECK(parts.size() >= 2, "a mixture has at least two parts");
  for (const MixturePart& p : parts) {
    SHARDSIM_CHECK(0 < p.share && p.share < 1, "a part of a mixture has a share between 0 and 1");
    SHARDSIM_CHECK(p.of.kind() != Kind::mixture, "mixtures are not nested");
  }
  Distribution d{Kind::mixture, 0, 0};
  d.parts_ = std::make_shared<const std::vector<MixturePart>>(std::move(parts));
  return d;
}

std::span<const MixturePart> Distribution::parts() const {
  if (parts_ == nullptr) return {};
  return *parts_;
}

double Distribution::mean() const {
  switch (kind_) {
    case Kind::mixture: {
      double sum = 0;
      for (const MixturePart& p : parts()) sum += p.share * p.of.mean();
      return sum;
    }
    case Kind::uniform:
      return (a_ + b_) / 2;
    case Kind::pareto:
      return b_ > 1 ? a_ * b_ / (b_ - 1) : std::numeric_limits<double>::infinity();
    default:
      return a_;
  }
}

double Distribution::squared_cv() const {
  switch (kind_) {
    case Kind::mixture: {
      double second_moment = 0;
      for (const MixturePart& p : parts()) {
        if (p.of.mean() == 0) continue;
        second_moment += p.share * p.of.mean() * p.of.mean() * (1 + p.of.squared_cv());
      }
      const double m = mean();
      if (!std::isfinite(second_moment)) return std::numeric_limits<double>::infinity();
      return m == 0 ? 0 : std::max(0.0, second_moment / (m * m) - 1);
    }
    case Kind::constant:
      return 0;
    case Kind::uniform:
      return b_ == 0 ? 0 : (b_ - a_) * (b_ - a_) / (3 * (a_ + b_) * (a_ + b_));
    case Kind::exponential:
      return 1;
    case Kind::lognormal:
    case Kind::gamma:
      return b_ * b_;
    case Kind::poisson:
      return 1 / a_;
    case Kind::weibull: {
      const double g = std::tgamma(1 + 1 / b_);
      return std::tgamma(1 + 2 / b_) / (g * g) - 1;
    }
    case Kind::pareto:
      return b_ > 2 ? 1 / (b_ * (b_ - 2)) : std::numeric_limits<double>::infinity();
  }
  return 0;
}

double Distribution::draw_mixture(std::uint64_t random_bits) const {
  // Each part of a mixture owns an interval of the bits, as wide as its share. The position within
  // the interval then serves as the part's own random bits.
  const auto stretched = [](std::uint64_t position, double width) {
    constexpr double kBelowOne = 1 - 0x1p-53;
    return static_cast<std::uint64_t>(std::min(static_cast<double>(position) / width, kBelowOne) *
                                      0x1p64);
  };
  std::uint64_t rest = random_bits;
  const std::span<const MixturePart> all = parts();
  for (const MixturePart& p : all.first(all.size() - 1)) {
    const double width = p.share * 0x1p64;
    if (rest < static_cast<std::uint64_t>(width)) return p.of.draw(stretched(rest, width));
    rest -= static_cast<std::uint64_t>(width);
  }
  // The last part has all bits above those of the others.
  return all.back().of.draw(stretched(rest, static_cast<double>(~(random_bits - rest))));
}

double Distribution::draw_slow_path(std::uint64_t random_bits) const {
  switch (kind_) {
    case Kind::mixture:
      return draw_mixture(random_bits);
    case Kind::uniform:
      return a_ + (b_ - a_) * uniform_unit_interval(random_bits);
    case Kind::lognormal:
      return std::exp(mu_ + sigma_ * standard_normal(random_bits));
    case Kind::pareto:
      return a_ * std::exp(shardsim::exponential(random_bits) / b_);
    case Kind::gamma: {
      DrawBitGenerator numbers{random_bits};
      return boost::random::gamma_distribution<double>{1 / (b_ * b_), a_ * b_ * b_}(numbers);
    }
    case Kind::weibull: {
      DrawBitGenerator numbers{random_bits};
      return boost::random::weibull_distribution<double>{b_, mu_}(numbers);
    }
    case Kind::poisson: {
      constexpr double kMaxMean = 0x1p56;
      if (a_ > kMaxMean) return a_;
      DrawBitGenerator numbers{random_bits};
      return static_cast<double>(
          boost::random::poisson_distribution<std::int64_t, double>{a_}(numbers));
    }
    default:
      return a_;
  }
}

}  // namespace shardsim

// Sums of many draws. Sums of constant, exponential, gamma and Poisson values have closed-form
// distributions, and a mixture's sum is the total of its components' sums.
//
// Uniform, lognormal, Pareto and Weibull sums have no simple closed form. The kExactLargestValues
// largest terms are drawn exactly. The other terms are independent values below the smallest of
// those, and their sum is approximated by a normal variate with the exact mean and variance. Heavy
// tails are preserved because they come from the largest terms.
//
// The error is the maximum CDF deviation. Measured over millions of sums, it is 0.0011 for five
// uniform terms and 0.0037 for twelve lognormal terms, and it falls with more terms. Weibull shapes
// above 4 are left-skewed: the error is 0.009 for shape 10 and 0.015 for the largest shapes.

namespace shardsim {

namespace {

constexpr std::uint64_t kExactLargestValues = 4;

/// Draws a standard normal variate by Marsaglia's polar method, five times faster than inversion.
double draw_polar_normal(DrawBitGenerator& numbers) {
  for (;;) {
    const double x = 2 * uniform_unit_interval(numbers()) - 1;
    const double y = 2 * uniform_unit_interval(numbers()) - 1;
    const double square = x * x + y * y;
    if (square < 1) return x * std::sqrt(-2 * portable::log(square) / square);
  }
}

/// Draws the sum of `term_count` exponential numbers of mean 1, which is a gamma of shape
/// `term_count`: Marsaglia and Tsang, "A simple method for generating gamma variables", ACM TOMS
/// 26(3), 2000.
double draw_sum_of_exponentials(double term_count, DrawBitGenerator& numbers) {
  const double d = term_count - 1.0 / 3;
  const double c = 1 / std::sqrt(9 * d);
  for (;;) {
    const double x = draw_polar_normal(numbers);
    const double root = 1 + c * x;
    if (root <= 0) continue;
    const double v = root * root * root;
    const double u = uniform_unit_interval(numbers());
    if (u < 1 - 0.0331 * x * x * x * x) return d * v;
    if (portable::log(u) < x * x / 2 + d * (1 - v + portable::log(v))) return d * v;
  }
}

}  // namespace

double Distribution::draw_sum(std::uint64_t draw_count, std::uint64_t random_bits) const {
  if (draw_count == 0) return 0;
  if (draw_count == 1) return draw(random_bits);
  const auto count = static_cast<double>(draw_count);
  switch (kind_) {
    case Kind::constant:
      return count * a_;
    case Kind::exponential: {
      DrawBitGenerator numbers{random_bits};
      return a_ * draw_sum_of_exponentials(count, numbers);
    }
    case Kind::gamma:
      return gamma(count * a_, b_ / std::sqrt(count)).draw(random_bits);
    case Kind::poisson:
      return poisson(count * a_).draw(random_bits);
    case Kind::mixture:
      return draw_mixture_sum(draw_count, random_bits);
    default:
      return draw_approximate_sum(draw_count, random_bits);
  }
}

/// Draws how many of the `draw_count` terms come from each component, then each component's sum.
double Distribution::draw_mixture_sum(std::uint64_t draw_count, std::uint64_t random_bits) const {
  DrawBitGenerator numbers{random_bits};
  double sum = 0;
  double share_left = 1;
  auto left = static_cast<std::int64_t>(draw_count);
  const std::span<const MixturePart> all = parts();
  for (const MixturePart& p : all.first(all.size() - 1)) {
    boost::random::binomial_distribution<std::int64_t, double> values{
        left, std::min(p.share / share_left, 1.0)};
    const std::int64_t from_here = values(numbers);
    sum += p.of.draw_sum(static_cast<std::uint64_t>(from_here), numbers());
    share_left -= p.share;
    left -= from_here;
  }
  return sum + all.back().of.draw_sum(static_cast<std::uint64_t>(left), numbers());
}

double Distribution::draw_approximate_sum(std::uint64_t draw_count,
                                          std::uint64_t random_bits) const {
  DrawBitGenerator numbers{random_bits};
  double sum = 0;
  // The tail probabilities of the largest terms are uniform order statistics, whose logarithms are
  // sums of exponential gaps (Rényi, 1953).
  double gaps = 0;
  double tail_probability = 0;
  std::uint64_t others = draw_count;
  for (; others > 0 && draw_count - others < kExactLargestValues; --others) {
    gaps += portable::exponential(numbers()) / static_cast<double>(others);
    tail_probability = std::min(gaps * portable::expm1_divided_by_argument(-gaps), 1 - 0x1p-53);
    sum += upper_quantile(tail_probability);
  }
  if (others == 0) return sum;
  const auto count = static_cast<double>(others);
  const Moments each = truncated_moments(tail_probability);
  const double rest =
      count * each.mean + std::sqrt(count * each.variance) * draw_polar_normal(numbers);
  return sum + std::max(rest, 0.0);
}

/// The value that a draw exceeds with probability `tail_probability`.
double Distribution::upper_quantile(double tail_probability) const {
  switch (kind_) {
    case Kind::uniform:
      return b_ - (b_ - a_) * tail_probability;
    case Kind::pareto:
      return a_ * portable::exp(-portable::log(tail_probability) / b_);
    case Kind::weibull:
      return mu_ * portable::exp(portable::log(-portable::log(tail_probability)) / b_);
    default:
      return portable::exp(mu_ - sigma_ * normal_quantile(tail_probability));
  }
}

/// Mean and variance of the distribution truncated at upper_quantile(tail_probability).
Distribution::Moments Distribution::truncated_moments(double tail_probability) const {
  const double x = -portable::log(tail_probability);
  // The k-th partial moment (k = 1 or 2): values above the cutoff count as 0.
  const auto moment = [&](int k) {
    const auto power = [k](double scale) { return k == 1 ? scale : scale * scale; };
    switch (kind_) {
      case Kind::pareto:
        return power(a_) * x * portable::expm1_divided_by_argument((k / b_ - 1) * x);
      case Kind::weibull:
        return power(mu_) * boost::math::tgamma_lower(1 + k / b_, x);
      default: {
        const double below = (normal_quantile(tail_probability) + k * sigma_) / 1.4142135623730951;
        return portable::exp(k * mu_ + k * k * sigma_ * sigma_ / 2) * boost::math::erfc(below) / 2;
      }
    }
  };
  if (kind_ == Kind::uniform) {
    const double width = (b_ - a_) * (1 - tail_probability);
    return {.mean = a_ + width / 2, .variance = width * width / 12};
  }
  const double mean = moment(1) / (1 - tail_probability);
  return {.mean = mean,
          .variance = std::max(moment(2) / (1 - tail_probability) - mean * mean, 0.0)};
}

}  // namespace shardsim
