#include "models/placement/multi_probe_ring.h"

#include <algorithm>
#include <bit>

#include "sim/engine/check.h"

namespace shardsim {

MultiProbeRing::MultiProbeRing(const std::vector<RingToken>& points, std::uint32_t probes)
    : probes_(probes) {
  SHARDSIM_CHECK(!points.empty(), "a ring has points");
  SHARDSIM_CHECK(probes >= 1 && probes <= kMaxProbes, "1 to kMaxProbes probes");
  positions_.reserve(points.size() + 1);
  for (const RingToken& p : points) {
    positions_.push_back(p.place);
    members_.push_back(p.member);
  }
  positions_.push_back(UINT64_MAX);
  const auto bits = static_cast<int>(std::bit_width(points.size())) + 2;
  shift_ = 64 - bits;
  std::uint32_t point = 0;
  for (std::uint64_t entry = 0; entry < (std::uint64_t{1} << bits); ++entry) {
    while (positions_[point] < (entry << shift_)) ++point;
    first_.push_back(point);
  }
}

std::vector<double> MultiProbeRing::key_shares_by_member(std::size_t members) const {
  struct Arc {
    double length;  ///< length of the arc, as a fraction of the whole ring
    std::uint32_t member;
  };
  std::vector<Arc> arcs;
  arcs.reserve(ring_point_count());
  for (std::size_t i = 0; i < ring_point_count(); ++i) {
    const std::uint64_t before = i > 0 ? positions_[i - 1] : positions_[ring_point_count() - 1];
    // The arc before the first point begins at the last point.
    const std::uint64_t length = positions_[i] - before;
    const bool whole = ring_point_count() == 1;
    arcs.push_back({whole ? 1.0 : static_cast<double>(length) * 0x1p-64, members_[i]});
  }
  std::ranges::sort(arcs, {}, &Arc::length);
  std::vector<double> shares(members, 0);
  const auto to_the_power = [k = probes_](double farther) {
    double power = 1;
    for (std::uint32_t i = 0; i < k; ++i) power *= farther;
    return power;
  };
  double integral = 0;  // the integral up to the last arc's length
  double farther = 1;   // S(d) of the formula in the header, for the last arc's length d
  double last = 0;
  for (std::size_t i = 0; i < arcs.size(); ++i) {
    // The number of ring arcs that are longer than the previously integrated arc.
    const auto longer = static_cast<double>(arcs.size() - i);
    const double next = std::max(0.0, farther - longer * (arcs[i].length - last));
    integral += (to_the_power(farther) - to_the_power(next)) / longer;
    shares[arcs[i].member] += integral;
    farther = next;
    last = arcs[i].length;
  }
  return shares;
}

MultiProbeRing::Walk::Walk(const MultiProbeRing& ring, std::uint64_t h1, std::uint64_t h2)
    : ring_(&ring), h1_(h1), h2_(h2) {
  std::uint64_t place = h1;
  for (std::uint32_t probe = 0; probe < ring.probes_; ++probe, place += h2) {
    point_[probe] = ring.first_ring_point_at_or_after(place);
    distance_[probe] = ring.positions_[point_[probe]] - place;
  }
}

std::uint32_t MultiProbeRing::Walk::next() {
  // Distance ties go to the lower member, independently of the other points. Ties are rare, so they
  // cost one well-predicted branch.
  std::uint32_t best = 0;
  std::uint64_t min_distance = distance_[0];
  for (std::uint32_t probe = 1; probe < ring_->probes_; ++probe) {
    const std::uint64_t distance = distance_[probe];
    if (distance == min_distance) [[unlikely]] {
      if (ring_->members_[point_[probe]] < ring_->members_[point_[best]]) best = probe;
    }
    best = distance < min_distance ? probe : best;
    min_distance = distance < min_distance ? distance : min_distance;
  }
  const std::uint32_t found = ring_->members_[point_[best]];
  point_[best] = point_[best] + 1 < ring_->ring_point_count() ? point_[best] + 1 : 0;
  distance_[best] = ring_->positions_[point_[best]] - (h1_ + best * h2_);
  return found;
}

}  // namespace shardsim
