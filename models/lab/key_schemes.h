#pragma once

#include <cstdint>
#include <string_view>

#include "sim/cluster/types.h"
#include "workloads/key_sketch.h"

namespace shardsim {

// Keys made of names, for programs that place keys of their own.

/// A key that is ordered as its name is.
inline Key plain_key(std::string_view name) {
  return {.hash = xxhash_of_name(name), .position = workloads::KeySketch::position_of(name, 0)};
}

/// A key behind its own hash, so that neighbours in the order of names are scattered.
inline Key hash_prefixed_key(std::string_view name) {
  const std::uint64_t hash = xxhash_of_name(name);
  return {.hash = hash, .position = hash};
}

/// A partition key, which alone decides the place, with a sort key, which orders the records of the
/// partition by its first four bytes.
inline Key composite_key(std::string_view partition, std::string_view sort) {
  const std::uint64_t hash = xxhash_of_name(partition);
  const std::uint64_t order = workloads::KeySketch::position_of(sort, 0) >> 32;
  return {.hash = hash, .position = (hash & ~std::uint64_t{UINT32_MAX}) | order};
}

}  // namespace shardsim
