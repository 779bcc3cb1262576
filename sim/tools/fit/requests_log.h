#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/tools/fit/measurements.h"

namespace shardsim {

/// A request of a log.
struct LoggedRequest {
  double time_s{};
  float latency_us{};
  float records{1};
  float kib{};
  bool writes{};
  std::uint32_t operation{};  ///< the place of its name in RequestsLog::operations
};

struct RequestsLog {
  std::vector<LoggedRequest> requests{};
  std::vector<std::string> operations{};

  std::uint32_t operation(std::string_view name);
};

/// The spans of a log: equal parts of its time, with enough requests in each to tell a p99.
std::vector<MeasuredSpan> spans_of(RequestsLog log, bool apart);

/// Counts the requests of a log in spans that have no requests of their own, and gives latencies to
/// those that have none.
void count_in(std::vector<MeasuredSpan>& spans, RequestsLog log);

/// Whether an operation writes, by its name or the first word of its SQL.
bool writes_by_name(std::string_view operation, bool otherwise);

}  // namespace shardsim
