#include "sim/cluster/topology.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/graph/adjacency_list.hpp>
#include <boost/graph/dijkstra_shortest_paths.hpp>

#include "sim/cluster/failure_domains.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

using Graph =
    boost::adjacency_list<boost::vecS, boost::vecS, boost::undirectedS, boost::no_property,
                          boost::property<boost::edge_weight_t, std::int64_t>>;

FailureDomain parse_link_endpoint(const std::string& name, const TopologyConfig& topology_config,
                                  std::size_t link_index, const char* endpoint_key) {
  std::string error;
  const std::optional<FailureDomain> domain = parse_failure_domain(name, topology_config, error);
  if (!domain)
    throw UsageError(fmt::format("/cluster/topology/links/{}/{}", link_index, endpoint_key), error);
  return *domain;
}

std::vector<std::int64_t> shortest_path_lengths(const Graph& graph, std::size_t from) {
  std::vector<std::int64_t> distance(boost::num_vertices(graph));
  boost::dijkstra_shortest_paths(graph, from,
                                 boost::distance_map(boost::make_iterator_property_map(
                                     distance.begin(), get(boost::vertex_index, graph))));
  return distance;
}

}  // namespace

// Edge weights are doubled to avoid half nanoseconds. A path between two racks climbs to a common
// ancestor and descends again, so the edge from a rack to its zone contributes half of same_zone,
// and so on.
Topology::Topology(const TopologyConfig& t, const NetworkConfig& n)
    : racks_in_zone_(t.racks),
      zones_in_region_(t.zones),
      same_rack_(n.same_rack),
      same_zone_(n.same_zone) {
  const std::uint32_t zones = t.regions * t.zones;
  clients_.reserve(zones);
  racks_.reserve(std::size_t{zones} * t.racks);
  for (std::uint32_t zone = 0; zone < zones; ++zone) {
    zone_order_.push_back(t.zone_of_node(zone));
    clients_.push_back({.zone = zone, .hub = zone / t.zones});
    racks_.insert(racks_.end(), t.racks, clients_.back());
  }

  for (const std::string& name : t.node_racks) {
    std::string error = "each entry must be a rack";
    const std::optional<FailureDomain> domain = parse_failure_domain(name, t, error);
    if (!domain || domain->level != FailureDomain::Level::rack) {
      throw UsageError("/cluster/topology/node_racks", error);
    }
    node_racks_.push_back(RackId{domain->index});
  }

  Graph hubs(t.regions);
  for (std::size_t a = 0; a < t.regions; ++a) {
    for (std::size_t b = a + 1; b < t.regions; ++b) {
      add_edge(a, b, 2 * (n.cross_region.count() - n.cross_zone.count()), hubs);
    }
  }
  std::vector<std::int64_t> climb(
      t.regions, n.cross_zone.count());  // by region: the length of the path from a rack to its hub
  const auto below = [&](std::uint32_t above, std::int64_t edge, std::int64_t from_rack) {
    const auto hub = static_cast<std::uint32_t>(add_vertex(hubs));
    add_edge(hub, above, edge, hubs);
    climb.push_back(from_rack);
    return hub;
  };
  const auto hub_of = [&](const FailureDomain& domain) {
    if (domain.level == FailureDomain::Level::region) return domain.index;
    const bool rack = domain.level == FailureDomain::Level::rack;
    Position& zone = clients_[rack ? racks_[domain.index].zone : domain.index];
    if (zone.hub < t.regions) {
      zone.hub = below(zone.hub, n.cross_zone.count() - n.same_zone.count(), n.same_zone.count());
      std::fill_n(racks_.begin() + std::ptrdiff_t{zone.zone} * t.racks, t.racks, zone);
    }
    if (!rack) return zone.hub;
    Position& position = racks_[domain.index];
    if (position.hub == zone.hub) position.hub = below(zone.hub, n.same_zone.count(), 0);
    return position.hub;
  };
  for (std::size_t i = 0; i < t.links.size(); ++i) {
    const std::uint32_t from = hub_of(parse_link_endpoint(t.links[i].from, t, i, "from"));
    const std::uint32_t to = hub_of(parse_link_endpoint(t.links[i].to, t, i, "to"));
    add_edge(from, to, 2 * t.links[i].latency.count(), hubs);
  }

  hubs_ = climb.size();
  between_hubs_.reserve(hubs_ * hubs_);
  for (std::size_t from = 0; from < hubs_; ++from) {
    const std::vector<std::int64_t> distance = shortest_path_lengths(hubs, from);
    for (std::size_t to = 0; to < hubs_; ++to) {
      between_hubs_.emplace_back((climb[from] + distance[to] + climb[to]) / 2);
    }
  }
}

RackId Topology::rack_of(NodeId node) const {
  if (node.index() < node_racks_.size()) return node_racks_[node.index()];
  const std::size_t zone = zone_order_[node.index() % zone_count()];
  const std::size_t rack = node.index() / zone_count() % racks_in_zone_;
  return RackId{static_cast<std::uint32_t>(zone * racks_in_zone_ + rack)};
}

std::string Topology::rack_path(RackId rack) const {
  const std::size_t zone = rack.index() / racks_in_zone_;
  return fmt::format("region{}/zone{}/rack{}", zone / zones_in_region_, zone % zones_in_region_,
                     rack.index() % racks_in_zone_);
}

}  // namespace shardsim
