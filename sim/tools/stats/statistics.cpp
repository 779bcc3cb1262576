#include "sim/tools/stats/statistics.h"

#include <algorithm>
#include <boost/math/distributions/binomial.hpp>
#include <boost/math/distributions/hypergeometric.hpp>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <numeric>
#include <optional>

namespace shardsim {

namespace {

// Boost must not compute in long double, whose precision depends on the processor. The same seeds
// must give the same answer everywhere.
using InDouble = boost::math::policies::policy<boost::math::policies::promote_double<false>>;
using StudentsT = boost::math::students_t_distribution<double, InDouble>;
using Binomial = boost::math::binomial_distribution<double, InDouble>;
using Hypergeometric = boost::math::hypergeometric_distribution<double, InDouble>;

constexpr double kInfinity = std::numeric_limits<double>::infinity();

double mean(std::span<const double> x) {
  return std::accumulate(x.begin(), x.end(), 0.0) / static_cast<double>(x.size());
}

/// A mean, and how far each run is from it, which gives the variance of the mean.
struct Parts {
  double value{};
  /// The deviation of each run, or of each batch of a single run; their sum is 0.
  std::vector<double> runs;
  /// The deviation of the prediction for each seed; empty without a prediction.
  std::vector<double> foreseen;
};

Parts parts_of(const Series& s) {
  Parts p{.value = mean(s.values), .runs = s.values, .foreseen = s.foreseen};
  const std::size_t n = s.values.size();
  if (n == 1 && !s.batches.empty()) {
    p.runs = s.batches;
    const double middle = mean(s.batches);
    for (double& x : p.runs) x -= middle;
    return p;
  }
  const double known = s.foreseen.size() < n ? 0 : mean(std::span{s.foreseen}.first(n));
  const double all = known > 0 ? mean(s.foreseen) : 0;
  if (!(known > 0) || !(all > 0)) {
    for (double& x : p.runs) x -= p.value;
    p.foreseen.clear();
    return p;
  }
  const double ratio = p.value / known;
  for (std::size_t i = 0; i < n; ++i) p.runs[i] -= ratio * s.foreseen[i];
  for (double& x : p.foreseen) x = ratio * (x - all);
  p.value = ratio * all;
  return p;
}

/// The difference `a` - `times` * `b` of two means, with the deviations of each run.
Parts minus(Parts a, const Parts& b, double times) {
  a.value -= times * b.value;
  for (std::size_t i = 0; i < a.runs.size(); ++i) a.runs[i] -= times * b.runs[i];
  a.foreseen.resize(std::max(a.foreseen.size(), b.foreseen.size()));
  for (std::size_t i = 0; i < b.foreseen.size(); ++i) a.foreseen[i] -= times * b.foreseen[i];
  return a;
}

double variance_of_mean(std::span<const double> deviations) {
  const auto n = static_cast<double>(deviations.size());
  const double squares =
      std::inner_product(deviations.begin(), deviations.end(), deviations.begin(), 0.0);
  return n < 2 ? 0 : squares / (n - 1) / n;
}

struct Error {
  double standard{};
  double freedom{};  ///< degrees of freedom, by Satterthwaite (Biometrics Bulletin, 1946)
};

Error error_of(const Parts& p) {
  const auto n = static_cast<double>(p.runs.size());
  const auto m = static_cast<double>(p.foreseen.size());
  const double runs = variance_of_mean(p.runs);
  const double foreseen = variance_of_mean(p.foreseen);
  const double both = runs + foreseen;
  if (!(foreseen > 0)) return {std::sqrt(both), n - 1};
  const double freedom =
      both * both / (runs * runs / (n - 1) + foreseen * foreseen / std::max(m - 1, 1.0));
  return {std::sqrt(both), freedom};
}

/// The error of `a` - `times` * `b` if the two are independent (Welch, Biometrika, 1947).
///
/// Welch's degrees of freedom are an estimate. After 4 runs against 12, it is so often too high
/// that 7 to 10 of 100 comparisons of several metrics find a difference where there is none. Those
/// of the shorter side are always safe, but miss much. Their geometric mean keeps to 5 of 100.
Error error_of_difference(const Error& a, const Error& b, double times) {
  const double one = a.standard * a.standard;
  const double other = times * times * b.standard * b.standard;
  const double both = one + other;
  const double fewest = std::min(a.freedom, b.freedom);
  if (both == 0) return {0, fewest};
  const double welch = both * both / (one * one / a.freedom + other * other / b.freedom);
  return {std::sqrt(both), std::sqrt(welch * fewest)};
}

double half_width(const Error& error, double alpha) {
  const StudentsT t{error.freedom};
  return boost::math::quantile(boost::math::complement(t, alpha / 2)) * error.standard;
}

Estimate figure_of(const Parts& p, double alpha) {
  Estimate f{.value = p.value};
  if (p.runs.size() >= 2) f.within = half_width(error_of(p), alpha);
  return f;
}

bool finite(const Series& s) {
  return !s.values.empty() &&
         std::ranges::all_of(s.values, [](double x) { return std::isfinite(x); });
}

/// Whether the n-th runs of both points met the same requests and failures.
bool in_pairs(const Series& a, const Series& b) {
  return a.values.size() == b.values.size() && a.seeds == b.seeds &&
         (a.values.size() > 1 || a.batches.size() == b.batches.size());
}

/// The difference `a` - `times` * `b` of two means, and its error.
struct MeanDifference {
  double value{};
  Error error;
};

/// Nullopt if the runs can't tell how uncertain the difference is. The batches of a single run
/// don't tell how much runs under other seeds differ, so it is compared with another single run
/// only.
std::optional<MeanDifference> difference(const Series& a, const Series& b, double times) {
  if (!finite(a) || !finite(b) || (a.values.size() == 1) != (b.values.size() == 1)) return {};
  Parts one = parts_of(a);
  const Parts other = parts_of(b);
  if (one.runs.size() < 2 || other.runs.size() < 2) return {};
  if (in_pairs(a, b)) {
    const Parts d = minus(std::move(one), other, times);
    return MeanDifference{d.value, error_of(d)};
  }
  return MeanDifference{one.value - times * other.value,
                        error_of_difference(error_of(one), error_of(other), times)};
}

/// The p-value of the difference `a` - `times` * `b` of two means, by Student's t.
double chance_of_means(const Series& a, const Series& b, double times) {
  const auto d = difference(a, b, times);
  if (!d) return 1;
  if (d->error.standard == 0) return d->value == 0 ? 1 : 0;
  const StudentsT t{d->error.freedom};
  return 2 * boost::math::cdf(boost::math::complement(t, std::abs(d->value) / d->error.standard));
}

bool positive(const Series& s) {
  const auto above_zero = [](double x) { return x > 0; };
  return std::ranges::all_of(s.values, above_zero) && std::ranges::all_of(s.batches, above_zero);
}

/// The logarithms of the values, each `times` as large.
Series logarithms(Series s, double times) {
  s.foreseen.clear();
  for (std::vector<double>* all : {&s.values, &s.batches}) {
    for (double& x : *all) x = std::log(times * x);
  }
  return s;
}

std::ptrdiff_t runs_without_end(const Series& s) { return std::ranges::count(s.values, kInfinity); }

/// Fisher's exact test: the p-value of the difference between `some` of `all` runs and `others` of
/// `all_others`, which ran under other seeds.
double chance_of_counts(std::ptrdiff_t some, std::size_t all, std::ptrdiff_t others,
                        std::size_t all_others) {
  const auto seen = static_cast<unsigned>(some);
  const auto both = static_cast<unsigned>(some + others);
  const auto runs = static_cast<unsigned>(all + all_others);
  const Hypergeometric by_chance{both, static_cast<unsigned>(all), runs};
  const double measured = boost::math::pdf(by_chance, seen);
  constexpr double kRounding = 1 + 1e-9;
  double chance = 0;
  const unsigned least = both > all_others ? both - static_cast<unsigned>(all_others) : 0;
  for (unsigned k = least; k <= std::min(both, static_cast<unsigned>(all)); ++k) {
    const double p = boost::math::pdf(by_chance, k);
    if (p <= measured * kRounding) chance += p;
  }
  return std::min(1.0, chance);
}

/// The p-value of the difference between two points whose means say too little: a percentile is
/// infinite in some runs, or the values only say whether something happened. The sign test (Dixon
/// and Mood, JASA 1946) counts under how many seeds each of the two was higher. If the point that
/// was lower more often is also infinite more often, the two signs contradict each other, and the
/// points count as equal. If the seeds differ, only the numbers of such runs are compared.
double chance_of_order(const Series& a, const Series& b, double times) {
  const std::size_t runs = a.values.size();
  const auto unknown = [](double x) { return std::isnan(x); };
  if (runs < 2 || b.values.size() < 2 || std::ranges::any_of(a.values, unknown) ||
      std::ranges::any_of(b.values, unknown)) {
    return 1;
  }
  const std::ptrdiff_t never = runs_without_end(a);
  const std::ptrdiff_t other_never = runs_without_end(b);
  // One point is infinite in every run and the other in none: no test is needed.
  const bool all = never == std::ssize(a.values) && other_never == 0;
  if (all || (other_never == std::ssize(b.values) && never == 0)) return 0;
  if (!in_pairs(a, b)) {
    const bool share = a.share && b.share;
    return chance_of_counts(share ? std::ranges::count(a.values, 1) : never, runs,
                            share ? std::ranges::count(b.values, 1) : other_never, b.values.size());
  }
  double higher = 0;
  double lower = 0;
  for (std::size_t i = 0; i < runs; ++i) {
    higher += a.values[i] > times * b.values[i] ? 1 : 0;
    lower += a.values[i] < times * b.values[i] ? 1 : 0;
  }
  const std::ptrdiff_t more = never - other_never;
  if (more > 0 ? higher < lower : more < 0 && lower < higher) return 1;
  const Binomial even{higher + lower, 0.5};
  return std::min(1.0, 2 * boost::math::cdf(even, std::min(higher, lower)));
}

/// A share of the runs with its interval.
Estimate share_of(const Series& s, double alpha) {
  const auto runs = static_cast<double>(s.values.size());
  const auto happened = static_cast<double>(std::ranges::count(s.values, 1));
  Estimate f{.value = happened / runs};
  f.low = Binomial::find_lower_bound_on_p(runs, happened, alpha / 2);
  f.high = Binomial::find_upper_bound_on_p(runs, happened, alpha / 2);
  f.within = (f.high - f.low) / 2;
  return f;
}

/// Two of the compared points, by their indices, and how sure it is that they differ.
struct Pair {
  std::size_t a{};
  std::size_t b{};
  double chance{};  ///< the p-value of their difference; see p_value()
  bool differs{};
};

/// Compares all pairs of points; the surest difference comes first.
std::vector<Pair> compared(std::span<const Series> points, double alpha) {
  std::vector<Pair> pairs;
  for (std::size_t b = 0; b < points.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) pairs.push_back({a, b, p_value(points[a], points[b])});
  }
  std::ranges::stable_sort(pairs, std::less{}, &Pair::chance);
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    pairs[i].differs = pairs[i].chance <= alpha / static_cast<double>(pairs.size() - i);
    if (!pairs[i].differs) break;
  }
  return pairs;
}

