#pragma once

#include <string>
#include <string_view>

#include "sim/metrics/headline_metrics.h"

namespace shardsim {

/// How a table column aggregates a metric over the runs of a point. Its name is one of
///
///   /metrics/requests/latency_us/p99           their mean
///   worst /metrics/requests/latency_us/p99     the worst of them
///   /metrics/requests/failed/unavailable > 0   the share of the runs in which this holds
///
/// All functions that take the name of a metric for a table or a sentence take such a name too.
struct ShownMetric {
  static constexpr std::string_view kWorst = "worst ";
  std::string metric;  ///< the metric's JSON pointer
  bool worst{};
  std::string sign{};  ///< a condition's operator: "<", "<=", ">", ">=" or "="; else empty
  double bound{};      ///< a condition's threshold, in the metric's unit

  bool is_condition() const { return !sign.empty(); }
  /// Whether the condition holds in a run with this value.
  bool is_satisfied_by(double value) const;
  std::string name() const;
};

ShownMetric parse_shown_metric(std::string_view column_spec);

/// Expands a short form such as "worst ops.get.p99" or "ops.get.p99 > 20ms", without validation.
std::string expand_column_spec(std::string_view column_spec);

/// The JSON pointer of the metric that a column is about.
std::string column_metric(std::string_view column_spec);

/// Whether the column is a share of the runs or their worst value, which need many seeds.
bool needs_many_runs(std::string_view column_spec);

}  // namespace shardsim
