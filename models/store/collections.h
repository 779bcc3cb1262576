#pragma once

#include <cstdint>

#include "models/store/key_scheme.h"
#include "models/store/keys.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Turns numbers that follow each other into numbers that look random.
constexpr std::uint64_t spread_bits(std::uint64_t z) { return mix64(z, HashStream::scatter); }

/// Makes keys for a table whose records form collections, such as the orders of a customer or the
/// points of a time window. The records of a collection share a partition key. There are 2^bits
/// partition keys; at 40 bits hardly any two collections get the same one by chance.
class Collections {
 public:
  explicit constexpr Collections(std::uint32_t bits = 40) : bits_(bits) {}

  KeyScheme scheme() const { return KeyScheme::in_collections(std::uint64_t{1} << bits_); }
  /// The key of a record: `record` is its own number, and `common` what its collection has in
  /// common. Collections lie anywhere in key order.
  constexpr Key key(std::uint64_t common, std::uint64_t record) const {
    return in(anywhere(common), record);
  }

  // The functions below number collections in key order; in() takes such a number modulo 2^bits.
  constexpr Key in(std::uint64_t collection, std::uint64_t record) const {
    return {.hash = record, .position = (collection << (64 - bits_)) | (record >> bits_)};
  }
  constexpr std::uint64_t anywhere(std::uint64_t common) const {
    return spread_bits(common) >> (64 - bits_);
  }
  /// The first collection whose key begins with this salt: each salt has an equal part of the
  /// order.
  constexpr std::uint64_t first_of_salt(std::uint64_t salt, std::uint64_t salts) const {
    return ((salt << bits_) + salts - 1) / salts;
  }
  /// A collection whose key begins with a salt, before what its records have in common.
  constexpr std::uint64_t salted(std::uint64_t common, std::uint64_t salt,
                                 std::uint64_t salts) const {
    return first_of_salt(salt, salts) + anywhere(common) / salts;
  }
  /// The collection of the time at which a run begins, if keys begin with the time.
  constexpr std::uint64_t opening() const { return std::uint64_t{1} << (bits_ - 1); }

 private:
  std::uint32_t bits_;
};

/// The keys of a table that has one record for each key of a workload, each alone in its
/// collection.
class KeysInCollections final : public Keys {
 public:
  KeysInCollections(const Workload& workload, Collections collections)
      : workload_(workload), collections_(collections) {}
  double count() const override { return workload_.key_count(); }
  std::optional<Key> key(std::uint64_t i) const override {
    const std::optional<Key> key = workload_.key(i);
    return key ? std::optional{collections_.key(key->hash, key->hash)} : key;
  }
  double partition_keys() const override { return count(); }

 private:
  const Workload& workload_;
  Collections collections_;
};

}  // namespace shardsim
