#include "sim/scenario/stored_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>

#include "sim/cluster/cluster.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/text.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/design_checks.h"
#include "sim/scenario/run.h"

namespace shardsim {

namespace {

double needed_space_of(std::size_t node, const SystemReport& report) {
  const std::vector<double>& planned = report.planned_storage_bytes;
  return std::max(report.storage_bytes[node], node < planned.size() ? planned[node] : 0);
}

/// 0 if it is unlimited.
Bytes available_space_of(std::size_t node, Limit which, const ClusterConfig& cluster) {
  const StorageConfig& common = cluster.node.storage;
  if (which == Limit::memory_size) return common.is_limited_by_memory() ? common.memory : Bytes{};
  const Bytes own = cluster.class_of_node(node).disk;
  return own.count > 0 ? own : common.disk_size;
}

SystemReport report_at_start(const Scenario& scenario) {
  const auto build_workload = [&] { return build_scenario_workload(scenario); };
  const std::unique_ptr<Workload> workload = build_workload();
  Simulation simulation;
  Cluster cluster{simulation, scenario.cluster, scenario.seed};
  const std::unique_ptr<System> system = scenario.system_model().build(
      {simulation, cluster, *workload, scenario.seed, true, build_workload});
  system->start();
  SystemReport report;
  system->report(report);
  return report;
}

}  // namespace

bool has_limited_space(const ClusterConfig& cluster) {
  return cluster.node.storage.disk_size.count > 0 || cluster.node.storage.is_limited_by_memory() ||
         std::ranges::any_of(cluster.classes,
                             [](const NodeClassConfig& c) { return c.disk.count > 0; });
}

double fullest_node_bytes(const SystemReport& report) {
  double fullest = kUnknown;
  for (std::size_t node = 0; node < report.storage_bytes.size(); ++node)
    fullest = std::fmax(fullest, needed_space_of(node, report));
  return fullest;
}

std::vector<LimitUse> space_usage(const ClusterConfig& cluster, const SystemReport& report) {
  std::vector<LimitUse> usage;
  for (const Limit which : {Limit::disk_size, Limit::memory_size}) {
    LimitUse fullest;
    for (std::size_t node = 0; node < report.storage_bytes.size(); ++node) {
      const LimitUse use{which, needed_space_of(node, report),
                         static_cast<double>(available_space_of(node, which, cluster).count)};
      if (use.limit > 0 && (fullest.limit == 0 || use.usage() > fullest.usage())) fullest = use;
    }
    if (fullest.limit > 0) usage.push_back(fullest);
  }
  return usage;
}

void add_space_demand(const ClusterConfig& cluster, const SystemReport& report, Demand& demand) {
  constexpr double kSecondsPerDay = 86'400;
  for (const LimitUse& fullest : space_usage(cluster, report)) {
    double needed = 0;
    double available = 0;
    for (std::size_t node = 0; node < report.storage_bytes.size(); ++node) {
      const auto space =
          static_cast<double>(available_space_of(node, fullest.which, cluster).count);
      if (space == 0 || needed_space_of(node, report) == 0) continue;
      needed += report.storage_bytes[node];
      available += space;
      if (node >= report.added_bytes_per_s.size() || report.added_bytes_per_s[node] == 0) continue;
      const double for_history =
          std::max(space - report.storage_bytes[node] + report.history_bytes[node], 0.0);
      demand.history_days = std::fmin(
          demand.history_days, for_history / report.added_bytes_per_s[node] / kSecondsPerDay);
    }
    const bool is_disk = fullest.which == Limit::disk_size;
    demand.resources[is_disk ? ResourceKind::disk_space : ResourceKind::memory_space] = {
        .max = fullest.usage(),
        .mean = ratio(needed, available),
        .without_streaming = fullest.usage()};
  }
  for (const double per_s : report.added_bytes_per_s)
    demand.added_bytes_per_day = std::fmax(demand.added_bytes_per_day, 0) + per_s * kSecondsPerDay;
}

double initial_fullest_node_bytes(const Scenario& scenario) {
  return fullest_node_bytes(report_at_start(scenario));
}

std::vector<Problem> space_warnings(const Scenario& scenario) {
  if (!has_limited_space(scenario.cluster)) return {};
  std::vector<Problem> warnings;
  if (const auto workload = build_scenario_workload(scenario);
      workload->closed_loop_clients() > 0 && workload->history().size.count == 0 &&
      scenario.system_part<DeclaredSettingTraits>().setting_traits().stores_by_arrival_rate) {
    warnings.push_back({Problem::Kind::warning, "/workload/arrivals",
                        "closed-loop clients have no rate, so a retention adds no stored data",
                        "set data_size"});
  }
  for (const LimitUse& use : space_usage(scenario.cluster, report_at_start(scenario))) {
    for (const FailedCheck& failed : failed_checks({.limits = {use}})) {
      warnings.push_back({Problem::Kind::warning, fmt::format("/cluster/node/{}", use.kind().space),
                          failed.reason,
                          "`shardsim capacity --fewest-nodes` finds a cluster that holds the data",
                          "", Problem::Prediction::lack_of_space});
    }
  }
  return warnings;
}

}  // namespace shardsim
