#include "workloads/zipf.h"

#include "sim/engine/check.h"

namespace shardsim::workloads {

namespace {

double zipf_rank_weight(double rank, double exponent) {
  return portable::exp(-exponent * portable::log(rank));
}

}  // namespace

double generalized_harmonic_sum(double from, double to, double exponent) {
  constexpr double kDirect = 64;
  double sum = 0;
  double k = from + 1;
  // Adding the small terms first would be more precise, but by less than the promised error.
  for (; k <= to && k <= kDirect; k += 1) sum += zipf_rank_weight(k, exponent);
  if (k > to) return sum;
  // Euler-Maclaurin for the sum from k to `to`: the integral, half of both end terms, and two
  // derivative corrections.
  const double a = zipf_rank_weight(k, exponent);
  const double b = zipf_rank_weight(to, exponent);
  const double log_ratio = portable::log(to / k);
  const double area =
      a * k * log_ratio * portable::expm1_divided_by_argument((1 - exponent) * log_ratio);
  const double first = exponent / 12 * (a / k - b / to);
  const double third =
      exponent * (exponent + 1) * (exponent + 2) / 720 * (a / (k * k * k) - b / (to * to * to));
  return sum + (area + ((a + b) / 2 + (first - third)));
}

Zipf::Zipf(std::uint64_t n, double s)
    : count_(n),
      n_(static_cast<double>(n)),
      s_(s),
      near_one_(s > 1 - 1e-3 && s < 1 + 1e-3),
      total_(generalized_harmonic_sum(0, n_, s)) {
  SHARDSIM_CHECK(n >= 1 && s >= 0 && s <= kMaxExponent,
                 "a Zipf distribution needs n >= 1 and an exponent from 0 to 10");
  if (!near_one_) inverse_slope_ = 1 / (1 - s);
  low_ = density_integral(1.5) - 1;
  high_ = density_integral(n_ + 0.5);
  squeeze_ = 2 - inverse_density_integral(density_integral(2.5) - unnormalized_density(2));
}

double Zipf::probability_of_rank(std::uint64_t popularity_rank) const {
  return unnormalized_density(static_cast<double>(popularity_rank) + 1) / total_;
}

}  // namespace shardsim::workloads
