#pragma once

#include <string>

#include "sim/tools/results/estimate.h"
#include "sim/tools/results/metric_labels.h"

// Values of metrics as text. Each dimension (see metric_unit.h) has one format.

namespace shardsim {

/// Formats a metric in its unit: "330k ops/s", "4.28ms", "1.20 GiB", "12.4%"; "-" if unknown.
std::string format_value(const std::string& metric_pointer, double value);
/// format_value() with the confidence interval, if known and not negligible: "9.21 ± 0.13ms",
/// "330k ± 22k ops/s", "33.3% (21.7% to 46.7%)".
std::string format_estimate(const std::string& metric_pointer, const Estimate& estimate);
/// Like format_estimate(), for tables and labeled values, where an imbalance reads "1.35x".
std::string format_table_estimate(const std::string& metric_pointer, const Estimate& estimate);
std::string format_table_value(const std::string& metric_pointer, double value);

std::string format_rate(double ops_per_s);
std::string format_percent(double share);
std::string format_duration(double seconds);
/// A count with its noun in singular or plural: "1 node", "3 nodes".
std::string format_counted_noun(double count, std::string_view noun);

/// A value in its shortest unit, as a config would state it: "37.4k/s", "9381s".
std::string readable_metric(const std::string& metric_pointer, double value);
/// A bound, without trailing zeros: "20ms".
std::string readable_bound(const std::string& metric_pointer, double value);

}  // namespace shardsim
