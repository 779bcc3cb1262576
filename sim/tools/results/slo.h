#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/design_checks.h"
#include "sim/tools/results/expectations.h"
#include "sim/tools/results/point_runs.h"

// An SLO (a config's `objective`) is a list of bounds on metrics. Each part is an Expectation with
// a single bound; see read_objective().

namespace shardsim {

/// The JSON pointer of the metric that an SLO condition bounds, and its value in a run.
std::string slo_metric(const Expectation& condition);
double measured_slo_metric_value(const Expectation& condition, const MetricValues& run);
/// Its mean over the seeds, or that of an event's interval that misses the bound by more. NaN also
/// for a capped demand, which cannot prove an upper bound.
double mean_slo_metric_value(const Expectation& condition, const PointRuns& point);

/// A metric in the interval of one event; see EventMetrics::judged_values.
struct ValueAfterEvent {
  double value{};  ///< the mean over the seeds
  std::string event{};
};
/// The event in which a metric is highest, if it exceeds both `limit` and the whole run's value.
std::optional<ValueAfterEvent> miss_after_event(const std::string& metric, double limit,
                                                const PointRuns& point);

Goal goal_of(std::span<const Expectation> slo);
/// What judge() needs of a point for these bounds; see Measurement::metrics.
Numbers bounded_metrics_of(std::span<const Expectation> slo, const PointRuns& point);

/// The value of a run relative to the bound: above 1, the part is missed. An infinite or missing
/// value gives at least 20, and more with an error rate above 2%, so that a search still sees
/// progress.
double slo_value_to_bound_ratio(const Expectation& condition, const MetricValues& run);

/// One SLO condition, checked against the mean over a sweep point's runs.
struct SloCheck {
  const Expectation* part{};
  double value{};
  double usage{};       ///< the value relative to the bound
  bool is_skipped{};    ///< it bounds an operation, a lag or a move that the runs lack
  std::string event{};  ///< whose interval has that value; empty for the whole run
  bool met() const;
  std::string text() const;  ///< "get p99 4.28ms < 15ms"
};
/// Checks each SLO condition at a sweep point; the worst result comes first.
std::vector<SloCheck> check_slo(std::span<const Expectation> slo, const PointRuns& point);
/// Whether a sweep point meets every condition; true if there is none.
bool meets_slo(std::span<const Expectation> slo, const PointRuns& point);

/// "get p99 < 20ms, errors < 0.1%"
std::string slo_list_text(std::span<const Expectation> slo);
std::string slo_text(const Expectation& condition);  ///< "get p99 < 20ms"
/// "the p99 latency of get is at most 20.0ms"
std::string describe_slo_met(const Expectation& condition);

}  // namespace shardsim
