#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metrics.h"

namespace shardsim {

/// The `metrics` object of a result as JSON text, with keys in a fixed order. Integers are exact,
/// other numbers have six significant digits, and unknown values are null. Equal input gives
/// bit-identical output. The size is at most about 1 MB: lists of more than 1,000 nodes or
/// partitions become 1,000 quantiles, and heat map columns are merged until the map fits.
std::string metrics_json(const MetricsInput& input);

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
  std::string phrase{};       ///< see MetricSink::called(); may be empty
  std::string phrase_end{};   ///< see MetricSink::members_called()
  std::string title{};        ///< see MetricSink::called(); may be empty
  std::string usual_title{};  ///< default title, derived from the path
  bool more_is_better{};      ///< see MetricSink::more_is_better()
  bool in_percent{};          ///< see MetricSink::in_percent()
  std::string heading{};      ///< see MetricSink::called(); may be empty
  /// The unit, and the range if there is one: "us", "ratio, 0 to 1".
  std::string unit_and_range() const;
};
std::vector<MetricName> metric_names();

/// A table of a result. Cells are plain text, without quotes.
struct CsvTable {
  std::string name;
  std::vector<std::string> columns{};
  std::vector<std::vector<std::string>> rows{};
  /// The table as CSV by RFC 4180, with a header, and lines that end with "\n".
  std::string csv() const;
};
/// The tables operations, nodes, timeline, histogram and rebalances.
std::vector<CsvTable> metric_tables(const MetricsInput& input);

}  // namespace shardsim
