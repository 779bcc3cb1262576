#include "sim/tools/search/load_outcome.h"

#include <algorithm>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/scenario/run.h"
#include "sim/tools/results/demand_text.h"
#include "sim/tools/results/judged_runs.h"
#include "sim/tools/results/metric_labels.h"

namespace shardsim {

namespace {

bool states_allowed_errors(std::span<const MeasuredBound> slo) {
  return std::ranges::any_of(slo, [](const MeasuredBound& bound) {
    return bound.metric == kChallengeErrors || is_error_rate(bound.metric);
  });
}

}  // namespace

LoadOutcome outcome_of_run(MetricValues run, double value, std::span<const Expectation> slo) {
  const ChallengeOutcome cell = outcome_of(run, slo);
  LoadOutcome trial{.load = value,
                    .failure = cell.verdict.reason,
                    .failed_checks = cell.verdict.failures,
                    .slo_ratio = cell.errors / Goal{cell.bounds}.allowed_error_rate(),
                    .challenge = cell.name,
                    .brief_failure = cell.verdict.brief_reason,
                    .space_usage = std::fmax(cell.space_utilization, 0),
                    .needs = run.needs(),
                    .top_1_share = top_1_share_of(run),
                    .top_10_share = top_10_share_of(run),
                    .moves_data = run.value_or(kChallengeMoved, 0) > 0 ||
                                  (run.window() != nullptr && run.window()->moved > 0),
                    .relief = cell.relief,
                    .fails_at_any_load = cell.fails_at_any_load(),
                    .is_short = cell.short_run.has_value()};
  if (trial.is_short) trial.short_cell = cell;
  if (cell.is_undecided() && trial.is_short)
    trial.failure = trial.demand() < 1 ? "" : excess_demand_clause(trial.needs);
  for (const MeasuredBound& bound : cell.bounds) {
    trial.slo_ratio = std::fmax(trial.slo_ratio, bound.usage());
    if (bound.is_upper && is_storage_imbalance_metric(bound.metric) &&
        dimension_of_metric(bound.metric) == Dimension::bytes)
      trial.space_usage = std::fmax(trial.space_usage, bound.usage());
  }
  // A rate limit's burst allowance can outlast a trial, which then sees no throttled request.
  const ResourceDescription& rate_limit = description_of(ResourceKind::key_rate);
  if (trial.passes() && run[rate_limit.utilization] > 1 && !states_allowed_errors(cell.bounds)) {
    trial.failure = rate_limit.phrase() + " is saturated";
    trial.failed_checks = {DesignCheck::errors};
  }
  // An overload has stopped the run before its window.
  const bool is_unmeasured = std::isnan(cell.peak_utilization);
  trial.utilization = std::max(is_unmeasured ? 1 : cell.peak_utilization, trial.space_usage);
  if (is_unmeasured && trial.demand() < 1) {
    trial.needs.demand[ResourceKind::cpu] = 1;
    trial.needs.bound = DemandBound::lower;
  }
  trial.metrics = std::make_shared<const MetricValues>(std::move(run));
  return trial;
}

}  // namespace shardsim
