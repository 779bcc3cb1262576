#pragma once

#include <cstdint>
#include <vector>

#include "sim/engine/memory.h"
#include "sim/engine/units.h"

namespace shardsim {

/// DxHash over a power-of-two number of buckets, each working or removed. The key's hash seeds a
/// pseudo-random sequence of buckets, and the key goes to the first working bucket in the sequence.
///
/// A lookup takes buckets / working probes on average, each of one bit. To guarantee termination
/// with few working buckets, it stops after 8 * buckets probes and takes the working bucket that
/// follows the last probe. This happens to a key with probability exp(-8 working). remove() and
/// add() are O(1). Source: Dong and Wang, "DxHash: A Scalable Consistent Hash Based on the
/// Pseudo-Random Sequence", arXiv 2107.07930, 2021.
class DxHash {
 public:
  /// Buckets 0 .. working-1 start as working; 1 <= working <= capacity, which is rounded up to a
  /// power of two.
  DxHash(std::uint32_t working, std::uint32_t capacity);

  /// Returns the working bucket to which `hash` belongs.
  std::uint32_t find(std::uint64_t hash) const {
    std::uint64_t state = hash;
    std::uint32_t bucket = bucket_of(state);
    for (std::uint64_t probes = 1; !is_working(bucket); ++probes) {
      if (probes == max_probes_) return next_working_bucket(bucket);
      state = state * 2862933555777941757u + 1;
      bucket = bucket_of(state);
    }
    return bucket;
  }
  /// Removes `bucket`, which must be working and not the only working bucket.
  void remove(std::uint32_t bucket);
  /// Restores and returns the most recently removed bucket. Requires !full().
  std::uint32_t add();
  bool full() const { return removed_.empty(); }

  std::uint32_t capacity() const { return 1u << bits_; }
  Bytes memory() const;

 private:
  bool is_working(std::uint32_t bucket) const {
    return ((working_[bucket / 64] >> bucket % 64) & 1) != 0;
  }
  // Maps a generator state to a bucket by its top bits_ bits. There are two shifts, since a shift
  // by 64 bits would be undefined.
  std::uint32_t bucket_of(std::uint64_t generator_state) const {
    return static_cast<std::uint32_t>(generator_state >> 1 >> (63 - bits_));
  }
  std::uint32_t next_working_bucket(std::uint32_t bucket) const;

  int bits_;
  std::uint64_t max_probes_;
  std::uint32_t count_;                 ///< number of working buckets
  LargeVector<std::uint64_t> working_;  ///< bitmap of working buckets
  std::vector<std::uint32_t> removed_;  ///< removed buckets, the latest at the end
};

}  // namespace shardsim
