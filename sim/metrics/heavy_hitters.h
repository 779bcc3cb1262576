#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/cluster/types.h"

namespace shardsim {

/// Finds the most frequent keys of a stream in fixed memory, by the Space-Saving algorithm with its
/// stream-summary structure (Metwally, Agrawal, El Abbadi, ICDT 2005).
///
/// A reported count is never below the true one, and at most `error` above it. The error is at most
/// total / capacity. Every key with more occurrences than that is reported. add() is O(1) and
/// allocates nothing. Takes about 64 bytes for each of `capacity` counters.
class HeavyHitters {
 public:
  explicit HeavyHitters(std::size_t capacity);

  /// Counts one occurrence and returns the index of the key's counter, in [0, capacity).
  std::uint32_t add(const Key& key);
  /// Resets all key counts of the sketch, without allocating.
  void clear();
  std::uint64_t total_count() const { return total_; }
  std::size_t capacity() const { return capacity_; }

  struct Hitter {
    Key key{};
    std::uint64_t count{};  ///< estimated occurrences; never below the true count
    std::uint64_t error{};  ///< maximum overestimate of `count`
  };
  /// The `key_count` keys with the largest counts, largest first; ties by hash.
  std::vector<Hitter> most_frequent_keys(std::size_t key_count) const;
  /// As most_frequent_keys(k), but reuses the storage of `into` to avoid allocation.
  void most_frequent_keys(std::size_t key_count, std::vector<Hitter>& into) const;

 private:
  using Index = std::uint32_t;
  static constexpr Index kNone = UINT32_MAX;
  struct Counter {
    Key key{};
    std::uint64_t error{};
    Index bucket{kNone};
    Index next{kNone};  ///< the next counter with the same count, in a doubly linked list
    Index previous{kNone};
  };
  /// All counters with the same count. Buckets are linked in ascending order of their counts.
  struct Bucket {
    std::uint64_t count{};
    Index first{kNone};
    Index next{kNone};
    Index previous{kNone};
  };
  struct Slot {
    std::uint32_t tag{};
    Index counter{kNone};
  };

  /// The index of the key's hash table slot, or of the empty slot for inserting the key.
  std::size_t find_hash_table_slot(std::uint64_t hash) const;
  void erase_hash_table_slot(std::uint64_t hash);
  void increment_counter(Index counter_index);
  void unlink_from_bucket(Index counter_index);
  void link_to_bucket(Index counter_index, Index bucket);
  Index insert_count_bucket(std::uint64_t count, Index after);
  void free_bucket_if_empty(Index bucket);

  std::size_t capacity_;
  std::uint64_t total_{};
  std::vector<Counter> counters_;
  std::vector<Bucket> buckets_;
  std::vector<Slot> slots_;
  std::size_t mask_;
  Index used_{};
  Index min_bucket_{kNone};    ///< the bucket with the smallest count
  Index free_buckets_{kNone};  ///< head of the free list, linked through `next`
};

}  // namespace shardsim
