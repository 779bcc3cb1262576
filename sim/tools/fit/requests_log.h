#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/fit/measurements.h"

namespace shardsim {

struct LoggedRequest {
  double time_s{};
  float latency_us{};
  float records{1};
  float kib{};
  bool writes{};
  std::uint32_t operation{};  ///< index into RequestsLog::operations
};

struct RequestsLog {
  std::vector<LoggedRequest> requests{};
  std::vector<std::string> operations{};

  /// The index of an operation, which is added if it is new.
  std::uint32_t find_or_add_operation(std::string_view name);
};

/// Splits a log into spans of equal length, each with enough requests for a p99. With
/// `per_operation`, each operation gets its own spans.
std::vector<MeasuredSpan> split_log_into_time_intervals(RequestsLog log, bool per_operation);

/// Fills in the request counts and latencies that spans lack from the log's requests in their time.
void add_logged_requests_to_intervals(std::vector<MeasuredSpan>& spans, RequestsLog log);

/// Whether the request counts of adjacent time windows vary far less than those of random arrivals.
/// The false-positive rate is below 0.1%.
bool has_evenly_spaced_requests(const RequestsLog& log);

/// Whether an operation writes (see classify_operation_by_name()); `default_answer` if that is
/// unknown.
bool is_write_operation(std::string_view operation, bool default_answer);

/// The first of `operations` with this name, ignoring case; null if there is none.
const Operation* operation_with_name(std::string_view name, std::span<const Operation> operations);

/// As is_write_operation(), but the access type of one of `operations` takes precedence.
bool is_write_among(std::string_view name, std::span<const Operation> operations,
                    bool default_answer);

}  // namespace shardsim
