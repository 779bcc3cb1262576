#pragma once

#include <cstdint>

namespace shardsim {

/// What the nodes of a join get, from the most to the least.
enum class JoinRelief : std::uint8_t {
  no_join,
  existing_data,
  later_data,  ///< nothing moves now, but they get new data or a planner's later moves
  nothing
};

}  // namespace shardsim
