#include "sim/scenario/followed_requests.h"

#include <fmt/format.h>

#include <cmath>
#include <string>
#include <utility>

#include "sim/config/json_value.h"
#include "sim/metrics/headline_metrics.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

namespace {

/// The latency metrics by their names. Failed requests count as infinite.
Numbers latencies_of_ended_requests(const Histogram& succeeded, std::uint64_t failed) {
  if (succeeded.count() + failed == 0) return {};
  const KaplanMeier ended{succeeded, {}, failed};
  Numbers all{{"mean", failed > 0 ? kInfinite : 1e-3 * ended.mean_ns()}};
  for (const auto& [name, quantile] : {std::pair{"p50", 0.5},
                                       {"p90", 0.9},
                                       {"p95", 0.95},
                                       {"p99", 0.99},
                                       {"p999", 0.999},
                                       {"p9999", 0.9999},
                                       {"max", 1.0}})
    all[name] = microseconds(ended.percentile(quantile));
  return all;
}

}  // namespace

Numbers corrections_from_followed_requests(const Numbers& window_metrics,
                                           const ChallengeRequests& requests,
                                           const Measurement& seen, bool is_complete) {
  Numbers corrections;
  const auto correct_latencies = [&](const std::string& path, const Histogram& succeeded,
                                     std::uint64_t failed, bool is_batch) {
    if (!is_complete) return;
    for (const auto& [name, value] : latencies_of_ended_requests(succeeded, failed)) {
      const auto guess = window_metrics.find(path + name);
      if (guess != window_metrics.end() &&
          (is_batch || std::isfinite(guess->second) != std::isfinite(value)))
        corrections[path + name] = value;
    }
  };
  Histogram all;
  for (std::size_t i = 0; i < seen.operations.size(); ++i) {
    const OperationErrors& counted = seen.operations[i];
    const ChallengeRequests::OfOperation& own = requests.by_operation()[i];
    if (own.in_window().started == 0) continue;
    const std::string path =
        fmt::format("/metrics/ops/{}/", escape_pointer_segment(counted.operation));
    corrections[path + "error_fraction"] =
        counted.requests > 0 ? counted.errors / counted.requests : kUnknown;
    correct_latencies(path + "latency_us/", own.latency, own.in_window().failed, own.is_batch);
    all.merge(own.latency);
  }
  if (seen.has_requests) {
    corrections[kErrorRate] = seen.error_rate;
    corrections["/metrics/replication/availability"] = 1 - seen.error_rate;
  }
  correct_latencies("/metrics/requests/latency_us/", all, requests.in_window().failed, false);
  std::erase_if(corrections, [&](const auto& one) { return !window_metrics.contains(one.first); });
  return corrections;
}

}  // namespace shardsim
