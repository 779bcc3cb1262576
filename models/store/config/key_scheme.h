#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim {

/// The `key_scheme` setting: which part of a key determines the record's placement.
struct KeySchemeConfig {
  std::size_t scheme{0};  ///< key scheme: 0 for simple keys, 1 for composite keys
  std::uint32_t sort_keys{100};
  bool is_composite_key() const { return scheme == 1; }
};
/// Declares the store's `key_scheme` setting.
void describe_key_scheme(KeySchemeConfig& config, Fields& settings);

/// Maps a record's key to the key that determines its placement. Whole keys are placed
/// independently. A composite key is a partition key plus a sort key (DynamoDB's primary key,
/// Cassandra's partition and clustering columns): `sort_keys` adjacent keys share a partition key
/// and are colocated, although their hashes differ.
class KeyScheme {
 public:
  /// Builds the key scheme for a table of `key_count` keys that are evenly spread in key order.
  KeyScheme(const KeySchemeConfig& config, double key_count);
  /// partition_by_whole_key() places each record independently. with_partition_key_count() divides
  /// the key space into `n` equal collections, each placed as a unit.
  static KeyScheme partition_by_whole_key() { return KeyScheme{0}; }
  static KeyScheme with_partition_key_count(std::uint64_t collection_count) {
    return KeyScheme{collection_count};
  }
  /// Like with_partition_key_count(), but a partition key's hash keeps the top `prefix_bits` bits
  /// of its position. So each of 2^prefix_bits equal key ranges maps to an equal hash range.
  static KeyScheme with_hash_prefix(std::uint64_t collection_count, int prefix_bits) {
    KeyScheme parts{collection_count};
    parts.prefix_mask_ = ~(UINT64_MAX >> prefix_bits);
    return parts;
  }
  /// The same scheme with a different seed for hashing partition keys.
  KeyScheme with_hash_seed(std::uint64_t seed) const {
    KeyScheme other = *this;
    other.seed_ = seed;
    return other;
  }

  bool is_composite_key() const { return collections_ != 0; }
  /// The index, in key order, of the collection that contains `key_position`. A collection is all
  /// records with one partition key.
  std::uint64_t partition_key_index_at(std::uint64_t key_position) const {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((static_cast<Wide>(key_position) * collections_) >> 64);
  }
  /// The last key-order position of a collection (the records with one partition key).
  std::uint64_t last_position_under_partition_key(std::uint64_t partition_key_index) const;
  /// The partition key, which determines the record's placement.
  Key partition_key(const Key& key) const;
  /// The key of a record under one of `salt_count` salts; salt 0 gives the record's own key. The
  /// records of a partition key stay together.
  Key salted_record(const Key& record, std::uint32_t salt, std::uint32_t salt_count) const;

  /// Wraps a placement of partition keys so that it accepts record keys. Returns it unchanged for
  /// whole keys.
  std::shared_ptr<const Placement> adapt_placement_to_record_keys(
      std::shared_ptr<const Placement> placement) const;
  /// The inverse of adapt_placement_to_record_keys().
  std::shared_ptr<const Placement> unwrap_placement(
      const std::shared_ptr<const Placement>& placement) const;

 private:
  explicit KeyScheme(std::uint64_t collections) : collections_(collections) {}
  std::uint64_t collections_{};  ///< number of partition keys; 0 unless keys are composite
  std::uint64_t seed_{};
  std::uint64_t prefix_mask_{};  ///< position bits that a partition key's hash keeps
};

}  // namespace shardsim
