#include "sim/scenario/resources.h"

#include <algorithm>
#include <cmath>

#include "sim/cluster/cache_machines.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/row_locks.h"
#include "sim/cluster/system.h"

namespace shardsim {

namespace {

double unpaused_share_of(const ClusterConfig& real) {
  const PausesConfig& pauses = real.node.pauses;
  return pauses.on ? 1 - seconds(pauses.length.mean()) / seconds(pauses.every) : 1;
}

}  // namespace

double cpu_demand_ns(const NodeCounters& counters, const ClusterConfig& simulated,
                     const ClusterConfig& real) {
  const std::int64_t work = simulated.node.pauses.on ? counters.unpaused_ns : counters.busy_ns;
  return static_cast<double>(work + counters.deferred_ns) / unpaused_share_of(real);
}

void add_busy_times(ResourceTimes& sum, const ResourceTimes& term, double factor) {
  for (const ResourceDescription& r : kResourceKinds) {
    const std::vector<double>& added = term[r.kind];
    if (sum[r.kind].size() < added.size()) sum[r.kind].resize(added.size());
    for (std::size_t i = 0; i < added.size(); ++i) sum[r.kind][i] += factor * added[i];
  }
}

ClusterConfig overprovisioned_cluster_config(ClusterConfig config) {
  constexpr std::uint32_t kFactor = 1024;
  config.node.servers *= kFactor;
  config.node.contention.overprovisioning = kFactor;
  config.node.storage.places *= kFactor;
  config.node.storage.write_bandwidth = Bytes{};
  for (NodeClassConfig& node_class : config.classes) {
    if (node_class.servers) *node_class.servers *= kFactor;
  }
  config.routers.count.reset();
  // Inbound traffic is counted as transmission time, so the bandwidth must stay finite.
  constexpr double kBandwidthFactor = 64;
  constexpr double kMinBitsPerSecond = 10e9;
  if (double& bits = config.network.bandwidth.bits_per_second; bits > 0)
    bits = std::max(kBandwidthFactor * bits, kMinBitsPerSecond);
  // With this many cores, every job would pay a wake-up. cpu_demand_ns() accounts for the pauses.
  config.node.wake = Duration{0};
  config.node.pauses.on = false;
  return config;
}

ClusterConfig ample_cluster_config(const ClusterConfig& real) {
  ClusterConfig config = overprovisioned_cluster_config(real);
  config.routers.count = real.routers.count;
  config.routers.cores *= config.node.contention.overprovisioning;
  return config;
}

ResourceTimes streaming_times_of(const Cluster& cluster, const ClusterConfig& real) {
  ResourceTimes times;
  const double overprovisioning = cluster.config().node.contention.overprovisioning;
  const auto ns = [](Duration time) { return static_cast<double>(time.count()); };
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const StreamingWork& work = node.streaming();
    times[ResourceKind::cpu].push_back(ns(node.executed_streaming_time()) * overprovisioning /
                                       node.setup().servers / unpaused_share_of(real));
    for (std::size_t core = 0; core < node.core_busy_times().size(); ++core)
      times[ResourceKind::core].push_back(
          core < work.cores.size() ? ns(work.cores[core]) / unpaused_share_of(real) : 0);
    times[ResourceKind::disk].push_back(ns(work.disk) / real.node.storage.places);
    times[ResourceKind::outbound].push_back(
        ns(transmission_time(work.sent, real.network.bandwidth)));
    times[ResourceKind::inbound].push_back(
        ns(transmission_time(work.received, real.network.bandwidth)));
  }
  return times;
}

void read_busy_times(const Cluster& cluster, const ClusterConfig& real,
                     const std::vector<bool>& counted_nodes, ResourceTimes& busy) {
  for (std::vector<double>& instances : busy.values) instances.clear();
  const auto add = [&busy](ResourceKind kind, std::int64_t work, double capacity = 1) {
    busy[kind].push_back(static_cast<double>(work) / capacity);
  };
  const double overprovisioning = cluster.config().node.contention.overprovisioning;
  const double bits_per_s = real.network.bandwidth.bits_per_second;
  const double simulated_bits_per_s = cluster.config().network.bandwidth.bits_per_second;
  const StorageShared* storage = cluster.shared_storage_state();
  for (std::uint32_t i = 0; i < cluster.size(); ++i) {
    const Node& node = cluster[NodeId{i}];
    const NodeCounters counters = node.counters();
    const bool counts = counted_nodes.empty() || (i < counted_nodes.size() && counted_nodes[i]);
    const auto add_own = [&](ResourceKind kind, std::int64_t work, double capacity = 1) {
      add(kind, counts ? work : 0, capacity);
    };
    add_own(ResourceKind::cpu, std::llround(cpu_demand_ns(counters, cluster.config(), real)),
            node.setup().servers / overprovisioning);
    for (const Duration time : node.core_busy_times())
      add_own(ResourceKind::core,
              time.count() + counters.deferred_ns / std::ssize(node.core_busy_times()),
              unpaused_share_of(real));
    if (storage != nullptr && i < storage->disk_busy.size())
      add_own(ResourceKind::disk, storage->disk_busy[i].count(), real.node.storage.places);
    if (const auto per_s = static_cast<double>(real.node.storage.write_bandwidth.count); per_s > 0)
      add_own(ResourceKind::disk_writes, counters.written, per_s * 1e-9);
    if (bits_per_s > 0) add_own(ResourceKind::outbound, counters.bytes, bits_per_s * 1e-9 / 8);
    if (simulated_bits_per_s > 0)
      add_own(ResourceKind::inbound, counters.receiving_ns, bits_per_s / simulated_bits_per_s);
  }
  if (const Routers* routers = cluster.routers(); routers != nullptr && real.routers.count) {
    add(ResourceKind::routers, routers->report().busy.count(),
        static_cast<double>(*real.routers.count) * real.routers.cores);
  }
  if (const CacheMachines* caches = cluster.caches()) {
    for (const auto& cache : caches->nodes()) {
      const NodeCounters counters = cache->counters();
      add(ResourceKind::caches, counters.busy_ns, cache->setup().servers / overprovisioning);
      if (bits_per_s <= 0) continue;
      add(ResourceKind::cache_network, counters.bytes, bits_per_s * 1e-9 / 8);
      add(ResourceKind::cache_network, counters.receiving_ns, bits_per_s / simulated_bits_per_s);
    }
  }
  if (const RowLocks* locks = cluster.row_locks())
    add(ResourceKind::row_lock, locks->hottest_lock_hold_time().count());
}

void add_busy_times_of_system(const System& system, ResourceTimes& busy) {
  if (const std::optional<Duration> time = system.cache_cpu_demand())
    busy[ResourceKind::caches].push_back(static_cast<double>(time->count()));
  for (const Duration time : system.log_consumer_cpu_demand())
    busy[ResourceKind::consumer].push_back(static_cast<double>(time.count()));
}

ResourceTimes busy_times_of(const Cluster& cluster, const System& system, const ClusterConfig& real,
                            const std::vector<bool>& counted_nodes) {
  ResourceTimes busy;
  read_busy_times(cluster, real, counted_nodes, busy);
  add_busy_times_of_system(system, busy);
  return busy;
}

}  // namespace shardsim
