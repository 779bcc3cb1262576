#include "sim/metrics/run_metrics.h"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <numeric>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_path.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t kMaxLatencyBatches = 10;
constexpr std::size_t kMinLatencyBatches = 5;

/// The timeline intervals with indices in [first, last).
struct TimelineRowRange {
  std::size_t first{};
  std::size_t last{};
};

/// The value at a JSON pointer into the metrics; null where there is none.
const Json& metric_at(const Json& metrics, const std::string& pointer) {
  static const Json none;
  const Json* at = &metrics;
  for (const std::string& step : split_json_pointer(pointer)) {
    const auto found = at->find(unescape_pointer_segment(step));
    if (found == at->end()) return none;
    at = &*found;
  }
  return *at;
}

double metric_seconds_at_pointer(const Json& metrics, const std::string& pointer) {
  const Json& value = metric_at(metrics, pointer);
  if (!value.is_number()) throw UsageError("/metrics" + pointer, "must be a number");
  return value.get<double>();
}

const Json& timeline_column_at(const Json& metrics, const std::string& pointer, std::size_t rows) {
  const Json& column = metric_at(metrics, pointer);
  if (!column.is_array() || column.size() < rows) {
    throw UsageError("/metrics" + pointer, "must be a list with a value for each interval");
  }
  return column;
}

/// The intervals that lie wholly after the warm-up and before clients stopped sending.
TimelineRowRange timeline_rows_in_measurement_window(const Json& metrics) {
  const double interval = metric_seconds_at_pointer(metrics, "/timeline/interval_s");
  if (!(interval > 0)) throw UsageError("/metrics/timeline/interval_s", "must be above 0");
  const double from = metric_seconds_at_pointer(metrics, "/window/start_s");
  const double to = from + metric_seconds_at_pointer(metrics, "/window/sending_s");
  const auto rows = static_cast<double>(timeline_column_at(metrics, "/timeline/start_s", 0).size());
  const auto row = [rows](double x) { return static_cast<std::size_t>(std::clamp(x, 0.0, rows)); };
  constexpr double kRounding = 1e-6;
  return {.first = row(std::ceil(from / interval - kRounding)),
          .last = row(to / interval + kRounding)};
}

/// Whether the batch means look stationary: their coefficient of variation is below 1. After a
/// crash, one batch may be a hundred times the others, which says nothing about the variance
/// between runs.
bool are_batch_means_stationary(const std::vector<double>& batch_means) {
  const auto n = static_cast<double>(batch_means.size());
  const double mean = std::accumulate(batch_means.begin(), batch_means.end(), 0.0) / n;
  double squares = 0;
  for (const double p : batch_means) squares += (p - mean) * (p - mean);
  return std::sqrt(squares / (n - 1)) < mean;
}

/// Splits the rows into equal batches, aligned to the last row, and returns the mean of each. Empty
/// if there are too few rows, an interval has no finite value, or the batches are not stationary.
std::vector<double> latency_batch_means(const Json& column, TimelineRowRange rows) {
  if (rows.last < rows.first + kMinLatencyBatches) return {};
  const std::size_t batches = std::min(kMaxLatencyBatches, rows.last - rows.first);
  const std::size_t length = (rows.last - rows.first) / batches;
  std::vector<double> all(batches);
  for (std::size_t i = 0; i < batches * length; ++i) {
    const double value = number_of_json(column[rows.last - batches * length + i]).value_or(NAN);
    if (!std::isfinite(value)) return {};
    all[i / length] += value / static_cast<double>(length);
  }
  return are_batch_means_stationary(all) ? all : std::vector<double>{};
}

}  // namespace

Batches latency_batches(const Json& metrics) {
  Batches all;
  if (!metrics.contains("timeline") || !metrics.contains("window"))
    return all;  // only the result of a single simulation has a timeline
  const TimelineRowRange rows = timeline_rows_in_measurement_window(metrics);
  const auto add = [&](const std::string& whose, const std::string& columns) {
    for (const char* percentile : {"p50", "p99"}) {
      std::vector<double> found = latency_batch_means(
          timeline_column_at(metrics, columns + "/" + percentile + "_us", rows.last), rows);
      if (!found.empty()) all[whose + "/latency_us/" + percentile] = std::move(found);
    }
  };
  add("/metrics/requests", "/timeline");
  const Json& ops = metric_at(metrics, "/timeline/ops");
  if (!ops.is_object()) throw UsageError("/metrics/timeline/ops", "must be an object");
  for (const auto& op : ops.items()) {
    const std::string step = escape_pointer_segment(op.key());
    add("/metrics/ops/" + step, "/timeline/ops/" + step);
  }
  return all;
}

RunMetrics::RunMetrics() : json_(std::make_shared<Json>(Json::object())) {}

RunMetrics::RunMetrics(std::string text)
    : std::string(std::move(text)),
      json_(std::make_shared<Json>(Json::parse(this->text(), nullptr, false))) {}

RunMetrics::RunMetrics(std::string text, Json parsed)
    : std::string(std::move(text)), json_(std::make_shared<Json>(std::move(parsed))) {}

RunMetrics RunMetrics::with_demand(std::string text, std::string_view demand) {
  Json parsed = Json::parse(text, nullptr, false);
  if (!demand.empty()) parsed["demand"] = Json::parse(demand, nullptr, false);
  return {std::move(text), std::move(parsed)};
}

Numbers RunMetrics::numbers(std::span<const std::string> extra_pointers) const {
  return numeric_metrics_by_pointer(*json_, extra_pointers);
}

}  // namespace shardsim
