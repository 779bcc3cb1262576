#include "sim/tools/results/shown_metric.h"

#include <fmt/format.h>

#include <optional>

#include "sim/config/metric_bound.h"
#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/metric_unit.h"

namespace shardsim {

bool ShownMetric::is_satisfied_by(double value) const {
  if (sign == "<") return value < bound;
  if (sign == "<=") return value <= bound;
  if (sign == ">") return value > bound;
  if (sign == ">=") return value >= bound;
  return value == bound;
}

std::string ShownMetric::name() const {
  if (is_condition()) return fmt::format("{} {} {}", metric, sign, bound);
  return worst ? std::string{kWorst} + metric : metric;
}

ShownMetric parse_shown_metric(std::string_view column_spec) {
  if (column_spec.starts_with(ShownMetric::kWorst))
    return {std::string{column_spec.substr(ShownMetric::kWorst.size())}, true};
  // A condition ends in " SIGN BOUND". The pointer itself may have signs and spaces in it, as in
  // "/ops/<operation>/offered", but its last segment has neither.
  const std::size_t bound = column_spec.rfind(' ');
  const std::size_t end = bound == column_spec.npos || bound == 0
                              ? column_spec.npos
                              : column_spec.rfind(' ', bound - 1);
  if (end == column_spec.npos || column_spec.find('/', end) != column_spec.npos)
    return {.metric = std::string{column_spec}};
  ShownMetric shown{.metric = std::string{column_spec.substr(0, end)},
                    .sign = std::string{column_spec.substr(end + 1, bound - end - 1)}};
  shown.bound = leading_double(column_spec.substr(bound + 1)).value_or(shown.bound);
  return shown;
}

std::string expand_column_spec(std::string_view column_spec) {
  const bool worst = column_spec.starts_with(ShownMetric::kWorst);
  if (worst) column_spec.remove_prefix(ShownMetric::kWorst.size());
  const std::optional<MetricBound> condition = split_metric_bound(column_spec);
  ShownMetric shown{
      .metric = resolve_metric_pointer(trimmed(condition ? condition->metric : column_spec)),
      .worst = worst && !condition};
  if (condition) {
    const auto bound = parse_any_quantity(JsonValue::of_string(std::string{condition->bound}));
    const bool in_us = unit_of_metric_path(shown.metric, "") == "us";
    if (bound) shown.bound = bound->value * (bound->time && in_us ? 1e6 : 1);
    shown.sign = std::string{condition->sign} + (condition->or_equal ? "=" : "");
  }
  return shown.name();
}

std::string column_metric(std::string_view column_spec) {
  return parse_shown_metric(column_spec).metric;
}

bool needs_many_runs(std::string_view column_spec) {
  const ShownMetric shown = parse_shown_metric(column_spec);
  return shown.worst || shown.is_condition();
}

}  // namespace shardsim
