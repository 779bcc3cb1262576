#include "sim/scenario/stored_space.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>

#include "sim/cluster/cluster.h"
#include "sim/cluster/setting_traits.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/metrics/demand_metrics.h"
#include "sim/metrics/design_checks.h"
#include "sim/scenario/run.h"

namespace shardsim {

namespace {

double needed_data_space_of(std::size_t node, const SystemReport& report) {
  const std::vector<double>& planned = report.planned_storage_bytes;
  return std::max(report.storage_bytes[node], node < planned.size() ? planned[node] : 0);
}

bool stores_data_in(Limit which, const ClusterConfig& cluster) {
  return which == Limit::disk_size || cluster.node.storage.is_limited_by_memory();
}

double resident_bytes_of(std::size_t node, Limit which, const ResidentMemory& resident) {
  const bool counts = which == Limit::memory_size;
  return counts && node < resident.bytes_by_node.size() ? resident.bytes_by_node[node] : 0;
}

double needed_space_of(std::size_t node, Limit which, const ClusterConfig& cluster,
                       const SystemReport& report) {
  return (stores_data_in(which, cluster) ? needed_data_space_of(node, report) : 0) +
         resident_bytes_of(node, which, report.resident);
}

/// 0 if it is unlimited.
Bytes available_space_of(std::size_t node, Limit which, const ClusterConfig& cluster,
                         const SystemReport& report) {
  const StorageConfig& common = cluster.node.storage;
  if (which == Limit::memory_size) {
    const bool has_resident = !report.resident.bytes_by_node.empty();
    return common.is_limited_by_memory() || has_resident ? common.memory : Bytes{};
  }
  const Bytes own = cluster.class_of_node(node).disk;
  return own.count > 0 ? own : common.disk_size;
}

ResidentPeak resident_peak_of(const ResidentMemory& resident) {
  if (resident.bytes_by_node.empty()) return {};
  return {std::ranges::max(resident.bytes_by_node), resident.subject};
}

/// A warning if the data would fit, but overfills a disk that is small for its node's weight.
std::optional<Problem> small_disk_warning(const ClusterConfig& cluster,
                                          const SystemReport& report) {
  const auto disk_of = [&](std::size_t node) {
    return static_cast<double>(available_space_of(node, Limit::disk_size, cluster, report).count);
  };
  const auto usage_of = [&](std::size_t node) {
    return report.storage_bytes[node] / disk_of(node);
  };
  const auto weight_per_byte = [&](std::size_t node) {
    return cluster.class_of_node(node).weight.value_or(cluster.node.weight) / disk_of(node);
  };
  double stored = 0;
  double space = 0;
  std::size_t fullest = 0;
  std::size_t roomiest = 0;
  for (std::size_t node = 0; node < report.storage_bytes.size(); ++node) {
    if (disk_of(node) == 0) return {};
    stored += report.storage_bytes[node];
    space += disk_of(node);
    if (usage_of(node) > usage_of(fullest)) fullest = node;
    if (weight_per_byte(node) < weight_per_byte(roomiest)) roomiest = node;
  }
  if (stored >= space || usage_of(fullest) <= 1 || disk_of(fullest) >= disk_of(roomiest) ||
      usage_of(fullest) * weight_per_byte(roomiest) / weight_per_byte(fullest) > 1)
    return {};
  std::string setting = "/cluster/node/weight";
  for (std::size_t i = 0; i < cluster.classes.size(); ++i) {
    if (&cluster.classes[i] == &cluster.class_of_node(fullest))
      setting = fmt::format("/cluster/classes/{}/weight", i);
  }
  return Problem{
      Problem::Kind::warning, setting,
      fmt::format("a disk of {} is full while the cluster is {:.0f}% full, since nodes get "
                  "data by their weight, not by their disks",
                  readable_bytes(disk_of(fullest)), 100 * stored / space),
      fmt::format("set this weight to {}, with a placement that supports weights",
                  plain_number(weight_per_byte(roomiest) * disk_of(fullest), 2))};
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

bool stores_inserts_by_key(const Scenario& scenario) {
  const SettingTraits traits = scenario.system_part<DeclaredSettingTraits>().setting_traits();
  return traits.stores_by_arrival_rate || traits.has_lists_per_key;
}

double fullest_node_bytes(const SystemReport& report) {
  double fullest = kUnknown;
  for (std::size_t node = 0; node < report.storage_bytes.size(); ++node)
    fullest = std::fmax(fullest, needed_data_space_of(node, report));
  return fullest;
}

std::vector<LimitUse> space_usage(const ClusterConfig& cluster, const SystemReport& report) {
  std::vector<LimitUse> usage;
  for (const Limit which : {Limit::disk_size, Limit::memory_size}) {
    LimitUse fullest;
    for (std::size_t node = 0; node < report.storage_bytes.size(); ++node) {
      const LimitUse use{
          which, needed_space_of(node, which, cluster, report),
          static_cast<double>(available_space_of(node, which, cluster, report).count)};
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
          static_cast<double>(available_space_of(node, fullest.which, cluster, report).count);
      if (space == 0 || needed_space_of(node, fullest.which, cluster, report) == 0) continue;
      needed += resident_bytes_of(node, fullest.which, report.resident);
      available += space;
      if (!stores_data_in(fullest.which, cluster)) continue;
      needed += report.storage_bytes[node];
      if (node >= report.added_bytes_per_s.size() || report.added_bytes_per_s[node] == 0) continue;
      const double for_history =
          std::max(space - report.storage_bytes[node] + report.history_bytes[node], 0.0);
      demand.history_days = std::fmin(
          demand.history_days, for_history / report.added_bytes_per_s[node] / kSecondsPerDay);
    }
    const bool is_disk = fullest.which == Limit::disk_size;
    if (is_disk) demand.disk_reserve = cluster.node.storage.disk_reserve;
    demand.resources[is_disk ? ResourceKind::disk_space : ResourceKind::memory_space] = {
        .max = fullest.usage(),
        .mean = ratio(needed, available),
        .without_streaming = fullest.usage()};
  }
  demand.resident_bytes = resident_peak_of(report.resident).bytes;
  for (const double per_s : report.added_bytes_per_s)
    demand.added_bytes_per_day = std::fmax(demand.added_bytes_per_day, 0) + per_s * kSecondsPerDay;
}

InitialSpace initial_space_of(const Scenario& scenario) {
  const SystemReport report = report_at_start(scenario);
  return {fullest_node_bytes(report), resident_peak_of(report.resident)};
}

std::vector<Problem> space_warnings(const Scenario& scenario) {
  const auto memory = static_cast<double>(scenario.cluster.node.storage.memory.count);
  if (!has_limited_space(scenario.cluster) && memory == 0) return {};
  std::vector<Problem> warnings;
  if (const auto workload = build_scenario_workload(scenario);
      has_limited_space(scenario.cluster) && workload->closed_loop_clients() > 0 &&
      workload->history().size.count == 0 &&
      scenario.system_part<DeclaredSettingTraits>().setting_traits().stores_by_arrival_rate) {
    warnings.push_back({Problem::Kind::warning, "/workload/arrivals",
                        "closed-loop clients have no rate, so a retention adds no stored data",
                        "set data_size"});
  }
  const SystemReport report = report_at_start(scenario);
  if (const auto small = small_disk_warning(scenario.cluster, report)) warnings.push_back(*small);
  for (const LimitUse& use : space_usage(scenario.cluster, report)) {
    for (const FailedCheck& failed : judge({.limits = {use}}, {}).failed) {
      warnings.push_back({Problem::Kind::warning, fmt::format("/cluster/node/{}", use.kind().space),
                          failed.reason,
                          "`shardsim capacity --fewest-nodes` finds a cluster that holds the data",
                          "", Problem::Prediction::lack_of_space});
    }
  }
  return warnings;
}

}  // namespace shardsim
