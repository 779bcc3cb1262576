#pragma once

#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/metric_path.h"

namespace shardsim {

/// Batch means: each metric's values in consecutive parts of the measurement window, by JSON
/// pointer. Their variance gives a confidence interval from a single run.
using Batches = std::map<std::string, std::vector<double>, std::less<>>;

/// Splits the measurement window into equal batches and returns the p50 and p99 latencies (us) of
/// each, overall and per operation. There are ten batches, or five to nine if the timeline has only
/// that many intervals.
///
/// This is the method of batch means (Law, Simulation modeling and analysis, section 9.5.3). It
/// assumes independent batches, which holds if a batch is much longer than a queue's busy period. A
/// percentile is omitted if it is infinite in any batch or clearly nonstationary, as after a crash.
Batches latency_batches(const nlohmann::ordered_json& metrics);

/// The metrics of a run, both as the exact JSON text that the run wrote and as parsed JSON. The
/// text is parsed once and the result is shared by all readers.
///
/// It derives from std::string because the first release declared `Result::metrics` as one, and its
/// programs call string functions on that member. The library itself uses only text() and json().
class RunMetrics : public std::string {
 public:
  RunMetrics();
  explicit RunMetrics(std::string text);
  /// Takes the metrics' JSON text together with its parsed form, so that it is not parsed again.
  RunMetrics(std::string text, nlohmann::ordered_json parsed);

  /// With the JSON text of the run's demand, which json() then has as its member `demand`. It is no
  /// part of text(), and may be empty.
  static RunMetrics with_demand(std::string text, std::string_view demand);

  const std::string& text() const { return *this; }
  const nlohmann::ordered_json& json() const { return *json_; }
  /// The numbers in these metrics by JSON pointer; see parse_numeric_metrics().
  Numbers numbers(std::span<const std::string> extra_pointers = {}) const;
  /// The latency batch means; see latency_batches().
  Batches batches() const { return latency_batches(*json_); }

 private:
  std::shared_ptr<const nlohmann::ordered_json> json_;
};

}  // namespace shardsim
