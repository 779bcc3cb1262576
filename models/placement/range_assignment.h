#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "models/placement/election.h"
#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Which member has the first copy of each of `ranges` ranges, as indices into `members`.
///
/// Production range stores move ranges from the fullest node to a new one, and spread the ranges of
/// a node that leaves over the others. So where a range lies depends on history. A placement must
/// not depend on it, so this function replays one history that follows from the members alone:
/// nodes 0, 1, 2 ... joined in the order of their numbers, and each took ranges from the fullest
/// nodes until it was level with them. Then the nodes that are no members left, and each of their
/// ranges went by rendezvous to a member with room. With weights, members above their share then
/// give ranges away in the same manner.
///
/// Every member ends within one range of its share by weight. If weights are equal and all numbers
/// up to the last one are members, a join of the next number moves only what the new node takes,
/// and a leave only what the leaving node had. Otherwise a little more moves. The ranges are
/// shuffled by `seed` first. Takes O(last number + ranges * log(members)), and O(members) for each
/// range given away.
std::vector<std::uint32_t> assign_ranges(std::size_t ranges, const std::vector<Member>& members,
                                         const RendezvousHash& rendezvous_hash, std::uint64_t seed);

/// Gives members the same shares, but starts from the first copies in `previous`, whose partitions
/// are the ranges, or from none if it is null. Moves the fewest ranges that bring every member to
/// within one range of its share by weight. Each of them goes to the member with room that it
/// prefers by rendezvous. Takes O(ranges * log(members)), and O(members) for each range that moves.
std::vector<std::uint32_t> reassign_ranges(std::size_t ranges, const Placement* previous,
                                           const std::vector<Member>& members,
                                           const RendezvousHash& rendezvous_hash,
                                           std::uint64_t seed);

/// The copies of a range whose first copy is at `owner`. The others go to the members that the
/// range prefers by rendezvous, so that a join changes only what the new node gets. Takes
/// O(members).
SpreadRule::Choice choose_range_replicas(std::uint32_t owner, std::size_t range,
                                         const SpreadRule& rule,
                                         const RendezvousHash& rendezvous_hash, std::uint64_t seed);

// Compatibility aliases.
inline constexpr auto& copies_of_range = choose_range_replicas;

}  // namespace shardsim
