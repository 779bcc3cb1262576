#pragma once

#include <cstdint>

#include "models/store/config/key_scheme.h"
#include "models/store/records/keys.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Hashes sequential numbers to pseudo-random ones.
constexpr std::uint64_t hash_integer(std::uint64_t value) {
  return mix64(value, HashStream::scatter);
}

/// Builds composite keys for a table whose records form collections, such as the orders of a
/// customer or the points of a time window. A collection is all records with one partition key.
/// There are 2^bits partition keys; at 40 bits, collisions are negligible.
class Collections {
 public:
  explicit constexpr Collections(std::uint32_t bits = 40) : bits_(bits) {}

  KeyScheme scheme() const {
    return KeyScheme::with_partition_key_count(std::uint64_t{1} << bits_);
  }
  /// The key of record number `record` in the collection identified by `partition_key_value` (such
  /// as a customer id). Collections are hashed to pseudo-random positions in key order.
  constexpr Key key(std::uint64_t partition_key_value, std::uint64_t record) const {
    return record_key_under_partition_key(partition_key_index_of_value(partition_key_value),
                                          record);
  }

  // The functions below number collections in key order; record_key_under_partition_key() takes
  // such a number modulo 2^bits.
  constexpr Key record_key_under_partition_key(std::uint64_t partition_key_index,
                                               std::uint64_t record) const {
    return {.hash = record, .position = (partition_key_index << (64 - bits_)) | (record >> bits_)};
  }
  constexpr std::uint64_t partition_key_index_of_value(std::uint64_t partition_key_value) const {
    return hash_integer(partition_key_value) >> (64 - bits_);
  }
  /// The first collection (partition key) with this salt prefix. The salts divide the key space
  /// equally.
  constexpr std::uint64_t first_partition_key_of_salt(std::uint64_t salt,
                                                      std::uint64_t salt_count) const {
    return ((salt << bits_) + salt_count - 1) / salt_count;
  }
  /// The collection whose key is a salt prefix followed by the hash of `partition_key_value`.
  constexpr std::uint64_t salted_partition_key_index(std::uint64_t partition_key_value,
                                                     std::uint64_t salt,
                                                     std::uint64_t salt_count) const {
    return first_partition_key_of_salt(salt, salt_count) +
           partition_key_index_of_value(partition_key_value) / salt_count;
  }
  /// The collection (partition key) of records timestamped at the run's start, for time-prefixed
  /// keys.
  constexpr std::uint64_t time_prefixed_partition_key_at_start() const {
    return std::uint64_t{1} << (bits_ - 1);
  }

 private:
  std::uint32_t bits_;
};

/// The keys of a table with one single-record collection per workload key.
class KeysInCollections final : public Keys {
 public:
  KeysInCollections(const Workload& workload, Collections collections)
      : workload_(workload), collections_(collections) {}
  double count() const override { return workload_.key_count(); }
  std::optional<Key> key(std::uint64_t key_index) const override {
    const std::optional<Key> key = workload_.key(key_index);
    return key ? std::optional{collections_.key(key->hash, key->hash)} : key;
  }
  double partition_keys() const override { return count(); }

 private:
  const Workload& workload_;
  Collections collections_;
};

}  // namespace shardsim
