#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "models/placement/rendezvous_hash.h"
#include "models/placement/spread.h"
#include "sim/cluster/placement.h"

namespace shardsim {

inline constexpr NodeId kNoPrimary{UINT32_MAX};

/// Returns the primary owner of each of `ranges` ranges, as indices into `members`.
///
/// Production range stores move ranges from the most loaded node to a new one, and spread a leaving
/// node's ranges over the others, so range locations depend on history. The first epoch has
/// none, so the function replays a canonical history derived from the membership: nodes 0, 1,
/// 2 ... joined in ID order, and each took ranges from the most loaded nodes until it was level
/// with them. Then the non-members left, and each of their ranges went by rendezvous hashing to a
/// member below its share. With weights, members above their share then give ranges away in the
/// same manner.
///
/// Every member ends within one range of its weighted share. With equal weights and contiguous node
/// IDs, a join of the next ID moves ranges only to the new node, and a leave only from the leaving
/// node. Otherwise slightly more ranges move. The ranges are shuffled by `seed` first. Takes
/// O(highest ID + ranges * log(members)), and O(members) for each range given away.
std::vector<std::uint32_t> assign_ranges(std::size_t ranges, const std::vector<Member>& members,
                                         const RendezvousHash& rendezvous_hash, std::uint64_t seed);

/// Like assign_ranges(), but starts from the primary replicas in `previous`, whose partitions are
/// the ranges, or from none if it is null. Moves the fewest ranges that bring every member to
/// within one range of its weighted share. Each moved range goes by rendezvous hashing to a member
/// below its share. Takes O(ranges * log(members)), and O(members) for each range that moves.
std::vector<std::uint32_t> reassign_ranges(std::size_t ranges, const Placement* previous,
                                           const std::vector<Member>& members,
                                           const RendezvousHash& rendezvous_hash,
                                           std::uint64_t seed);

/// The same from each range's previous primary, or kNoPrimary.
std::vector<std::uint32_t> reassign_ranges(std::span<const NodeId> primaries,
                                           const std::vector<Member>& members,
                                           const RendezvousHash& rendezvous_hash,
                                           std::uint64_t seed);

/// Keeps secondary replicas on their nodes when members join or leave. Chosen from scratch, they
/// would also move between the other nodes whenever a primary changes its failure domain.
class PreviousReplicas {
 public:
  /// `previous` has the same partitions as the new placement, or is null.
  PreviousReplicas(const Placement* previous, const std::vector<Member>& members);

  /// The primary and the joining members of `wanted`, completed by the partition's previous
  /// replicas as far as the spread allows.
  SpreadRule::Choice keep(std::size_t partition, const SpreadRule::Choice& wanted) const;

 private:
  static constexpr std::uint32_t kNoMember = UINT32_MAX;
  std::uint32_t member_of(NodeId node) const {
    return node.index() < member_of_node_.size() ? member_of_node_[node.index()] : kNoMember;
  }

  const Placement* previous_{};  ///< null unless a member joins or leaves
  std::vector<std::uint32_t> member_of_node_;
  std::vector<char> is_joining_;  ///< by member: whether it had no replica
};

/// Chooses the replicas of a range whose primary is `owner`. Secondaries are chosen by rendezvous
/// hashing. Takes O(members).
SpreadRule::Choice choose_range_replicas(std::uint32_t owner, std::size_t range,
                                         const SpreadRule& rule,
                                         const RendezvousHash& rendezvous_hash, std::uint64_t seed);

}  // namespace shardsim
