// Goal: copysets are few, balanced, and stable under membership changes. Method: collect the
// replica sets of sampled keys, and compare with the bounds from the scatter width.
#include "models/placement/copysets.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "models/placement/movement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

std::vector<NodeId> sorted(const ReplicaSet& replicas) {
  std::vector<NodeId> nodes(replicas.begin(), replicas.end());
  std::ranges::sort(nodes);
  return nodes;
}

struct Sets {
  std::set<std::vector<NodeId>> sets;
  std::size_t scatter_width{};  ///< maximum number of peers that a node shares keys with
};
Sets sets_of(const Placement& placement) {
  Sets found;
  for (const Key& key : random_keys(200'000)) {
    found.sets.insert(sorted(placement.locate(key).replicas));
  }
  std::map<NodeId, std::set<NodeId>> others;
  for (const auto& set : found.sets) {
    for (const NodeId node : set) others[node].insert(set.begin(), set.end());
  }
  for (const auto& [node, with] : others)
    found.scatter_width = std::max(found.scatter_width, with.size() - 1);
  return found;
}

TEST(Copysets, CopysetCountMatchesScatterWidth) {
  for (const Spread spread : {Spread::node, Spread::rack, Spread::zone}) {
    for (const std::uint32_t width : {4u, 8u, 15u}) {
      const Sets found =
          sets_of(*place_in_copysets(*strategy("ring"), cluster_of(120, 3, spread), width));
      // Two permutations may have a set in common.
      EXPECT_LE(found.sets.size(), 120u * (width / 4));
      EXPECT_GE(found.sets.size(), 114u * (width / 4));
      EXPECT_LE(found.scatter_width, width);
    }
  }
  const auto any = strategy("ring")->build(cluster_of(120, 3));
  EXPECT_GT(sets_of(*any).sets.size(), 10'000u);
}

// With equally sized failure domains, each node is in `replicas` copysets.
TEST(Copysets, EveryNodeIsInEquallyManyCopysets) {
  for (const Spread spread : {Spread::node, Spread::rack, Spread::zone}) {
    const auto placement = place_in_copysets(*strategy("jump"), cluster_of(120, 3, spread), 4);
    std::map<NodeId, std::size_t> in;
    for (const auto& set : sets_of(*placement).sets) {
      for (const NodeId node : set) ++in[node];
    }
    std::size_t max_sets = 0;
    std::size_t uneven = 0;
    for (const auto& [node, sets] : in) {
      max_sets = std::max(max_sets, sets);
      uneven += sets == 3 ? 0 : 1;
    }
    // Neighbors may share a domain where the permutation wraps around.
    EXPECT_LE(uneven, 4u);
    EXPECT_LE(max_sets, 4u);
  }
}

TEST(Copysets, JoinOrLeaveMovesDataWithinAConstantFactorOfTheMinimum) {
  const auto ring = strategy("ring");
  const auto keys = random_keys(50'000);
  const auto input = cluster_of(60, 3, Spread::rack);
  const auto before = place_in_copysets(*ring, input, 4);
  const auto larger = with(input, member(60));
  const auto joined = place_in_copysets(*ring, following(*before, larger), 4);
  const auto smaller = without(larger, 7);
  const auto left = place_in_copysets(*ring, following(*joined, smaller), 4);
  // Movement is 5/3 of the minimum: all 3 replicas of keys whose primary moves, plus 1 replica for
  // each of two neighbors. With 128 tokens, a node may own up to 1.5 times its share.
  EXPECT_LT(movement(*before, *joined, keys).keys_moved_fraction, 1.5 * 5.0 / 3 / 61);
  EXPECT_LT(movement(*joined, *left, keys).keys_moved_fraction, 1.5 * 5.0 / 3 / 61);
  EXPECT_LE(sets_of(*left).sets.size(), 60u);
}

}  // namespace
}  // namespace shardsim
