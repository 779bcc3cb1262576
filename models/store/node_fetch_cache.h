#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/types.h"
#include "sim/engine/alias.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A per-node cache of objects fetched from other nodes, with a fixed TTL. It is direct-mapped with
/// 8,192 slots, so a hash collision evicts an entry early. A crash clears the node's cache. Only
/// the slots in use take memory, so it allocates when a node's unexpired entries reach a new
/// maximum.
class NodeFetchCache {
  struct Slot {
    std::uint64_t hash{};
    Time until{};  ///< Time{} if the slot is unused
    std::uint64_t newest{};
  };
  static constexpr std::size_t kSlots = 8192;

 public:
  static constexpr std::size_t kMemory = kSlots * sizeof(Slot);  ///< per node, at most, in bytes

  NodeFetchCache(Duration ttl, const Cluster& cluster) : ttl_(ttl), cluster_(cluster) {}
  bool is_enabled() const { return ttl_ > Duration{0}; }

  /// Looks up an object in the node's cache. Returns the `newest` value stored with it; null on a
  /// miss.
  const std::uint64_t* find(NodeId node, std::uint64_t hash, Time now) {
    if (!is_enabled()) return nullptr;
    const Slot& slot = slots_of(node).slot_for(hash);
    return slot.hash == hash && now < slot.until ? &slot.newest : nullptr;
  }
  /// Caches an object fetched at `fetched_at`, unless it is cached already.
  void insert_if_absent(NodeId node, std::uint64_t key_hash, Time fetched_at,
                        std::uint64_t newest_version) {
    if (is_enabled() && find(node, key_hash, fetched_at) == nullptr) {
      insert_or_refresh(node, key_hash, fetched_at, newest_version);
    }
  }
  /// Overwrites an entry and restarts its TTL; for append-only objects such as logs.
  void insert_or_refresh(NodeId node, std::uint64_t key_hash, Time fetched_at,
                         std::uint64_t newest_version);

  SHARDSIM_ALIAS(bool on() const, is_enabled())
  SHARDSIM_ALIAS(void keep(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest),
                 insert_if_absent(node, hash, fetched_at, newest))
  SHARDSIM_ALIAS(void renew(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest),
                 insert_or_refresh(node, hash, fetched_at, newest))

 private:
  /// The used slots of a node, in a hash table with linear probing. At kSlots entries, each slot
  /// has its own.
  struct UsedSlots {
    std::vector<Slot> table = std::vector<Slot>(16);
    std::uint32_t used{};
    std::uint32_t incarnation{};

    Slot& slot_for(std::uint64_t hash) {
      for (std::uint64_t i = hash;; ++i) {
        Slot& slot = table[i & (table.size() - 1)];
        if (slot.until == Time{} || (slot.hash ^ hash) % kSlots == 0) return slot;
      }
    }
  };
  UsedSlots& slots_of(NodeId node);
  /// Drops the entries that have expired at `now`, and grows the table unless it is then half
  /// empty.
  void make_room(UsedSlots& slots, Time now);

  Duration ttl_;
  const Cluster& cluster_;
  std::vector<UsedSlots> nodes_;
  std::vector<Slot> scratch_;
};

using Fetched SHARDSIM_ALIAS_OF(NodeFetchCache);

}  // namespace shardsim
