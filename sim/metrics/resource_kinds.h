#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace shardsim {

/// What a design can run out of. Most kinds have many instances, such as one CPU per node.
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
  key_rate,
  caches,
  cache_network,
  disk_space,
  memory_space,
  disk_writes
};

struct ResourceDescription {
  ResourceKind kind{};
  std::string_view name;         ///< in result files
  std::string_view noun;         ///< of an instance
  std::string_view work;         ///< what a request takes of it
  std::string_view utilization;  ///< the metric of its most loaded instance
  /// The setting that limits a resource of the whole cluster, which more nodes do not relieve.
  /// Empty for the resources of a node.
  std::string_view setting{};

  /// "the most loaded node", "the router tier"
  std::string phrase() const {
    return (setting.empty() ? "the most loaded " : "the ") + std::string{noun};
  }
  /// A quota has no queue, and can be exceeded without any sign in a run's latency.
  bool is_quota() const { return kind == ResourceKind::capacity || kind == ResourceKind::key_rate; }
  /// Space is used by stored data, and all other resources by work.
  bool is_space() const {
    return kind == ResourceKind::disk_space || kind == ResourceKind::memory_space;
  }
  /// Its name beside a percentage: "CPU", "disk space".
  std::string_view label() const { return kind == ResourceKind::cpu ? "CPU" : noun; }
};

/// In the order of ResourceKind.
inline constexpr auto kResourceKinds = std::to_array<ResourceDescription>({
    {ResourceKind::cpu, "cpu", "node", "CPU time", "/metrics/hotspot/node/max"},
    {ResourceKind::core, "core", "core", "CPU time", "/metrics/hotspot/core_max"},
    {ResourceKind::disk, "disk", "disk", "disk load", "/metrics/storage/disk_utilisation"},
    {ResourceKind::outbound, "outbound", "network interface", "outbound load",
     "/metrics/hotspot/interface_max"},
    {ResourceKind::inbound, "inbound", "network interface", "inbound load",
     "/metrics/hotspot/interface_max"},
    {ResourceKind::routers, "routers", "router tier", "router load", "/metrics/routers/utilization",
     "/cluster/routers/count"},
    {ResourceKind::consumer, "consumer", "consumer", "consumer load",
     "/metrics/hotspot/consumer_max"},
    {ResourceKind::row_lock, "row_lock", "row lock", "hold time of that lock",
     "/metrics/hotspot/lock_max"},
    {ResourceKind::capacity, "capacity", "provisioned capacity", "share of that quota",
     "/metrics/capacity/sustained/utilization", "/store/capacity"},
    {ResourceKind::key_rate, "key_rate", "rate limit per key", "share of that limit",
     "/metrics/hotspot/key_rate/utilization", "/store/limits"},
    {ResourceKind::caches, "caches", "cache tier", "cache load", "/metrics/caches/max_utilization",
     "/store/caches/count"},
    {ResourceKind::cache_network, "cache_network", "network of the cache tier", "cache traffic",
     "/metrics/caches/interface_utilization", "/store/caches/count"},
    {ResourceKind::disk_space, "disk_space", "disk space", "",
     "/metrics/demand/resources/disk_space/max"},
    {ResourceKind::memory_space, "memory_space", "memory", "",
     "/metrics/demand/resources/memory_space/max"},
    {ResourceKind::disk_writes, "disk_writes", "disk write bandwidth", "bytes written",
     "/metrics/demand/resources/disk_writes/max"},
});

constexpr const ResourceDescription& description_of(ResourceKind kind) {
  return kResourceKinds[static_cast<std::size_t>(kind)];
}

/// The kind that results store under this name; CPU if there is none.
constexpr ResourceKind resource_kind_named(std::string_view name) {
  for (const ResourceDescription& r : kResourceKinds) {
    if (r.name == name) return r.kind;
  }
  return ResourceKind::cpu;
}

template <class Value>
struct PerResource {
  std::array<Value, kResourceKinds.size()> values{};
  Value& operator[](ResourceKind kind) { return values[static_cast<std::size_t>(kind)]; }
  const Value& operator[](ResourceKind kind) const {
    return values[static_cast<std::size_t>(kind)];
  }
};

}  // namespace shardsim
