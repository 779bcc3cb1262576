#pragma once

#include <cstdint>
#include <memory>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Copyset replication: restricts placement to a small number of distinct replica sets. A node's
/// scatter width is the number of nodes that may share data with it. A correlated failure loses
/// data if it covers a whole replica set, so fewer sets make data loss rarer but larger; more sets
/// rebuild a failed node faster.
///
/// `strategy` places the primary replicas. For the secondaries, the nodes are arranged in
/// scatter_width / (2(r - 1)) random permutations. In each, a node and its successors (subject to
/// the spread rule) form one of the node's copysets. Data whose primary is on the node is divided
/// evenly among these copysets. That gives n scatter_width / (2(r - 1)) sets of r nodes. The paper
/// cuts each permutation into disjoint groups, which gives r/2 times fewer sets, but a join or
/// leave would regroup all nodes; here only the sets of the r - 1 neighbors change. A join or leave
/// moves up to (2r - 1) / r times the minimum.
///
/// Nodes keep their positions in the permutations across epochs, so placement depends on membership
/// history. Weights affect only primary replicas.
///
/// Source: Cidon, Rumble, Stutsman, Katti, Ousterhout and Rosenblum, "Copysets: Reducing the
/// Frequency of Data Loss in Cloud Storage", USENIX ATC 2013, sections 3 and 4.
///
/// If `input.previous` is set, it must come from this function. There must be at least 2 replicas.
/// Building takes O(permutations * members) on top of the strategy's own cost; a lookup takes the
/// strategy's time and reads 4 bytes for each replica.
std::unique_ptr<Placement> place_in_copysets(const PlacementFactory& strategy,
                                             const PlacementInput& input,
                                             std::uint32_t scatter_width);

/// The minimum scatter width, that of a single permutation: 2(r - 1).
constexpr std::uint32_t min_scatter_width(std::uint32_t replicas) { return 2 * (replicas - 1); }

}  // namespace shardsim
