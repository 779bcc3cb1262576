#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "sim/tools/config/expectations.h"
#include "sim/tools/stats/point_runs.h"

namespace shardsim {

/// Whether an expectation holds, and the figures of the point (or pair of points) where it comes
/// out worst.
struct Verdict {
  std::string metric;
  std::string text;  ///< what was found, as a part of a sentence without a full stop
  bool passed{};
  double measured{};  ///< the metric, or its ratio to the metric of the other point
  double bound{};
  /// Half the width of the confidence interval around `measured`, as in Estimate.
  double within{std::numeric_limits<double>::quiet_NaN()};
  bool ratio{};  ///< `measured` is a ratio
};

/// Judges each expectation and returns the verdicts in the same order. Throws UsageError if a
/// metric does not exist, and suggests the most similar one.
std::vector<Verdict> check_expectations(std::span<const Expectation> expectations,
                                        std::span<const RunRecord> runs,
                                        double alpha = kDefaultAlpha);

/// The summary lines for verdicts: one for all that passed, and one for each failure.
std::vector<std::string> verdict_lines(std::span<const Verdict> verdicts);

/// Error messages about expectations whose `of` or `than` selects none of the `points`, or for
/// which a point to compare with is missing.
std::vector<std::string> unmatched_selections(std::span<const Expectation> expectations,
                                              std::span<const Selection> points);

}  // namespace shardsim