/// Sets of points that can't be told apart. A set has a flag for each point, which is true if the
/// point belongs to it.
using Sets = std::vector<std::vector<bool>>;

/// Removes each set that is a part of another one.
void absorb(Sets& sets) {
  const auto within = [](const std::vector<bool>& small, const std::vector<bool>& large) {
    for (std::size_t i = 0; i < small.size(); ++i) {
      if (small[i] && !large[i]) return false;
    }
    return true;
  };
  for (std::size_t i = 0; i < sets.size();) {
    bool absorbed = false;
    for (std::size_t j = 0; j < sets.size() && !absorbed; ++j) {
      absorbed = i != j && within(sets[i], sets[j]);
    }
    if (absorbed) {
      sets.erase(sets.begin() + static_cast<std::ptrdiff_t>(i));
    } else {
      ++i;
    }
  }
}

}  // namespace

Estimate mean_of(const Series& s, double alpha) {
  if (s.values.empty()) return {};
  if (!finite(s)) return {.value = mean(s.values)};
  return s.share ? share_of(s, alpha) : figure_of(parts_of(s), alpha);
}

Estimate difference_of(const Series& a, const Series& b, double alpha) {
  Estimate f{.value = mean_of(a, 1).value - mean_of(b, 1).value};
  if (const auto d = difference(a, b, 1)) f = {d->value, half_width(d->error, alpha)};
  return f;
}

