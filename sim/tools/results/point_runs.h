#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/results/run_record.h"
#include "sim/tools/results/statistics.h"

namespace shardsim {

/// The significance level of confidence intervals and comparisons.
inline constexpr double kDefaultAlpha = 0.05;

/// A point of a sweep with its runs, in the order of their seeds.
struct PointRuns {
  Selection values;
  std::vector<const RunRecord*> runs;
  /// The values of a metric or a ShownMetric in these runs; empty if no run has it.
  Series series(const std::string& metric_name) const;
  double mean(const std::string& metric_name) const {
    return mean_of(series(metric_name), 1).value;
  }
  bool measured_no_request() const {
    return std::ranges::all_of(runs, &RunRecord::measured_no_request);
  }
};

/// Whether the metric is a max throughput, or a search's cluster size, that no run has confirmed.
bool is_unconfirmed(const PointRuns& point, const std::string& metric);

/// Whether the peak demand or its imbalance is only a bound in some run; `none` for other metrics.
DemandBound bound_of_demand(const PointRuns& point, std::string_view metric);

/// The metric that output shows for `metric`: the imbalance of the nodes leaves out idle ones.
std::string displayed_metric(std::span<const PointRuns> points, const std::string& metric);

/// Groups the runs that have metrics by sweep point, in order of first appearance. The result
/// points into `runs`.
std::vector<PointRuns> group_by_point(std::span<const RunRecord> runs);

}  // namespace shardsim
