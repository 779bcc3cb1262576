#pragma once

#include <rapidcheck.h>

#include <cstdint>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "tests/models/placement/placement_world.h"

namespace shardsim::placement_tests {

/// Generates a set of numbers below `limit`. (RapidCheck's set generator gives up on small ranges.)
inline std::set<std::uint32_t> any_numbers(std::uint32_t limit) {
  const auto numbers =
      *rc::gen::container<std::vector<std::uint32_t>>(rc::gen::inRange(std::uint32_t{0}, limit));
  return {numbers.begin(), numbers.end()};
}

// Swarm testing: weights, gaps in node IDs, and rack and zone layouts vary from case to case.
inline PlacementInput any_input() {
  PlacementInput input;
  const auto racks = *rc::gen::inRange(1u, 9u);
  const auto zones = *rc::gen::inRange(1u, 5u);
  const bool weighted = *rc::gen::arbitrary<bool>();
  auto ids = any_numbers(40);
  ids.insert(*rc::gen::inRange(0u, 40u));
  for (const std::uint32_t id : ids) {
    input.membership.members.push_back(
        {NodeId{id}, weighted ? *rc::gen::element(0.5, 1.0, 2.0, 3.0) : 1.0,
         RackId{*rc::gen::inRange(0u, racks)}, ZoneId{*rc::gen::inRange(0u, zones)}});
  }
  input.replicas = *rc::gen::inRange<std::size_t>(1, kMaxReplicas + 1);
  input.spread = *rc::gen::element(Spread::node, Spread::rack, Spread::zone);
  input.seed = *rc::gen::arbitrary<std::uint64_t>();
  return input;
}

inline std::unique_ptr<PlacementFactory> small_factory(const PlacementStrategy& s) {
  // Sets smaller tables than the defaults, so that more cases can be tried.
  auto factory = s.make();
  for (auto [name, value] : {std::pair{"virtual_nodes", 8u},
                             {"partitions", 64u},
                             {"table_size", 251u},
                             {"slots", 512u}}) {
    SetNumber parameter{name, value};
    factory->describe(parameter);
  }
  return factory;
}

}  // namespace shardsim::placement_tests
