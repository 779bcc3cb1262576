// Planners: invariants of every plan, the greedy planner's approximation ratio, and the threshold
// planner's stopping rule.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "models/rebalancing/planners.h"
#include "models/rebalancing/repair.h"

namespace shardsim {
namespace {

/// A cluster with randomly placed replicas. A few partitions have much more load than the others.
struct PlanWorld {
  std::vector<PlannedNode> nodes;
  std::vector<PlannedPartition> partitions;
  Spread spread{Spread::node};
  std::size_t replicas{1};

  PlannerInput input(double threshold = 0.1, std::size_t limit = 0) const {
    return {.partitions = partitions,
            .nodes = nodes,
            .spread = spread,
            .threshold = threshold,
            .most_moves = limit};
  }
  double level(const std::vector<PlannedPartition>& now, std::size_t node) const {
    double load = 0;
    for (const PlannedPartition& p : now) {
      if (p.replicas.contains(nodes[node].member.node)) load += p.load;
    }
    return load / nodes[node].capacity;
  }
  double max_level(const std::vector<PlannedPartition>& now) const {
    double peak = 0;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (nodes[i].up) peak = std::max(peak, level(now, i));
    }
    return peak;
  }
  double mean() const {
    double load = 0;
    double capacity = 0;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      if (!nodes[i].up) continue;
      load += level(partitions, i) * nodes[i].capacity;
      capacity += nodes[i].capacity;
    }
    return load / capacity;
  }
  std::vector<PlannedPartition> after(const std::vector<PlannedMove>& moves) const {
    std::vector<PlannedPartition> now = partitions;
    for (const PlannedMove& m : moves) {
      PlannedPartition& p = now[m.partition.index()];
      EXPECT_TRUE(p.replicas.contains(m.from)) << "what moves was there";
      EXPECT_FALSE(p.replicas.contains(m.to)) << "copies stay on distinct nodes";
      replace_node(p.replicas, m.from, m.to);
    }
    return now;
  }
  std::size_t racks_of(const PlannedPartition& p) const {
    std::set<std::uint32_t> racks;
    for (const NodeId node : p.replicas) racks.insert(nodes[node.index()].member.rack.value);
    return racks.size();
  }
};

PlannedNode plan_node(std::uint32_t i, std::uint32_t racks) {
  return {.member = {.node = NodeId{i}, .weight = 1, .rack = RackId{i % racks}, .zone = {}}};
}

PlanWorld random_plan_world() {
  PlanWorld world;
  const auto nodes = *rc::gen::inRange<std::uint32_t>(2, 12);
  const auto racks = *rc::gen::inRange<std::uint32_t>(1, 5);
  world.replicas = *rc::gen::inRange<std::size_t>(1, std::min(4u, nodes));
  world.spread = racks > 1 ? Spread::rack : Spread::node;
  for (std::uint32_t i = 0; i < nodes; ++i) {
    world.nodes.push_back(plan_node(i, racks));
    world.nodes[i].capacity = *rc::gen::elementOf(std::vector<double>{1, 1, 1, 2, 0.5});
    world.nodes[i].up = i == 0 || *rc::gen::inRange(0, 8) > 0;
  }
  const auto partitions = *rc::gen::inRange<std::uint32_t>(1, 40);
  for (std::uint32_t p = 0; p < partitions; ++p) {
    PlannedPartition& partition = world.partitions.emplace_back();
    partition.id = PartitionId{p};
    const auto first = *rc::gen::inRange<std::uint32_t>(0, nodes);
    for (std::uint32_t i = 0; i < world.replicas; ++i) {
      partition.replicas.push_back(NodeId{(first + i) % nodes});
    }
    partition.load = *rc::gen::inRange(0, 10) == 0 ? 50 : *rc::gen::inRange(0, 6);
    partition.cooling = *rc::gen::inRange(0, 5) == 0;
  }
  return world;
}

std::vector<const PlannerKind*> load_based_planners() {
  std::vector<const PlannerKind*> all;
  for (const PlannerKind* kind : built_in_planners()) {
    if (kind->plan != nullptr) all.push_back(kind);
  }
  return all;
}

