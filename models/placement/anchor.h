#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "models/placement/spread.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"
#include "sim/engine/units.h"

namespace shardsim {

/// AnchorHash over a fixed number of buckets, of which some work and the others are removed.
///
/// A hash draws one of all buckets. If that bucket was removed, the hash draws again, among the
/// buckets that worked right after that removal, until it hits one that works. This takes 1 +
/// ln(buckets / working) draws on average. remove() and add() are O(1). Memory is 16 bytes for each
/// bucket, of which most look-ups read 4. Draws use 64-bit finalisers: with a CRC, as in published
/// C++ code, the shares of buckets drift apart from a million buckets on. Source: Mendelson,
/// Vargaftik, Barabash, Lorenz, Keslassy and Orda, "AnchorHash: A Scalable Consistent Hash",
/// IEEE/ACM ToN 2021, in its form of least memory (arrays A, W, L and K).
class AnchorHash {
 public:
  /// Buckets 0 .. working-1 work; 1 <= working <= capacity.
  AnchorHash(std::uint32_t working, std::uint32_t capacity);

  /// Returns the working bucket to which `hash` belongs.
  std::uint32_t find(std::uint64_t hash) const {
    auto bucket = static_cast<std::uint32_t>(below(hash, capacity()));
    while (const std::uint32_t working = working_at_removal_[bucket]) {
      auto next = static_cast<std::uint32_t>(below(redraw(hash, bucket), working));
      while (working_at_removal_[next] >= working) next = successor_[next];
      bucket = next;
    }
    return bucket;
  }
  /// Removes `bucket`, which must be working. At least one other bucket must work, too.
  void remove(std::uint32_t bucket);
  /// Lets the bucket that was removed last work again, and returns it. At least one bucket must be
  /// removed.
  std::uint32_t add();
  bool full() const { return removed_.empty(); }

  std::uint32_t capacity() const { return static_cast<std::uint32_t>(working_at_removal_.size()); }
  Bytes memory() const;

 private:
  std::uint32_t working_;  ///< how many buckets work: N in the paper
  /// A in the paper: how many buckets worked right after this one was removed; 0 if it works.
  LargeVector<std::uint32_t> working_at_removal_;
  /// K in the paper: the bucket that took this one's place in W when this one was removed.
  LargeVector<std::uint32_t> successor_;
  LargeVector<std::uint32_t> order_;     ///< W in the paper: the working buckets
  LargeVector<std::uint32_t> position_;  ///< L in the paper: the last place of each bucket in W
  std::vector<std::uint32_t> removed_;   ///< R in the paper: removed buckets, the latest at the end
};

}  // namespace shardsim
