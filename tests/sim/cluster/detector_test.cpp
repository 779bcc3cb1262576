// Goal: unresponsive nodes are marked down at the time given by the detector's formula, and only by
// the observers that lose their heartbeats. Oracle: Cassandra's formula with exponential gaps: phi
// = 8 is reached 8 ln 10 = 18.42 mean gaps after the last heartbeat.
#include <gtest/gtest.h>

#include "sim/cluster/cluster.h"

namespace shardsim {
namespace {

ClusterConfig phi_accrual_config(Duration heartbeat, double phi = 8, double loss = 0) {
  ClusterConfig c;
  c.nodes = 6;
  c.topology = {.regions = 1, .zones = 3, .racks = 2};
  c.detector = DetectorKind::phi_accrual;
  c.heartbeat = heartbeat;
  c.phi = phi;
  c.network.loss = loss;
  return c;
}

TEST(PhiAccrual, SuspectsEighteenMeanIntervalsAfterTheLastHeartbeat) {
  const double threshold = 8 * std::log(10.0);
  ASSERT_NEAR(threshold, 18.42, 0.005);
  for (const double loss : {0.0, 0.5}) {
    const FailureDetector detector{phi_accrual_config(1s, 8, loss)};
    const double detection_delay = threshold / (1 - loss);
    double sum = 0;
    int n = 0;
    for (std::uint32_t node = 0; node < 50; ++node) {
      for (int ms = 0; ms < 1000; ms += 10) {
        const Time since = kStart + 100s + Duration{1'000'000} * ms;
        const double taken = seconds(detector.time_when_marked_down(NodeId{node}, since) - since);
        EXPECT_LE(taken, detection_delay + 1e-9);
        EXPECT_GE(taken, detection_delay - 1 - 1e-9) << "the last beat came within one interval";
        sum += taken;
        ++n;
      }
    }
    // On average a failure starts mid-interval; on a grid of 1/100, to within 1/200.
    EXPECT_NEAR(sum / n, detection_delay - 0.5, 0.0051);
  }
}

TEST(PhiAccrual, FailuresInOneHeartbeatIntervalAreDetectedAtSameTime) {
  const FailureDetector detector{phi_accrual_config(1s)};
  const Time found = detector.time_when_marked_down(NodeId{0}, kStart + 10s);
  EXPECT_EQ(detector.time_when_marked_down(NodeId{0}, kStart + 10s + 999ms), found)
      << "node 0 beats on seconds";
  EXPECT_EQ(detector.time_when_marked_down(NodeId{0}, kStart + 11s), found + 1s);
}

TEST(TimeOut, SuspectsNodeAfterConfiguredTimeout) {
  ClusterConfig c = phi_accrual_config(1s);
  c.detector = DetectorKind::timeout;
  c.failure_detection = 3s;
  EXPECT_EQ(FailureDetector{c}.time_when_marked_down(NodeId{4}, kStart + 7s), kStart + 10s);
}

struct DetectorCluster {
  ClusterConfig config;
  Simulation simulation{};
  Cluster cluster;
  DetectorCluster() : config(with_timeout()), cluster(simulation, config) {}
  static ClusterConfig with_timeout() {
    ClusterConfig c = phi_accrual_config(1s);
    c.detector = DetectorKind::timeout;
    c.failure_detection = 3s;
    return c;
  }
  void at(Duration t) { simulation.run_until(kStart + t); }
};

TEST(Detection, FailureDetectorDetectsCrashPauseAndIsolationButNotSlowdown) {
  for (const NodeFault what : {NodeFault::crash, NodeFault::pause, NodeFault::cut_off}) {
    DetectorCluster o;
    o.cluster.begin_fault(NodeId{1}, what, FaultId{1});
    o.at(2999ms);
    EXPECT_TRUE(o.cluster.is_believed_up(NodeId{1}));
    EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
    EXPECT_TRUE(o.cluster.is_believed_up(ZoneId{0}, NodeId{1}));
    o.at(3s);
    EXPECT_FALSE(o.cluster.is_believed_up(NodeId{1}));
    EXPECT_FALSE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
    EXPECT_FALSE(o.cluster.is_believed_up(ZoneId{0}, NodeId{1}));
    o.at(10s);
    EXPECT_EQ(o.cluster.failure_detection_tally().suspected, 1u);
    o.cluster.end_fault(NodeId{1}, FaultId{1});
    EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1})) << "marked up immediately";
    EXPECT_EQ(o.cluster.failure_detection_tally().suspected, 1u);
    EXPECT_EQ(o.cluster.failure_detection_tally().taken, 3s);
  }
  DetectorCluster o;
  o.cluster.begin_fault(NodeId{1}, NodeFault::slow, FaultId{1}, 1000);
  o.at(100s);
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
  EXPECT_EQ(o.cluster.failure_detection_tally().suspected, 0u);
}

TEST(Detection, IsolatedNodeMarksAllOthersDown) {
  DetectorCluster o;
  o.cluster.begin_fault(NodeId{1}, NodeFault::cut_off, FaultId{1});
  o.at(3s);
  EXPECT_FALSE(o.cluster.is_believed_up(NodeId{1}, NodeId{0}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{1}, NodeId{1}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{2}, NodeId{0}));
}

TEST(Detection, EachSideOfPartitionMarksOnlyOtherSideDown) {
  DetectorCluster o;  // nodes 0 and 3 in zone 0, 1 and 4 in zone 1, 2 and 5 in zone 2
  const NodeGroup zone0 = parse_node_group({"region0/zone0"}, o.config.topology);
  NodeGroup rest = zone0;
  rest.replace_with_complement();
  o.cluster.network().change_faults([&](NetworkFaults& f) {
    f.begin_partition(FaultId{1}, zone0, rest, false, o.simulation.now());
  });
  o.at(2999ms);
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
  o.at(3s);
  EXPECT_FALSE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
  EXPECT_FALSE(o.cluster.is_believed_up(NodeId{1}, NodeId{0}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{3}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{1}, NodeId{2}));
  EXPECT_TRUE(o.cluster.is_believed_up(ZoneId{0}, NodeId{0}));
  EXPECT_FALSE(o.cluster.is_believed_up(ZoneId{0}, NodeId{1}));
  EXPECT_FALSE(o.cluster.is_believed_up(ZoneId{2}, NodeId{3}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0})) << "the node is still up cluster-wide";
  o.cluster.network().change_faults([](NetworkFaults& f) { f.end_fault(FaultId{1}); });
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1}));
}

TEST(Detection, OneWayPartitionMarksOnlyTheSenderDown) {
  DetectorCluster o;
  o.cluster.network().change_faults([&](NetworkFaults& f) {
    f.begin_partition(FaultId{1}, parse_node_group({"0"}, o.config.topology),
                      parse_node_group({"1"}, o.config.topology), true, o.simulation.now());
  });
  o.at(3s);
  EXPECT_FALSE(o.cluster.is_believed_up(NodeId{1}, NodeId{0}));
  EXPECT_TRUE(o.cluster.is_believed_up(NodeId{0}, NodeId{1})) << "its heartbeats still come";
}

}  // namespace
}  // namespace shardsim
