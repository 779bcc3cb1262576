#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/cluster/cluster_config.h"

namespace shardsim {

class Cluster;
class System;

/// What can limit throughput. Most kinds have many instances, such as one CPU per node.
enum class ResourceKind : std::uint8_t {
  cpu,
  core,
  disk,
  outbound,
  inbound,
  routers,
  consumer,
  row_lock,
  capacity,
  key_rate
};

struct ResourceDescription {
  ResourceKind kind{};
  std::string_view name;        ///< in result files
  std::string_view bottleneck;  ///< its most loaded instance, in a sentence
  std::string_view work;        ///< what a request takes of it
};

inline constexpr auto kResourceKinds = std::to_array<ResourceDescription>({
    {ResourceKind::cpu, "cpu", "the most loaded node", "CPU time"},
    {ResourceKind::core, "core", "the most loaded core", "CPU time"},
    {ResourceKind::disk, "disk", "the most loaded disk", "disk load"},
    {ResourceKind::outbound, "outbound", "the most loaded network interface", "outbound load"},
    {ResourceKind::inbound, "inbound", "the most loaded network interface", "inbound load"},
    {ResourceKind::routers, "routers", "the router tier", "router load"},
    {ResourceKind::consumer, "consumer", "the most loaded consumer", "consumer load"},
    {ResourceKind::row_lock, "row_lock", "the most loaded row lock", "hold time of that lock"},
    {ResourceKind::capacity, "capacity", "the provisioned capacity", "share of that quota"},
    {ResourceKind::key_rate, "key_rate", "the rate limit per key", "share of that limit"},
});

template <class Value>
struct PerResource {
  std::array<Value, kResourceKinds.size()> values{};
  Value& operator[](ResourceKind kind) { return values[static_cast<std::size_t>(kind)]; }
  const Value& operator[](ResourceKind kind) const {
    return values[static_cast<std::size_t>(kind)];
  }
};

/// For each instance, its busy time in nanoseconds divided by its cores or queue slots.
using ResourceTimes = PerResource<std::vector<double>>;

/// A cluster with practically unlimited cores, disk queue depth, bandwidth and routers, whose row
/// locks exclude nobody. Nothing queues in it, so its busy times are the offered work even where
/// that exceeds the real capacity.
ClusterConfig overprovisioned_cluster_config(ClusterConfig config);

/// The busy times so far, as if the work had run on the hardware of `real`. Row locks and quotas
/// are left empty.
ResourceTimes busy_times_of(const Cluster& cluster, const System& system,
                            const ClusterConfig& real);

}  // namespace shardsim
