#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/engine/units.h"

namespace shardsim {

/// A quantile q of the last 1,000 latencies, computed after every hundredth. The next latency
/// exceeds it with a probability of 1 - q, to within 1/2002, whatever the distribution: of n + 1
/// independent latencies, each is equally likely to be the k-th. Amortised O(1); 8 KB; it allocates
/// nothing.
class RecentQuantile {
 public:
  static constexpr std::size_t kLast = 1000;
  static constexpr std::size_t kEvery = 100;

  explicit RecentQuantile(double q) : q_(q) {}

  void add(Duration latency) {
    last_[next_] = latency;
    next_ = (next_ + 1) % kLast;
    size_ = std::min(size_ + 1, kLast);
    if (next_ % kEvery == 0) recompute();
  }
  /// The quantile; null while there are too few latencies for one of them to lie above it.
  const std::optional<Duration>& value() const { return value_; }

 private:
  void recompute() {
    const double rank = q_ * static_cast<double>(size_ + 1);
    if (rank > static_cast<double>(size_)) return;
    const auto k = static_cast<std::size_t>(std::lround(rank));
    std::array<Duration, kLast> sorted = last_;
    const auto at = sorted.begin() + static_cast<std::ptrdiff_t>(k - 1);
    std::nth_element(sorted.begin(), at, sorted.begin() + static_cast<std::ptrdiff_t>(size_));
    value_ = *at;
  }

  double q_;
  std::array<Duration, kLast> last_{};
  std::size_t next_{};
  std::size_t size_{};
  std::optional<Duration> value_{};
};

}  // namespace shardsim
