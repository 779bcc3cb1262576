#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

namespace shardsim {

/// A figure with its uncertainty: the mean over all runs of a point.
struct Estimate {
  double value{std::numeric_limits<double>::quiet_NaN()};
  /// Half the width of the confidence interval: the true mean lies within `value` ± `within`,
  /// except with the probability that is allowed for false alarms. Not a number where the runs
  /// can't tell.
  double within{std::numeric_limits<double>::quiet_NaN()};
  /// The ends of the interval if it does not lie evenly around `value`, as that of a share does
  /// not; otherwise not numbers.
  double low{std::numeric_limits<double>::quiet_NaN()};
  double high{std::numeric_limits<double>::quiet_NaN()};
};

/// The values of one metric at one point (a config in a comparison). If two points ran under the
/// same seeds, in the same order, their n-th runs met the same requests and failures, and are
/// compared with each other. Otherwise the means are compared by Welch's test (Biometrika, 1947),
/// which allows unequal numbers of runs and unequal variances. Latencies may be so skewed that the
/// mean of a few runs is mostly too low. So the logarithms must differ as surely as the values do:
/// they alone would not do, since equal means with unequal variances have unequal logarithms.
struct Series {
  std::vector<double> values;  ///< the value of each run
  /// A prediction of the metric that needs no run: first for the seeds of the runs, then for
  /// further seeds. It makes the mean more precise (as a control variate), because the runs need
  /// only show how far the prediction is off. Empty where there is none.
  std::vector<double> foreseen{};
  /// For a point with a single run: the metric in several parts of the run's time (see Batches).
  /// Their differences tell how uncertain the metric is.
  std::vector<double> batches{};
  /// The seed of each run. Points without seeds, or whose seeds are all 0, ran under the same ones.
  std::vector<std::uint64_t> seeds{};
  /// The values say whether something happened in a run: 1 if it did, 0 if not. Their mean is a
  /// share of the runs.
  bool share{};
};

/// The mean over the runs with its confidence interval, by Student's t. The interval of a single
/// run comes from its batches. With a prediction, the ratio estimator is used (Cochran, Sampling
/// techniques, 1977, chapter 6). The mean is infinite if the value of any run is. The interval of a
/// share of the runs is that of Clopper and Pearson (Biometrika, 1934).
Estimate mean_of(const Series& s, double alpha);

/// The difference `a` - `b` and the ratio `a` / `b` of two means.
Estimate difference_of(const Series& a, const Series& b, double alpha);
Estimate ratio_of(const Series& a, const Series& b, double alpha);

/// The p-value of a difference: the probability that two equal points would differ at least as much
/// as these do. With `times`, that of the difference between `a` and so many times `b`: so a bound
/// on a ratio is judged without dividing by an uncertain mean.
double p_value(const Series& a, const Series& b, double times = 1);

/// The interval of the ratio `a` / `b`: all ratios that the runs do not rule out (Fieller, Journal
/// of the Royal Statistical Society B, 1954). It does not lie evenly around the ratio, begins at 0
/// at the earliest, and has no end if `b` may be 0. Its ends are not numbers if the runs can't
/// tell.
struct RatioInterval {
  double low{std::numeric_limits<double>::quiet_NaN()};
  double high{std::numeric_limits<double>::quiet_NaN()};
};
RatioInterval ratio_interval(const Series& a, const Series& b, double alpha);

/// The largest p-value that counts as a difference if there are many comparisons, whose p-values
/// are `chances`. Of the differences that are found, at most the part `alpha` is false; and
/// if nothing differs at all, the probability that any is found is at most `alpha` (Benjamini
/// and Hochberg, Journal of the Royal Statistical Society B, 1995).
double p_value_threshold(std::vector<double> chances, double alpha);

/// Letters for each point, as in a table of multiple comparisons: two points that share no letter
/// differ. The probability of a false difference anywhere in the table is at most `alpha`
/// (Holm, Scandinavian Journal of Statistics, 1979). Piepho's algorithm (JCGS 2004) keeps the
/// letters few. The texts are empty if each point ran only once, since its keys may be placed well
/// by chance, and if there are more than 26 points.
std::vector<std::string> significance_letters(std::span<const Series> points, double alpha);

/// The numbers of runs after which points are compared, if each may run `most` times. These are
/// `most`, a half of it, a quarter and so on, in ascending order. Every comparison gets an equal
/// part of the allowed probability of a false alarm, so that all together raise no more false
/// alarms than one would.
std::vector<std::uint32_t> looks_until(std::uint32_t most);

/// True if each pair of points either surely differs, or surely differs by less than `matters`
/// times the larger mean. More runs would then change nothing that matters.
bool all_decided(std::span<const Series> points, double alpha, double matters);

// Compatibility aliases.
using Figure = Estimate;

}  // namespace shardsim
