#pragma once

#include <cstdint>
#include <memory>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Places copies in few different replica sets. A node's scatter width is the number of nodes that
/// may share data with it. When many nodes fail at once, data is lost if they include a whole
/// replica set, so few sets lose data seldom (and then much); more of them rebuild a lost node
/// faster.
///
/// The strategy places first copies. For the other copies, the nodes are put in scatter_width /
/// (2(r - 1)) random orders. In each order, a node and the nodes that follow it (as the spread rule
/// takes them) are one of the node's copysets. Data whose first copy is on the node uses these
/// copysets in equal parts. That makes n scatter_width / (2(r - 1)) sets of r nodes. The paper cuts
/// each order into groups, which makes r/2 times fewer sets. But after a join or leave, all groups
/// would have to be formed anew, while here only the sets of the r - 1 neighbours change. A join or
/// leave moves up to (2r - 1) / r times as much as must move.
///
/// Nodes keep their places in the orders from one epoch to the next, so the places of data depend
/// on the history. Weights affect only first copies.
///
/// Source: Cidon, Rumble, Stutsman, Katti, Ousterhout and Rosenblum, "Copysets: Reducing the
/// Frequency of Data Loss in Cloud Storage", USENIX ATC 2013, sections 3 and 4.
///
/// If `input.previous` is set, this function must have made it, too. There must be at least 2
/// replicas. Building takes O(orders * members) in addition to what the strategy takes; a look-up
/// takes the strategy's time and reads 4 bytes for each copy.
std::unique_ptr<Placement> place_in_copysets(const PlacementFactory& strategy,
                                             const PlacementInput& input,
                                             std::uint32_t scatter_width);

/// The least possible scatter width, that of a single order: 2(r - 1).
constexpr std::uint32_t min_scatter_width(std::uint32_t replicas) { return 2 * (replicas - 1); }

// Compatibility aliases.
inline constexpr auto& least_scatter_width = min_scatter_width;

}  // namespace shardsim
