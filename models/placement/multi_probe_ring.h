#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "models/placement/ring_placement.h"
#include "sim/cluster/placement.h"

namespace shardsim {

/// Maximum number of probes per key.
inline constexpr std::uint32_t kMaxProbes = 128;

/// Multi-probe consistent hashing: a ring with few points, which each key probes at several
/// positions.
///
/// A key probes at h1, h1 + h2, h1 + 2 h2, ... and belongs to the point with the shortest clockwise
/// distance from any probe. All points, ordered by that distance, are the key's order of
/// preference. Adding or removing a point moves no keys between the other points.
///
/// An index by the top bits of a probe's position finds its point. It has four to eight entries for
/// each point, so a lookup rarely scans more than one point. Measured with 21 probes and 3 replicas
/// in distinct racks among 1,000 nodes: a lookup takes 100 ns, where a binary search for each probe
/// takes 1,120. See tests/bench/placement_bench.cpp.
///
/// Sources: Appleton and O'Reilly, "Multi-probe consistent hashing", arXiv:1505.00062, 2015,
/// section 3; double hashing as in go-mpchash.
class MultiProbeRing {
 public:
  /// `points` must be sorted and non-empty. `probes` is 1 .. kMaxProbes.
  MultiProbeRing(const std::vector<RingToken>& points, std::uint32_t probes);

  /// Walks the members in the order in which a key prefers them. Allocates nothing.
  class Walk {
   public:
    Walk(const MultiProbeRing& ring, std::uint64_t h1, std::uint64_t h2);
    /// Returns the member of the next point. A member repeats once for each of its points and each
    /// probe that reaches the point. Every member is returned before any probe wraps around the
    /// ring.
    std::uint32_t next();

   private:
    const MultiProbeRing* ring_;
    std::uint64_t h1_;
    std::uint64_t h2_;
    std::array<std::uint32_t, kMaxProbes> point_;     // the point that each probe has reached
    std::array<std::uint64_t, kMaxProbes> distance_;  // the distance from each probe to that point
  };

  std::size_t ring_point_count() const { return members_.size(); }

  /// The share of keys that each of `members` owns, assuming independent probes, as in the paper's
  /// analysis. In fact they are only pairwise independent. With two probes, or with many points,
  /// this makes no difference. In a ring of 10 points with 21 probes, one point had 1.16 times the
  /// mean, where this function gives 1.11.
  ///
  /// A point owns a key if a probe lies in the arc before the point, and is nearer to it than all
  /// other probes are to their points. The share is thus the integral over the point's arc of k
  /// S(d)^(k-1). Here S(d) is the part of the ring that is farther than d from its point; it is
  /// linear between the lengths of the arcs. Takes O(points log points).
  std::vector<double> key_shares_by_member(std::size_t members) const;
  Bytes memory() const {
    return Bytes{static_cast<std::int64_t>(positions_.capacity() * sizeof(std::uint64_t) +
                                           (members_.capacity() + first_.capacity()) *
                                               sizeof(std::uint32_t))};
  }

 private:
  /// The first hash ring point at or after `ring_position`, wrapping around.
  std::uint32_t first_ring_point_at_or_after(std::uint64_t ring_position) const {
    std::uint32_t point = first_[ring_position >> shift_];
    // Branchless, since the outcome is unpredictable.
    point += positions_[point] < ring_position ? 1u : 0u;
    while (positions_[point] < ring_position) [[unlikely]]
      ++point;
    return point < members_.size() ? point : 0;
  }

  std::uint32_t probes_;
  std::vector<std::uint64_t> positions_;  ///< ring positions of the points, then 2^64-1
  std::vector<std::uint32_t> members_;    ///< the member of each point
  /// Indexed by the top bits of a position: the first point to which the position can belong.
  std::vector<std::uint32_t> first_;
  int shift_;
};

}  // namespace shardsim
