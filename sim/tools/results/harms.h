#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/metrics/metric_sink.h"
#include "sim/tools/results/point_runs.h"

// The harms that metrics declare; see MetricSink::mark_as_harm(). Broken limits, which have their
// own wording, are in broken_limits.h.

namespace shardsim {

struct Harm : HarmDeclaration {
  std::string metric;
  bool is_count{};
};

/// The worst first.
std::vector<Harm> harms();

/// The metrics that harms() read.
std::vector<std::string> harm_metrics();

/// A harm of one design, as the mean over its runs.
struct MeasuredHarm : Harm {
  double value{};

  std::string value_text() const;
  std::string remedy_text() const;  ///< in parentheses after a space; empty if there is none
};

/// Those of `all` that the design has.
std::vector<MeasuredHarm> harms_of(const PointRuns& design, std::span<const Harm> all);

/// The values by which designs are compared in a harm or an error rate. A count is divided by the
/// requests, because a search runs each design at its own rate.
Series comparable_harm_series(const PointRuns& design, const std::string& metric, bool is_count);

}  // namespace shardsim
