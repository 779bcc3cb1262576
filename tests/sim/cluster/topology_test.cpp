// Goal: latency is the shortest path through the region/zone/rack tree and its extra links, and
// large topologies take little memory. Method: all pairs in small random topologies, compared with
// Floyd-Warshall.
#include "sim/cluster/topology.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "sim/cluster/failure_domains.h"
#include "sim/engine/error.h"

namespace shardsim {
namespace {

TEST(Topology, LatenciesFollowTheTreeOfRegionsZonesAndRacks) {
  const TopologyConfig t{.regions = 2, .zones = 2, .racks = 2};
  const NetworkConfig n;
  const Topology topology{t, n};
  const auto rack = [](std::uint32_t r) { return RackId{r}; };
  EXPECT_EQ(topology.latency(rack(0), rack(0)), n.same_rack);
  EXPECT_EQ(topology.latency(rack(0), rack(1)), n.same_zone);
  EXPECT_EQ(topology.latency(rack(0), rack(2)), n.cross_zone);
  EXPECT_EQ(topology.latency(rack(0), rack(4)), n.cross_region);
  EXPECT_EQ(topology.latency(ZoneId{0}, rack(1)), n.same_zone) << "clients outside the racks";
  EXPECT_EQ(topology.latency(ZoneId{0}, rack(2)), n.cross_zone);
}

TEST(Topology, ExtraLinkShortensPathsThroughIt) {
  TopologyConfig t{.regions = 2, .zones = 1, .racks = 2};
  t.links.push_back({"region0/zone0", "region1/zone0", 5ms});
  const NetworkConfig n;
  const Topology topology{t, n};
  EXPECT_EQ(topology.latency(RackId{0}, RackId{2}), 5ms + n.same_zone);
}

/// Twice the distances between all regions, zones and racks, in this order.
std::vector<std::vector<std::int64_t>> all_distances(const TopologyConfig& t,
                                                     const NetworkConfig& n) {
  const std::size_t zones = t.regions * t.zones;
  const std::size_t size = t.regions + zones + zones * t.racks;
  std::vector<std::vector<std::int64_t>> d(size, std::vector<std::int64_t>(size, INT64_MAX / 4));
  const auto edge = [&](std::size_t a, std::size_t b, std::int64_t length) {
    d[a][b] = d[b][a] = std::min(d[a][b], length);
  };
  const auto vertex = [&](const std::string& name) -> std::size_t {
    std::string error;
    const FailureDomain domain = parse_failure_domain(name, t, error).value();
    if (domain.level == FailureDomain::Level::region) return domain.index;
    return t.regions + domain.index + (domain.level == FailureDomain::Level::rack ? zones : 0);
  };
  for (std::size_t v = 0; v < size; ++v) d[v][v] = 0;
  for (std::size_t a = 0; a < t.regions; ++a) {
    for (std::size_t b = 0; b < a; ++b) {
      edge(a, b, 2 * (n.cross_region - n.cross_zone).count());
    }
  }
  for (std::size_t z = 0; z < zones; ++z) {
    edge(t.regions + z, z / t.zones, (n.cross_zone - n.same_zone).count());
    for (std::size_t r = 0; r < t.racks; ++r) {
      edge(t.regions + zones + z * t.racks + r, t.regions + z, n.same_zone.count());
    }
  }
  for (const LinkConfig& l : t.links) edge(vertex(l.from), vertex(l.to), 2 * l.latency.count());
  for (std::size_t by = 0; by < size; ++by) {
    for (std::size_t a = 0; a < size; ++a) {
      for (std::size_t b = 0; b < size; ++b) d[a][b] = std::min(d[a][b], d[a][by] + d[by][b]);
    }
  }
  return d;
}

TEST(Topology, LatencyIsShortestPathForRandomLinks) {
  std::mt19937 random{1};
  const auto below = [&](std::uint32_t n) { return static_cast<std::uint32_t>(random() % n); };
  for (int round = 0; round < 200; ++round) {
    TopologyConfig t{.regions = 1 + below(3), .zones = 1 + below(3), .racks = 1 + below(3)};
    NetworkConfig n;
    n.same_zone += Duration{below(2)};  // halves of odd nanoseconds
    n.cross_zone += Duration{below(2)};
    const auto domain = [&] {
      std::string name = "region" + std::to_string(below(t.regions));
      if (below(4) == 0) return name;
      name += "/zone" + std::to_string(below(t.zones));
      return below(2) == 0 ? name : name + "/rack" + std::to_string(below(t.racks));
    };
    for (std::uint32_t links = below(5); links > 0; --links) {
      t.links.push_back({domain(), domain(), Duration{below(2) * 30'000'000 + below(200'000)}});
    }
    const Topology topology{t, n};
    const auto distance = all_distances(t, n);
    const std::size_t zones = topology.zone_count();
    for (std::uint32_t to = 0; to < topology.rack_count(); ++to) {
      const std::size_t rack = t.regions + zones + to;
      for (std::uint32_t from = 0; from < topology.rack_count(); ++from) {
        const Duration shortest{distance[t.regions + zones + from][rack] / 2};
        ASSERT_EQ(topology.latency(RackId{from}, RackId{to}), from == to ? n.same_rack : shortest);
      }
      // The latency between clients and their zone is same_zone / 2.
      for (std::uint32_t zone = 0; zone < zones; ++zone) {
        const Duration shortest{(distance[t.regions + zone][rack] + n.same_zone.count()) / 2};
        ASSERT_EQ(topology.latency(ZoneId{zone}, RackId{to}), shortest);
      }
    }
  }
}

TEST(Topology, AMillionRacksTakeAFewMegabytes) {
  const auto allocated = [] { return mallinfo2().uordblks + mallinfo2().hblkhd; };
  const std::size_t before = allocated();
  const Topology topology{{.regions = 100, .zones = 100, .racks = 100}, NetworkConfig{}};
  EXPECT_LT(allocated() - before, 10'000'000u);
  EXPECT_EQ(topology.latency(RackId{0}, RackId{999'999}), NetworkConfig{}.cross_region);
}

TEST(Topology, LinkToUnknownZoneReportsValidNames) {
  TopologyConfig t{.regions = 1, .zones = 2, .racks = 2};
  t.links.push_back({"region0/zone2", "region0", 5ms});
  try {
    const Topology topology{t, NetworkConfig{}};
    FAIL();
  } catch (const UsageError& e) {
    EXPECT_STREQ(e.what(),
                 "/cluster/topology/links/0/from: there are 2 zones, numbered from 0, so no "
                 "\"zone2\" in \"region0/zone2\"; failure domains are written \"region0\", "
                 "\"region0/zone1\" or \"region0/zone1/rack2\"");
  }
}

}  // namespace
}  // namespace shardsim
