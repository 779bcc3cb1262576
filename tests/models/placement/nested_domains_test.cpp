// Goal: replicas spread over the racks within their zones, and a join moves replicas only to the
// new node. Method: look up random keys with seed 1. Only the new node's share depends on chance;
// its bound is 5.5 sigma.
#include <gtest/gtest.h>

#include <cmath>
#include <set>

#include "models/placement/movement.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim::placement_tests {
namespace {

TEST(NestedDomains, FiveReplicasInThreeZonesShareNoRack) {
  for (const PlacementStrategy* kind : built_in_placements()) {
    const auto placement = kind->make()->build(cluster_of(36, 5, Spread::zone));
    for (const Key& key : random_keys(200)) {
      std::set<RackId> racks;
      for (const NodeId node : placement->locate(key).replicas)
        racks.insert(member(node.value).rack);
      ASSERT_EQ(racks.size(), 5u) << kind->name;
    }
  }
}

TEST(NestedDomains, JoinsOfAPartitionMapMoveReplicasOnlyToTheNewNode) {
  constexpr std::uint32_t kPartitions = 2048;
  const std::vector<Key> keys = random_keys(20'000);
  for (const std::string_view name : {"slots", "range", "directory", "kafka"}) {
    for (const std::size_t replicas : {2u, 3u, 5u}) {
      const auto factory = strategy(name, name == "slots" ? name : "partitions", kPartitions);
      auto before = factory->build(without(cluster_of(10, replicas, Spread::zone), 3));
      for (std::uint32_t node = 10; node < 16; ++node) {
        const PlacementInput input = without(cluster_of(node + 1, replicas, Spread::zone), 3);
        auto after = factory->build(following(*before, input));
        const Movement moved = movement(*before, *after, keys);
        for (const Flow& flow : moved.flows)
          ASSERT_EQ(flow.destination, NodeId{node}) << name << ", RF " << replicas;
        if (node == 15) {  // all zones have five nodes
          const double share = static_cast<double>(replicas) / 15;
          EXPECT_NEAR(moved.keys_moved_fraction * moved.copies, share,
                      kSigmas * std::sqrt(share / kPartitions))
              << name;
        }
        before = std::move(after);
      }
    }
  }
}

}  // namespace
}  // namespace shardsim::placement_tests
