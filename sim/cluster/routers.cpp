#include "sim/cluster/routers.h"

#include <memory>

namespace shardsim {

Routers::Routers(Simulation& simulation, const ClusterConfig& cluster, const Topology& topology,
                 RunCounters& counters, std::uint64_t seed)
    : config_(cluster.routers),
      layout_{.regions = cluster.topology.regions,
              .zones = cluster.topology.zones,
              .alternates_regions = true},
      random_(seed, Purpose::route) {
  constexpr std::uint32_t kUnlimitedCores = 1u << 30;
  const auto zones = static_cast<std::uint32_t>(topology.zone_count());
  const std::uint32_t count = config_.count.value_or((cluster.nodes + zones - 1) / zones * zones);
  const auto racks_per_zone = static_cast<std::uint32_t>(topology.rack_count()) / zones;
  for (std::uint32_t i = 0; i < count; ++i) {
    const ZoneId zone{layout_.zone_of_node(i)};
    const Node::Setup setup{
        .servers = config_.count ? config_.cores : kUnlimitedCores,
        .queue = cluster.node.queue,
        .rack = RackId{zone.value * racks_per_zone + i / zones % racks_per_zone},
        .zone = zone};
    nodes_.push_back(std::make_unique<Node>(simulation, NodeId{kFirstRouterId + i}, setup));
  }
  counters.add(counters_);
}

NodeId Routers::choose(const Attempt& attempt) const {
  const std::uint64_t bits =
      random_.bits(random_draw_key_for(attempt.random_draw_key(), DrawFor::router)).a;
  const std::uint64_t count = nodes_.size();
  const auto among = [&](std::uint64_t first, std::uint64_t stride) {
    return nodes_[first + stride * uniform_int_below(bits, (count - first + stride - 1) / stride)]
        ->id();
  };
  const std::uint64_t regions = layout_.regions;
  const std::uint64_t zones = regions * layout_.zones;
  const std::uint32_t zone = attempt.request.zone.value;
  const std::uint32_t region = zone / layout_.zones;
  if (count % zones == 0) return among(zone % layout_.zones * regions + region, zones);
  return region < count ? among(region, regions) : among(0, 1);
}

RouterReport Routers::report() const {
  RouterReport report{.busy = counters_.busy, .requests = counters_.requests};
  if (config_.count) report.cores = *config_.count * config_.cores;
  return report;
}

}  // namespace shardsim
