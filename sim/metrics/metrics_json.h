#pragma once

#include <string>
#include <vector>

#include "sim/metrics/metric_names.h"
#include "sim/metrics/metrics.h"

namespace shardsim {

/// The `metrics` object of a result as JSON text, with keys in a fixed order. Integers are exact,
/// other numbers have six significant digits, and unknown values are null. Equal input gives
/// bit-identical output. The size is at most about 1 MB: lists of more than 1,000 nodes or
/// partitions become 1,000 quantiles, and heat map columns are merged until the map fits.
std::string metrics_json(const MetricsInput& input);

/// The CSV tables of a run: operations, nodes, timeline, histogram and rebalances.
std::vector<CsvTable> metric_tables(const MetricsInput& input);
/// The timeline as a table, with a row for each interval and operation.
CsvTable timeline_csv(const Recorder& recorder);

}  // namespace shardsim
