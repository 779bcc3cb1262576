#include "sim/tools/search/spare.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>

namespace shardsim {

namespace {

/// The most loaded nodes hold the hottest keys, whose other replicas take over their load.
constexpr std::size_t kFailureCandidates = 4;
constexpr std::size_t kListedNodes = 10;
constexpr const char* kUnavailableRequests = "/metrics/requests/failed/unavailable";

std::string id_of_loaded_node(std::size_t rank) {
  return fmt::format("/metrics/hotspot/node/hottest/{}/id", rank);
}

}  // namespace

std::vector<std::string> metrics_of_failure_choice() {
  std::vector<std::string> metrics{kUnavailableRequests};
  for (std::size_t i = 0; i < kListedNodes; ++i) metrics.push_back(id_of_loaded_node(i));
  return metrics;
}

EventConfig worst_case_failure(const Spare& spare, const Scenario& scenario,
                               const std::function<MetricValues(const EventConfig&)>& run_with) {
  std::vector<EventConfig> candidates;
  const auto worst = [&] {
    if (candidates.size() == 1) return candidates.front();
    std::vector<std::pair<double, double>> harm;
    for (const EventConfig& failure : candidates) {
      const MetricValues run = run_with(failure);
      harm.emplace_back(run.value_or(kUnavailableRequests, 0), busiest_part(run).busy);
    }
    return *(candidates.begin() + (std::ranges::max_element(harm) - harm.begin()));
  };
  if (spare.zone) {
    const TopologyConfig& topology = scenario.cluster.topology;
    std::set<std::uint32_t> zones;
    for (std::uint32_t n = 0; n < scenario.cluster.nodes; ++n)
      zones.insert(topology.zone_of_node(n));
    for (const std::uint32_t z : zones)
      candidates.emplace_back().outage = {
          fmt::format("region{}/zone{}", z / topology.zones, z % topology.zones)};
    return worst();
  }
  EventConfig down;
  const auto add_candidate = [&](std::uint32_t node) {
    if (!std::ranges::contains(down.crash, node))
      candidates.emplace_back(down).crash.push_back(node);
  };
  while (down.crash.size() < spare.nodes) {
    const MetricValues now = run_with(down);
    candidates.clear();
    for (std::size_t i = 0; i < kListedNodes && candidates.size() < kFailureCandidates; ++i) {
      if (const std::optional<double> id = now.find(id_of_loaded_node(i)))
        add_candidate(static_cast<std::uint32_t>(*id));
    }
    if (const auto weakest = scenario.system_part<InputFiles>().least_replicated_listed_node())
      add_candidate(*weakest);
    if (candidates.empty()) break;  // all requests fail, so no node has load
    down = worst();
  }
  return down;
}

void add_permanent_failure(const EventConfig& failure, Scenario& scenario) {
  if (failure.crash.empty() && failure.outage.empty()) return;
  if (!scenario.has_node_failures()) {
    scenario.cluster.detector = DetectorKind::timeout;
    scenario.cluster.failure_detection = std::chrono::milliseconds{1};
  }
  scenario.events.push_back(failure);
}

}  // namespace shardsim
