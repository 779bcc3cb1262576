#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

// Confidence intervals and significance tests over the runs of a sweep. Each run has its own seed,
// and points that share their seeds are compared in pairs. `alpha` is the significance level.

#include "sim/tools/results/estimate.h"

namespace shardsim {

/// The values of one metric at one point. Two points that ran under the same seeds, in the same
/// order, saw the same requests and faults, and get a paired t-test. If one of them ran
/// under further seeds, only the common ones count. Otherwise they get Welch's test (Biometrika,
/// 1947), which allows unequal sample sizes and variances. Latencies can be so skewed that the mean
/// of a few runs is usually too low, so Welch's test must then be significant on both the values
/// and their logarithms. The logarithms alone would not do: they differ for equal means with
/// unequal variances.
struct Series {
  std::vector<double> values;  ///< the value of each run
  /// A control variate: a prediction of the metric that needs no run, for the seeds of the runs and
  /// then for further seeds. It narrows the interval, because the runs need only estimate the error
  /// of the prediction. May be empty.
  std::vector<double> predictions{};
  /// For a point with a single run: the metric in consecutive parts of the run (see Batches), which
  /// gives a confidence interval by batch means.
  std::vector<double> batches{};
  /// The seed of each run. Points whose seeds are all missing or all 0 count as paired.
  std::vector<std::uint64_t> seeds{};
  /// Each value is 1 if a condition held in the run and 0 if not, so the mean is a share of the
  /// runs.
  bool share{};
  /// How much the mean may exceed that of longer runs; negative if it may fall short. It widens the
  /// confidence intervals of the mean and of differences.
  double bias{};
};

/// The mean over the runs with its confidence interval, by Student's t. The interval of a single
/// run comes from its batches. With a prediction, the ratio estimator is used (Cochran, Sampling
/// techniques, 1977, chapter 6). The mean is infinite if the value of any run is. The interval of a
/// share of the runs is that of Clopper and Pearson (Biometrika, 1934).
Estimate mean_of(const Series& s, double alpha);

/// The difference `a` - `b` and the ratio `a` / `b` of two means.
Estimate difference_of(const Series& a, const Series& b, double alpha);
Estimate ratio_of(const Series& a, const Series& b, double alpha);

/// The two-sided p-value for the hypothesis that the mean of `a` is `b_factor` the mean of `b`.
/// `b_factor` tests a bound on a ratio without dividing by an uncertain mean.
double p_value(const Series& a, const Series& b, double b_factor = 1);

/// The confidence interval of the ratio `a` / `b`: all ratios that p_value() does not reject
/// (Fieller, Journal of the Royal Statistical Society B, 1954). It is asymmetric, starts at 0 or
/// above, and is unbounded if `b` may be 0. Both bounds are NaN if it cannot be estimated.
struct RatioInterval {
  double low{std::numeric_limits<double>::quiet_NaN()};
  double high{std::numeric_limits<double>::quiet_NaN()};
};
RatioInterval ratio_interval(const Series& a, const Series& b, double alpha);

/// The largest significant p-value among many tests. It keeps the false discovery rate at or below
/// `alpha`, and with it the probability of any discovery if nothing differs (Benjamini and
/// Hochberg, Journal of the Royal Statistical Society B, 1995).
double benjamini_hochberg_p_value_threshold(std::vector<double> p_values, double alpha);

/// A compact letter display: two points that share no letter differ significantly. The family-wise
/// error rate is at most `alpha` (Holm, Scandinavian Journal of Statistics, 1979), and Piepho's
/// algorithm (JCGS 2004) keeps the letters few. All texts are empty if a point has only one run,
/// whose placement may be lucky, or if there are more than 26 points.
std::vector<std::string> significance_letters(std::span<const Series> points, double alpha);

/// The numbers of runs per point at the interim looks of a sequential test: `max_runs`, half of it,
/// a quarter and so on, in ascending order. The caller splits the significance level evenly across
/// the looks.
std::vector<std::uint32_t> interim_look_sample_sizes(std::uint32_t max_runs);

/// Whether each pair of points either differs significantly, or has a confidence interval of the
/// difference within `relative_tolerance` times the larger mean. More runs are then unnecessary.
bool are_all_comparisons_conclusive(std::span<const Series> points, double alpha,
                                    double relative_tolerance);

}  // namespace shardsim
