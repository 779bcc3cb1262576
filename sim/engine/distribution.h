#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

struct MixturePart;

/// A distribution of non-negative numbers. A value is drawn from 64 random bits, by inversion
/// except for gamma, Weibull and Poisson. The object takes 56 bytes; copies of a mixture share its
/// components. The caller chooses the unit: nanoseconds in Durations, bytes in Sizes.
class Distribution {
 public:
  enum class Kind : std::uint8_t {
    constant,
    uniform,
    exponential,
    lognormal,
    pareto,
    mixture,
    gamma,
    weibull,
    poisson
  };

  static Distribution constant(double value);
  static Distribution uniform(double min_value, double max_value);  ///< needs 0 <= min <= max
  static Distribution exponential(double mean);                     ///< requires mean > 0
  /// Requires mean > 0 and cv > 0, where cv is the coefficient of variation (stddev / mean).
  static Distribution lognormal(double mean, double cv);
  static Distribution pareto(double min_value, double shape);  ///< both parameters must be > 0
  // Boost.Random draws the next three distributions. They need several random numbers, which are
  // derived from the 64 bits.
  static Distribution gamma(double mean, double cv);       ///< mean > 0, 0 < cv <= kMaxCv
  static Distribution weibull(double mean, double shape);  ///< mean > 0, shape >= kMinShape
  static Distribution poisson(double mean);  ///< draws whole numbers up to 2^56; mean > 0
  static constexpr double kMaxCv = 100;
  static constexpr double kMinShape = 0.1;
  /// A mixture: each value comes from one component, chosen with probability `share`. Requires at
  /// least two components, none a mixture itself. Shares are positive and sum to 1; the last
  /// component absorbs rounding errors.
  static Distribution mixture(std::vector<MixturePart> parts);

  Kind kind() const { return kind_; }
  double mean() const;        ///< expected value; infinite for Pareto shape <= 1
  double squared_cv() const;  ///< variance over mean squared; infinite for Pareto shape <= 2
  double first_parameter() const { return a_; }   ///< the factory function's first argument
  double second_parameter() const { return b_; }  ///< its second argument; 0 if there is none
  std::span<const MixturePart> parts() const;     ///< a mixture's components; otherwise empty

  /// Draws a value, at least 0. Equal bits give equal values, up to the last bit of libm's
  /// functions.
  double draw(std::uint64_t random_bits) const {
    switch (kind_) {
      case Kind::constant:
        return a_;
      case Kind::exponential:
        return a_ * shardsim::exponential(random_bits);
      default:
        return draw_slow_path(random_bits);
    }
  }

  /// Draws the sum of `draw_count` independent values in O(1). For one value it equals draw(bits).
  /// Exact except for more than four uniform, lognormal, Pareto or Weibull terms; distribution.cpp
  /// states the error.
  double draw_sum(std::uint64_t draw_count, std::uint64_t random_bits) const;

 private:
  Distribution(Kind kind, double a, double b);
  double draw_slow_path(std::uint64_t random_bits) const;
  double draw_mixture(std::uint64_t random_bits) const;
  double draw_mixture_sum(std::uint64_t draw_count, std::uint64_t random_bits) const;
  double draw_approximate_sum(std::uint64_t draw_count, std::uint64_t random_bits) const;
  double upper_quantile(double tail_probability) const;
  struct Moments {
    double mean{};
    double variance{};
  };
  Moments truncated_moments(double tail_probability) const;
  Kind kind_{Kind::constant};
  double a_{};
  double b_{};
  double mu_{};  ///< lognormal: mean of the logarithm; Weibull: scale parameter
  double sigma_{};
  std::shared_ptr<const std::vector<MixturePart>> parts_{};
};

/// One weighted component of a mixture distribution.
struct MixturePart {
  double share{};
  Distribution of;
};

/// Rounds `value` to an integer, capped at `max_value`; NaN gives the cap too. Casting such values
/// would be undefined behavior, and a Pareto distribution with a tiny shape can draw infinity.
constexpr std::int64_t round_capped(double value, std::int64_t max_value) {
  const double up = value + 0.5;
  return up < static_cast<double>(max_value) ? static_cast<std::int64_t>(up) : max_value;
}

/// A distribution of durations; draws and the mean are capped at kLongest.
class Durations {
 public:
  /// 2^56 ns, or 2.3 years: longer than any run, yet a hundred of them still fit in a Time.
  static constexpr Duration kLongest{std::int64_t{1} << 56};

  Durations() : Durations(Distribution::constant(0)) {}
  explicit Durations(Distribution of_nanoseconds) : distribution_(std::move(of_nanoseconds)) {}
  Duration draw(std::uint64_t random_bits) const {
    return Duration{round_capped(distribution_.draw(random_bits), kLongest.count())};
  }
  /// Draws the sum of `draw_count` independent durations; see Distribution::draw_sum().
  Duration draw_sum(std::uint64_t draw_count, std::uint64_t random_bits) const {
    if (draw_count == 1) [[likely]]
      return draw(random_bits);
    return Duration{
        round_capped(distribution_.draw_sum(draw_count, random_bits), kLongest.count())};
  }
  const Distribution& nanoseconds() const { return distribution_; }
  Duration mean() const { return Duration{round_capped(distribution_.mean(), kLongest.count())}; }

 private:
  Distribution distribution_;
};

/// A distribution of sizes; draws are at least one byte and at most kLargest.
class Sizes {
 public:
  /// 2^53 bytes, or 8 PiB: a thousand of them still fit in Bytes.
  static constexpr Bytes kLargest{std::int64_t{1} << 53};

  Sizes() : Sizes(Distribution::constant(1024)) {}
  explicit Sizes(Distribution of_bytes) : distribution_(std::move(of_bytes)) {}
  Bytes draw(std::uint64_t random_bits) const {
    const std::int64_t n = round_capped(distribution_.draw(random_bits), kLargest.count);
    return Bytes{n < 1 ? 1 : n};
  }
  const Distribution& bytes() const { return distribution_; }

 private:
  Distribution distribution_;
};

}  // namespace shardsim
