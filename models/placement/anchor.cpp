#include "models/placement/anchor.h"

#include <numeric>
#include <string_view>

#include "models/placement/bucket_placement.h"
#include "models/placement/chosen_hash.h"
#include "models/placement/registry.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"

namespace shardsim {

AnchorHash::AnchorHash(std::uint32_t working, std::uint32_t capacity)
    : working_(working), working_at_removal_(capacity, 0), order_(capacity) {
  SHARDSIM_CHECK(working >= 1 && working <= capacity,
                 "working bucket count is between 1 and capacity");
  std::iota(order_.begin(), order_.end(), 0u);
  position_ = order_;
  successor_ = order_;
  // Initial state: as if all buckets had been working and those from `working` on had been removed,
  // highest first.
  for (std::uint32_t b = capacity; b-- > working;) {
    working_at_removal_[b] = b;
    removed_.push_back(b);
  }
}

void AnchorHash::remove(std::uint32_t bucket) {
  SHARDSIM_CHECK(working_ > 1 && working_at_removal_[bucket] == 0,
                 "remove() requires a working bucket that is not the last one");
  removed_.push_back(bucket);
  const std::uint32_t last = order_[--working_];
  order_[position_[bucket]] = last;
  position_[last] = position_[bucket];
  working_at_removal_[bucket] = working_;
  successor_[bucket] = last;
}

std::uint32_t AnchorHash::add() {
  SHARDSIM_CHECK(!full(), "add() requires a removed bucket");
  const std::uint32_t bucket = removed_.back();
  removed_.pop_back();
  position_[order_[working_]] = working_;
  order_[position_[bucket]] = bucket;
  working_at_removal_[bucket] = 0;
  ++working_;
  return bucket;
}

Bytes AnchorHash::memory() const {
  const std::size_t words = working_at_removal_.capacity() + successor_.capacity() +
                            order_.capacity() + position_.capacity() + removed_.capacity();
  return Bytes{static_cast<std::int64_t>(words * sizeof(std::uint32_t))};
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct AnchorParameters : SpareBuckets {
  static constexpr std::string_view kName = "anchor";

  void describe(Fields& settings) {
    settings.field(
        "capacity_factor", capacity_factor,
        "Buckets per initial node, rounded up; a join beyond this capacity remaps all keys.",
        {1, 1000});
  }
};

}  // namespace

constinit const PlacementStrategy anchor{
    .name = "anchor",
    .summary =
        "AnchorHash: even shares, minimal movement when any node leaves, constant-time lookup",
    .theory =
        "Exactly even shares; a join or leave moves 1/(n+1) or 1/n of the keys, none between other "
        "nodes. 1 + ln(a/n) hashes per lookup with a buckets, 16 bytes each; no weights.",
    .source = "Mendelson et al., AnchorHash, IEEE/ACM ToN 2021",
    .make = &make_with_chosen_hash<
        HashUse::rehashed,
        PlacementFactoryOf<AnchorParameters, BucketPlacement<AnchorParameters, AnchorHash>>>};

}  // namespace shardsim::placement
