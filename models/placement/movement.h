#pragma once

#include <array>
#include <cstddef>
#include <functional>
#include <span>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/cluster/types.h"
#include "sim/engine/check.h"
#include "sim/engine/random.h"

namespace shardsim {

/// One copy of a key that goes to a new node.
struct ReplicaMove {
  NodeId from{};
  NodeId to{};
  bool copy{};  ///< whether the source keeps its copy, so that the key gets one more
};

/// The copies of one key that move between two epochs. At most kMostReplicas of them.
class Transition {
 public:
  constexpr void push_back(const ReplicaMove& move) {
    SHARDSIM_CHECK(size_ < kMostReplicas, "a key has at most kMostReplicas copies to move");
    moves_[size_++] = move;
  }
  constexpr std::size_t size() const { return size_; }
  constexpr bool empty() const { return size_ == 0; }
  constexpr const ReplicaMove& operator[](std::size_t i) const { return moves_[i]; }
  constexpr const ReplicaMove* begin() const { return moves_.data(); }
  constexpr const ReplicaMove* end() const { return moves_.data() + size_; }

 private:
  std::array<ReplicaMove, kMostReplicas> moves_{};
  std::size_t size_{};
};

/// Decides which node hands its copy of a key to which. Everything that counts moves or carries
/// them out uses this rule.
///
/// Nodes that are in both sets stay. The j-th node of `before` that leaves hands its copy to the
/// j-th node of `after` that joins. So what a quorum wrote is on as many replicas after the move as
/// before. If more nodes join than leave (the key had fewer copies), the other joining nodes copy
/// from the nodes that stay, in turn, so that no source feeds two while another feeds none. If no
/// node stays, they copy from all of `before`. If more nodes leave than join, the other leaving
/// nodes drop their copies. Allocates nothing.
constexpr Transition pair_replicas(const ReplicaSet& before, const ReplicaSet& after) {
  Transition moves;
  if (before.empty()) return moves;
  ReplicaSet leavers;
  ReplicaSet stayers;
  for (const NodeId node : before) (after.contains(node) ? stayers : leavers).push_back(node);
  const ReplicaSet& sources = stayers.empty() ? before : stayers;
  std::size_t joined = 0;
  for (const NodeId node : after) {
    if (before.contains(node)) continue;
    if (joined < leavers.size()) {
      moves.push_back({leavers[joined], node, false});
    } else {
      moves.push_back({sources[(joined - leavers.size()) % sources.size()], node, true});
    }
    ++joined;
  }
  return moves;
}

/// A key's place in the order in which a move takes the keys. It is independent of where a
/// placement puts the key's copies, so that a node gains and loses its keys evenly over a move.
inline std::uint64_t move_order(const Key& key) { return mix64(key.hash, HashStream::move_order); }

/// A number of hashes or of keys. It is an integer, so that sums are exact.
__extension__ using Amount = unsigned __int128;

/// Keys that lie together both before and after a move.
struct MovedPart {
  ReplicaSet before{};
  ReplicaSet after{};
  Amount amount{};
};
/// Cuts the keys into parts that stay together before and after, and calls `f` for each. An amount
/// is the width of an interval, or its number of `keys` if the placement keeps their order. Without
/// intervals, each key is a part. Returns whether the amounts are exact.
bool for_each_moved_part(const Placement& before, const Placement& after, std::span<const Key> keys,
                         const std::function<void(const MovedPart&)>& f);

/// Copies that go from one node to another between two placements.
struct Flow {
  NodeId source{};
  NodeId destination{};
  double fraction{};  ///< share of all copies of all keys, after the move, that go this way
};

/// What moves between two placements.
struct Movement {
  std::vector<Flow> flows;  ///< in the order of (source, destination), each pair once
  /// Copies that go to another node, as a fraction of all copies after the move.
  double keys_moved_fraction{};
  /// The part of all copies that moves between nodes that hold data both before and after the move.
  /// If nodes only join or only leave, and weights are equal, these copies need not have moved.
  double moved_between_survivors{};
  /// The mean number of copies of a key after the move: `fraction * copies` is a share of the keys.
  double copies{1};
  bool exact{false};  ///< whether this was computed over intervals instead of counted over `keys`
};

/// Computes what moves from `before` to `after`, which were built for the same number of replicas.
/// pair_replicas() decides which node hands which copy to whom.
///
/// If both placements have intervals of hashes (Placement::pieces()), the result is exact, since
/// hashes are spread evenly. Otherwise it is counted over `keys`, which must then not be empty: it
/// is exact if these are all keys, and else an estimate. Placements that keep the order of keys are
/// also counted over `keys`, since positions are not spread evenly. If there are no keys, positions
/// are taken to be spread evenly. Takes O(pieces of both), or O(keys) look-ups, and then sorts what
/// moves.
Movement movement(const Placement& before, const Placement& after, std::span<const Key> keys);

/// The least that any placement must move, as a fraction of all copies after the move, if each node
/// holds its share by weight before and after it. This is the sum of the increases of the shares.
///
/// A node holds at most one copy of a key, so a heavy node's share ends at 1 / replicas, and the
/// others share the rest by weight. If one node joins n nodes of the same weight, this is 1/(n+1).
double min_moved_fraction(const Membership& before, const Membership& after, std::size_t replicas);

// Compatibility aliases.
inline constexpr auto& least_fraction = min_moved_fraction;
inline constexpr auto& each_part = for_each_moved_part;
using SlotMove = ReplicaMove;

}  // namespace shardsim
