#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "sim/cluster/types.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// An open-addressing hash table with a load factor of at most 1/2. Value must be small and default
/// constructible. The table grows with the peak number of live entries, so it does not allocate in
/// the steady state.
template <class Value>
class KeyMap {
 public:
  explicit KeyMap(std::size_t expected = 32)
      : slots_(std::bit_ceil(2 * expected + 2)), mask_(slots_.size() - 1) {}

  /// The size in bytes of a map constructed for `expected_key_count` keys.
  static double memory_bytes_for(std::size_t expected_key_count) {
    return static_cast<double>(std::bit_ceil(2 * expected_key_count + 2) * sizeof(Slot));
  }

  /// The key's value; null if the key is absent. Valid until the next add() or erase().
  Value* find(const Key& key) {
    Slot& slot = slots_[slot_index(key)];
    return slot.occupied ? &slot.value : nullptr;
  }
  const Value* find(const Key& key) const {
    const Slot& slot = slots_[slot_index(key)];
    return slot.occupied ? &slot.value : nullptr;
  }
  /// The key's value. If the key is absent, it is added with a new value.
  Value& add(const Key& key) {
    std::size_t at = slot_index(key);
    if (!slots_[at].occupied) {
      if (2 * (size_ + 1) > slots_.size()) {
        grow();
        at = slot_index(key);
      }
      slots_[at] = {.hash = key.hash, .value = {}, .occupied = true};
      ++size_;
    }
    return slots_[at].value;
  }
  /// Prefetches the memory that find() and add() will read.
  void prefetch(const Key& key) const { prefetch_line(&slots_[home_slot(key.hash)]); }
  /// That memory, for a later prefetch.
  void* address_to_prefetch(const Key& key) { return &slots_[home_slot(key.hash)]; }
  // Backward-shift deletion, which leaves no tombstone (Knuth, volume 3, 6.4, algorithm R).
  void erase(const Key& key) {
    std::size_t hole = slot_index(key);
    if (!slots_[hole].occupied) return;
    for (std::size_t at = next_slot(hole); slots_[at].occupied; at = next_slot(at)) {
      if (((at - home_slot(slots_[at].hash)) & mask_) >= ((at - hole) & mask_)) {
        slots_[hole] = slots_[at];
        hole = at;
      }
    }
    slots_[hole] = {};
    --size_;
  }
  std::size_t size() const { return size_; }
  /// Calls visit(hash of the key, value) for each entry, in no particular order.
  template <class Visit>
  void for_each_entry(const Visit& visit) const {
    for (const Slot& slot : slots_) {
      if (slot.occupied) visit(slot.hash, slot.value);
    }
  }
  template <class Visit>
  void for_each_entry(const Visit& visit) {
    for (Slot& slot : slots_) {
      if (slot.occupied) visit(slot.hash, slot.value);
    }
  }

 private:
  struct Slot {
    std::uint64_t hash{};
    Value value{};
    bool occupied{};
  };
  std::size_t home_slot(std::uint64_t hash) const { return hash & mask_; }
  std::size_t next_slot(std::size_t slot) const { return (slot + 1) & mask_; }
  std::size_t slot_index(const Key& key) const {
    std::size_t at = home_slot(key.hash);
    while (slots_[at].occupied && slots_[at].hash != key.hash) at = next_slot(at);
    return at;
  }
  void grow() {
    LargeVector<Slot> old(2 * slots_.size());
    old.swap(slots_);
    mask_ = slots_.size() - 1;
    for (const Slot& slot : old) {
      if (slot.occupied) slots_[slot_index({.hash = slot.hash, .position = 0})] = slot;
    }
  }

  LargeVector<Slot> slots_;
  std::size_t mask_;
  std::size_t size_{};
};

}  // namespace shardsim
