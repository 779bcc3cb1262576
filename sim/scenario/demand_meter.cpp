#include "sim/scenario/demand_meter.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>

#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/system_report.h"
#include "sim/metrics/design_checks.h"
#include "sim/metrics/load.h"

namespace shardsim {

namespace {

double instance_time(const ResourceTimes& times, ResourceKind kind, std::size_t instance) {
  return instance < times[kind].size() ? times[kind][instance] : 0;
}

/// The node of each instance of a resource; empty if it is no resource of the nodes.
std::vector<std::uint32_t> nodes_of_instances(const Cluster& cluster, ResourceKind kind) {
  const bool is_per_node = kind == ResourceKind::cpu || kind == ResourceKind::disk ||
                           kind == ResourceKind::disk_writes || kind == ResourceKind::outbound ||
                           kind == ResourceKind::inbound;
  std::vector<std::uint32_t> nodes;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    if (is_per_node) nodes.push_back(i);
    if (kind == ResourceKind::core)
      nodes.insert(nodes.end(), cluster[NodeId{i}].core_busy_times().size(), i);
  }
  return nodes;
}

/// All nodes stand in if none serves.
ServingLoads loads_of_serving_nodes(const Cluster& cluster, const DemandWindow& window) {
  std::vector<NodeId> down;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const NodeId node{i};
    if (cluster.time_when_node_left(node) == kNever && !cluster[node].is_up()) down.push_back(node);
  }
  const NodeLoads& all = window.nodes;
  const ServingLoads serving = serving_node_loads(all, window.report, down);
  return serving.busy_s.empty()
             ? ServingLoads{all.busy_s, all.capacity_s, all.requests, all.weights}
             : serving;
}

void add_busiest_node(const Cluster& cluster, OperationId operation, OperationDemand& demand) {
  std::uint64_t all = 0;
  std::uint64_t max = 0;
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const std::uint64_t requests = cluster.requests_by_operation().of(operation, NodeId{i});
    all += requests;
    if (requests <= max) continue;
    max = requests;
    demand.busiest_node = i;
  }
  demand.busiest_node_share = ratio(max, all);
}

}  // namespace

bool is_throttled(const SystemReport& report) {
  return ratio(report.capacity.throttled, report.capacity.admitted) > kUsualFailures;
}

void DemandMeter::begin() {
  is_out_of_service_.clear();
  for (std::uint32_t i = 0; i < cluster_.size(); ++i)
    is_out_of_service_.push_back(cluster_.is_out_of_service(NodeId{i}));
  busy_before_ = busy_times_of(cluster_, system_, real_);
  streaming_before_ = streaming_times_of(cluster_, real_);
}

Demand DemandMeter::measure(const DemandWindow& window) const {
  Demand demand;
  if (!(window.length_s > 0)) return demand;
  const NodeLoads& nodes = window.nodes;
  const ServingLoads serving = loads_of_serving_nodes(cluster_, window);
  const Imbalance of_serving = imbalance(serving.busy_s, serving.capacity_s);
  demand.imbalance = of_serving.max_over_mean;
  demand.serving_cpu_mean = of_serving.mean;
  demand.nodes = {.cpu = {nodes.busy_s, nodes.capacity_s},
                  .serving_cpu = {serving.busy_s, serving.capacity_s},
                  .requests = {nodes.requests, nodes.weights}};
  demand.request_imbalance = imbalance(serving.requests, serving.weights).max_over_mean;
  add_resources(window, demand);
  add_cpu_split(window, demand);
  return demand;
}

