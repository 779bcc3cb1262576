#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tests/random/swarm/plan.h"

namespace shardsim::swarm {

/// A feature that a run may have, such as an operation, a fault, or a replication scheme. Each run
/// first draws which features it has, then their rates. So some runs combine features that an
/// average run would never combine (Groce, Zhang, Eide, Chen, Regehr, Swarm testing, ISSTA 2012).
///
/// To test a new feature of the simulator, add an entry to vocabulary().
struct Feature {
  std::string_view kind;
  std::string_view name;
  std::uint32_t percent;  ///< probability that a run has the feature, in percent
  /// Adds the feature to the plan. Returns false if it does not fit this plan.
  bool (*add)(Plan& plan, Draws& d);
};
std::span<const Feature> vocabulary();

/// The run for a seed, and the names of its features, such as "fault: crash". It has one placement
/// and any number of other features. A feature is dropped if it would make the config invalid, such
/// as weights with a placement that ignores them.
struct DrawnRun {
  Plan plan;
  std::vector<std::string> features;
};
DrawnRun draw_run(std::uint64_t seed, std::uint64_t operations);

/// The names of all features that draw_run() can return.
std::vector<std::string> all_features();

}  // namespace shardsim::swarm
