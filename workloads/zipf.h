#pragma once

#include <algorithm>
#include <cstdint>

#include "sim/cluster/types.h"
#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"

namespace shardsim::workloads {

/// The sum of k^-s over k in (from, to], which is H(to, s) - H(from, s). Requires integers from <=
/// to, and s <= 10. The relative error is below 1e-9. Sums at most 64 terms directly and the rest
/// by the Euler-Maclaurin formula.
double generalized_harmonic_sum(double from, double to, double exponent);

/// An exact Zipf sampler: rank r of [0, n) has probability (r + 1)^-s / H(n, s). Supports s >= 0
/// and n up to 1e10 in constant memory. A draw takes about 45 ns and on average at most 1.02 random
/// numbers.
///
/// The method is rejection-inversion: it inverts the integral of x^-s and accepts the result by
/// area. A cheap test (the squeeze) accepts most results at once. After a rejection it takes
/// further bits of the same request, so that a rank depends only on the stream and the request.
/// Source: Hörmann and Derflinger, Rejection-inversion to generate variates from monotone discrete
/// distributions, TOMACS 6(3), 1996.
class Zipf {
 public:
  static constexpr double kMaxExponent = 10;

  /// Requires n >= 1 and 0 <= s <= kMaxExponent.
  Zipf(std::uint64_t n, double s);

  std::uint64_t draw(const RandomStream& stream, RequestId request) const {
    DrawKey key{.request = request.value};
    for (;; ++key.attempt) {
      const RandomBits bits = stream.bits(key);
      std::uint64_t rank = 0;
      if (try_accept_rank(bits.a, rank) || try_accept_rank(bits.b, rank)) return rank;
    }
  }
  /// The exact probability of one rank, and the total probability of the first `ranks` ranks.
  double probability_of_rank(std::uint64_t popularity_rank) const;
  double top_ranks_probability(double ranks) const {
    return generalized_harmonic_sum(0, std::min(ranks, n_), s_) / total_;
  }

  std::uint64_t size() const { return count_; }
  double exponent() const { return s_; }

 private:
  bool try_accept_rank(std::uint64_t random_bits, std::uint64_t& rank) const {
    const double u = high_ + uniform_unit_interval(random_bits) * (low_ - high_);
    const double x = inverse_density_integral(u);
    const double k = std::clamp(static_cast<double>(static_cast<std::int64_t>(x + 0.5)), 1.0, n_);
    rank = static_cast<std::uint64_t>(k) - 1;
    return k - x <= squeeze_ || u >= density_integral(k + 0.5) - unnormalized_density(k);
  }
  double unnormalized_density(double rank) const {
    return portable::exp(-s_ * portable::log(rank));
  }
  /// The integral of t^-s for t from 1 to `rank`.
  double density_integral(double rank) const {
    const double log_x = portable::log(rank);
    return log_x * portable::expm1_divided_by_argument((1 - s_) * log_x);
  }
  double inverse_density_integral(double integral) const {
    // Rounding may make the argument 0; the result is then larger than every rank.
    const double w = std::max(1 + integral * (1 - s_), 0x1p-53);
    // Unless s is close to 1, the plain formula is precise to 1e-13.
    const double log_x = near_one_ ? integral * portable::log1p_divided_by_argument(w - 1)
                                   : portable::log(w) * inverse_slope_;
    return std::min(portable::exp(log_x), n_ + 0.5);
  }

  std::uint64_t count_;
  double n_;
  double s_;
  bool near_one_;
  double inverse_slope_{};  ///< 1 / (1 - s)
  double low_{};
  double high_{};
  double squeeze_{};
  double total_;
};

}  // namespace shardsim::workloads
