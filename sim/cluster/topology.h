#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// The regions, zones and racks, and the latencies between them: the shortest paths in a graph
/// (Boost.Graph, Dijkstra).
///
/// Racks and zones without links of their own are as far from the rest as their region. So
/// distances are kept only between regions and places with links. Memory: 8 bytes × (racks + zones
/// + (regions + places with links)²).
class Topology {
 public:
  /// Throws UsageError when a link names a place that does not exist.
  Topology(const TopologyConfig& topology, const NetworkConfig& network);

  std::size_t zones() const { return clients_.size(); }
  std::size_t racks() const { return racks_.size(); }
  /// The rack of a node. Nodes are dealt to the zones in turn, and in each zone to its racks in
  /// turn.
  RackId rack_of(NodeId node) const;
  ZoneId zone_of(RackId rack) const { return ZoneId{racks_[rack.index()].zone}; }
  RegionId region_of(ZoneId zone) const {
    return RegionId{static_cast<std::uint32_t>(zone.index() / zones_in_region_)};
  }
  std::string name_of(RackId rack) const;  ///< gives names like "region0/zone1/rack2"

  /// Latency of a message between nodes of two racks.
  Duration latency(RackId from, RackId to) const {
    return from == to ? same_rack_ : between(racks_[from.index()], racks_[to.index()]);
  }
  /// Latency of a message between clients of a zone and nodes of a rack. Clients stand outside of
  /// the racks, as if in a rack of their own.
  Duration latency(ZoneId client, RackId node) const {
    return between(clients_[client.index()], racks_[node.index()]);
  }

 private:
  /// The position of a rack: its zone, and its hub. The hub is the nearest place that paths may
  /// pass through: the rack, its zone or its region. Regions are such places, and so are places
  /// with links.
  struct Position {
    std::uint32_t zone;
    std::uint32_t hub;
  };
  Duration between(const Position& a, const Position& b) const {
    if (a.zone == b.zone && a.hub == b.hub) return same_zone_;
    return between_hubs_[a.hub * hubs_ + b.hub];
  }

  std::size_t racks_in_zone_;
  std::size_t zones_in_region_;
  Duration same_rack_;
  Duration same_zone_;
  std::vector<Position> racks_;
  std::vector<Position> clients_;  ///< indexed by zone
  std::size_t hubs_{};
  std::vector<Duration> between_hubs_;  ///< latency between racks of two hubs
};

}  // namespace shardsim
