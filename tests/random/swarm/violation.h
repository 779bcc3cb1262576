#pragma once

#include <string>

namespace shardsim::swarm {

/// The first invariant that a run violated. `invariant` is empty if there is none.
struct Violation {
  std::string invariant{};  ///< its name; a shrunk config must violate the same invariant
  std::string text{};       ///< human-readable details
  bool broken() const { return !invariant.empty(); }
};

}  // namespace shardsim::swarm
