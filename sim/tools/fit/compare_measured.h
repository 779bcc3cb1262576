#pragma once

#include <cmath>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sim/tools/output/document.h"

namespace shardsim {

/// A statistic measured on a real database, with the simulator's prediction.
struct MeasuredStatistic {
  std::string name;  ///< "throughput" in ops/s, or a latency in microseconds such as "p99"
  double median{};   ///< the median of repeated measurements
  double spread{};   ///< the relative range of repeated measurements: max/min - 1
  double predicted{};
};

/// The measurements of one operation at one load or at one time.
struct MeasuredPoint {
  std::string operation;               ///< the measured operation; empty for all requests
  std::optional<std::string> metrics;  ///< the JSON pointer of the matching simulated operation
  double rate{NAN};
  double time_s{NAN};
  std::vector<MeasuredStatistic> statistics{};
  std::string unmatched{};  ///< why there is no prediction
};

/// Predicted and measured latency over load, for one operation.
struct LatencyCurves {
  struct Load {
    double rate_per_s{};
    double p50_us{};  ///< median latency; NaN if unknown, as is p99_us
    double p99_us{};
  };
  std::string operation{};
  std::vector<Load> predicted{};  ///< simulated latencies, sorted by request rate
  std::vector<Load> measured{};
};

struct MeasuredComparison {
  std::string result;  ///< the path of the result file or sweep folder
  std::vector<MeasuredPoint> points{};
  std::vector<LatencyCurves> curves{};
  std::vector<std::string> unmeasured{};  ///< operations that were only simulated
  bool can_sweep_rate{};                  ///< the result is a single run with one arrival rate
  std::vector<std::string> notes{};       ///< skipped rows, and warnings about the measurements
};

/// Whether the path is a file that does not begin like JSON, such as a table of measurements.
bool may_be_measurement_file(const std::string& path);

/// Matches each measurement with the run of a result or sweep that has the closest load. If a
/// single run's load varies, measurements with timestamps are matched with its timeline. Throws
/// UsageError if there is nothing to compare.
MeasuredComparison compare_with_measurements(const std::string& result,
                                             const std::string& measured);

/// Measured beside predicted values, charts of latency over load, and the commands that simulate
/// the missing loads. `data_file` is the file that --out wrote, if any.
Document measured_document(const MeasuredComparison& comparison, const std::string& data_file);

/// What `compare --json` prints: a row per statistic.
nlohmann::ordered_json measured_json(const MeasuredComparison& comparison);

/// A data file for `report`, which draws all curves in one chart.
std::string measured_report_file(const std::vector<LatencyCurves>& curves, const std::string& name);

}  // namespace shardsim
