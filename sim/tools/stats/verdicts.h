#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/metrics/run_metrics.h"
#include "sim/tools/config/expectations.h"
#include "sim/tools/config/selection.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

/// Whether an expectation holds, and the figures of the point (or pair of points) where it comes
/// out worst.
struct Verdict {
  std::string metric;
  std::string text;  ///< what was found, as a part of a sentence without a full stop
  bool passed{};
  double measured{};  ///< the metric, or its ratio to the metric of the other point
  double bound{};
  /// Half the width of the confidence interval around `measured`, as in Figure.
  double within{std::numeric_limits<double>::quiet_NaN()};
  bool ratio{};  ///< `measured` is a ratio
};

/// What is needed to judge a run: the values of the swept settings at its point, and its metrics by
/// JSON pointer.
struct JudgedRun {
  Selection values;
  Numbers numbers;
  /// Predictions of SystemFactory::foreseen_skew(), first for the seeds of the point's runs, then
  /// for further seeds. Only the first run of a point has them. Empty if the system can't predict
  /// the skew.
  std::vector<double> foreseen{};
  /// The load that the point carries under further seeds, if short runs have measured it. It counts
  /// if the point has no other run.
  std::vector<double> carried{};
  Batches batches{};  ///< the latencies in parts of the run's time, if the point has no other run
  std::uint64_t seed{};
};

/// A point with its runs, in the order of their seeds.
struct JudgedPoint {
  Selection values;
  std::vector<const JudgedRun*> runs;

  /// The values of a metric in all runs of the point; empty if no run has the metric. `name` may
  /// also be that of a ShownFigure: then the values say in which runs a condition holds, or there
  /// is only the worst of them.
  Series series(const std::string& name) const;
};
/// Groups `runs` by point, in the order in which the points first appear. The result has pointers
/// into `runs`.
std::vector<JudgedPoint> judged_points(std::span<const JudgedRun> runs);

/// The probability of a false alarm that a confidence interval or a comparison may have.
inline constexpr double kUsualFalseAlarm = 0.05;

/// Judges each expectation and returns the verdicts in the same order. Throws UsageError if a
/// metric does not exist, and suggests the most similar one.
std::vector<Verdict> judge(std::span<const Expectation> expectations,
                           std::span<const JudgedRun> runs, double false_alarm = kUsualFalseAlarm);

/// The verdicts as a sentence, "Yes: …" or "No: …"; empty if there are none. If more than 0.1% of
/// the requests failed at some points, a second sentence names these, the worst first.
std::string verdict_sentence(std::span<const Verdict> verdicts, std::span<const JudgedRun> runs);

/// Error messages about expectations whose `of` or `than` selects none of the `points`, or for
/// which a point to compare with is missing.
std::vector<std::string> unmatched_selections(std::span<const Expectation> expectations,
                                              std::span<const Selection> points);

}  // namespace shardsim
