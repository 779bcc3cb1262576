#pragma once

#include <optional>
#include <string_view>

#include "sim/config/quantities.h"
#include "sim/config/text.h"

namespace shardsim {

/// A threshold on a metric, such as "ops.get.p99 < 20ms", split into its parts.
struct MetricBound {
  std::string_view metric;
  char sign{};  ///< '<', '>' or '='
  std::string_view bound;
  bool or_equal{};  ///< "<=" or ">="; for a bound on a mean, the same as "<" or ">"
};

/// Splits a threshold expression into metric, operator and bound. Returns nullopt if a part is
/// missing or the comparison operator is unknown.
std::optional<MetricBound> split_metric_bound(std::string_view text);

/// Converts a bound such as "20ms" or "0.1%" to a metric's unit (MetricName::unit). A bare number
/// is in that unit already.
Parsed<double> parse_bound_in_unit(const JsonValue& value, std::string_view unit);

}  // namespace shardsim
