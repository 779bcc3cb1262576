// Goal: the autoscaler adds the nodes that the target utilization needs after their boot time,
// removes the newest nodes first, and respects its bounds. Method: nodes with known utilization,
// and a system that only records membership changes.
#include "sim/cluster/autoscaler.h"

#include <gtest/gtest.h>

#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/system.h"
#include "sim/cluster/system_report.h"

namespace shardsim {
namespace {

class MembershipRecorder final : public System {
 public:
  std::vector<NodeId> joined;
  std::vector<NodeId> left;
  void start() override {}
  NodeId serve(const Attempt&, Join<Reply>::Branch) override { return kNoNode; }
  void change_membership(std::span<const NodeId> in, std::span<const NodeId> out) override {
    joined.insert(joined.end(), in.begin(), in.end());
    left.insert(left.end(), out.begin(), out.end());
  }
  void begin_measurement() override {}
  std::size_t partitions() const override { return 1; }
  void report(SystemReport&) const override {}
};

struct AutoscaledCluster {
  ClusterConfig config;
  Simulation simulation{};
  Cluster cluster;
  MembershipRecorder membership{};
  std::vector<EventConfig> events{};
  std::vector<FaultConfig> faults{};
  Incidents incidents;
  Autoscaler autoscaler;
  explicit AutoscaledCluster(AutoscalingConfig c)
      : config(four_nodes(c)),
        cluster(simulation, config),
        incidents(cluster, membership, {.events = events, .faults = faults, .seed = 1}),
        autoscaler(cluster, incidents) {
    autoscaler.start();
  }
  static ClusterConfig four_nodes(AutoscalingConfig c) {
    ClusterConfig all;
    all.nodes = 4;
    all.node.servers = 1;
    all.autoscaling = c;
    all.autoscaling.on = true;
    return all;
  }
};

Process serve(Cluster& cluster, NodeId node, Duration demand) {
  co_await cluster[node].serve(demand);
}

/// Keeps each of the first four nodes busy for the fraction `part` of every 100 ms, until `end`.
Process keep_nodes_busy(Cluster& cluster, double part, Time end) {
  while (cluster.simulation().now() < end) {
    const Duration demand{static_cast<std::int64_t>(part * 1e8)};
    for (std::uint32_t i = 0; i < 4; ++i) serve(cluster, NodeId{i}, demand);
    co_await cluster.simulation().delay(100ms);
  }
}

constexpr AutoscalingConfig kEager{.target_utilisation = 0.5,
                                   .min_nodes = 3,
                                   .max_nodes = 20,
                                   .window = 1s,
                                   .boot = 2s,
                                   .cool_down = 10s};

TEST(Autoscaler, AddsNodesToReachTargetUtilization) {
  AutoscaledCluster g{kEager};
  keep_nodes_busy(g.cluster, 0.8, kStart + 4s);
  g.simulation.run_until(kStart + 2900ms);
  EXPECT_TRUE(g.membership.joined.empty())
      << "new nodes boot for two seconds after the first evaluation";
  g.simulation.run_until(kStart + 4s);
  EXPECT_EQ(g.membership.joined, (std::vector{NodeId{4}, NodeId{5}, NodeId{6}}));  // 4 * 0.8 / 0.5
  EXPECT_EQ(g.autoscaler.scaling_statistics().nodes, 7u);
  EXPECT_NEAR(g.autoscaler.scaling_statistics().missing_node_s, 2.4 * 2, 0.1);
}

TEST(Autoscaler, RemovesNewestNodesDownToMinNodes) {
  AutoscaledCluster g{kEager};
  g.simulation.run_until(kStart + 30s);
  EXPECT_EQ(g.membership.left, std::vector{NodeId{3}});
  EXPECT_EQ(g.autoscaler.scaling_statistics().removed, 1u);
}

TEST(Autoscaler, ScalesUpImmediatelyAndDownOnlyAfterCoolDown) {
  // Kubernetes' defaults: no stabilization window before scaling up, one before scaling down.
  AutoscaledCluster g{kEager};
  keep_nodes_busy(g.cluster, 0.6, kStart + 3s);  // wants 5 nodes
  g.simulation.run_until(kStart + 3s);
  keep_nodes_busy(g.cluster, 0.9,
                  kStart + 6s);  // wants more, within the cool-down of the first decision
  g.simulation.run_until(kStart + 6s);
  const std::size_t joined = g.membership.joined.size();
  EXPECT_GT(joined, 1u);
  g.simulation.run_until(kStart + 15s);
  EXPECT_TRUE(g.membership.left.empty()) << "the load ended 9 s ago, and the cool-down is 10 s";
  g.simulation.run_until(kStart + 18s);
  EXPECT_EQ(g.membership.left.size(), 1 + joined) << "down to min_nodes, which is 3";
}

TEST(Autoscaler, DoesNotScaleWithinToleranceOfTarget) {
  AutoscaledCluster g{kEager};
  keep_nodes_busy(g.cluster, 0.53, kStart + 20s);
  g.simulation.run_until(kStart + 20s);
  EXPECT_TRUE(g.membership.joined.empty());
  EXPECT_TRUE(g.membership.left.empty());
}

TEST(Autoscaler, DoesNotExceedMaxNodes) {
  AutoscalingConfig c = kEager;
  c.max_nodes = 5;
  AutoscaledCluster g{c};
  keep_nodes_busy(g.cluster, 1, kStart + 20s);
  g.simulation.run_until(kStart + 20s);
  EXPECT_EQ(g.membership.joined, std::vector{NodeId{4}});
}

}  // namespace
}  // namespace shardsim
