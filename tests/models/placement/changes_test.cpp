// Invariants between consecutive epochs for every strategy, under random sequences of joins,
// leaves, multi-node failures and weight changes, checked against per-key counts.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "models/placement/movement.h"
#include "tests/models/placement/generators.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

constexpr std::array kWeights{0.5, 1.0, 2.0, 3.0};

/// The membership after one change of any kind. Weights change only if they already differ, so that
/// equal-weight inputs stay valid for strategies without weight support.
PlacementInput changed(PlacementInput input) {
  auto& members = input.membership.members;
  enum class Kind { join, leave, fail, reweight };
  const Kind kind = *rc::gen::element(Kind::join, Kind::leave, Kind::fail, Kind::reweight);
  const double first = members.front().weight;
  const bool weighted =
      std::ranges::any_of(members, [&](const Member& m) { return m.weight != first; });
  if (kind == Kind::join || members.size() == 1) {
    const auto id = *rc::gen::inRange(0u, 60u);
    const bool there = std::ranges::contains(members, NodeId{id}, &Member::node);
    if (!there) members.push_back(member(id, weighted ? 2.0 : first));
  } else if (kind == Kind::reweight && weighted) {
    const auto at = *rc::gen::inRange<std::size_t>(0, members.size());
    members[at].weight = *rc::gen::elementOf(kWeights);
  } else {
    const auto leaving = kind == Kind::fail ? std::min<std::size_t>(members.size() - 1, 4) : 1;
    for (std::size_t i = 0; i < leaving; ++i) {
      const auto at = *rc::gen::inRange<std::size_t>(0, members.size());
      members.erase(members.begin() + static_cast<std::ptrdiff_t>(at));
    }
  }
  std::ranges::sort(members, {}, &Member::node);
  ++input.membership.epoch;
  return input;
}

double flow_fraction(const Movement& m, NodeId from, NodeId to) {
  for (const Flow& f : m.flows) {
    if (f.source == from && f.destination == to) return f.fraction;
  }
  return 0;
}

/// A strategy that moves replicas only to a node that joins, and only from a node that leaves,
/// given equal weights and a replication factor of at most `copies`.
struct MinimalMovement {
  std::string_view strategy;
  std::size_t copies;
};
constexpr std::array kMinimalMovement{
    MinimalMovement{"ring", 3},  MinimalMovement{"ketama", 3}, MinimalMovement{"rendezvous", 3},
    MinimalMovement{"slots", 3}, MinimalMovement{"straw2", 1}, MinimalMovement{"multi_probe", 3}};

// Nodes join and leave one at a time, in random order. Strategies with numbered buckets are in
// history_test.
TEST(PlacementChanges, MinimalStrategiesMoveOnlyToJoiningOrFromLeavingNodes) {
  const auto keys = random_keys(1000);
  for (const MinimalMovement& promise : kMinimalMovement) {
    SCOPED_TRACE(std::string{promise.strategy});
    const auto factory = strategy(promise.strategy);
    const RandomStream stream{11, Purpose::test};
    auto input = cluster_of(8, promise.copies);
    auto& members = input.membership.members;
    std::uint32_t next = 8;  // node IDs are never reused
    auto before = factory->build(input);
    for (std::uint64_t step = 0; step < 60; ++step) {
      const RandomBits bits = stream.bits({.request = step});
      const bool joins = members.size() <= 4 || (members.size() < 20 && bits.a % 2 == 0);
      const std::size_t at = uniform_int_below(bits.b, members.size());
      const Member changed = joins ? member(next++) : members[at];
      if (joins) {
        members.push_back(changed);
      } else {
        members.erase(members.begin() + static_cast<std::ptrdiff_t>(at));
      }
      auto after = factory->build(following(*before, input));
      const Movement moved = movement(*before, *after, keys);
      EXPECT_FALSE(moved.flows.empty()) << "step " << step;
      for (const Flow& f : moved.flows) {
        EXPECT_EQ(joins ? f.destination : f.source, changed.node) << "step " << step;
      }
      before = std::move(after);
    }
  }
}

