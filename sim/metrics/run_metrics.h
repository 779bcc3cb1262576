#pragma once

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/metrics/metric_path.h"

namespace shardsim {

/// Metrics in each of several parts of a run's measured time, by the metric's JSON pointer. How
/// much the parts differ shows how uncertain a metric is of which there is only one run.
using Batches = std::map<std::string, std::vector<double>, std::less<>>;

/// Cuts the measured time of a run into parts and returns the p50 and p99 latencies (us) of each
/// part, of all requests and of each operation. There are ten parts of equal length, or five to
/// nine if the timeline has only so many intervals.
///
/// These are batch means (Law, Simulation modeling and analysis, section 9.5.3). The method assumes
/// that the parts are independent, which holds if a part is much longer than a queue lasts. A
/// percentile is left out if it is infinite in some part, or if the parts differ as much as after a
/// crash.
Batches latency_batches(const nlohmann::ordered_json& metrics);

/// The metrics of a run: the JSON text, byte for byte as the run wrote it, and the parsed JSON. The
/// text is parsed only once for all who read the metrics.
class RunMetrics : public std::string {
 public:
  RunMetrics();
  explicit RunMetrics(std::string text);
  /// Takes a text together with its parsed form, so that it is not parsed again.
  RunMetrics(std::string text, nlohmann::ordered_json parsed);

  const std::string& text() const { return *this; }
  const nlohmann::ordered_json& json() const { return *json_; }
  /// The numbers in these metrics by JSON pointer; see numbers_of().
  Numbers numbers(std::span<const std::string> also = {}) const;
  /// The latencies in parts of the run's time; see latency_batches().
  Batches batches() const { return latency_batches(*json_); }

 private:
  std::shared_ptr<const nlohmann::ordered_json> json_;
};

}  // namespace shardsim
