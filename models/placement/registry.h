#pragma once

#include <vector>

#include "sim/cluster/placement.h"

/// The placement strategies that strategies.inc lists. Each is defined in the source file of its
/// name.
namespace shardsim::placement {
#define STRATEGY(name) extern const PlacementStrategy name;
#include "models/placement/strategies.inc"
#undef STRATEGY
}  // namespace shardsim::placement

namespace shardsim {

/// The placement strategies that come with the simulator, in the order of strategies.inc, which is
/// the order in which `list` and the schema show them.
///
/// To add a strategy `foo`, define `const PlacementStrategy placement::foo` in foo.cpp beside this
/// file, and add the line `STRATEGY(foo)` to strategies.inc.
std::vector<const PlacementStrategy*> built_in_placements();

}  // namespace shardsim
