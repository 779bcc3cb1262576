#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/key_map.h"
#include "sim/engine/portable_math.h"
#include "sim/engine/random.h"

namespace shardsim {

/// An LRU cache of `entries` results with a TTL, as the front caches and the caches on nodes keep
/// them. Every call takes O(1). It allocates only when it holds more than `reserved` entries and
/// more than ever before; a new entry replaces the least recently used one if that has expired.
class LruCache {
 public:
  struct Entry {
    std::uint64_t version{};
    Time filled{};
    Time current_at{};  ///< a later write invalidates the entry
  };

  explicit LruCache(std::size_t entries) : LruCache(entries, entries) {}
  LruCache(std::size_t entries, std::size_t reserved, Duration ttl = Duration::max())
      : capacity_(entries), ttl_(ttl), index_(reserved) {
    nodes_.reserve(reserved);
  }

  /// How many bytes a cache of `entries` entries takes.
  static double memory_bytes_for(std::size_t entries) {
    return static_cast<double>(entries * sizeof(Node)) +
           KeyMap<std::uint32_t>::memory_bytes_for(entries);
  }

  bool has_expired(const Entry& entry, Time now) const { return now - entry.filled >= ttl_; }
  /// Like find_and_touch(), but an expired entry is a miss.
  const Entry* find_unexpired(const Key& key, Time now) {
    const Entry* entry = find_and_touch(key);
    return entry == nullptr || has_expired(*entry, now) ? nullptr : entry;
  }
  /// Returns the key's entry and marks it most recently used; null on a miss.
  const Entry* find_and_touch(const Key& key) {
    const std::uint32_t* at = index_.find(key);
    if (at == nullptr) return nullptr;
    move_to_front(*at);
    return &nodes_[*at].entry;
  }
  /// Inserts or updates an entry and marks it most recently used. If the cache is full, evicts the
  /// least recently used entry.
  void put(const Key& key, const Entry& entry) {
    if (const std::uint32_t* at = index_.find(key); at != nullptr) {
      nodes_[*at].entry = entry;
      move_to_front(*at);
      return;
    }
    const std::uint32_t at = allocate_or_evict(entry.filled);
    nodes_[at] = {.hash = key.hash, .entry = entry};
    link_front(at);
    index_.add(key) = at;
  }
  /// The age of the oldest reads that matter to prefill().
  static Duration max_prefill_age(Duration ttl) {
    constexpr std::int64_t kTtls = 3;
    return kTtls * std::min(ttl, Duration::max() / kTtls);
  }
  /// For a warm start: shows the cache a read from `age` ago, newest first, and returns whether
  /// that adds an entry. `key_bits` are random, and the same for each read of the key.
  ///
  /// A key with r reads per TTL is cached r / (1 + r) of the time, at a uniform age. That is also
  /// the chance of a read within an exponentially distributed time whose mean is the TTL.
  bool prefill(const Key& key, Duration age, std::uint64_t key_bits, Time now) {
    if (find_and_touch(key) != nullptr || is_full()) return false;
    const auto fraction = [key_bits](std::uint64_t draw) {
      return static_cast<double>(mix64(key_bits, draw) >> 11) * 0x1p-53;
    };
    const auto ttl = static_cast<double>(ttl_.count());
    if (static_cast<double>(age.count()) > -ttl * portable::log(1 - fraction(1))) return false;
    put(key, {.filled = now - Duration{static_cast<std::int64_t>(ttl * fraction(2))},
              .current_at = now});
    return true;
  }
  /// The memory that a lookup or put() reads first.
  void* address_to_prefetch(const Key& key) { return index_.address_to_prefetch(key); }
  std::size_t size() const { return index_.size(); }
  bool is_full() const { return size() >= capacity_; }
  /// Takes O(size()), and keeps the memory.
  void clear() {
    for (const Node& node : nodes_) index_.erase({.hash = node.hash, .position = 0});
    nodes_.clear();
    first_ = last_ = kNone;
  }

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;
  struct Node {
    std::uint64_t hash{};
    Entry entry{};
    std::uint32_t next{kNone};  ///< the next less recently used node
    std::uint32_t previous{kNone};
  };

  std::uint32_t allocate_or_evict(Time now) {
    if (nodes_.empty() || (nodes_.size() < capacity_ && !has_expired(nodes_[last_].entry, now))) {
      nodes_.emplace_back();
      return static_cast<std::uint32_t>(nodes_.size() - 1);
    }
    const std::uint32_t at = last_;
    index_.erase({.hash = nodes_[at].hash, .position = 0});
    unlink(at);
    return at;
  }
  void move_to_front(std::uint32_t entry_index) {
    if (first_ == entry_index) return;
    unlink(entry_index);
    link_front(entry_index);
  }
  void unlink(std::uint32_t entry_index) {
    const Node& n = nodes_[entry_index];
    (n.previous == kNone ? first_ : nodes_[n.previous].next) = n.next;
    (n.next == kNone ? last_ : nodes_[n.next].previous) = n.previous;
  }
  void link_front(std::uint32_t entry_index) {
    nodes_[entry_index].previous = kNone;
    nodes_[entry_index].next = first_;
    (first_ == kNone ? last_ : nodes_[first_].previous) = entry_index;
    first_ = entry_index;
  }

  std::size_t capacity_;
  Duration ttl_;
  KeyMap<std::uint32_t> index_;
  std::vector<Node> nodes_;
  std::uint32_t first_{kNone};  ///< index of the most recently used list node
  std::uint32_t last_{kNone};   ///< index of the least recently used list node
};

}  // namespace shardsim
