#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/metrics/metrics_json.h"
#include "sim/tools/stats/statistics.h"

namespace shardsim {

// These functions turn the JSON pointers of metrics and settings into names for people. The words
// for a metric come from its description; see MetricSink::called().

/// Sets the metrics that phrase() and column_titles() know. Without this call they know those that
/// every run has. `names` lists the metrics, and is called when the first of them is needed.
void know_metrics(std::function<std::vector<MetricName>()> names);

/// Turns a metric's JSON pointer into its dotted name: "ops.get.latency_us.p99" for
/// "/metrics/ops/get/latency_us/p99".
std::string dotted_name(std::string_view pointer);

/// What a metric is called in a sentence: "the p99 latency of get". If its description has no
/// phrase (see MetricSink::called()), the dotted name.
std::string phrase(std::string_view pointer);
/// What a metric in the entries of a list is called in a sentence that names no entry; may be
/// empty.
std::string phrase_of_any_entry(std::string_view pointer);

/// Whether higher values of a metric are better, as of the goodput. Of most metrics lower ones are.
bool more_is_better(std::string_view pointer);

/// Whether a metric is a part of a whole, so that people read it in percent.
bool is_share(std::string_view pointer);

/// Whether a metric counts things, so that a whole number of them is written without decimals.
bool is_count(std::string_view pointer);

/// Short names of columns in files for the metrics with these pointers, such as "get p99". No two
/// are alike. They may also be names of ShownFigure, which say "worst of 20 runs" if each point ran
/// `runs` times.
std::vector<std::string> column_titles(std::span<const std::string> pointers, std::size_t runs = 0);

/// What stands over the same columns on a screen, where it is read by people alone. Metrics of a
/// list's entries are told apart as "keys moved (first)".
std::vector<std::string> column_headings(std::span<const std::string> pointers,
                                         std::size_t runs = 0);

/// Titles of columns for some settings, given by JSON pointers. A title has only as many of the
/// last steps as it takes to tell the settings apart: "strategy" for "/store/placement/strategy".
std::vector<std::string> setting_titles(std::span<const std::string> pointers);

/// Writes a figure with its uncertainty, "9.21 ± 0.13ms", "37,400 ± 12,500" or "33.3% (21.7% to
/// 46.7%)", or the value alone if the uncertainty is unknown. The metric's JSON pointer tells the
/// unit.
std::string readable_figure(const std::string& pointer, const Figure& figure);

/// Writes a metric's value with its unit. The end of the metric's name tells the unit: `_us`, `_s`,
/// `_bytes`, `_per_s`, or none. A part of a whole is written in percent.
std::string readable_metric(const std::string& pointer, double value);

/// Writes a bound for a metric as readable_metric() does, but without zeros at the end: "20ms".
std::string readable_bound(const std::string& pointer, double value);

// Earlier names of these functions, for programs that still use them.
inline std::string metric_words(std::string_view pointer) { return dotted_name(pointer); }
inline std::string metric_phrase(std::string_view pointer) { return phrase(pointer); }
inline std::vector<std::string> metric_titles(std::span<const std::string> pointers) {
  return column_titles(pointers);
}

}  // namespace shardsim