void DemandMeter::add_resources(const DemandWindow& window, Demand& demand) const {
  const ResourceTimes busy = busy_times_of(cluster_, system_, real_);
  const ResourceTimes streaming = streaming_times_of(cluster_, real_);
  for (const ResourceDescription& r : kResourceKinds) {
    // Repartitioning replaces the consumers, and their busy times start over.
    if (r.kind == ResourceKind::consumer && busy[r.kind].size() != busy_before_[r.kind].size())
      continue;
    const std::vector<std::uint32_t> nodes = nodes_of_instances(cluster_, r.kind);
    DemandOnResource& own = demand.resources[r.kind];
    double sum = 0;
    double count = 0;
    for (std::size_t i = 0; i < busy[r.kind].size(); ++i) {
      const bool is_of_node = i < nodes.size();
      const double member_s = is_of_node ? window.nodes.member_s[nodes[i]] : window.length_s;
      if (!(member_s > 0)) continue;
      const auto share_of = [&](const ResourceTimes& now, const ResourceTimes& before) {
        const double ns = instance_time(now, r.kind, i) - instance_time(before, r.kind, i);
        return std::max(1e-9 * ns / member_s, 0.0);
      };
      const double all = r.kind == ResourceKind::cpu
                             ? ratio(window.nodes.busy_s[i], window.nodes.capacity_s[i])
                             : share_of(busy, busy_before_);
      const bool gets_requests =
          !is_of_node || nodes[i] >= is_out_of_service_.size() || !is_out_of_service_[nodes[i]];
      own.max = std::fmax(own.max, all);
      own.without_streaming =
          std::max(std::fmax(own.without_streaming, 0),
                   gets_requests ? all - share_of(streaming, streaming_before_) : 0);
      sum += all;
      ++count;
    }
    own.mean = ratio(sum, count);
  }
  demand.resources[ResourceKind::cpu].mean =
      imbalance(window.nodes.busy_s, window.nodes.capacity_s).mean;
  if (window.report.capacity.limited) {
    const double used = window.report.capacity.sustained.refill_s / window.length_s;
    demand.resources[ResourceKind::capacity] = {used, used, used};
  }
}

void DemandMeter::add_cpu_split(const DemandWindow& window, Demand& demand) const {
  OfferedWork background = cluster_.work()[kBackgroundWork];
  if (const StorageShared* storage = cluster_.shared_storage_state()) {
    background.cpu_time[static_cast<std::size_t>(ServiceCost::maintenance)] +=
        storage->counters.due;
  }
  const auto add_costs = [&](const OfferedWork& work) {
    for (std::size_t cost = 0; cost < work.cpu_time.size(); ++cost)
      demand.cost_shares[cost] += seconds(work.cpu_time[cost]);
    return seconds(work.total_cpu_time());
  };
  const double background_s = add_costs(background);
  const double streaming_s = add_costs(cluster_.work()[kStreamingWork]);
  double operations_s = 0;
  for (std::size_t i = 0; i < window.operations.size(); ++i) {
    const OperationId operation{static_cast<std::uint8_t>(i)};
    const OfferedWork& work = cluster_.work()[work_origin_of(operation)];
    const double cpu_s = add_costs(work);
    operations_s += cpu_s;
    const OperationCounts& counts = window.operations[i];
    if (counts.offered == 0) continue;
    demand.by_operation.push_back(
        {.name = counts.name,
         .replica_reads = ratio(work.replica_reads, counts.offered),
         .replica_writes = ratio(work.replica_writes, counts.offered),
         .cpu_us = 1e6 * cpu_s * cluster_.cpu_time_factor() / counts.offered,
         .partitions_touched = counts.partitions_touched});
    add_busiest_node(cluster_, operation, demand.by_operation.back());
    if (const auto& heavy = window.report.heavy_draws; heavy && heavy->operation.index() == i)
      demand.by_operation.back().relative_error = heavy->relative_error;
  }
  // Slow nodes, pauses and wake-ups lengthen all work alike, so the parts are shares of the mean.
  const double all_s = operations_s + background_s + streaming_s;
  const double mean = demand.resources[ResourceKind::cpu].mean;
  demand.operations = mean * ratio(operations_s, all_s);
  demand.background = mean * ratio(background_s, all_s);
  demand.streaming = mean * ratio(streaming_s, all_s);
  for (double& share : demand.cost_shares) share = ratio(share, all_s);
}

}  // namespace shardsim
