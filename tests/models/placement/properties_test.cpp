// Properties of moves that hold for every strategy on random clusters.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "models/placement/movement.h"
#include "tests/models/placement/generators.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;

RC_GTEST_PROP(PlacementProperties, FlowsSumToTotalAndAreEmptyForEqualPlacements, ()) {
  const auto input = any_input();
  auto other = any_input();
  other.replicas = input.replicas;
  const auto keys = random_keys(50, input.seed);
  for (const PlacementStrategy* s : built_in_placements()) {
    const auto factory = small_factory(*s);
    const auto before = factory->build(input);
    RC_ASSERT(movement(*before, *factory->build(input), keys).flows.empty());
    const Movement m = movement(*before, *factory->build(other), keys);
    double sum = 0;
    for (const Flow& f : m.flows) {
      RC_ASSERT(f.source != f.destination);
      RC_ASSERT(f.fraction > 0);
      sum += f.fraction;
    }
    RC_ASSERT(std::abs(sum - m.keys_moved_fraction) < 1e-9);
    RC_ASSERT(m.moved_between_survivors <= m.keys_moved_fraction);
  }
}

RC_GTEST_PROP(PairReplicasProperties, EveryNewReplicaHasExactlyOneSource, ()) {
  const auto set = [] {
    ReplicaSet replicas;
    for (const std::uint32_t id : any_numbers(12)) {
      if (replicas.size() < kMaxReplicas) replicas.push_back(NodeId{id});
    }
    if (replicas.empty()) replicas.push_back(NodeId{1});
    return replicas;
  };
  const ReplicaSet before = set();
  const ReplicaSet after = set();
  std::set<NodeId> joined;
  std::set<NodeId> handed_over;
  for (const ReplicaMove& m : pair_replicas(before, after)) {
    RC_ASSERT(before.contains(m.from));
    RC_ASSERT(after.contains(m.to) && !before.contains(m.to));
    RC_ASSERT(joined.insert(m.to).second);
    if (!m.copy) {
      RC_ASSERT(!after.contains(m.from));
      RC_ASSERT(handed_over.insert(m.from).second);
    }
  }
  for (const NodeId node : after) RC_ASSERT(before.contains(node) || joined.count(node) == 1);
}

}  // namespace
}  // namespace shardsim