RC_GTEST_PROP(Planners, PlannedMovesNeverRaiseMaxLoadOrReduceRackSpread, ()) {
  const PlanWorld world = random_plan_world();
  for (const PlannerKind* kind : load_based_planners()) {
    const auto moves = kind->plan(world.input(*rc::gen::elementOf(std::vector{0.0, 0.1, 0.5})));
    const auto now = world.after(moves);
    RC_ASSERT(world.max_level(now) <= world.max_level(world.partitions) * (1 + 1e-12));
    for (std::size_t p = 0; p < now.size(); ++p) {
      RC_ASSERT(now[p].replicas.size() == world.replicas);
      if (world.spread == Spread::rack) {
        RC_ASSERT(world.racks_of(now[p]) >= world.racks_of(world.partitions[p]));
      }
    }
    for (const PlannedMove& m : moves) {
      RC_ASSERT(world.nodes[m.from.index()].up && world.nodes[m.to.index()].up);
      RC_ASSERT(!m.reason.empty());
      RC_ASSERT(!(kind->keeps_threshold && world.partitions[m.partition.index()].cooling));
    }
  }
}

RC_GTEST_PROP(Planners, PlansRespectMoveLimitAndAreDeterministic, ()) {
  const PlanWorld world = random_plan_world();
  const auto limit = *rc::gen::inRange<std::size_t>(1, 6);
  for (const PlannerKind* kind : load_based_planners()) {
    const auto moves = kind->plan(world.input(0.1, limit));
    const auto all = kind->plan(world.input(0.1));
    RC_ASSERT(moves.size() == std::min(limit, all.size()));
    for (std::size_t i = 0; i < moves.size(); ++i) {
      RC_ASSERT(moves[i].partition == all[i].partition && moves[i].from == all[i].from &&
                moves[i].to == all[i].to && moves[i].reason == all[i].reason);
    }
  }
}

RC_GTEST_PROP(Planners, ThresholdPlannerActsOnlyOnLoadsOutsideTheToleranceBand, ()) {
  PlanWorld world = random_plan_world();
  const double threshold = *rc::gen::elementOf(std::vector{0.05, 0.3, 1.0});
  const double mean = world.mean();
  bool within = true;
  for (std::size_t i = 0; i < world.nodes.size(); ++i) {
    if (!world.nodes[i].up) continue;
    const double level = world.level(world.partitions, i);
    within = within && level <= mean * (1 + threshold) && level >= mean * (1 - threshold);
  }
  const auto moves = planner::threshold.plan(world.input(threshold));
  if (within) RC_ASSERT(moves.empty());
  // Each move had a source or target outside the tolerance band, and moved load towards the mean.
  for (std::size_t i = 0; i < moves.size(); ++i) {
    const auto now = world.after({moves.begin(), moves.begin() + static_cast<std::ptrdiff_t>(i)});
    const double from = world.level(now, moves[i].from.index());
    const double to = world.level(now, moves[i].to.index());
    RC_ASSERT(from > mean * (1 - 1e-9) && to < mean * (1 + 1e-9));
    RC_ASSERT(from > mean * (1 + threshold) * (1 - 1e-9) ||
              to < mean * (1 - threshold) * (1 + 1e-9));
  }
}

/// By brute force, the lowest possible load of the most loaded node, for replication factor 1 on
/// equal nodes.
double optimal_max_load(const std::vector<double>& loads, std::size_t nodes) {
  double best = INFINITY;
  std::size_t all = 1;
  for (std::size_t i = 0; i < loads.size(); ++i) all *= nodes;
  for (std::size_t code = 0; code < all; ++code) {
    std::vector<double> level(nodes, 0);
    std::size_t rest = code;
    for (const double load : loads) {
      level[rest % nodes] += load;
      rest /= nodes;
    }
    best = std::min(best, *std::ranges::max_element(level));
  }
  return best;
}

