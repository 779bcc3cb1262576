#pragma once

#include <cstdint>
#include <vector>

#include "sim/cluster/cluster.h"
#include "sim/cluster/types.h"
#include "sim/engine/alias.h"
#include "sim/engine/units.h"

namespace shardsim {

/// A per-node cache of objects fetched from other nodes, with a fixed TTL. It is direct-mapped with
/// 8,192 slots, so a hash collision evicts an entry early. A crash clears the node's cache. Uses
/// 256 KB per node; allocates when nodes join.
class NodeFetchCache {
  struct Slot {
    std::uint64_t hash{};
    Time until{};
    std::uint64_t newest{};
    std::uint32_t incarnation{};  ///< the node's incarnation at the time of the fetch
  };
  static constexpr std::size_t kSlots = 8192;

 public:
  static constexpr std::size_t kMemory = kSlots * sizeof(Slot);  ///< cache size per node, in bytes

  NodeFetchCache(Duration ttl, const Cluster& cluster) : ttl_(ttl), cluster_(cluster) {}
  bool is_enabled() const { return ttl_ > Duration{0}; }

  /// Looks up an object in the node's cache. Returns the `newest` value stored with it; null on a
  /// miss.
  const std::uint64_t* find(NodeId node, std::uint64_t hash, Time now) {
    if (!is_enabled()) return nullptr;
    const Slot& slot = slot_of(node, hash);
    const bool has =
        slot.hash == hash && slot.incarnation == cluster_[node].incarnation() && now < slot.until;
    return has ? &slot.newest : nullptr;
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
                         std::uint64_t newest_version) {
    if (is_enabled())
      slot_of(node, key_hash) = {key_hash, fetched_at + ttl_, newest_version,
                                 cluster_[node].incarnation()};
  }

  SHARDSIM_ALIAS(bool on() const, is_enabled())
  SHARDSIM_ALIAS(void keep(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest),
                 insert_if_absent(node, hash, fetched_at, newest))
  SHARDSIM_ALIAS(void renew(NodeId node, std::uint64_t hash, Time fetched_at, std::uint64_t newest),
                 insert_or_refresh(node, hash, fetched_at, newest))

 private:
  Slot& slot_of(NodeId node, std::uint64_t hash) {
    // Either nodes or routers coordinate a run's requests, so they can share the indices.
    const std::size_t first = node.index() % kFirstRouterId * kSlots;
    if (first >= slots_.size()) slots_.resize(first + kSlots);
    return slots_[first + hash % kSlots];
  }

  Duration ttl_;
  const Cluster& cluster_;
  std::vector<Slot> slots_;
};

using Fetched SHARDSIM_ALIAS_OF(NodeFetchCache);

}  // namespace shardsim
