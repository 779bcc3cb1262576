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

/// One replica of a key that goes to a new node.
struct ReplicaMove {
  NodeId from{};
  NodeId to{};
  bool copy{};  ///< true if the source keeps its replica, so that the key gains one
};

/// The replicas of one key that move between two epochs. At most kMaxReplicas of them.
class Transition {
 public:
  constexpr void push_back(const ReplicaMove& move) {
    SHARDSIM_CHECK(size_ < kMaxReplicas, "a key has at most kMaxReplicas replicas to move");
    moves_[size_++] = move;
  }
  constexpr std::size_t size() const { return size_; }
  constexpr bool empty() const { return size_ == 0; }
  constexpr const ReplicaMove& operator[](std::size_t i) const { return moves_[i]; }
  constexpr const ReplicaMove* begin() const { return moves_.data(); }
  constexpr const ReplicaMove* end() const { return moves_.data() + size_; }

 private:
  std::array<ReplicaMove, kMaxReplicas> moves_{};
  std::size_t size_{};
};

/// Pairs the source and destination of each replica move of one key. All code that counts or
/// performs moves uses this rule.
///
/// Nodes that are in both sets stay. The j-th node of `before` that leaves hands its replica over
/// to the j-th node of `after` that joins. So a quorum write is on as many replicas after the move
/// as before. If more nodes join than leave (the key was under-replicated), the extra nodes copy
/// from the staying nodes round-robin, which balances the sources; if no node stays, they copy from
/// all of `before`. If more nodes leave than join, the extra replicas are dropped. Allocates
/// nothing.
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

/// A key's position in the migration order. It is independent of the key's placement, so that a
/// node gains and loses keys at an even rate during a migration.
inline std::uint64_t migration_order_of_key(const Key& key) {
  return mix64(key.hash, HashStream::move_order);
}

/// A number of hashes or of keys. It is an integer, so that sums are exact.
__extension__ using Amount = unsigned __int128;

/// Keys that share a replica set both before and after a move.
struct MovedPart {
  ReplicaSet before{};
  ReplicaSet after{};
  Amount amount{};
};
/// Groups the keys by their replica sets before and after, and calls `visit` for each. An amount is
/// the width of an interval, or its number of `keys` if the placement keeps their order. Without
/// intervals, each key is a part. Returns whether the amounts are exact.
bool for_each_moved_key_range(const Placement& before, const Placement& after,
                              std::span<const Key> keys,
                              const std::function<void(const MovedPart&)>& visit);

/// Replicas that go from one node to another between two placements.
struct Flow {
  NodeId source{};
  NodeId destination{};
  double fraction{};  ///< share of all replicas (counted after the move) in this flow
};

/// The data movement between two placements.
struct Movement {
  std::vector<Flow> flows;  ///< data moved per (source, destination) pair, in sorted order
  /// Replicas that go to another node, as a fraction of all replicas after the move.
  double keys_moved_fraction{};
  /// The fraction of all replicas that moves between nodes that hold data both before and after the
  /// move. If nodes only join or only leave, and weights are equal, these replicas need not have
  /// moved.
  double moved_between_survivors{};
  /// The mean number of replicas of a key after the move: `fraction * copies` is a share of the
  /// keys.
  double copies{1};
  bool exact{false};  ///< whether this was computed over intervals instead of counted over `keys`
};

/// Computes the data movement from `before` to `after`, which were built for the same number of
/// replicas. pair_replicas() pairs sources with destinations.
///
/// If both placements have intervals of hashes (Placement::pieces()), the result is exact, since
/// hashes are spread evenly. Otherwise it is counted over `keys`, which must then not be empty: it
/// is exact if these are all keys, and else an estimate. Placements that keep the order of keys are
/// also counted over `keys`, since positions are not spread evenly. If there are no keys, positions
/// are taken to be spread evenly. Takes O(pieces of both), or O(keys) lookups, and then sorts the
/// flows.
Movement movement(const Placement& before, const Placement& after, std::span<const Key> keys);

/// The lower bound on movement for any placement, as a fraction of all replicas after the move, if
/// each node holds its weighted share before and after it. This is the sum of the increases of the
/// shares.
///
/// A node holds at most one replica of a key, so a heavy node's share is capped at 1 / replicas,
/// and the others share the rest by weight. If one node joins n nodes of the same weight, this is
/// 1/(n+1).
double min_moved_fraction(const Membership& before, const Membership& after, std::size_t replicas);

}  // namespace shardsim
