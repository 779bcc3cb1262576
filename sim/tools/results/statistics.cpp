#include "sim/tools/results/statistics.h"

#include <algorithm>
#include <boost/math/distributions/binomial.hpp>
#include <boost/math/distributions/hypergeometric.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <functional>
#include <numeric>
#include <optional>
#include <utility>

namespace shardsim {

namespace {

// The precision of long double depends on the CPU. Without it, results are bit-identical on all
// machines.
using NoLongDouble = boost::math::policies::policy<boost::math::policies::promote_double<false>>;
using StudentsT = boost::math::students_t_distribution<double, NoLongDouble>;
using Binomial = boost::math::binomial_distribution<double, NoLongDouble>;
using Hypergeometric = boost::math::hypergeometric_distribution<double, NoLongDouble>;

constexpr double kInfinity = std::numeric_limits<double>::infinity();

double mean(std::span<const double> x) {
  return std::accumulate(x.begin(), x.end(), 0.0) / static_cast<double>(x.size());
}

/// A mean with the residuals from which its variance follows.
struct MeanResiduals {
  double value{};
  /// The residual of each run, or of each batch of a single run; they sum to 0.
  std::vector<double> runs;
  /// The residual of the control variate for each seed; empty if there is none.
  std::vector<double> predicted;
};

MeanResiduals mean_and_residuals(const Series& s) {
  MeanResiduals p{.value = mean(s.values), .runs = s.values, .predicted = s.predictions};
  const std::size_t n = s.values.size();
  if (n == 1 && !s.batches.empty()) {
    p.runs = s.batches;
    const double middle = mean(s.batches);
    for (double& x : p.runs) x -= middle;
    return p;
  }
  const double known = s.predictions.size() < n ? 0 : mean(std::span{s.predictions}.first(n));
  const double all = known > 0 ? mean(s.predictions) : 0;
  if (!(known > 0) || !(all > 0)) {
    for (double& x : p.runs) x -= p.value;
    p.predicted.clear();
    return p;
  }
  const double ratio = p.value / known;
  for (std::size_t i = 0; i < n; ++i) p.runs[i] -= ratio * s.predictions[i];
  for (double& x : p.predicted) x = ratio * (x - all);
  p.value = ratio * all;
  return p;
}

/// `a` - `b_factor` * `b`, with the residuals subtracted run by run.
MeanResiduals paired_difference(MeanResiduals a, const MeanResiduals& b, double b_factor) {
  a.value -= b_factor * b.value;
  for (std::size_t i = 0; i < a.runs.size(); ++i) a.runs[i] -= b_factor * b.runs[i];
  a.predicted.resize(std::max(a.predicted.size(), b.predicted.size()));
  for (std::size_t i = 0; i < b.predicted.size(); ++i) a.predicted[i] -= b_factor * b.predicted[i];
  return a;
}

double variance_of_mean(std::span<const double> deviations) {
  const auto n = static_cast<double>(deviations.size());
  const double squares =
      std::inner_product(deviations.begin(), deviations.end(), deviations.begin(), 0.0);
  return n < 2 ? 0 : squares / (n - 1) / n;
}

struct ErrorOfMean {
  double standard{};
  double freedom{};  ///< degrees of freedom, by Satterthwaite (Biometrics Bulletin, 1946)
};

ErrorOfMean error_of_mean(const MeanResiduals& p) {
  const auto n = static_cast<double>(p.runs.size());
  const auto m = static_cast<double>(p.predicted.size());
  const double runs = variance_of_mean(p.runs);
  const double predicted = variance_of_mean(p.predicted);
  const double both = runs + predicted;
  if (!(predicted > 0)) return {std::sqrt(both), n - 1};
  const double freedom =
      both * both / (runs * runs / (n - 1) + predicted * predicted / std::max(m - 1, 1.0));
  return {std::sqrt(both), freedom};
}

/// The standard error of `a` - `b_factor` * `b` for independent means (Welch, Biometrika, 1947).
///
/// Welch's degrees of freedom are an estimate. With 4 runs against 12 it is often too high, and 7%
/// to 10% of comparisons over several metrics are false positives. The degrees of freedom of the
/// smaller sample are safe but lose power. The geometric mean of both holds the 5% level.
ErrorOfMean welch_standard_error(const ErrorOfMean& a, const ErrorOfMean& b, double b_factor) {
  const double one = a.standard * a.standard;
  const double other = b_factor * b_factor * b.standard * b.standard;
  const double both = one + other;
  const double min_freedom = std::min(a.freedom, b.freedom);
  if (both == 0) return {0, min_freedom};
  const double welch = both * both / (one * one / a.freedom + other * other / b.freedom);
  return {std::sqrt(both), std::sqrt(welch * min_freedom)};
}

double confidence_half_width(const ErrorOfMean& error, double alpha) {
  const StudentsT t{error.freedom};
  return boost::math::quantile(boost::math::complement(t, alpha / 2)) * error.standard;
}

bool all_values_finite(const Series& s) {
  return !s.values.empty() &&
         std::ranges::all_of(s.values, [](double x) { return std::isfinite(x); });
}

/// Whether the n-th runs of both points had the same seed, and so the same requests and faults.
bool has_paired_runs(const Series& a, const Series& b) {
  return a.values.size() == b.values.size() && a.seeds == b.seeds &&
         (a.values.size() > 1 || a.batches.size() == b.batches.size());
}

/// Both series without the runs that only one has, if it ran under the seeds of the other and then
/// under further ones; otherwise nullopt.
std::optional<std::pair<Series, Series>> on_common_seeds(const Series& a, const Series& b) {
  const std::size_t common = std::min(a.seeds.size(), b.seeds.size());
  // Equal seeds stand for unknown ones.
  if (a.seeds.size() == b.seeds.size() || common < 2 || a.seeds[0] == a.seeds[1] ||
      !std::ranges::equal(std::span{a.seeds}.first(common), std::span{b.seeds}.first(common)))
    return {};
  std::pair both{a, b};
  for (Series* s : {&both.first, &both.second}) {
    s->values.resize(common);
    s->seeds.resize(common);
  }
  return both;
}

/// The difference `a` - `b_factor` * `b` of two means, with its standard error.
struct MeanDifference {
  double value{};
  ErrorOfMean error;
  double bias{};  ///< the absolute difference of the two Series::bias

