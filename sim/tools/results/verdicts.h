#pragma once

#include <limits>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/results/expectations.h"
#include "sim/tools/results/point_runs.h"

namespace shardsim {

/// Whether an expectation passed, with the values at its worst point or pair of points.
struct Verdict {
  std::string metric;
  std::string text;  ///< the measured value and the bound, as a clause without a full stop
  bool passed{};
  double measured{};  ///< the metric, or its ratio to the metric of the other point
  double bound{};
  /// The half-width of the confidence interval of `measured`; NaN if it is unknown.
  double within{std::numeric_limits<double>::quiet_NaN()};
  bool ratio{};  ///< `measured` is a ratio
};

/// Returns a verdict for each expectation, in the same order. Runs without metrics are ignored.
/// Throws UsageError, with the most similar name, if no run has a metric.
std::vector<Verdict> check_expectations(std::span<const Expectation> expectations,
                                        std::span<const RunRecord> runs,
                                        double alpha = kDefaultAlpha);

/// An entry of `expect` in a result file.
nlohmann::ordered_json verdict_json(const Verdict& verdict);

/// The summary lines for verdicts: one for all that passed, and one for each failure.
std::vector<std::string> verdict_lines(std::span<const Verdict> verdicts);

/// Error messages for expectations whose `of` or `than` selects none of the `points`, or that leave
/// a point without a counterpart to compare it with.
std::vector<std::string> unmatched_expectation_errors(std::span<const Expectation> expectations,
                                                      std::span<const Selection> points);

/// The points at which an expectation fails.
std::vector<Selection> points_that_fail(const Expectation& expectation,
                                        std::span<const RunRecord> runs, double alpha);

}  // namespace shardsim
