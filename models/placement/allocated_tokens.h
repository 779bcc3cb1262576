#pragma once

#include <cstdint>
#include <memory>

#include "sim/cluster/placement.h"

namespace shardsim {

/// A ring whose tokens are chosen for balance, which is the goal of Cassandra's token allocator
/// (CASSANDRA-7032). In the first epoch, each failure domain's tokens are evenly spaced. Later,
/// tokens never move, and each token of a joining node relieves the most loaded node of its failure
/// domain, in O(tokens) per joining node. A node of weight 1 has `virtual_nodes` tokens.
std::unique_ptr<Placement> ring_of_allocated_tokens(std::uint32_t virtual_nodes,
                                                    const PlacementInput& input);

}  // namespace shardsim
