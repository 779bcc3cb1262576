#include "sim/tools/scorecard/runs/cell_trial.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/output/demand_text.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/scorecard/runs/short_runs.h"
#include "sim/tools/scorecard/wording/design_price.h"

namespace shardsim {

LoadOutcome trial_of_cell(std::shared_ptr<const MetricValues> metrics, double value) {
  const ChallengeOutcome& cell = *metrics->challenge();
  LoadOutcome trial{
      .load = value,
      .failure = cell.verdict.reason,
      .slo_ratio = cell.errors / Observations{.bounds = cell.bounds}.allowed_error_rate(),
      .challenge = cell.name,
      .space_usage = std::fmax(cell.space_utilization, 0),
      .needs = metrics->needs(),
      .top_1_share = top_1_share_of(*metrics),
      .top_10_share = top_10_share_of(*metrics),
      .moves_data = metrics->value_or(kChallengeMoved, 0) > 0};
  if (cell.is_undecided())
    trial.failure = trial.demand() < 1 ? "" : excess_demand_clause(trial.needs);
  for (const MeasuredBound& bound : cell.bounds) {
    trial.slo_ratio = std::fmax(trial.slo_ratio, bound.usage());
    if (bound.is_upper && is_storage_imbalance_metric(bound.metric) &&
        dimension_of_metric(bound.metric) == Dimension::bytes)
      trial.space_usage = std::max(trial.space_usage, bound.usage());
  }
  // An overload has stopped the run before its window.
  const bool is_unmeasured = std::isnan(cell.peak_utilization);
  trial.utilization = std::max(is_unmeasured ? 1 : cell.peak_utilization, trial.space_usage);
  if (is_unmeasured && trial.demand() < 1) {
    trial.needs.demand[ResourceKind::cpu] = 1;
    trial.needs.bound = DemandBound::lower;
  }
  trial.metrics = std::move(metrics);
  return trial;
}

LoadOutcome run_cell_as_trial(const Scenario& cell, double value, const RunOptions& options) {
  return trial_of_cell(
      std::make_shared<const MetricValues>(simulate(cell, options, {kPeakDemand}).metrics), value);
}

LoadOutcome run_cell_as_trial(ConfigFile cell, const TrialRequest& request,
                              const RunOptions& options) {
  if (request.may_be_short) make_short_run(cell, 0);
  return run_cell_as_trial(cell.scenario(0), request.value, options);
}

}  // namespace shardsim
