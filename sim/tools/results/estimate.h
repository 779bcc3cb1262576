#pragma once

#include <cmath>
#include <limits>

namespace shardsim {

/// An estimated value with its confidence interval, usually the mean over the runs of a point.
struct Estimate {
  double value{std::numeric_limits<double>::quiet_NaN()};
  /// The half-width of the confidence interval; NaN if it cannot be estimated.
  double within{std::numeric_limits<double>::quiet_NaN()};
  /// The bounds of an asymmetric interval, such as that of a share of the runs; otherwise NaN.
  double low{std::numeric_limits<double>::quiet_NaN()};
  double high{std::numeric_limits<double>::quiet_NaN()};

  double lower_end() const { return std::isnan(low) ? value - within : low; }
  double upper_end() const { return std::isnan(high) ? value + within : high; }
  bool has_interval() const { return std::isfinite(value) && std::isfinite(lower_end()); }
};

}  // namespace shardsim
