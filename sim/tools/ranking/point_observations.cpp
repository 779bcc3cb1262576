#include "sim/tools/ranking/point_observations.h"

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/tools/ranking/ranking.h"
#include "sim/tools/stats/slo.h"

namespace shardsim {

namespace {

std::vector<OperationErrors> operation_errors_over_seeds(const PointRuns& point) {
  std::vector<OperationErrors> sums;
  for (const RunRecord* run : point.runs) {
    for (const OperationErrors& one : operation_errors_in(run->metrics.numbers())) {
      auto sum = std::ranges::find(sums, one.operation, &OperationErrors::operation);
      if (sum == sums.end()) sum = sums.insert(sum, {one.operation});
      sum->requests += one.requests;
      sum->errors += one.errors;
    }
  }
  return sums;
}

/// A finished run shows growth as a resource that was never idle, or as a lag without a bound.
void observe_growth_of_point(const PointRuns& point, Observations& seen) {
  for (const RunRecord* run : point.runs) {
    // A quota may be reached on purpose, and other checks judge it and the space.
    ResourceNeeds needs = run->metrics.needs();
    for (const ResourceDescription& r : kResourceKinds) {
      if (r.is_quota() || r.is_space()) needs.demand[r.kind] = 0;
    }
    // Only the demand tells the streaming of moves from the requests.
    const bool may_stream = !run->metrics.find(kPeakDemand) && run->metrics[kDataMoved] > 0;
    if (!needs.has_headroom(1 - kSaturated) && !may_stream)
      seen.overload = Saturation{.resource = needs.highest().resource};
  }
  for (const MetricName& m : background_work_metrics()) {
    const auto is_unbounded = [&](const RunRecord* run) {
      return std::isinf(run->metrics.find(m.pointer).value_or(0));
    };
    if (std::ranges::all_of(point.runs, is_unbounded)) seen.growing_backlog = m.heading;
  }
}

}  // namespace

Observations observations_of_point(const Ranking& ranking, std::size_t design) {
  const PointRuns& point = ranking.points[design];
  Observations seen{
      .error_rate = mean_of(comparable_harm_series(point, ranking.error_metric, false), 1).value};
  if (ranking.loses_data(design)) seen.losses = {{ranking.harms[design].front().label}};
  for (const Expectation& part : ranking.criteria.objective)
    seen.bounds.push_back(measured_bound_of(part, mean_slo_metric_value(part, point)));
  seen.read_limits([&](const std::string& metric) { return point.mean(metric); });
  // A search's run is at the design's limit, where its trials have checked the rest.
  if (point.runs[0]->errors_at_low_load) return seen;
  if (ranking.error_metric == kErrorRate) seen.operations = operation_errors_over_seeds(point);
  // Closed-loop clients saturate any design.
  if (!ranking.criteria.closed_loop) observe_growth_of_point(point, seen);
  return seen;
}

}  // namespace shardsim