  double half_width(double alpha) const { return confidence_half_width(error, alpha) + bias; }
};

/// Nullopt if the standard error cannot be estimated. Batches say nothing about the variance
/// between seeds, so a single run is compared only with another single run.
std::optional<MeanDifference> mean_difference(const Series& a, const Series& b, double b_factor) {
  if (!all_values_finite(a) || !all_values_finite(b) ||
      (a.values.size() == 1) != (b.values.size() == 1))
    return {};
  MeanResiduals one = mean_and_residuals(a);
  const MeanResiduals other = mean_and_residuals(b);
  if (one.runs.size() < 2 || other.runs.size() < 2) return {};
  const double bias = std::abs(a.bias - b_factor * b.bias);
  if (has_paired_runs(a, b)) {
    const MeanResiduals d = paired_difference(std::move(one), other, b_factor);
    return MeanDifference{d.value, error_of_mean(d), bias};
  }
  return MeanDifference{one.value - b_factor * other.value,
                        welch_standard_error(error_of_mean(one), error_of_mean(other), b_factor),
                        bias};
}

/// The p-value of the difference `a` - `b_factor` * `b` of two means, by Student's t.
double t_test_p_value(const Series& a, const Series& b, double b_factor) {
  const auto d = mean_difference(a, b, b_factor);
  if (!d) return 1;
  const double gap = std::max(0.0, std::abs(d->value) - d->bias);
  if (d->error.standard == 0) return gap == 0 ? 1 : 0;
  const StudentsT t{d->error.freedom};
  return 2 * boost::math::cdf(boost::math::complement(t, gap / d->error.standard));
}

bool all_values_positive(const Series& s) {
  const auto above_zero = [](double x) { return x > 0; };
  return std::ranges::all_of(s.values, above_zero) && std::ranges::all_of(s.batches, above_zero);
}

/// Replaces each value x by log(`factor` * x).
Series log_transformed(Series s, double factor) {
  s.predictions.clear();
  s.bias /= mean(s.values);
  for (std::vector<double>* all : {&s.values, &s.batches}) {
    for (double& x : *all) x = std::log(factor * x);
  }
  return s;
}

std::ptrdiff_t count_infinite_values(const Series& s) {
  return std::ranges::count(s.values, kInfinity);
}

/// Fisher's exact test for an event that occurred in `events_a` of `runs_a` runs at one point and
/// in `events_b` of `runs_b` independent runs at another.
double fisher_p_value(std::ptrdiff_t events_a, std::size_t runs_a, std::ptrdiff_t events_b,
                      std::size_t runs_b) {
  const auto seen = static_cast<unsigned>(events_a);
  const auto both = static_cast<unsigned>(events_a + events_b);
  const auto runs = static_cast<unsigned>(runs_a + runs_b);
  const Hypergeometric under_null{both, static_cast<unsigned>(runs_a), runs};
  const double measured = boost::math::pdf(under_null, seen);
  constexpr double kRounding = 1 + 1e-9;
  double p = 0;
  const unsigned min_count = both > runs_b ? both - static_cast<unsigned>(runs_b) : 0;
  for (unsigned k = min_count; k <= std::min(both, static_cast<unsigned>(runs_a)); ++k) {
    const double mass = boost::math::pdf(under_null, k);
    if (mass <= measured * kRounding) p += mass;
  }
  return std::min(1.0, p);
}

/// The p-value where means are useless, because some values are infinite or all are 0 or 1. The
/// sign test (Dixon and Mood, JASA 1946) counts the seeds under which each point is higher. If the
/// point that is usually lower is also infinite more often, the evidence conflicts and the p-value
/// is 1. Unpaired runs get Fisher's test on the counts instead.
double sign_test_p_value(const Series& a, const Series& b, double b_factor) {
  const std::size_t runs = a.values.size();
  const auto unknown = [](double x) { return std::isnan(x); };
  if (runs < 2 || b.values.size() < 2 || std::ranges::any_of(a.values, unknown) ||
      std::ranges::any_of(b.values, unknown)) {
    return 1;
  }
  const std::ptrdiff_t infinite = count_infinite_values(a);
  const std::ptrdiff_t other_infinite = count_infinite_values(b);
  // One point is infinite in every run and the other in none: no test is needed.
  const bool all = infinite == std::ssize(a.values) && other_infinite == 0;
  if (all || (other_infinite == std::ssize(b.values) && infinite == 0)) return 0;
  if (!has_paired_runs(a, b)) {
    const bool share = a.share && b.share;
    return fisher_p_value(share ? std::ranges::count(a.values, 1) : infinite, runs,
                          share ? std::ranges::count(b.values, 1) : other_infinite,
                          b.values.size());
  }
  double higher = 0;
  double lower = 0;
  for (std::size_t i = 0; i < runs; ++i) {
    higher += a.values[i] > b_factor * b.values[i] ? 1 : 0;
    lower += a.values[i] < b_factor * b.values[i] ? 1 : 0;
  }
  const std::ptrdiff_t more = infinite - other_infinite;
  if (more > 0 ? higher < lower : more < 0 && lower < higher) return 1;
  const Binomial even{higher + lower, 0.5};
  return std::min(1.0, 2 * boost::math::cdf(even, std::min(higher, lower)));
}

/// The share of the runs with the value 1, and its exact binomial confidence interval.
Estimate clopper_pearson_interval(const Series& s, double alpha) {
  const auto runs = static_cast<double>(s.values.size());
  const auto happened = static_cast<double>(std::ranges::count(s.values, 1));
  const double low = Binomial::find_lower_bound_on_p(runs, happened, alpha / 2);
  const double high = Binomial::find_upper_bound_on_p(runs, happened, alpha / 2);
  return {.value = happened / runs, .within = (high - low) / 2, .low = low, .high = high};
}

/// The significance test of two points, given by their indices.
struct PairTest {
  std::size_t a{};
  std::size_t b{};
  double p{};  ///< the p-value of their difference; see p_value()
  bool differs{};
};

/// Tests all pairs of points with Holm's correction. The result is sorted by p-value.
std::vector<PairTest> holm_tests(std::span<const Series> points, double alpha) {
  std::vector<PairTest> pairs;
  for (std::size_t b = 0; b < points.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) pairs.push_back({a, b, p_value(points[a], points[b])});
  }
  std::ranges::stable_sort(pairs, std::less{}, &PairTest::p);
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    pairs[i].differs = pairs[i].p <= alpha / static_cast<double>(pairs.size() - i);
    if (!pairs[i].differs) break;
  }
  return pairs;
}

