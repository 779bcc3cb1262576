#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "sim/engine/units.h"

namespace shardsim {

/// The q-quantile of the last 1,000 latencies, recomputed every 100 samples. For any distribution,
/// the next latency exceeds it with probability 1 - q, to within 1/2002, because each of n + 1
/// independent samples is equally likely to have rank k. Amortized O(1); 8 KB; no allocation.
class RecentQuantile {
 public:
  static constexpr std::size_t kLast = 1000;
  static constexpr std::size_t kEvery = 100;

  explicit RecentQuantile(double q) : q_(q) {}

  void add(Duration latency) {
    last_[next_] = latency;
    next_ = (next_ + 1) % kLast;
    size_ = std::min(size_ + 1, kLast);
    if (next_ % kEvery == 0) recompute_quantile();
  }
  /// The quantile; empty while there are too few samples to estimate it.
  const std::optional<Duration>& value() const { return value_; }

 private:
  void recompute_quantile() {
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
