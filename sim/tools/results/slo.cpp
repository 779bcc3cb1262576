#include "sim/tools/results/slo.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/config/readable.h"
#include "sim/metrics/event_metrics.h"
#include "sim/scenario/challenge_bounds.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

double slo_bound(const Expectation& condition) {
  return condition.at_most.value_or(condition.at_least.value_or(0));
}

}  // namespace

std::string slo_metric(const Expectation& condition) {
  return condition.metric == kFailedShare ? kErrorRate : condition.metric;
}

namespace {

MeasuredBound measured_bound_of(const Expectation& condition, double value) {
  return {.label = condition.metric,
          .metric = slo_metric(condition),
          .is_upper = condition.at_most.has_value(),
          .limit = slo_bound(condition),
          .value = value};
}

}  // namespace

Goal goal_of(std::span<const Expectation> slo) {
  Goal goal;
  for (const Expectation& part : slo) {
    const std::string metric = slo_metric(part);
    goal.slo.push_back(bound_on(metric, declared_metric(metric).value_or(MetricName{}),
                                metric_label(metric), part.at_most.has_value(), slo_bound(part)));
  }
  return goal;
}

Numbers bounded_metrics_of(std::span<const Expectation> slo, const PointRuns& point) {
  Numbers metrics;
  for (const Expectation& part : slo) {
    const std::string metric = slo_metric(part);
    metrics[metric] = mean_slo_metric_value(part, point);
    const std::string offered =
        fmt::format("/metrics/ops/{}/offered", operation_of_bounded_metric(metric));
    for (const std::string& beside : {offered, estimate_marker_of(metric)})
      metrics[beside] = point.mean(beside);
  }
  return metrics;
}

bool SloCheck::met() const { return is_skipped || measured_bound_of(*part, value).is_met(); }

std::optional<ValueAfterEvent> miss_after_event(const std::string& metric, double limit,
                                                const PointRuns& point) {
  std::vector<ValueAfterEvent> means;
  for (const RunRecord* run : point.runs) {
    const RunEvents* own = run->metrics.events();
    if (own == nullptr) continue;
    means.resize(std::max(means.size(), own->events.size()));
    for (std::size_t i = 0; i < own->events.size(); ++i) {
      const auto judged = own->events[i].judged_values.find(metric);
      if (judged == own->events[i].judged_values.end()) continue;
      means[i].value += judged->second / static_cast<double>(point.runs.size());
      means[i].event = own->events[i].name;
    }
  }
  const auto worst = std::ranges::max_element(means, {}, &ValueAfterEvent::value);
  if (worst == means.end() || !(worst->value > std::fmax(limit, point.mean(metric)))) return {};
  return *worst;
}

namespace {

std::optional<ValueAfterEvent> miss_of_condition_after_event(const Expectation& condition,
                                                             const PointRuns& point) {
  return miss_after_event(slo_metric(condition), condition.at_most.value_or(kInfinite), point);
}

}  // namespace

double mean_slo_metric_value(const Expectation& condition, const PointRuns& point) {
  if (const auto miss = miss_of_condition_after_event(condition, point)) return miss->value;
  const double value = point.mean(slo_metric(condition));
  const bool is_capped = bound_of_demand(point, slo_metric(condition)) == DemandBound::lower;
  return is_capped && condition.at_most && value <= *condition.at_most ? kUnknown : value;
}

double measured_slo_metric_value(const Expectation& condition, const MetricValues& run) {
  if (run.events() != nullptr) {
    const RunRecord record{.status = RunStatus::ok, .metrics = run};
    if (const auto miss =
            miss_of_condition_after_event(condition, {.values = {}, .runs = {&record}}))
      return miss->value;
  }
  return run.find(slo_metric(condition)).value_or(NAN);
}

double slo_value_to_bound_ratio(const Expectation& condition, const MetricValues& run) {
  const double used =
      measured_bound_of(condition, measured_slo_metric_value(condition, run)).usage();
  if (std::isfinite(used)) return used;
  return std::max(std::exp(3), run[kErrorRate] / kUsualFailures);
}

std::string slo_text(const Expectation& condition) {
  return fmt::format("{} {} {}{}", metric_label(slo_metric(condition)),
                     condition.at_most ? "<" : ">",
                     readable_bound(condition.metric, slo_bound(condition)),
                     condition.assumed.empty() ? "" : " (" + condition.assumed + ")");
}

bool meets_slo(std::span<const Expectation> slo, const PointRuns& point) {
  return std::ranges::all_of(check_slo(slo, point), &SloCheck::met);
}

std::string slo_list_text(std::span<const Expectation> slo) {
  std::vector<std::string> conditions;
  for (const Expectation& condition : slo) conditions.push_back(slo_text(condition));
  return join_with_commas(conditions);
}

std::string SloCheck::text() const {
  const char* sign = met() == part->at_most.has_value() ? "<" : ">";
  if (value == slo_bound(*part)) sign = "=";
  const std::string label = metric_label(slo_metric(*part));
  if (is_skipped) return label + " does not apply";
  if (std::isnan(value)) return label + " not measured";
  return fmt::format("{} {} {} {}{}{}", label, format_table_value(part->metric, value), sign,
                     readable_bound(part->metric, slo_bound(*part)),
                     part->assumed.empty() ? "" : " (" + part->assumed + ")",
                     event.empty() ? "" : " after \"" + event + '"');
}

std::vector<SloCheck> check_slo(std::span<const Expectation> slo, const PointRuns& point) {
  std::vector<SloCheck> checks;
  for (const Expectation& part : slo) {
    const double value = mean_slo_metric_value(part, point);
    const double usage = measured_bound_of(part, value).usage();
    const bool is_skipped =
        !(value > 0) &&
        judge({.metrics = bounded_metrics_of({&part, 1}, point)}, goal_of({&part, 1}))
            .bounds.empty();
    checks.push_back(
        {&part, value,
         is_skipped          ? 0
         : std::isnan(usage) ? HUGE_VAL
                             : usage,
         is_skipped, miss_of_condition_after_event(part, point).value_or(ValueAfterEvent{}).event});
  }
  std::ranges::stable_sort(checks, std::greater{}, &SloCheck::usage);
  return checks;
}

std::string describe_slo_met(const Expectation& condition) {
  const double bound = slo_bound(condition);
  const char* words = condition.at_most ? "at most" : "at least";
  if (condition.metric == kFailedShare) {
    return fmt::format("{} {} of the requests fail", words, readable_percent(bound));
  }
  return fmt::format("{} is {} {}{}", metric_prose_name(condition.metric), words,
                     readable_metric(condition.metric, bound),
                     condition.assumed.empty() ? "" : " (" + condition.assumed + ")");
}

}  // namespace shardsim
