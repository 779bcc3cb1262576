#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim {

/// Which part of a record's key decides where the record lies.
struct KeySchemeConfig {
  std::size_t scheme{0};  ///< 0: whole keys; 1: composite keys
  std::uint32_t sort_keys{100};
  bool composite() const { return scheme == 1; }
};
/// Describes the setting `key_scheme` among those of the store.
void describe_key_scheme(KeySchemeConfig& c, Fields& f);

/// Decides which part of a key says where its record lies. Whole keys are placed one by one. A
/// composite key is a partition key and a sort key (DynamoDB's primary key, Cassandra's partition
/// and clustering columns): `sort_keys` neighbours in key order share a partition key, and so lie
/// together, though their hashes are scattered.
class KeyScheme {
 public:
  /// There are `key_count` keys, which are evenly spread in key order.
  KeyScheme(const KeySchemeConfig& config, double key_count);
  /// Records are placed one by one; or the key order is cut into `n` equal collections, each of
  /// which has one place.
  static KeyScheme whole_keys() { return KeyScheme{0}; }
  static KeyScheme in_collections(std::uint64_t n) { return KeyScheme{n}; }
  /// The same, but a collection's place has the first `bits` bits of its position. So each of
  /// 2^bits equal parts of the key order has an equal part of the hashes, too.
  static KeyScheme in_parts(std::uint64_t n, int bits) {
    KeyScheme parts{n};
    parts.prefix_mask_ = ~(UINT64_MAX >> bits);
    return parts;
  }
  /// The same scheme with other places, as another hash of the same keys would give them.
  KeyScheme reseeded(std::uint64_t seed) const {
    KeyScheme other = *this;
    other.seed_ = seed;
    return other;
  }

  bool composite() const { return collections_ != 0; }
  /// The number, in key order, of the collection that has the record at `position`. A collection is
  /// all records that share a partition key.
  std::uint64_t collection(std::uint64_t position) const {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((static_cast<Wide>(position) * collections_) >> 64);
  }
  /// The last position of a collection.
  std::uint64_t last_of(std::uint64_t collection) const;
  /// The key that decides the record's place.
  Key partition_key(const Key& key) const;

  /// Makes a placement of records from a placement of partition keys; returns the same placement if
  /// keys are whole.
  std::shared_ptr<const Placement> wrap_placement(std::shared_ptr<const Placement> placement) const;
  /// Does the reverse of wrap_placement().
  std::shared_ptr<const Placement> unwrap_placement(
      const std::shared_ptr<const Placement>& placement) const;

  // Compatibility aliases.
  KeyScheme drawn_anew(std::uint64_t seed) const { return reseeded(seed); }
  std::shared_ptr<const Placement> whole(const std::shared_ptr<const Placement>& p) const {
    return wrap_placement(p);
  }
  std::shared_ptr<const Placement> of_partition_keys(
      const std::shared_ptr<const Placement>& p) const {
    return unwrap_placement(p);
  }

 private:
  explicit KeyScheme(std::uint64_t collections) : collections_(collections) {}
  std::uint64_t collections_{};  ///< the number of collections; 0 if keys are whole
  std::uint64_t seed_{};
  std::uint64_t prefix_mask_{};  ///< the bits of a position that the hash of a partition key keeps
};

}  // namespace shardsim
