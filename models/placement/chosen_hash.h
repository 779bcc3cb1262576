#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"

namespace shardsim {

/// How a strategy uses the value of a key's hash function.
enum class HashUse : std::uint8_t {
  number,    ///< arithmetic on the whole value, as in `modulo`
  rehashed,  ///< the value seeds the strategy's own draws, as in `rendezvous`
  position,  ///< the value's top 32 bits are a position on a ring, or among equal hash ranges
  ketama,    ///< the position is the 32 bits that memcached's clients keep of the value
};

/// A strategy's setting `hash`, with which it can reproduce an application's routing key for key.
///
/// Key::hash also identifies a key, and its low bits index hash tables, so it can't be the plain
/// value: 32-bit values collide, and IDs are not random. A position is the top of Key::hash, where
/// placements and planners read it. For the other uses, Key::hash is an invertible scramble of the
/// value, which value_of() undoes. A generated key has a random Key::hash, and so a random value.
class ChosenHash {
 public:
  ChosenHash() = default;
  explicit ChosenHash(HashUse use)
      : use_(use), function_(use == HashUse::ketama ? Function::md5 : Function::xxh64) {}

  void describe(Fields& settings);
  KeyHash key_hash() const;

  /// Whether a strategy that reads Key::hash must be given strategy_input() in its place.
  bool needs_translation() const {
    return use_ < HashUse::position && function_ != Function::xxh64;
  }
  /// Depends only on value_of(), so that keys with equal values share their replicas.
  std::uint64_t strategy_input(const Key& key) const;

  /// The function's result for the key, as an unsigned number. Not for positions.
  std::uint64_t value_of(const Key& key) const {
    return function_ == Function::xxh64 ? key.hash : unscrambled_value_of(key);
  }
  /// The key's bucket among `buckets`: value_of() modulo `buckets`, except for Elasticsearch.
  std::uint64_t bucket_of(const Key& key, std::uint64_t buckets) const {
    return function_ < Function::elasticsearch ? value_of(key) % buckets
                                               : elasticsearch_shard_of(key, buckets);
  }

 private:
  enum class Function : std::uint8_t {
    xxh64,
    identity,
    murmur3,
    crc32,
    fnv1a_32,
    fnv1a_64,
    md5,
    java_string,
    java_long,
    elasticsearch,
    elasticsearch_7,
  };

  std::uint64_t unscrambled_value_of(const Key& key) const;
  std::uint64_t elasticsearch_shard_of(const Key& key, std::uint64_t shards) const;

  HashUse use_{HashUse::number};
  Function function_{Function::xxh64};
};

/// Adds the setting `hash` to a strategy that reads Key::hash.
std::unique_ptr<PlacementFactory> with_chosen_hash(std::unique_ptr<PlacementFactory> strategy,
                                                   HashUse use);

/// Serves as PlacementStrategy::make.
template <HashUse Use, class Factory>
std::unique_ptr<PlacementFactory> make_with_chosen_hash() {
  return with_chosen_hash(Factory::make(), Use);
}

/// For a strategy without the setting `hash`: a config that sets it gets `reason` as a warning.
void describe_fixed_hash(Fields& settings, const std::string& reason);

/// The Key::hash of a name on the ketama ring with its default function, MD5.
std::uint64_t ketama_md5_of_name(std::string_view name);

}  // namespace shardsim
