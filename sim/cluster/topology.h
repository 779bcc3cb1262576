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
/// A rack or zone without its own links has the same distances as its region, so distances are
/// stored only between hubs: regions and linked zones or racks. Memory: 8 bytes × (racks + zones +
/// hubs²).
class Topology {
 public:
  /// Throws UsageError if a link names an unknown region, zone or rack.
  Topology(const TopologyConfig& topology, const NetworkConfig& network);

  std::size_t zone_count() const { return clients_.size(); }
  std::size_t rack_count() const { return racks_.size(); }
  /// The rack of a node. Nodes beyond `node_racks` are assigned round-robin to zones, and within a
  /// zone to racks.
  RackId rack_of(NodeId node) const;
  ZoneId zone_of(RackId rack) const { return ZoneId{racks_[rack.index()].zone}; }
  RegionId region_of(ZoneId zone) const {
    return RegionId{static_cast<std::uint32_t>(zone.index() / zones_in_region_)};
  }
  bool in_same_region(ZoneId a, ZoneId b) const {
    return zone_count() == zones_in_region_ || region_of(a) == region_of(b);
  }
  std::string rack_path(RackId rack) const;  ///< a path such as "region0/zone1/rack2"

  /// Latency of a message between nodes of two racks.
  Duration latency(RackId from, RackId to) const {
    return from == to ? same_rack_ : latency_between(racks_[from.index()], racks_[to.index()]);
  }
  /// Latency of a message between a zone's clients and a rack's nodes. Clients count as a separate
  /// rack of their zone.
  Duration latency(ZoneId client_zone, RackId node_rack) const {
    return latency_between(clients_[client_zone.index()], racks_[node_rack.index()]);
  }

 private:
  /// A rack's zone and hub. The hub is the nearest of the rack itself, its zone and its region that
  /// is a vertex of the routing graph. All regions are vertices, as are linked zones and racks.
  struct Position {
    std::uint32_t zone;
    std::uint32_t hub;
  };
  Duration latency_between(const Position& a, const Position& b) const {
    if (a.zone == b.zone && a.hub == b.hub) return same_zone_;
    return between_hubs_[a.hub * hubs_ + b.hub];
  }

  std::size_t racks_in_zone_;
  std::size_t zones_in_region_;
  Duration same_rack_;
  Duration same_zone_;
  std::vector<RackId> node_racks_;         ///< explicit racks of the first nodes
  std::vector<std::uint32_t> zone_order_;  ///< in which the zones get the other nodes
  std::vector<Position> racks_;
  std::vector<Position> clients_;  ///< topology position of each zone's clients
  std::size_t hubs_{};
  std::vector<Duration> between_hubs_;  ///< latency between racks of two hubs
};

}  // namespace shardsim
