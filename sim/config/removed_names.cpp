#include "sim/config/removed_names.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/text.h"

namespace shardsim {

namespace {

constexpr std::array<std::pair<std::string_view, std::string_view>, 1> kRemovedOptions{
    {{"--objective", "--slo"}}};

std::string successor_hint(std::string_view successor) {
  return fmt::format("; it is now \"{}\"", successor);
}

}  // namespace

std::span<const Renamed> removed_settings() {
  static const std::vector<Renamed> names{
      {"/cluster/autoscaling/target_utilisation", "/cluster/autoscaling/target_utilization"},
      {"/video/catalogue", "/video/catalog"},
  };
  return names;
}

std::span<const Renamed> removed_metrics() {
  static const std::vector<Renamed> names{
      {"/metrics/rebalance/keys_moved_fraction", "/metrics/rebalance/keys_moved_over_all"},
      {"/metrics/rebalance/least_fraction", "/metrics/rebalance/least_over_all"},
      {"/metrics/rebalance/operations/<index>/moves",
       "/metrics/rebalance/operations/<index>/largest_flows"},
      {"/metrics/requests/latency_us/with_failures", "/metrics/requests/latency_us"},
      {"/metrics/ops/<operation>/latency_us/with_failures", "/metrics/ops/<operation>/latency_us"},
      {"/metrics/requests/latency_us/never_fraction", "/metrics/requests/error_fraction"},
      {"/metrics/ops/<operation>/latency_us/never_fraction",
       "/metrics/ops/<operation>/error_fraction"},
      {"/metrics/hotspot/carried_per_s", "/metrics/hotspot/max_throughput_per_s"},
      {"/metrics/hotspot/<load>/best", "/metrics/hotspot/<load>/lower_bound"},
      {"/metrics/hotspot/<load>/chance", "/metrics/hotspot/<load>/random_hash"},
      {"/metrics/rebalance/moved_bytes", "/metrics/rebalance/sent_bytes"},
      {"/metrics/rebalance/keys_moved", "/metrics/rebalance/planned_replicas"},
      {"/metrics/rebalance/operations/<index>/moved_bytes",
       "/metrics/rebalance/operations/<index>/sent_bytes"},
      {"/metrics/rebalance/operations/<index>/keys_moved",
       "/metrics/rebalance/operations/<index>/planned_replicas"},
      {"/metrics/timeline/failed_by_start", "/metrics/timeline/failed"},
      {"/metrics/demand/lower_bound", "/metrics/hotspot/node/lower_bound"},
      {"/metrics/demand/busiest_node", "/metrics/hotspot/node/hottest/0/id"},
  };
  return names;
}

std::string removed_path_hint(std::string_view pointer) {
  if (!pointer.starts_with('/')) return {};
  if (std::ranges::contains(kDroppedSettings, pointer))
    return "; what it turned on now always applies";
  for (const std::span<const Renamed> names : {removed_settings(), removed_metrics()}) {
    const std::string successor = replace_deprecated_name(std::string{pointer}, names);
    if (successor != pointer) return successor_hint(successor);
  }
  return {};
}

std::string removed_value_hint(std::string_view setting, std::string_view value) {
  for (const RemovedValue& removed : kRemovedValues) {
    if (removed.before == value && removed.setting == pointer_without_indexes(setting))
      return successor_hint(removed.now);
  }
  return {};
}

std::string removed_option_hint(std::string_view option) {
  for (const auto& [before, now] : kRemovedOptions) {
    if (before == option) return successor_hint(now);
  }
  return {};
}

std::string pointer_without_indexes(std::string_view path) {
  std::string pointer;
  for (const std::string& segment : split_at_any_of(unescape_pointer_segment(path), "/.")) {
    if (!is_all_digits(segment)) pointer += "/" + segment;
  }
  return pointer;
}

}  // namespace shardsim