/// The sets of points without a significant difference, one per letter, as bit masks.
using LetterSets = std::vector<std::uint32_t>;

/// Of equal sets, the last stays.
void remove_redundant_significance_letters(LetterSets& sets) {
  for (auto set = sets.begin(); set != sets.end();) {
    const auto contains_it = [&](std::uint32_t other) { return (*set & ~other) == 0; };
    set = std::ranges::count_if(sets, contains_it) > 1 ? sets.erase(set) : set + 1;
  }
}

}  // namespace

Estimate mean_of(const Series& s, double alpha) {
  if (s.values.empty()) return {};
  if (!all_values_finite(s)) return {.value = mean(s.values)};
  if (s.share) return clopper_pearson_interval(s, alpha);
  const MeanResiduals r = mean_and_residuals(s);
  return {r.value, r.runs.size() < 2
                       ? NAN
                       : confidence_half_width(error_of_mean(r), alpha) + std::abs(s.bias)};
}

Estimate difference_of(const Series& a, const Series& b, double alpha) {
  if (const auto c = on_common_seeds(a, b)) return difference_of(c->first, c->second, alpha);
  const auto d = mean_difference(a, b, 1);
  if (!d) return {.value = mean_of(a, 1).value - mean_of(b, 1).value};
  return {d->value, d->half_width(alpha)};
}

