#include "models/placement/dx.h"

#include <bit>
#include <string_view>

#include "models/placement/bucket_placement.h"
#include "models/placement/chosen_hash.h"
#include "models/placement/registry.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"

namespace shardsim {

DxHash::DxHash(std::uint32_t working, std::uint32_t capacity)
    : bits_(static_cast<int>(std::bit_width(capacity - 1))),
      max_probes_(8 * std::uint64_t{this->capacity()}),
      count_(working),
      working_((this->capacity() + 63) / 64, 0) {
  SHARDSIM_CHECK(working >= 1 && working <= capacity && capacity <= 1u << 31,
                 "working bucket count is between 1 and capacity");
  for (std::uint32_t b = 0; b < working; ++b) working_[b / 64] |= std::uint64_t{1} << b % 64;
  for (std::uint32_t b = this->capacity(); b-- > working;) removed_.push_back(b);
}

void DxHash::remove(std::uint32_t bucket) {
  SHARDSIM_CHECK(count_ > 1 && is_working(bucket),
                 "remove() requires a working bucket that is not the last one");
  --count_;
  working_[bucket / 64] &= ~(std::uint64_t{1} << bucket % 64);
  removed_.push_back(bucket);
}

std::uint32_t DxHash::add() {
  SHARDSIM_CHECK(!full(), "add() requires a removed bucket");
  const std::uint32_t bucket = removed_.back();
  removed_.pop_back();
  ++count_;
  working_[bucket / 64] |= std::uint64_t{1} << bucket % 64;
  return bucket;
}

std::uint32_t DxHash::next_working_bucket(std::uint32_t bucket) const {
  while (!is_working(bucket)) bucket = (bucket + 1) & (capacity() - 1);
  return bucket;
}

Bytes DxHash::memory() const {
  return Bytes{static_cast<std::int64_t>(working_.capacity() * sizeof(std::uint64_t) +
                                         removed_.capacity() * sizeof(std::uint32_t))};
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct DxParameters : SpareBuckets {
  static constexpr std::string_view kName = "dx";

  void describe(Fields& settings) {
    settings.field(
        "capacity_factor", capacity_factor,
        "Buckets per initial node, with the total rounded up to a power of two; a join beyond "
        "this capacity remaps all keys.",
        {1, 1000});
  }
};

}  // namespace

constinit const PlacementStrategy dx{
    .name = "dx",
    .summary =
        "DxHash: first live node in a pseudo-random sequence; minimal movement, 1 bit per bucket",
    .theory =
        "Exactly even shares; a join or leave moves 1/(n+1) or 1/n of the keys, none between other "
        "nodes. a/n probes on average with a buckets, 1 bit each; no weights.",
    .source = "Dong and Wang, DxHash, arXiv 2107.07930, 2021",
    .make = &make_with_chosen_hash<
        HashUse::rehashed,
        PlacementFactoryOf<DxParameters, BucketPlacement<DxParameters, DxHash>>>};

}  // namespace shardsim::placement
