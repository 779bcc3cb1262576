// Dynamo's three partitioning strategies: load-balancing efficiency, shares and data movement.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <string>
#include <vector>

#include "models/placement/movement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

std::unique_ptr<PlacementFactory> ring(std::string_view tokens, std::uint32_t virtual_nodes,
                                       std::uint32_t partitions) {
  auto factory = strategy("ring", "virtual_nodes", virtual_nodes);
  SetChoice set_tokens{"tokens", tokens};
  SetNumber set_partitions{"partitions", partitions};
  factory->describe(set_tokens);
  factory->describe(set_partitions);
  return set_tokens.found() && set_partitions.found() ? std::move(factory) : nullptr;
}

// Mean / max node load, with uniform keys and all replicas serving.
double efficiency(const Placement& placement, std::uint32_t nodes) {
  std::vector<double> load(nodes, 0);
  double all = 0;
  std::uint64_t first = 0;
  for (const auto& piece : placement.pieces()) {
    const double share = (static_cast<double>(piece.last - first) + 1) * 0x1p-64;
    for (const NodeId node : piece.located.replicas) load[node.index()] += share;
    all += share * static_cast<double>(piece.located.replicas.size());
    first = piece.last + 1;
  }
  return all / nodes / *std::ranges::max_element(load);
}

// S = 30 nodes, N = 3 replicas, as in Dynamo's figure 8: a reference simulation independent of this
// code. Within 0.02 and 5.5 standard errors (4e-8 two-sided) of the mean over 40 seeds.
TEST(PartitionedRing, LoadBalancingEfficiencyMatchesTheReferenceSimulation) {
  struct Row {
    const char* tokens;
    // Load-balancing efficiency with 1, 4, 16, 64 and 256 tokens per node; Q is 30 times that.
    std::array<double, 5> efficiency;
  };
  constexpr std::uint32_t kNodes = 30;
  constexpr int kSeeds = 40;
  for (const Row& row : {Row{"random", {0.461, 0.622, 0.761, 0.866, 0.938}},
                         Row{"random_equal_partitions", {0.457, 0.615, 0.760, 0.864, 0.932}},
                         Row{"equal_partitions", {1.0, 0.866, 0.924, 0.959, 0.978}}}) {
    for (std::uint32_t i = 0; i < 5; ++i) {
      const std::uint32_t tokens = 1u << (2 * i);
      const auto factory = ring(row.tokens, tokens, kNodes * tokens);
      double sum = 0;
      double squares = 0;
      for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        const auto input = cluster_of(kNodes, 3, Spread::node, seed);
        const double e = efficiency(*factory->build(input), kNodes);
        sum += e;
        squares += e * e;
      }
      const double mean = sum / kSeeds;
      const double error = std::sqrt(std::max(0.0, squares / kSeeds - mean * mean) / (kSeeds - 1));
      EXPECT_NEAR(mean, row.efficiency[i], 0.02 + 5.5 * error) << row.tokens << ", " << tokens;
    }
  }
}

TEST(PartitionedRing, PartitionReplicasEqualUnpartitionedRingLookupOfItsLastHash) {
  const auto input = cluster_of(25, 3, Spread::rack, 4);
  const auto plain = ring("random", 16, 500)->build(input);
  const auto parted = ring("random_equal_partitions", 16, 500)->build(input);
  EXPECT_EQ(parted->partitions(), 500u);
  for (const auto& piece : parted->pieces()) {
    EXPECT_EQ(piece.located.replicas, plain->locate({.hash = piece.last, .position = 0}).replicas);
  }
}

TEST(PartitionedRing, EqualPartitionsStayBalancedWithMinimalMovement) {
  const auto factory = ring("equal_partitions", 1, 1000);
  auto input = cluster_of(10);
  auto placement = factory->build(input);
  const auto change = [&](PlacementInput next) {
    next.previous = placement.get();
    auto after = factory->build(next);
    const Movement moved = movement(*placement, *after, {});
    EXPECT_EQ(moved.moved_between_survivors, 0.0);
    EXPECT_LE(moved.keys_moved_fraction,
              min_moved_fraction(input.membership, next.membership, 1) + 1.0 / 1000);
    placement = std::move(after);
    input = next;
    std::vector<std::uint32_t> owned(40, 0);
    for (const auto& piece : placement->pieces()) ++owned[piece.located.replicas[0].index()];
    const std::size_t n = input.membership.members.size();
    for (const Member& m : input.membership.members) {
      EXPECT_GE(owned[m.node.index()], 1000 / n);
      EXPECT_LE(owned[m.node.index()], (1000 + n - 1) / n);
    }
  };
  for (std::uint32_t i = 10; i < 20; ++i) change(with(input, member(i)));
  for (const std::uint32_t leaver : {3u, 19u, 0u, 11u, 7u, 12u}) change(without(input, leaver));
}

TEST(PartitionedRing, ReplicasAreDistinctWithFewerPartitionsThanNodes) {
  for (const char* tokens : {"random_equal_partitions", "equal_partitions"}) {
    const auto placement = ring(tokens, 4, 2)->build(cluster_of(9, 5, Spread::zone));
    for (std::uint32_t p = 0; p < 2; ++p) {
      const ReplicaSet replicas = placement->replicas_of(PartitionId{p});
      ASSERT_EQ(replicas.size(), 5u);
      for (std::size_t i = 0; i < 5; ++i) {
        for (std::size_t j = 0; j < i; ++j) EXPECT_NE(replicas[i], replicas[j]);
      }
    }
  }
}

TEST(PartitionedRing, EqualPartitionsSchemeAcceptsNodeWeightTooLowForOneToken) {
  auto input = cluster_of(3);
  input.membership.members[1].weight = 0.001;
  EXPECT_NE(ring("random_equal_partitions", 128, 64)->objection(input), std::nullopt);
  EXPECT_EQ(ring("equal_partitions", 128, 64)->objection(input), std::nullopt);
}

}  // namespace
}  // namespace shardsim
