#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "models/placement/spread.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// AnchorHash over a fixed number of buckets, each either working (owned by a node) or removed.
///
/// A key hashes to one of all buckets. If that bucket was removed, the key is rehashed among the
/// buckets that were working right after that removal, until it hits a working bucket. This takes 1
/// + ln(buckets / working) draws on average. remove() and add() are O(1). Memory is 16 bytes for
/// each bucket, of which most lookups read 4. Rehashing uses a 64-bit finalizer: with a CRC, as in
/// published C++ code, bucket shares become uneven from a million buckets on. Source: Mendelson,
/// Vargaftik, Barabash, Lorenz, Keslassy and Orda, "AnchorHash: A Scalable Consistent Hash",
/// IEEE/ACM ToN 2021, minimal-memory variant (arrays A, W, L and K).
class AnchorHash {
 public:
  /// Buckets 0 .. working-1 start as working; 1 <= working <= capacity.
  AnchorHash(std::uint32_t working, std::uint32_t capacity);

  /// Returns the working bucket to which `hash` belongs.
  std::uint32_t find(std::uint64_t hash) const {
    auto bucket = static_cast<std::uint32_t>(uniform_int_below(hash, capacity()));
    while (const std::uint32_t working = working_at_removal_[bucket]) {
      auto next =
          static_cast<std::uint32_t>(uniform_int_below(hash_for_step(hash, bucket), working));
      while (working_at_removal_[next] >= working) next = successor_[next];
      bucket = next;
    }
    return bucket;
  }
  /// Removes `bucket`, which must be working and not the only working bucket.
  void remove(std::uint32_t bucket);
  /// Restores and returns the most recently removed bucket. Requires !full().
  std::uint32_t add();
  bool full() const { return removed_.empty(); }

  std::uint32_t capacity() const { return static_cast<std::uint32_t>(working_at_removal_.size()); }
  Bytes memory() const;

 private:
  std::uint32_t working_;  ///< number of working buckets: N in the paper
  /// A in the paper: number of working buckets right after this one was removed; 0 if working.
  LargeVector<std::uint32_t> working_at_removal_;
  /// K in the paper: the bucket that replaced this one in W when this one was removed.
  LargeVector<std::uint32_t> successor_;
  LargeVector<std::uint32_t> order_;  ///< W in the paper: the working buckets
  /// L in the paper: the latest position of each bucket in W.
  LargeVector<std::uint32_t> position_;
  std::vector<std::uint32_t> removed_;  ///< R in the paper: removed buckets, the latest at the end
};

}  // namespace shardsim
