#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/metric_unit.h"

// Labels for metrics and settings, which are given as JSON pointers. A metric declares its labels
// with MetricSink::called().

namespace shardsim {

/// The short label of a metric or a ShownMetric: "max throughput", "get p99".
std::string metric_label(const std::string& pointer);

std::string without_prefix(std::string_view text, std::string_view prefix);
std::string capitalized(std::string text);

/// Turns the JSON pointer "/cluster/node/queue" into "cluster.node.queue".
std::string dotted_setting_name(std::string_view pointer);

/// Turns a metric's JSON pointer into its dotted name: "ops.get.latency_us.p99" for
/// "/metrics/ops/get/latency_us/p99".
std::string dotted_name(std::string_view metric_pointer);

/// A metric's name in a sentence: "the p99 latency of get". It is the dotted name if the metric
/// declares no prose name.
std::string metric_prose_name(std::string_view pointer);
/// The prose name of a metric inside a list, without the entry's index; may be empty.
std::string metric_name_without_array_index(std::string_view metric_pointer);

/// The operation that a metric is about, as a pointer segment: "get" for
/// "/metrics/ops/get/latency_us/p99". Empty for other metrics.
std::string operation_of_metric(std::string_view metric_pointer);
/// The pointer of an operation's error rate; `operation` is a pointer segment.
std::string operation_error_rate(std::string_view operation);
/// Whether a metric is the error rate of all requests or of one operation.
bool is_error_rate(std::string_view metric_pointer);

/// Whether higher values of a metric are better, as for throughput. For most metrics they are not.
bool more_is_better(std::string_view metric_pointer);

/// The dimension of a metric or a ShownMetric, by its declaration; see metric_unit.h.
Dimension dimension_of_metric(std::string_view metric_pointer);

/// Whether a metric is a fraction that is shown as a percentage.
bool is_percentage_metric(std::string_view metric_pointer);

/// Whether a metric is a count, whose integer values are shown without decimals.
bool is_count(std::string_view metric_pointer);

/// The ordinal of a metric's list entry: "first" for "/strategies/0/add/nodes". Empty if the metric
/// is in no list, or if its heading already names the entry.
std::string_view array_index_as_ordinal_word(std::string_view metric_pointer);

/// The released CSV headers for metrics, such as "get p99"; all are distinct. A pointer may also be
/// the name of a ShownMetric, and `runs` per point then gives "worst of 20 runs".
std::vector<std::string> column_titles(std::span<const std::string> pointers, std::size_t runs = 0);

/// The terminal headings of the same columns. List entries are distinguished as in "keys moved
/// (first)".
std::vector<std::string> column_headings(std::span<const std::string> pointers,
                                         std::size_t runs = 0);

/// Column titles for settings: the shortest distinguishing suffix of each pointer, such as
/// "strategy" for "/store/placement/strategy".
std::vector<std::string> setting_titles(std::span<const std::string> pointers);

}  // namespace shardsim
