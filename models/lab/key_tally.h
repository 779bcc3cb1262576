#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "models/lab/lab_keys.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// A key's coordinate in the placement's key space: its position if the placement preserves key
/// order, else its hash.
inline std::uint64_t key_space_position(const Key& key, const Placement& placement) {
  return placement.keeps_order() ? key.position : key.hash;
}

/// Counts of the replicas that move when one placement replaces another.
struct MovedReplicas {
  std::uint64_t copies{};  ///< total replicas in the new placement
  std::uint64_t moved{};   ///< replicas on a node that did not hold the key before
  /// Replicas moved between nodes that are members both before and after.
  std::uint64_t between_survivors{};
  double load{};                           ///< expected load share of the moved replicas
  std::vector<double> loads{};             ///< each node's fraction of the load after the change
  std::vector<std::uint64_t> inherited{};  ///< replicas each node took from departed nodes
  /// Replicas that moved from one node to another, at `from * inherited.size() + to`. Empty for
  /// clusters too large to chart.
  std::vector<std::uint64_t> between{};
  /// Indexed by the top byte of key_space_position(): the replicas that moved, and how many of them
  /// between survivors.
  std::array<std::array<std::uint64_t, 2>, 256> by_place{};
  void add(const MovedReplicas& other);
};

/// The placements of one strategy that keys are looked up in. A pointer is null if nothing changes.
struct EpochsOfStrategy {
  const Placement* now{};
  const Placement* grown{};       ///< the placement after nodes joined
  const Placement* shrunk{};      ///< the placement after nodes left
  const Placement* reweighted{};  ///< the placement after weights changed
  NameHash hash_of_name{&xxhash_of_name};
};

/// Which nodes are members in each epoch, indexed by node ID.
struct MembershipFlags {
  std::vector<bool> now;
  std::vector<bool> grown;
  std::vector<bool> shrunk;
  std::vector<bool> same_weight;  ///< nodes that keep their weight when weights change
};

/// Per-node replica counts, loads and movement of one strategy. The vectors are indexed by node id.
struct StrategyTally {
  std::vector<std::uint64_t> copies;  ///< number of key replicas on each node
  std::vector<double> load;  ///< share of the load; the replicas of a key share its load equally
  std::vector<double> cold_load;  ///< like `load`, but without the `hot` most popular keys
  std::vector<double> hot_load;   ///< like `load`, but only of the `hot` keys
  MovedReplicas grown;
  MovedReplicas shrunk;
  MovedReplicas reweighted;
  MovedReplicas from_first;  ///< data moved by switching from the first strategy to this one
};

struct TallyOptions {
  std::uint64_t hot{};  ///< number of most popular keys, which are in hot_load instead of cold_load
  std::size_t threads{1};
  std::function<void(double)> progress{};  ///< optional progress callback (0 to 1); may throw
};

/// Looks every key up in every placement. Threads work on blocks of 65,536 keys. The sums of the
/// blocks are added in order, so that the result does not depend on the number of threads. Time is
/// O(keys * placements). Memory holds one block per thread, and the sums of a few blocks.
std::vector<StrategyTally> tally_keys(const LabKeys& keys,
                                      std::span<const EpochsOfStrategy> strategies,
                                      const MembershipFlags& present, const TallyOptions& options);

}  // namespace shardsim
