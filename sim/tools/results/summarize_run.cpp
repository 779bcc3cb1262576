#include "sim/tools/results/summarize_run.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/metrics/challenge_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/tools/results/judged_runs.h"
#include "sim/tools/results/measured_throughput.h"

namespace shardsim {

namespace {

ValueBound bound_of_summarized_demand(const MetricValues& run, const ChallengeOutcome& outcome) {
  if (is_imbalance_capped(run)) return ValueBound::at_least;
  if (run.needs().bound == DemandBound::upper) return ValueBound::at_most;
  return outcome.short_run ? ValueBound::estimate : ValueBound::exact;
}

void summarize_demand(const MetricValues& run, const ChallengeOutcome& outcome,
                      ResultSummary& summary) {
  const ResourceNeed highest = run.needs().highest();
  const ResourceDescription& resource = description_of(highest.resource);
  const ValueBound bound = bound_of_summarized_demand(run, outcome);
  summary.resource = resource.name;
  // The stored data is known exactly, but a capped load may need more of another resource.
  summary.set(SummaryField::demand, {highest.demand},
              resource.is_space() && bound != ValueBound::at_least ? ValueBound::exact : bound);
  for (const SummaryField field : {SummaryField::mean_cpu_demand, SummaryField::load_imbalance})
    summary.set(field, {summary[field]}, bound);
  // The lower bound is computed for all nodes.
  if (run.find(kServingNodes)) summary.set(SummaryField::load_imbalance_lower_bound, {NAN});
}

void summarize_max_throughput(const RunRecord& run, ResultSummary& summary) {
  const bool is_measured = !run.max_throughputs.empty();
  const bool is_estimate =
      !is_measured ||
      (run.throughput && run.throughput->basis == MeasuredThroughput::Basis::estimate);
  summary.set(SummaryField::max_throughput,
              {is_measured ? run.max_throughputs[0] : summary[SummaryField::max_throughput]},
              is_estimate ? ValueBound::estimate : ValueBound::exact);
}

void summarize_move_time(const MetricValues& run, ResultSummary& summary) {
  const TimedMove longest = std::ranges::max(
      kTimedMoves, {}, [&](const TimedMove& move) { return run.value_or(move.time, 0); });
  const bool is_estimate =
      run.value_or(longest.metric("estimated"), run["/metrics/rebalance/unfinished"]) > 0;
  summary.set(SummaryField::move_time,
              {run.value_or(longest.time, run["/metrics/rebalance/duration_s"])},
              is_estimate ? ValueBound::estimate : ValueBound::exact);
}

}  // namespace

std::shared_ptr<const ResultSummary> summarize_run(const RunRecord& run, std::string_view config,
                                                   std::span<const Expectation> slo) {
  const MetricValues& metrics = run.metrics;
  if (!metrics.find(kOfferedRequests)) return nullptr;
  ResultSummary summary;
  for (const SummaryFieldDescription& f : kSummaryFields) {
    if (f.metric != nullptr) summary.set(f.field, {metrics.find(f.metric).value_or(NAN)});
  }
  const ChallengeOutcome outcome = outcome_of(metrics, slo);
  summary.set(SummaryField::holds, {outcome.verdict.holds() ? 1.0 : 0.0});
  summarize_demand(metrics, outcome, summary);
  summarize_max_throughput(run, summary);
  summary.set(SummaryField::fullest_node,
              {metrics.value_or(kFullestNodeBytes, metrics[kMaxStoredBytes])});
  summarize_move_time(metrics, summary);
  // Requests that are still in flight count with their age.
  if (std::isinf(summary[SummaryField::recovery]))
    summary.set(SummaryField::worst_p99, {summary[SummaryField::worst_p99]}, ValueBound::at_least);
  const auto settings = nlohmann::ordered_json::parse(config);
  if (const auto nodes = "/cluster/nodes"_json_pointer; settings.contains(nodes))
    summary.set(SummaryField::nodes, {number_of_json(settings[nodes]).value_or(NAN)});
  return std::make_shared<const ResultSummary>(summary);
}

}  // namespace shardsim
