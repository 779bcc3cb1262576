#pragma once

#include <cstdint>
#include <string_view>

#include "sim/cluster/types.h"
#include "workloads/key_sketch.h"

namespace shardsim {

// Key constructors for library users who place their own named keys.

/// A key that sorts lexicographically by name.
inline Key plain_key(std::string_view name) {
  return {.hash = xxhash_of_name(name), .position = workloads::KeySketch::position_of(name, 0)};
}

/// A key prefixed with its hash, which scatters lexicographically adjacent names.
inline Key hash_prefixed_key(std::string_view name) {
  const std::uint64_t hash = xxhash_of_name(name);
  return {.hash = hash, .position = hash};
}

/// A partition key, which alone determines placement, plus a sort key, which orders the records of
/// the partition by its first four bytes.
inline Key composite_key(std::string_view partition, std::string_view sort) {
  const std::uint64_t hash = xxhash_of_name(partition);
  const std::uint64_t order = workloads::KeySketch::position_of(sort, 0) >> 32;
  return {.hash = hash, .position = (hash & ~std::uint64_t{UINT32_MAX}) | order};
}

}  // namespace shardsim
