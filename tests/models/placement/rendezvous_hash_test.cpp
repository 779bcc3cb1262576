// Weighted rendezvous hashing: portable_log(), ranking, and movement on weight changes.
#include "models/placement/rendezvous_hash.h"

#include <gtest/gtest.h>

#include <cmath>

#include "models/placement/registry.h"
#include "sim/engine/random.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

TEST(PortableLog, IsTheNaturalLogarithm) {
  for (const Key& key : random_keys(100'000)) {
    const double u = uniform_unit_interval(key.hash);
    ASSERT_NEAR(portable_log(u) / std::log(u), 1, 1e-14) << u;
  }
  for (const double x : {0x1p-53, 1 - 0x1p-53, 0.5, 0.70710678118654752, 1.4142135623730951}) {
    EXPECT_NEAR(portable_log(x) / std::log(x), 1, 1e-14) << x;
  }
  EXPECT_EQ(portable_log(1), 0);
}

// Equal weights are compared as integers. A weight of nearly 1 makes the code compare logarithms,
// with the same result.
TEST(RendezvousLookups, PreviousOwnerGivesTheSameNodeAsAFullLookup) {
  const auto factory = placement::rendezvous.make_factory();
  const auto before = factory->build(without(cluster_of(40), 7));
  for (const PlacementInput& members :
       {cluster_of(43), without(cluster_of(41), 12), with(cluster_of(40), member(40, 3))}) {
    const auto after = factory->build(following(*before, members));
    for (const Key& key : random_keys(2000)) {
      ASSERT_EQ(after->locate_after(key, before->locate(key).replicas).replicas,
                after->locate(key).replicas);
    }
  }
}

void expect_equal_weights_match_weighted_path(std::vector<Member> members, Spread spread) {
  const SpreadRule rule{members, 3, spread};
  const RendezvousHash even{members, 9};
  members.back().weight = 1 + 1e-12;
  const RendezvousHash nearly_even{members, 9};
  for (const Key& key : random_keys(2000)) {
    SpreadRule::Choice one{rule};
    SpreadRule::Choice other{rule};
    even.choose_remaining_replicas(key.hash, one);
    nearly_even.choose_remaining_replicas(key.hash, other);
    for (std::size_t i = 0; i < 3; ++i) ASSERT_EQ(one[i], other[i]);
  }
}

TEST(Election, RendezvousEqualWeightFastPathMatchesWeightedPath) {
  expect_equal_weights_match_weighted_path(cluster_of(20).membership.members, Spread::node);
}

TEST(Election, RendezvousFewZonesFastPathMatchesWeightedPath) {
  // Up to 8 zones of equally weighted nodes use a branchless algorithm; 9 use the general one.
  for (const std::uint32_t zones : {3U, 5U, 8U, 9U}) {
    SCOPED_TRACE(testing::Message() << zones << " zones");
    auto members = cluster_of(20).membership.members;
    for (Member& m : members) m.zone = ZoneId{m.node.value % zones};
    ASSERT_EQ(SpreadRule(members, 3, Spread::zone).failure_domain_count(), zones);
    expect_equal_weights_match_weighted_path(members, Spread::zone);
  }
}

TEST(Election, RendezvousReplicaChoiceMatchesFullRanking) {
  auto members = cluster_of(30, 5).membership.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    members[i].weight = 1 + static_cast<double>(i % 4);
  }
  const SpreadRule rule{members, 5, Spread::zone};
  const RendezvousHash rendezvous_hash{members, 3};
  for (const Key& key : random_keys(500)) {
    // Repeated preferred() calls give the full ranking; the spread rule walks it.
    std::vector<char> eligible(members.size(), 1);
    std::vector<std::uint32_t> order;
    while (order.size() < members.size()) {
      order.push_back(rendezvous_hash.top_ranked_eligible_member(key.hash, eligible));
      eligible[order.back()] = 0;
    }
    const auto expected =
        rule.choose_replicas_by_preference(order.size(), [&](std::size_t i) { return order[i]; });
    SpreadRule::Choice choice{rule};
    rendezvous_hash.choose_remaining_replicas(key.hash, choice);
    for (std::size_t i = 0; i < 5; ++i) ASSERT_EQ(choice[i], expected[i]) << i;
  }
}

TEST(Rendezvous, WeightIncreaseMovesKeysOnlyToThatNode) {
  const auto factory = strategy("rendezvous");
  auto input = cluster_of(20);
  for (std::size_t i = 0; i < 20; ++i) {
    input.membership.members[i].weight = 1 + static_cast<double>(i % 3);
  }
  const auto before = factory->build(input);
  input.membership.members[7].weight *= 2;
  const auto after = factory->build(input);
  for (const Key& key : random_keys(20'000)) {
    const NodeId to = after->locate(key).replicas[0];
    ASSERT_TRUE(to == NodeId{7} || to == before->locate(key).replicas[0]);
  }
}

}  // namespace
}  // namespace shardsim
