#include "sim/metrics/headline_metrics.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/json_value.h"
#include "sim/metrics/utilization_levels.h"

namespace shardsim {

std::string resolve_metric_pointer(std::string_view metric_name) {
  std::string label{metric_name};
  std::ranges::replace_if(label, [](char c) { return c == '_' || c == '-'; }, ' ');
  for (const auto& [metric, headline] : kHeadlineLabels) {
    if (headline == label) return std::string{metric};
  }
  if (constexpr std::string_view kErrors = " errors"; metric_name.ends_with(kErrors)) {
    metric_name.remove_suffix(kErrors.size());
    return metric_pointer(fmt::format("ops.{}.error_fraction", metric_name));
  }
  if (constexpr std::string_view kErrors = ".errors";
      metric_name.starts_with("ops.") && metric_name.ends_with(kErrors)) {
    metric_name.remove_suffix(kErrors.size());
    return metric_pointer(fmt::format("{}.error_fraction", metric_name));
  }
  // Tables and SLOs label an operation's latency "get p99".
  const std::size_t space = metric_name.find(" p");
  if (space == std::string_view::npos) return metric_pointer(metric_name);
  return metric_pointer(
      fmt::format("ops.{}.{}", metric_name.substr(0, space), metric_name.substr(space + 1)));
}

std::string busiest_node_share_metric(std::string_view operation) {
  return fmt::format("{}ops/{}/busiest_node_fraction", kDemandMetrics,
                     escape_pointer_segment(operation));
}

void add_implied_headline_metrics(Numbers& numbers) {
  const auto copy = [&](const char* from, const char* to) {
    if (const auto found = numbers.find(from); found != numbers.end())
      numbers.try_emplace(to, found->second);
  };
  copy("/metrics/hotspot/node/mean", kMeanCpu);
  copy(kImbalanceOfAllNodes, kImbalance);
  copy(kMeanCpu, kServingCpuDemand);
  if (const auto cpu = numbers.find(kMaxCpu); cpu != numbers.end() && cpu->second > kSaturated)
    numbers.try_emplace(kDemandIsCapped, 1);
  copy(kCacheUtilization, kMaxCacheUtilization);
}

}  // namespace shardsim
