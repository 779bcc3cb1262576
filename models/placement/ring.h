#pragma once

#include <cstdint>
#include <memory>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Rings whose partitions are equal parts of the hash space, as Dynamo's strategies 2 and 3.
/// Source: DeCandia et al., "Dynamo", SOSP 2007, section 6.2.

/// Strategy 2 has random tokens as on the plain ring: `virtual_nodes` of them for a node of weight
/// 1. Each partition goes to the nodes whose tokens follow its end. Shares vary as on the plain
/// ring, but partitions keep their boundaries across membership changes.
std::unique_ptr<Placement> ring_of_random_tokens(std::uint32_t virtual_nodes,
                                                 std::uint32_t partitions,
                                                 const PlacementInput& input);

/// Strategy 3 has a token for each partition. The owner of the token has the partition's primary
/// replica, and secondary replicas go to the owners of the partitions that follow. Every node owns
/// its weighted share to within one partition. A joining node takes tokens from others, and the
/// tokens of a leaving node are reassigned at random. No other owner changes: see
/// reassign_ranges().
std::unique_ptr<Placement> ring_of_equal_shares(std::uint32_t partitions,
                                                const PlacementInput& input);

}  // namespace shardsim