RC_GTEST_PROP(PlacementChanges, ReportedMovementMatchesPerKeyComparison, ()) {
  const auto start = any_input();
  const auto steps = *rc::gen::inRange(1, 6);
  std::vector<PlacementInput> history{start};
  for (int i = 0; i < steps; ++i) history.push_back(changed(history.back()));
  const auto keys = random_keys(40, start.seed);
  for (const PlacementStrategy* s : built_in_placements()) {
    const auto factory = small_factory(*s);
    auto before = factory->build(history[0]);
    for (std::size_t i = 1; i < history.size(); ++i) {
      auto after = factory->build(following(*before, history[i]));
      const Movement reported = movement(*before, *after, keys);
      std::size_t moved = 0;
      std::size_t copies = 0;
      for (const Key& key : keys) {
        const ReplicaSet was = before->locate(key).replicas;
        const ReplicaSet is = after->locate(key).replicas;
        copies += is.size();
        RC_ASSERT(is.size() == std::min(start.replicas, history[i].membership.members.size()));
        RC_ASSERT((std::set<NodeId>{is.begin(), is.end()}.size() == is.size()));
        for (const NodeId node : is) moved += was.contains(node) ? 0 : 1;
        // Each replica that moves is part of a flow.
        for (const ReplicaMove& m : pair_replicas(was, is))
          RC_ASSERT(flow_fraction(reported, m.from, m.to) > 0);
      }
      if (!reported.exact) {
        RC_ASSERT(std::abs(reported.keys_moved_fraction * static_cast<double>(copies) -
                           static_cast<double>(moved)) < 1e-6);
      }
      before = std::move(after);
    }
  }
}

// When a node's weight rises, it only gains replicas; when it falls, it only loses them. No replica
// moves between other nodes.
RC_GTEST_PROP(PlacementChanges, ReweightingMovesOnlyToOrFromThatNode, ()) {
  auto light = any_input();
  // With racks or zones, the weight of the node's domain would change, too.
  light.spread = Spread::node;
  RC_PRE(light.membership.members.size() > 1);
  const auto at = *rc::gen::inRange<std::size_t>(0, light.membership.members.size());
  light.membership.members[at].weight = *rc::gen::element(0.5, 1.0);
  auto heavy = light;
  heavy.membership.members[at].weight = *rc::gen::element(2.0, 3.0);
  const NodeId node = light.membership.members[at].node;
  const auto keys = random_keys(50, light.seed);
  for (const char* name : {"ring", "rendezvous", "multi_probe"}) {
    const auto factory = strategy(name);
    const auto less = factory->build(light);
    const auto more = factory->build(following(*less, heavy));
    const auto again = factory->build(following(*more, light));
    for (const Key& key : keys) {
      const ReplicaSet few = less->locate(key).replicas;
      const ReplicaSet many = more->locate(key).replicas;
      for (const NodeId n : many) RC_ASSERT(n == node || few.contains(n));
      RC_ASSERT(many.contains(node) || !few.contains(node));
      RC_ASSERT(again->locate(key).replicas == few);
    }
  }
}

// Slots, ranges, the directory and Kafka topics are left out: they move the fewest partitions, so
// reverting a change need not restore the placement.
RC_GTEST_PROP(PlacementChanges, RevertingAChangeRestoresPlacement, ()) {
  const auto start = any_input();
  const auto other = changed(start);
  const auto keys = random_keys(30, start.seed);
  for (const PlacementStrategy* s : built_in_placements()) {
    if (s->name == "slots" || s->name == "range" || s->name == "directory" || s->name == "kafka")
      continue;
    const auto factory = small_factory(*s);
    const auto before = factory->build(start);
    const auto between = factory->build(following(*before, other));
    const auto after = factory->build(following(*between, start));
    for (const Key& key : keys) {
      RC_ASSERT(after->locate(key).replicas == before->locate(key).replicas);
    }
  }
}

// For a stateless strategy, the placement depends only on the current membership.
RC_GTEST_PROP(PlacementChanges, StatelessStrategiesIgnoreHistory, ()) {
  auto input = any_input();
  const auto end = any_input();
  input.replicas = end.replicas;
  input.spread = end.spread;
  input.seed = end.seed;
  const auto keys = random_keys(30, end.seed);
  constexpr std::array<std::string_view, 7> kWithHistory{"range", "anchor",    "dx",   "memento",
                                                         "slots", "directory", "kafka"};
  for (const PlacementStrategy* s : built_in_placements()) {
    if (std::ranges::contains(kWithHistory, s->name)) continue;
    const auto factory = small_factory(*s);
    const auto before = factory->build(input);
    const auto after = factory->build(following(*before, end));
    const auto fresh = factory->build(end);
    for (const Key& key : keys) {
      RC_ASSERT(after->locate(key).replicas == fresh->locate(key).replicas);
    }
  }
}

}  // namespace
}  // namespace shardsim