Estimate ratio_of(const Series& a, const Series& b, double alpha) {
  if (const auto c = on_common_seeds(a, b)) return ratio_of(c->first, c->second, alpha);
  const double other = mean_of(b, 1).value;
  Estimate e{.value = mean_of(a, 1).value / other};
  if (!std::isfinite(e.value)) return e;
  if (const auto off = mean_difference(a, b, e.value)) {
    e.within = off->half_width(alpha) / std::abs(other);
  }
  return e;
}

double p_value(const Series& a, const Series& b, double b_factor) {
  if (const auto c = on_common_seeds(a, b)) return p_value(c->first, c->second, b_factor);
  if (!all_values_finite(a) || !all_values_finite(b) || a.share)
    return sign_test_p_value(a, b, b_factor);
  const double p = t_test_p_value(a, b, b_factor);
  if (has_paired_runs(a, b) || !all_values_positive(a) || !all_values_positive(b) ||
      !(b_factor > 0))
    return p;
  return std::max(p, t_test_p_value(log_transformed(a, 1), log_transformed(b, b_factor), 1));
}

RatioInterval ratio_interval(const Series& a, const Series& b, double alpha) {
  if (const auto c = on_common_seeds(a, b)) return ratio_interval(c->first, c->second, alpha);
  const double ratio = mean_of(a, 1).value / mean_of(b, 1).value;
  if (!(ratio > 0) || !std::isfinite(ratio) || !mean_difference(a, b, ratio)) return {};
  const auto rejected = [&](double times) { return p_value(a, b, times) <= alpha; };
  // Bisects between a rejected ratio and an accepted one.
  const auto end = [&](double out, double in) {
    constexpr int kSteps = 30;
    for (int i = 0; i < kSteps; ++i) {
      const double middle = (out + in) / 2;
      (rejected(middle) ? out : in) = middle;
    }
    return in;
  };
  RatioInterval r{.low = rejected(0) ? end(0, ratio) : 0, .high = kInfinity};
  constexpr double kMaxFactor = 1e6;
  for (double factor = 2; factor < kMaxFactor; factor *= 2) {
    if (!rejected(factor * ratio)) continue;
    r.high = end(factor * ratio, factor / 2 * ratio);
    break;
  }
  return r;
}

