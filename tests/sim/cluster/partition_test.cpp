// Goal: a network partition drops messages only in the configured direction, and clients are on the
// side of their zone. Random loss has the configured probability.
#include <gtest/gtest.h>

#include <cmath>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/failure_domains.h"
#include "sim/engine/process.h"

namespace shardsim {
namespace {

struct TwoRegionCluster {
  ClusterConfig config;
  Simulation simulation{};
  Cluster cluster;
  TwoRegionCluster() : config(two_regions()), cluster(simulation, config) {}
  // Nodes 0 and 4 in zone 0 and nodes 1 and 5 in zone 1 of region 0, the others in region 1.
  static ClusterConfig two_regions() {
    ClusterConfig c;
    c.nodes = 8;
    c.topology = {.regions = 2, .zones = 2, .racks = 2};
    return c;
  }
  template <class From, class To>
  static Process send_and_count(Cluster& cluster, From from, To to, std::uint64_t bits,
                                int& arrived) {
    if (const bool ok = co_await cluster.network().send(from, to, Bytes{1}, bits); ok) ++arrived;
  }
  template <class From, class To>
  bool passes(From from, To to) {
    int arrived = 0;
    send_and_count(cluster, from, to, 1, arrived);
    simulation.run();
    return arrived == 1;
  }
  void cut(const std::vector<std::string>& from, const std::vector<std::string>& to, bool one_way) {
    cluster.network().change_faults([&](NetworkFaults& f) {
      f.begin_partition(FaultId{1}, parse_node_group(from, config.topology),
                        parse_node_group(to, config.topology), one_way, simulation.now());
    });
  }
  void heal() {
    cluster.network().change_faults([](NetworkFaults& f) { f.end_fault(FaultId{1}); });
  }
};

TEST(Partition, BlocksBothDirectionsOnlyBetweenItsSides) {
  TwoRegionCluster w;
  w.cut({"region0/zone0", "5"}, {"region1"}, false);
  EXPECT_FALSE(w.passes(NodeId{0}, NodeId{2}));
  EXPECT_FALSE(w.passes(NodeId{2}, NodeId{0}));
  EXPECT_FALSE(w.passes(NodeId{5}, NodeId{3}));
  EXPECT_TRUE(w.passes(NodeId{1}, NodeId{3})) << "of neither side";
  EXPECT_TRUE(w.passes(NodeId{0}, NodeId{4}));
  EXPECT_TRUE(w.passes(NodeId{0}, NodeId{1}));
  EXPECT_EQ(w.cluster.network().counters().lost_messages, 3u);
  w.heal();
  EXPECT_TRUE(w.passes(NodeId{0}, NodeId{2}));
  EXPECT_EQ(w.cluster.network().counters().lost_messages, 3u);
}

TEST(Partition, OneWayPartitionBlocksOneDirection) {
  TwoRegionCluster w;
  w.cut({"region0"}, {"region1"}, true);
  EXPECT_FALSE(w.passes(NodeId{0}, NodeId{2}));
  EXPECT_TRUE(w.passes(NodeId{2}, NodeId{0}));
}

TEST(Partition, NetworkPartitionCutsOffClientsTogetherWithTheirZone) {
  TwoRegionCluster w;
  w.cut({"region0/zone0"}, {"region0/zone1"}, false);
  EXPECT_FALSE(w.passes(ZoneId{0}, NodeId{1}));
  EXPECT_FALSE(w.passes(NodeId{1}, ZoneId{0}));
  EXPECT_TRUE(w.passes(ZoneId{0}, NodeId{0}));
  EXPECT_TRUE(w.passes(ZoneId{2}, NodeId{1}));
  w.heal();
  w.cut({"region0/zone0/rack0", "region0/zone0/rack1"}, {"region0/zone1"}, false);
  EXPECT_TRUE(w.passes(ZoneId{0}, NodeId{1})) << "clients stand outside the racks";
  EXPECT_FALSE(w.passes(NodeId{0}, NodeId{1}));
}

TEST(CutOff, IsolatedNodeReachesOnlyItself) {
  TwoRegionCluster w;
  w.cluster.begin_fault(NodeId{3}, NodeFault::cut_off, FaultId{1});
  w.cluster.begin_fault(NodeId{7}, NodeFault::cut_off, FaultId{1});
  EXPECT_FALSE(w.passes(NodeId{3}, NodeId{0}));
  EXPECT_FALSE(w.passes(NodeId{0}, NodeId{3}));
  EXPECT_FALSE(w.passes(NodeId{3}, NodeId{7}));
  EXPECT_FALSE(w.passes(ZoneId{3}, NodeId{3}));
  EXPECT_TRUE(w.passes(NodeId{3}, NodeId{3}));
  w.cluster.end_fault(NodeId{3}, FaultId{1});
  EXPECT_TRUE(w.passes(NodeId{3}, NodeId{0}));
  EXPECT_FALSE(w.passes(NodeId{7}, NodeId{0}));
}

TEST(Loss, OverlappingLossFaultsAreIndependentWithin4_9Sigma) {
  TwoRegionCluster w;
  w.cluster.network().change_faults([](NetworkFaults& f) {
    f.begin_packet_loss(FaultId{1}, 0.1, {});
    f.begin_packet_loss(FaultId{2}, 0.5, {NodeId{2}});
  });
  const RandomStream random_stream{7, Purpose::test};
  constexpr int kSent = 20'000;
  const auto lost = [&](NodeId from, NodeId to) {
    int arrived = 0;
    for (int i = 0; i < kSent; ++i) {
      TwoRegionCluster::send_and_count(
          w.cluster, from, to, random_stream.bits({static_cast<std::uint64_t>(i)}).a, arrived);
    }
    w.simulation.run();
    return kSent - arrived;
  };
  const auto expect = [&](NodeId from, NodeId to, double p) {
    EXPECT_NEAR(lost(from, to), kSent * p, 4.9 * std::sqrt(kSent * p * (1 - p)));
  };
  expect(NodeId{0}, NodeId{1}, 0.1);
  expect(NodeId{0}, NodeId{2}, 0.55);
  expect(NodeId{2}, NodeId{0}, 0.55);
  w.cluster.network().change_faults([](NetworkFaults& f) { f.end_fault(FaultId{1}); });
  expect(NodeId{2}, NodeId{0}, 0.5);
  EXPECT_EQ(lost(NodeId{0}, NodeId{1}), 0);
}

}  // namespace
}  // namespace shardsim
