#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

// Labels for metrics and settings, given by JSON pointers. The words for a metric come from its
// declaration; see MetricSink::called().

namespace shardsim {

/// The short label of a metric or a ShownMetric: "max throughput", "get p99".
std::string metric_label(const std::string& pointer);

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
/// are alike. They may also be names of ShownMetric, which say "worst of 20 runs" if each point ran
/// `runs` times.
std::vector<std::string> column_titles(std::span<const std::string> pointers, std::size_t runs = 0);

/// What stands over the same columns on a screen, where it is read by people alone. Metrics of a
/// list's entries are told apart as "keys moved (first)".
std::vector<std::string> column_headings(std::span<const std::string> pointers,
                                         std::size_t runs = 0);

/// Titles of columns for some settings, given by JSON pointers. A title has only as many of the
/// last steps as it takes to tell the settings apart: "strategy" for "/store/placement/strategy".
std::vector<std::string> setting_titles(std::span<const std::string> pointers);

}  // namespace shardsim
