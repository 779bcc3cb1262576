#include "models/placement/memento.h"

#include <algorithm>
#include <bit>
#include <string_view>

#include "models/placement/bucket_placement.h"
#include "models/placement/chosen_hash.h"
#include "models/placement/registry.h"
#include "sim/config/fields.h"
#include "sim/engine/check.h"

namespace shardsim {

namespace {
constexpr std::size_t kMinRemovedTableSize = 4;
}  // namespace

void MementoHash::remove(std::uint32_t bucket) {
  const auto working = size_ - static_cast<std::uint32_t>(removed_.size());
  SHARDSIM_CHECK(working > 1 && bucket < size_,
                 "remove() requires a working bucket that is not the last one");
  if (removed_.empty() && bucket == size_ - 1) {
    --size_;
    return;
  }
  removed_.push_back(bucket);
  if (2 * removed_.size() > table_.size()) {
    resize_table(std::max(2 * table_.size(), kMinRemovedTableSize));
  } else {
    record_removed_bucket(bucket, working - 1);
  }
}

std::uint32_t MementoHash::add() {
  if (removed_.empty()) return size_++;
  const std::uint32_t bucket = removed_.back();
  removed_.pop_back();
  std::size_t at = home_slot(bucket);
  while (table_[at].bucket != bucket || table_[at].left == 0) at = (at + 1) & (table_.size() - 1);
  table_[at] = {};
  if (8 * removed_.size() < table_.size()) {
    resize_table(removed_.empty() ? 0 : std::max(table_.size() / 2, kMinRemovedTableSize));
  }
  return bucket;
}

void MementoHash::record_removed_bucket(std::uint32_t bucket, std::uint32_t working_bucket_count) {
  std::size_t at = home_slot(bucket);
  while (table_[at].left != 0) {
    SHARDSIM_CHECK(table_[at].bucket != bucket, "a bucket is removed once");
    at = (at + 1) & (table_.size() - 1);
  }
  table_[at] = {bucket, working_bucket_count};
}

void MementoHash::resize_table(std::size_t entries) {
  table_ = LargeVector<Entry>(entries);
  shift_ = 32 - std::countr_zero(static_cast<std::uint32_t>(entries));
  std::uint32_t left = size_;
  for (const std::uint32_t bucket : removed_) record_removed_bucket(bucket, --left);
}

Bytes MementoHash::memory() const {
  return Bytes{static_cast<std::int64_t>(removed_.capacity() * sizeof(std::uint32_t) +
                                         table_.capacity() * sizeof(Entry))};
}

}  // namespace shardsim

namespace shardsim::placement {

namespace {

struct MementoParameters {
  static constexpr std::string_view kName = "memento";

  void describe([[maybe_unused]] Fields& settings) {}
};

}  // namespace

constinit const PlacementStrategy memento{
    .name = "memento",
    .summary = "MementoHash: jump hash plus a table of removed buckets, so any node can leave",
    .theory =
        "Exactly even shares; a join or leave moves 1/(n+1) or 1/n of the keys, none between other "
        "nodes. O(log n) lookup as in jump hash, memory only for removed nodes that were not "
        "replaced; no weights.",
    .source = "Coluzzi et al., MementoHash, IEEE/ACM ToN 2024",
    .make = &make_with_chosen_hash<
        HashUse::number,
        PlacementFactoryOf<MementoParameters, BucketPlacement<MementoParameters, MementoHash>>>};

}  // namespace shardsim::placement
