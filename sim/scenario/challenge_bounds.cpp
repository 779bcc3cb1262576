#include "sim/scenario/challenge_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <string_view>

#include "sim/config/json_value.h"
#include "sim/config/metric_bound.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

/// The escaped name of the operation that a metric is about; empty if there is none.
std::string_view operation_of_bounded_metric(std::string_view metric) {
  constexpr std::string_view kOperationsPrefix = "/metrics/ops/";
  if (!metric.starts_with(kOperationsPrefix)) return {};
  metric.remove_prefix(kOperationsPrefix.size());
  return metric.substr(0, metric.find('/'));
}

Parsed<MeasuredBound> read_challenge_bound(const std::string& text, const Scenario& scenario,
                                           const std::vector<MetricName>& declared) {
  const auto error = [&](const std::string& what) {
    return Parsed<MeasuredBound>{.wrong = {.what = fmt::format("\"{}\": {}", text, what)}};
  };
  const std::optional<MetricBound> parts = split_metric_bound(text);
  if (!parts || parts->sign == '=')
    return error(R"(must be a metric, < or >, and a bound, such as "p99 < 20ms")");
  std::string metric = resolve_metric_pointer(parts->metric);
  if (parts->metric == kFailedShare || metric == kErrorRate) metric = kChallengeErrors;
  // A cell that can hold is not overloaded, so its demand is its utilization.
  if (metric == kDemandImbalance) metric = kImbalance;
  if (is_demand_metric(metric))
    return error("a challenge bounds demand by its headroom; set /headroom");
  if (metric == kMaxThroughput)
    return error("a challenge does not measure max throughput; use shardsim capacity");
  const auto name = std::ranges::find_if(declared, [&](const MetricName& m) {
    return metric_matches_pattern(metric, "/metrics" + m.pointer);
  });
  if (name == declared.end() || name->unit == "text" || name->unit == "flag")
    return error(fmt::format("there is no numeric metric {}; see shardsim list metrics", metric));
  const std::string_view operation = operation_of_bounded_metric(metric);
  if (!operation.empty() && std::ranges::none_of(scenario.operations(), [&](const Operation& o) {
        return escape_pointer_segment(o.name) == operation;
      }))
    return error(fmt::format("{} has no operation {}", scenario.system().name, operation));
  const Parsed<double> limit =
      parse_bound_in_unit(JsonValue::of_string(std::string{parts->bound}), name->unit);
  if (!limit.value) return error(limit.wrong.text());
  const bool is_lag = name->background == Background::lag;
  const bool is_move = std::ranges::count(kTimedMoves, metric, &TimedMove::time) > 0;
  return {.value = MeasuredBound{
              .label = is_lag || is_move ? "the " + name->heading : std::string{parts->metric},
              .metric = metric,
              .dimension = dimension_of(*name),
              .is_upper = parts->sign == '<',
              .limit = *limit.value,
              .brief_label = is_lag    ? "lag"
                             : is_move ? "takes"
                                       : "",
              .is_of_optional_work = is_lag || is_move}};
}

}  // namespace

std::vector<MeasuredBound> read_challenge_bounds(const Scenario& scenario,
                                                 std::vector<Problem>& errors) {
  std::vector<MeasuredBound> bounds;
  if (scenario.challenge.slo.empty()) return bounds;
  const std::vector<MetricName> declared = metric_names(scenario.system());
  for (const std::string& text : scenario.challenge.slo) {
    const Parsed<MeasuredBound> read = read_challenge_bound(text, scenario, declared);
    if (read.value) {
      bounds.push_back(*read.value);
    } else {
      errors.push_back({.setting = "/challenge/slo", .what = read.wrong.what});
    }
  }
  return bounds;
}

void measure_challenge_bounds(std::vector<MeasuredBound>& bounds, const Numbers& metrics) {
  const auto value_of = [&](const std::string& metric) {
    const auto found = metrics.find(metric);
    return found != metrics.end() ? found->second : kUnknown;
  };
  std::erase_if(bounds, [&](const MeasuredBound& bound) {
    const std::string_view operation = operation_of_bounded_metric(bound.metric);
    return value_of(fmt::format("/metrics/ops/{}/offered", operation)) == 0 ||
           (bound.is_of_optional_work && std::isnan(value_of(bound.metric)));
  });
  for (MeasuredBound& bound : bounds) {
    bound.value = value_of(bound.metric);
    bound.is_estimate = value_of(estimate_marker_of(bound.metric)) > 0;
  }
}

}  // namespace shardsim
