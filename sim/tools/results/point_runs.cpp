#include "sim/tools/results/point_runs.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "sim/tools/results/measured_throughput.h"
#include "sim/tools/results/metric_labels.h"
#include "sim/tools/results/shown_metric.h"

namespace shardsim {

namespace {

/// Whether placement and key popularity largely determine a metric, so that
/// RunRecord::predicted_imbalance works as its control variate.
bool is_determined_by_placement(std::string_view metric) {
  if (metric == kImbalance || metric == kDemandImbalance) return true;
  for (const char* of : {"/metrics/hotspot/node/", "/metrics/hotspot/node_requests/"}) {
    if (!metric.starts_with(of)) continue;
    metric.remove_prefix(std::string_view{of}.size());
    return metric == "max_over_mean" || metric == "max" || metric == "hottest/0/load";
  }
  return false;
}

}  // namespace

Series PointRuns::series(const std::string& metric_name) const {
  const ShownMetric shown = parse_shown_metric(metric_name);
  const std::string& metric = shown.metric;
  Series s{.values = {}, .share = shown.is_condition()};
  for (const RunRecord* run : runs) {
    const std::optional<double> value = run->metrics.find(metric);
    if (!value || (std::isnan(*value) && (s.share || shown.worst))) continue;
    s.values.push_back(s.share ? (shown.is_satisfied_by(*value) ? 1 : 0) : *value);
    s.seeds.push_back(run->seed);
  }
  if (s.share || s.values.empty()) return s;
  if (shown.worst) {
    return {.values = {more_is_better(metric) ? std::ranges::min(s.values)
                                              : std::ranges::max(s.values)}};
  }
  const std::vector<double>& measured = runs.front()->max_throughputs;
  if (s.values.size() == 1 && metric == kMaxThroughput && !measured.empty()) s.values = measured;
  if (s.values.size() > 1 && is_determined_by_placement(metric))
    s.predictions = runs.front()->predicted_imbalance;
  if (s.values.size() > 1 && metric == kMaxThroughput) {
    // The most loaded node limits the throughput, so the control variate is 1 / imbalance.
    for (const double skew : runs.front()->predicted_imbalance) s.predictions.push_back(1 / skew);
  }
  const Numbers& biases = runs.front()->short_run_bias;
  if (const auto found = biases.find(metric); found != biases.end()) s.bias = found->second;
  const Batches& batches = runs.front()->batches;
  if (const auto found = batches.find(metric); s.values.size() == 1 && found != batches.end()) {
    s.batches = found->second;
  }
  return s;
}

bool is_unconfirmed(const PointRuns& point, const std::string& metric) {
  const bool is_limit =
      metric == kMaxThroughput || (metric == kServingNodes && point.runs.front()->is_at_limit);
  return is_limit && std::ranges::any_of(point.runs, [](const RunRecord* run) {
           return run->throughput && run->throughput->basis == MeasuredThroughput::Basis::estimate;
         });
}

DemandBound bound_of_demand(const PointRuns& point, std::string_view metric) {
  if (metric != kPeakDemand && metric != kDemandImbalance && metric != kImbalance &&
      metric != kImbalanceOfAllNodes)
    return DemandBound::none;
  if (std::ranges::any_of(point.runs, is_imbalance_capped, &RunRecord::metrics))
    return DemandBound::lower;
  const auto is_upper = [](const RunRecord* run) {
    return run->metrics.needs().bound == DemandBound::upper;
  };
  return std::ranges::any_of(point.runs, is_upper) ? DemandBound::upper : DemandBound::none;
}

std::string displayed_metric(std::span<const PointRuns> points, const std::string& metric) {
  const auto has_idle_nodes = [](const PointRuns& p) {
    return std::abs(p.mean(kImbalanceOfAllNodes) - p.mean(kImbalance)) > 0;
  };
  return metric == kImbalanceOfAllNodes && std::ranges::any_of(points, has_idle_nodes) ? kImbalance
                                                                                       : metric;
}

std::vector<PointRuns> group_by_point(std::span<const RunRecord> runs) {
  std::vector<PointRuns> points;
  std::map<Selection, std::size_t> known;
  for (const RunRecord& run : runs) {
    if (!run.has_metrics()) continue;
    const auto [at, fresh] = known.emplace(run.point, points.size());
    if (fresh) points.push_back({run.point, {}});
    points[at->second].runs.push_back(&run);
  }
  return points;
}

}  // namespace shardsim