Estimate ratio_of(const Series& a, const Series& b, double alpha) {
  const double other = mean_of(b, 1).value;
  Estimate f{.value = mean_of(a, 1).value / other};
  if (!std::isfinite(f.value)) return f;
  if (const auto off = difference(a, b, f.value)) {
    f.within = half_width(off->error, alpha) / std::abs(other);
  }
  return f;
}

double p_value(const Series& a, const Series& b, double times) {
  if (!finite(a) || !finite(b) || a.share) return chance_of_order(a, b, times);
  const double chance = chance_of_means(a, b, times);
  if (in_pairs(a, b) || !positive(a) || !positive(b) || !(times > 0)) return chance;
  return std::max(chance, chance_of_means(logarithms(a, 1), logarithms(b, times), 1));
}

RatioInterval ratio_interval(const Series& a, const Series& b, double alpha) {
  const double ratio = mean_of(a, 1).value / mean_of(b, 1).value;
  if (!(ratio > 0) || !std::isfinite(ratio) || !difference(a, b, ratio)) return {};
  const auto ruled_out = [&](double times) { return p_value(a, b, times) <= alpha; };
  // Looks between a ratio that is ruled out and one that is not.
  const auto end = [&](double out, double in) {
    constexpr int kSteps = 30;
    for (int i = 0; i < kSteps; ++i) {
      const double middle = (out + in) / 2;
      (ruled_out(middle) ? out : in) = middle;
    }
    return in;
  };
  RatioInterval r{.low = ruled_out(0) ? end(0, ratio) : 0, .high = kInfinity};
  constexpr double kLargest = 1e6;
  for (double factor = 2; factor < kLargest; factor *= 2) {
    if (!ruled_out(factor * ratio)) continue;
    r.high = end(factor * ratio, factor / 2 * ratio);
    break;
  }
  return r;
}

