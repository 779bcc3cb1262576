#pragma once

#include <optional>
#include <string_view>

namespace shardsim {

/// The text without the blanks and tabs at its ends.
std::string_view trimmed(std::string_view text);

/// The parts of a text such as "ops.get.p99 < 20ms".
struct MetricBound {
  std::string_view metric;
  char sign{};  ///< '<', '>' or '='
  std::string_view bound;
  bool or_equal{};  ///< the sign is "<=" or ">="; a bound on a mean takes these for "<" and ">"
};

/// None if the text lacks a part or has another sign.
std::optional<MetricBound> split_metric_bound(std::string_view text);

// Compatibility aliases.
inline constexpr auto& metric_bound_in = split_metric_bound;

}  // namespace shardsim
