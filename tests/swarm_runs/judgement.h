#pragma once

#include <string>

namespace shardsim::swarm {

/// The first invariant that a run broke. `invariant` is empty if it broke none.
struct Violation {
  std::string invariant{};  ///< its name; a smaller config must break the same one
  std::string text{};       ///< what happened, for people
  bool broken() const { return !invariant.empty(); }
};

}  // namespace shardsim::swarm
