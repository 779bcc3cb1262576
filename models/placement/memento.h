#pragma once

#include <cstdint>
#include <vector>

#include "models/placement/jump_hash.h"
#include "models/placement/spread.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// MementoHash: jump hash over buckets 0 .. size-1, which remembers the buckets that were removed.
///
/// A key that jumps to a removed bucket is rehashed among as many buckets as were working right
/// after that removal. If the rehash hits a bucket that was removed earlier, the lookup continues
/// with that bucket's replacement.
///
/// A lookup takes as long as with jump hash if nothing is removed, and about ln(size / working)
/// more draws otherwise. Memory is 20 to 36 bytes for each removed bucket, and none for the others.
/// There may be any number of buckets. remove() and add() take amortized O(1). Source: Coluzzi,
/// Brocco, Antonucci and Leidi, "MementoHash: A Stateful, Minimal Memory, Best Performing
/// Consistent Hash Algorithm", IEEE/ACM ToN 2024.
class MementoHash {
 public:
  /// Starts with the working buckets 0 .. working-1; working >= 1.
  explicit MementoHash(std::uint32_t working) : size_(working) {}

  /// Returns the working bucket to which `hash` belongs.
  std::uint32_t find(std::uint64_t hash) const {
    std::uint32_t bucket = jump_hash(hash, size_);
    if (removed_.empty()) return bucket;
    while (const std::uint32_t left = working_bucket_count_at_removal(bucket)) {
      auto next = static_cast<std::uint32_t>(uniform_int_below(hash_for_step(hash, bucket), left));
      for (std::uint32_t l = working_bucket_count_at_removal(next); l >= left;
           l = working_bucket_count_at_removal(next))
        next = l;
      bucket = next;
    }
    return bucket;
  }
  /// Removes `bucket`, which must be working and not the only working bucket.
  void remove(std::uint32_t bucket);
  /// Restores and returns the most recently removed bucket. If none is removed, appends a new
  /// bucket.
  std::uint32_t add();

  static constexpr bool full() { return false; }

  /// The number of buckets, including the removed ones.
  std::uint32_t size() const { return size_; }
  Bytes memory() const;

 private:
  // An entry of the table of removed buckets, which uses linear probing and is at most half full.
  // Entries are deleted in LIFO order, so a deletion leaves no gap in a probe sequence and needs no
  // tombstone.
  struct Entry {
    std::uint32_t bucket{};
    /// Number of working buckets after this one was removed; 0: the entry is free.
    std::uint32_t left{};
  };
  // Number of working buckets after `bucket` was removed; 0 if it is working.
  std::uint32_t working_bucket_count_at_removal(std::uint32_t bucket) const {
    std::size_t at = home_slot(bucket);
    while (table_[at].left != 0 && table_[at].bucket != bucket) at = (at + 1) & (table_.size() - 1);
    return table_[at].left;
  }
  std::size_t home_slot(std::uint32_t bucket) const { return (bucket * 0x9e3779b1u) >> shift_; }
  void record_removed_bucket(std::uint32_t bucket, std::uint32_t working_bucket_count);
  void resize_table(std::size_t entries);

  std::uint32_t size_;
  std::vector<std::uint32_t> removed_;  ///< removed buckets, the latest at the end
  /// Hash table of the removed buckets; its size is a power of two, or 0 while nothing is removed.
  LargeVector<Entry> table_;
  int shift_{};
};

}  // namespace shardsim
