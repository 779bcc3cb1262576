#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "models/shard_lists/shard_list.h"
#include "sim/cluster/workload.h"
#include "sim/engine/error.h"

namespace shardsim {

/// A trace on the shards of a Redis Cluster. The top bits of a key's hash are its slot, and each
/// listed shard has one interval of hashes. So the slots are renumbered in the order of the list.
class SlotTraceWorkload final : public DerivedWorkload {
 public:
  /// Throws UsageError unless every slot has a shard.
  SlotTraceWorkload(std::unique_ptr<Workload> trace, const WorkloadInput& input,
                    const ShardList& list, FileRead read)
      : DerivedWorkload(std::move(trace), input, "key"),
        read_(std::move(read)),
        number_of_slot_(kRedisSlotCount) {
    for (const ShardList::Shard& shard : list.shards) {
      for (const SlotRange range : shard.slots) {
        for (std::uint32_t slot = range.first; slot <= range.last; ++slot) {
          number_of_slot_[slot] = slot_of_number_.size();
          slot_of_number_.push_back(slot);
        }
      }
    }
    if (slot_of_number_.size() != kRedisSlotCount) {
      throw UsageError(
          "/store/shards",
          "a trace's keys map only to the shards of a Redis Cluster with all its slots",
          "use generated requests (/workload/arrivals)");
    }
  }

  std::string name_of(const Key& key) const override {
    return base_workload().name_of({with_slot(key.hash, slot_of_number_), key.position});
  }
  std::vector<FileRead> files_read() const override {
    std::vector<FileRead> all = base_workload().files_read();
    all.push_back(read_);
    return all;
  }

 protected:
  void shape(Request& request) override {
    for (Key* key : {&request.key, &request.last_key})
      key->hash = with_slot(key->hash, number_of_slot_);
  }

 private:
  static std::uint64_t with_slot(std::uint64_t hash, const std::vector<std::uint64_t>& new_slot) {
    constexpr unsigned kBitsBelowSlot = 50;
    return hash ^ (hash >> kBitsBelowSlot ^ new_slot[hash >> kBitsBelowSlot]) << kBitsBelowSlot;
  }

  FileRead read_;
  std::vector<std::uint64_t> number_of_slot_;
  std::vector<std::uint64_t> slot_of_number_;
};

}  // namespace shardsim