// A schedule that no single move from its most loaded machine improves is at most 2 - 2/(m+1) times
// the optimum (Finn and Horowitz 1979), and never below it.
RC_GTEST_PROP(Planners, GreedyIsWithinApproximationBoundOfOptimum, ()) {
  PlanWorld world;
  const auto nodes = *rc::gen::inRange<std::uint32_t>(2, 5);
  for (std::uint32_t i = 0; i < nodes; ++i) world.nodes.push_back(plan_node(i, 1));
  const auto partitions = *rc::gen::inRange<std::uint32_t>(1, 8);
  std::vector<double> loads;
  for (std::uint32_t p = 0; p < partitions; ++p) {
    loads.push_back(*rc::gen::inRange(1, 20));
    PlannedPartition& partition = world.partitions.emplace_back();
    partition.id = PartitionId{p};
    partition.load = loads.back();
    partition.replicas.push_back(NodeId{*rc::gen::inRange<std::uint32_t>(0, nodes)});
  }
  const double best = optimal_max_load(loads, nodes);
  const double reached = world.max_level(world.after(planner::greedy.plan(world.input())));
  RC_ASSERT(reached >= best);
  RC_ASSERT(reached <= (2 - 2.0 / (nodes + 1)) * best + 1e-9);
}

TEST(Planners, PlannedMovesReportTheirReasonAndRejectedTargetNodes) {
  PlanWorld world;
  for (std::uint32_t i = 0; i < 4; ++i) world.nodes.push_back(plan_node(i, 4));
  // Partition 0 has replicas at 0 and 1; node 1 is the least loaded but has a replica.
  PlannedPartition hot{.id = PartitionId{0}, .load = 4};
  hot.replicas.push_back(NodeId{0});
  hot.replicas.push_back(NodeId{1});
  PlannedPartition warm{.id = PartitionId{1}, .load = 8};
  warm.replicas.push_back(NodeId{0});
  warm.replicas.push_back(NodeId{2});
  PlannedPartition other{.id = PartitionId{2}, .load = 5};
  other.replicas.push_back(NodeId{3});
  world.partitions = {hot, warm, other};
  const auto moves = planner::threshold.plan(world.input(0.1, 1));
  // The loads are 12, 4, 8 and 5; moving the second partition to node 1 would make it as loaded as
  // node 0 was.
  ASSERT_EQ(moves.size(), 1u);
  EXPECT_EQ(moves[0].reason,
            "node 0 had 1.66 times the mean and node 3 0.69; partition 0 is 0.552 of it");
  EXPECT_EQ(moves[0].refused,
            "node 1: of 2 partitions, 1 have a copy there, 1 would not lessen the imbalance");
}

RC_GTEST_PROP(Repair, RestoresReplicationWithMinimalMoves, ()) {
  PlanWorld world = random_plan_world();
  const std::vector<PlannedPartition> before = world.partitions;
  std::vector<PlannedNode> stay;
  for (const PlannedNode& n : world.nodes) {
    if (stay.empty() || *rc::gen::inRange(0, 3) > 0) stay.push_back(n);
  }
  const auto moves = repair(world.partitions, stay, world.replicas, world.spread);
  const std::size_t copies = std::min(world.replicas, stay.size());
  std::size_t gone = 0;
  for (std::size_t i = 0; i < before.size(); ++i) {
    const ReplicaSet& now = world.partitions[i].replicas;
    RC_ASSERT(now.size() == copies);
    std::size_t kept = 0;
    std::set<NodeId> distinct;
    for (const NodeId node : now) {
      distinct.insert(node);
      RC_ASSERT(
          std::ranges::any_of(stay, [&](const PlannedNode& n) { return n.member.node == node; }));
      kept += before[i].replicas.contains(node) ? 1 : 0;
    }
    RC_ASSERT(distinct.size() == copies);
    gone += copies - kept;
  }
  RC_ASSERT(moves.size() == gone);
}

TEST(Repair, SpreadsDepartedNodesReplicasEvenly) {
  PlanWorld world;
  for (std::uint32_t i = 0; i < 5; ++i) world.nodes.push_back(plan_node(i, 5));
  for (std::uint32_t p = 0; p < 100; ++p) {
    PlannedPartition& partition = world.partitions.emplace_back();
    partition.id = PartitionId{p};
    partition.replicas.push_back(NodeId{p % 5});
  }
  world.nodes.pop_back();  // all loads are 0, but no node may get all 20 partitions
  repair(world.partitions, world.nodes, 1, Spread::node);
  std::map<std::uint32_t, int> held;
  for (const PlannedPartition& p : world.partitions) ++held[p.replicas[0].value];
  for (std::uint32_t i = 0; i < 4; ++i) EXPECT_EQ(held[i], 25) << i;
}

}  // namespace
}  // namespace shardsim