double p_value_threshold(std::vector<double> chances, double alpha) {
  std::ranges::sort(chances);
  const double each = alpha / static_cast<double>(std::max<std::size_t>(1, chances.size()));
  for (std::size_t i = chances.size(); i-- > 0;) {
    const double most = each * static_cast<double>(i + 1);
    if (chances[i] <= most) return most;
  }
  return each;
}

std::vector<std::string> significance_letters(std::span<const Series> points, double alpha) {
  std::vector<std::string> letters(points.size());
  constexpr std::size_t kMost = 26;
  if (points.size() < 2 || points.size() > kMost) return letters;
  for (const Series& s : points) {
    if (s.values.size() < 2) return letters;
  }
  Sets sets{std::vector<bool>(points.size(), true)};
  for (const Pair& pair : compared(points, alpha)) {
    if (!pair.differs) break;
    for (std::size_t i = sets.size(); i-- > 0;) {
      if (!sets[i][pair.a] || !sets[i][pair.b]) continue;
      sets.push_back(sets[i]);
      sets[i][pair.a] = false;
      sets.back()[pair.b] = false;
    }
    absorb(sets);
    if (sets.size() > kMost) return letters;
  }
  // The letter "a" goes to the set that has the point with the lowest mean. Among infinite means,
  // the one with fewer infinite runs is lower.
  using Level = std::pair<double, std::ptrdiff_t>;
  std::vector<Level> levels;
  for (const Series& s : points) {
    levels.emplace_back(mean_of(s, alpha).value, runs_without_end(s));
  }
  const auto least = [&](const std::vector<bool>& set) {
    Level lowest{kInfinity, PTRDIFF_MAX};
    for (std::size_t i = 0; i < set.size(); ++i) {
      if (set[i]) lowest = std::min(lowest, levels[i]);
    }
    return lowest;
  };
  std::ranges::stable_sort(sets, std::less{}, least);
  for (std::size_t i = 0; i < sets.size(); ++i) {
    for (std::size_t p = 0; p < points.size(); ++p) {
      if (sets[i][p]) letters[p] += static_cast<char>('a' + i);
    }
  }
  return letters;
}

std::vector<std::uint32_t> looks_until(std::uint32_t most) {
  std::vector<std::uint32_t> looks{most};
  while (looks.front() >= 8) looks.insert(looks.begin(), looks.front() / 2);
  return looks;
}

bool all_decided(std::span<const Series> points, double alpha, double matters) {
  return std::ranges::all_of(compared(points, alpha), [&](const Pair& pair) {
    if (pair.differs) return true;
    const Series& a = points[pair.a];
    const Series& b = points[pair.b];
    const Estimate d = difference_of(a, b, alpha);
    const double larger = std::max(std::abs(mean_of(a, 1).value), std::abs(mean_of(b, 1).value));
    return std::abs(d.value) + d.within <= matters * larger;
  });
}

}  // namespace shardsim
