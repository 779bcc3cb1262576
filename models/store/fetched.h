#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A cache that each node has for things that it fetched from other nodes. An entry is valid for a
/// fixed time. A node has 8,192 slots; the hash of a thing decides its slot, where a newer thing
/// may replace it earlier. A node that crashes loses its cache. 256 KB a node; allocates when nodes
/// join.
class NodeFetchCache {
  struct Slot {
    std::uint64_t hash{};
    Time until{};
    std::uint64_t newest{};
    std::uint32_t incarnation{};  ///< the node's life() when it fetched the thing
  };
  static constexpr std::size_t kSlots = 8192;

 public:
  static constexpr std::size_t kMemory =
      kSlots * sizeof(Slot);  ///< bytes that the cache of one node takes

  NodeFetchCache(Duration ttl, const Cluster& cluster) : ttl_(ttl), cluster_(cluster) {}
  bool on() const { return ttl_ > Duration{0}; }

  /// The number `newest` that keep() noted with this thing; null if the node has to fetch the
  /// thing.
  const std::uint64_t* find(NodeId node, std::uint64_t hash, Time now) {
    if (!on()) return nullptr;
    const Slot& slot = slot_of(node, hash);
    const bool has =
        slot.hash == hash && slot.incarnation == cluster_[node].life() && now < slot.until;
    return has ? &slot.newest : nullptr;
  }
  /// Notes a thing that the node asked for at the time `asked`, unless it has the thing already.
  void keep(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest) {
    if (on() && find(node, hash, fetched_at) == nullptr) {
      renew(node, hash, fetched_at, newest);
    }
  }
  /// Notes a thing that only grows, such as a log: the node has it up to date again, for another
  /// full time.
  void renew(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest) {
    if (on()) slot_of(node, hash) = {hash, fetched_at + ttl_, newest, cluster_[node].life()};
  }

 private:
  Slot& slot_of(NodeId node, std::uint64_t hash) {
    const std::size_t first = node.index() * kSlots;
    if (first >= slots_.size()) slots_.resize(first + kSlots);
    return slots_[first + hash % kSlots];
  }

  Duration ttl_;
  const Cluster& cluster_;
  std::vector<Slot> slots_;
};

// Compatibility aliases.
using Fetched = NodeFetchCache;

}  // namespace shardsim