double benjamini_hochberg_p_value_threshold(std::vector<double> p_values, double alpha) {
  std::ranges::sort(p_values);
  const double each = alpha / static_cast<double>(std::max<std::size_t>(1, p_values.size()));
  for (std::size_t i = p_values.size(); i-- > 0;) {
    const double threshold = each * static_cast<double>(i + 1);
    if (p_values[i] <= threshold) return threshold;
  }
  return each;
}

std::vector<std::string> significance_letters(std::span<const Series> points, double alpha) {
  std::vector<std::string> letters(points.size());
  constexpr std::size_t kMaxLetters = 26;
  if (points.size() < 2 || points.size() > kMaxLetters) return letters;
  if (std::ranges::any_of(points, [](const Series& s) { return s.values.size() < 2; }))
    return letters;
  const auto bit = [](std::size_t point) { return std::uint32_t{1} << point; };
  LetterSets sets{bit(points.size()) - 1};
  for (const PairTest& pair : holm_tests(points, alpha)) {
    if (!pair.differs) break;
    for (std::size_t i = sets.size(); i-- > 0;) {
      if (!(sets[i] & bit(pair.a)) || !(sets[i] & bit(pair.b))) continue;
      sets.push_back(sets[i] & ~bit(pair.b));
      sets[i] &= ~bit(pair.a);
    }
    remove_redundant_significance_letters(sets);
    if (sets.size() > kMaxLetters) return letters;
  }
  // The letter "a" goes to the set that has the point with the lowest mean. Among infinite means,
  // the one with fewer infinite runs is lower.
  using Level = std::pair<double, std::ptrdiff_t>;
  const auto lowest_mean = [&](std::uint32_t set) {
    Level lowest{kInfinity, PTRDIFF_MAX};
    for (std::size_t i = 0; i < points.size(); ++i) {
      if (!(set & bit(i))) continue;
      lowest = std::min(lowest, {mean_of(points[i], 1).value, count_infinite_values(points[i])});
    }
    return lowest;
  };
  std::ranges::stable_sort(sets, std::less{}, lowest_mean);
  for (std::size_t i = 0; i < sets.size(); ++i) {
    for (std::size_t p = 0; p < points.size(); ++p) {
      if (sets[i] & bit(p)) letters[p] += static_cast<char>('a' + i);
    }
  }
  return letters;
}

std::vector<std::uint32_t> interim_look_sample_sizes(std::uint32_t max_runs) {
  std::vector<std::uint32_t> looks{max_runs};
  while (looks.front() >= 8) looks.insert(looks.begin(), looks.front() / 2);
  return looks;
}

bool are_all_comparisons_conclusive(std::span<const Series> points, double alpha,
                                    double relative_tolerance) {
  return std::ranges::all_of(holm_tests(points, alpha), [&](const PairTest& pair) {
    if (pair.differs) return true;
    const Series& a = points[pair.a];
    const Series& b = points[pair.b];
    const Estimate d = difference_of(a, b, alpha);
    const double larger = std::max(std::abs(mean_of(a, 1).value), std::abs(mean_of(b, 1).value));
    return std::abs(d.value) + d.within <= relative_tolerance * larger;
  });
}

}  // namespace shardsim
