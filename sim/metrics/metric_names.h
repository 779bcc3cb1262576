#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "sim/metrics/metric_sink.h"

// Metric metadata (names, units, schema) and CSV tables for the command-line tools. Independent of
// the simulation's node and run types.

namespace shardsim {

/// The JSON Schema of the `metrics` object, as JSON text: every key with its meaning.
std::string metrics_schema();
/// The JSON Schema of the metrics that `describe` emits.
std::string metrics_schema(const std::function<void(MetricSink&)>& describe);

/// The metadata of a metric, as shown by `list metrics`.
struct MetricName {
  std::string pointer;  ///< "/ops/<operation>/latency_us/p99"
  std::string unit;     ///< "us", "bytes", "1/s", "ratio", "count", "text" …
  std::string meaning;
  Range<double> range{};
  std::string phrase{};                   ///< see MetricSink::called(); may be empty
  std::string phrase_end{};               ///< see MetricSink::members_called()
  std::string title{};                    ///< see MetricSink::called(); may be empty
  std::string usual_title{};              ///< default title, derived from the path
  bool more_is_better{};                  ///< see MetricSink::more_is_better()
  bool in_percent{};                      ///< see MetricSink::in_percent()
  std::string heading{};                  ///< see MetricSink::called(); may be empty
  Background background{};                ///< see MetricSink::mark_as_background_work()
  std::optional<HarmDeclaration> harm{};  ///< see MetricSink::mark_as_harm()
  /// The unit, and the range if there is one: "us", "ratio, 0 to 1".
  std::string unit_and_range() const;
};
/// The metadata of the metrics that every run reports.
std::vector<MetricName> metric_names();

/// A table of metrics for CSV export. Cells are plain text, without quotes.
struct CsvTable {
  std::string name;
  std::vector<std::string> columns{};
  std::vector<std::vector<std::string>> rows{};
  /// The table as CSV by RFC 4180, with a header, and lines that end with "\n".
  std::string csv() const;
};

}  // namespace shardsim
