#include "sim/scenario/challenge_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/config/metric_bound.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/move_times.h"
#include "sim/scenario/scenario.h"

namespace shardsim {

namespace {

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
  if (metric == kDemandImbalance) metric = kImbalance;
  if (is_demand_metric(metric))
    return error("a challenge bounds demand by its headroom; set /headroom");
  if (metric == kRecoveryTime)
    return error("a challenge allows its \"adapt\" for that; --at measures a recovery");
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
  return {.value = bound_on(metric, *name, std::string{parts->metric}, parts->sign == '<',
                            *limit.value)};
}

}  // namespace

MeasuredBound bound_on(const std::string& metric, const MetricName& declared, std::string label,
                       bool is_upper, double limit) {
  const bool is_lag = declared.background == Background::lag;
  const bool is_move = std::ranges::contains(kTimedMoves, metric, &TimedMove::time);
  return {.label = is_lag || is_move ? "the " + declared.heading : std::move(label),
          .metric = metric,
          .dimension = dimension_of(declared),
          .is_upper = is_upper,
          .limit = limit,
          .brief_label = is_lag    ? "lag"
                         : is_move ? "takes"
                                   : "",
          .is_of_optional_work = is_lag || is_move};
}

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

std::vector<MeasuredBound> read_request_bounds(const Scenario& scenario) {
  std::vector<std::string> texts = scenario.challenge.slo;
  texts.append_range(scenario.recovery.slo);
  std::vector<MeasuredBound> bounds;
  if (texts.empty()) return bounds;
  const std::vector<MetricName> declared = metric_names(scenario.system());
  for (const std::string& text : texts) {
    const std::optional<MeasuredBound> bound = read_challenge_bound(text, scenario, declared).value;
    if (!bound || !bound->is_upper) continue;
    const std::string_view operation = operation_of_bounded_metric(bound->metric);
    const std::string group =
        operation.empty() ? "/metrics/requests" : fmt::format("/metrics/ops/{}", operation);
    if (bound->metric == kChallengeErrors || bound->metric == group + "/error_fraction" ||
        bound->metric.starts_with(group + "/latency_us/p"))
      bounds.push_back(*bound);
  }
  return bounds;
}

}  // namespace shardsim
