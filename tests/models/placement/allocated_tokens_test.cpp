// Goal: allocated tokens give each node a load "close to proportional to its number of vnodes"
// (Cassandra's conf/cassandra.yaml), also after joins. Method: exact shares of the ring under seed
// 1. No check depends on chance.
#include "models/placement/allocated_tokens.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "models/placement/movement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

/// The fraction of the ring of which each node has a replica.
std::vector<double> replicated_ownership(const Placement& ring, std::uint32_t nodes) {
  std::vector<double> owned(nodes);
  std::uint64_t first = 0;
  for (const Placement::Piece& piece : ring.pieces()) {
    for (const NodeId node : piece.located.replicas)
      owned[node.index()] += (static_cast<double>(piece.last - first) + 1) * 0x1p-64;
    first = piece.last + 1;
  }
  return owned;
}

TEST(AllocatedTokens, GiveEqualSharesWithOneReplicaPerZone) {
  const auto ring = ring_of_allocated_tokens(16, cluster_of(48, 3, Spread::zone));
  EXPECT_EQ(ring->partitions(), 48u * 16);
  for (const double owned : replicated_ownership(*ring, 48)) EXPECT_NEAR(owned, 3.0 / 48, 1e-9);
}

TEST(AllocatedTokens, FollowWeights) {
  const auto ring = ring_of_allocated_tokens(16, with(cluster_of(4), member(4, 2)));
  EXPECT_NEAR(replicated_ownership(*ring, 5)[4], 2.0 / 6, 1e-9);
}

// The busiest of 24 nodes with 16 random tokens has about 1.3 to 1.5 times the mean.
TEST(AllocatedTokens, StayBalancedWhileTheClusterDoublesAndMoveDataOnlyToTheNewNode) {
  const std::vector<Key> keys = random_keys(2000);
  for (const Spread spread : {Spread::zone, Spread::node}) {
    std::unique_ptr<Placement> ring = ring_of_allocated_tokens(16, cluster_of(12, 3, spread));
    for (std::uint32_t nodes = 13; nodes <= 24; ++nodes) {
      auto next = ring_of_allocated_tokens(16, following(*ring, cluster_of(nodes, 3, spread)));
      for (const Flow& flow : movement(*ring, *next, keys).flows)
        EXPECT_EQ(flow.destination.value, nodes - 1);
      ring = std::move(next);
    }
    EXPECT_LT(std::ranges::max(replicated_ownership(*ring, 24)), 1.15 * 3 / 24);
  }
}

TEST(AllocatedTokens, LeavingNodeMovesOnlyItsOwnData) {
  const PlacementInput input = cluster_of(12, 3, Spread::zone);
  const auto before = ring_of_allocated_tokens(16, input);
  const auto after = ring_of_allocated_tokens(16, following(*before, without(input, 5)));
  for (const Flow& flow : movement(*before, *after, random_keys(2000)).flows)
    EXPECT_EQ(flow.source.value, 5u);
}

}  // namespace
}  // namespace shardsim
