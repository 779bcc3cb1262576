#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/engine/memory.h"

namespace shardsim {

/// A table of intervals that cover [0, 2^64), with the replicas of each. This is the lookup
/// structure of ring and range placements.
///
/// A row stores an interval's last value and its nodes: 8 bytes, and 4 for each replica,
/// contiguously. A lookup reads one entry of an index (4 bytes; there are one to two entries for
/// each row), then one or two neighboring rows. If rows are spread evenly, as the tokens of a ring
/// are, that is about one step of a scan. If many rows share an entry of the index, a binary search
/// finds the right one.
///
/// Measured for a ring of 1,000 nodes with 128 tokens each, and 3 replicas in distinct racks: a
/// lookup takes 16 ns (37 ns for dependent lookups), where std::lower_bound and a walk take 113.
/// With 10,000 nodes it takes 55 ns instead of 213. See tests/bench/placement_bench.cpp.
class IntervalTable {
 public:
  IntervalTable() = default;
  /// `lasts` has the last value of each interval, in ascending order, and ends with 2^64-1. `nodes`
  /// has `copies` nodes for each interval.
  IntervalTable(const std::vector<std::uint64_t>& lasts, std::span<const NodeId> nodes,
                std::size_t copies);

  /// The index of the row whose interval contains `position`.
  std::size_t find(std::uint64_t position) const {
    const std::uint32_t* entry = &first_[position >> shift_];
    std::size_t row = entry[0];
    if (entry[1] - entry[0] > kLongestScan) [[unlikely]]
      return binary_search_row(position, entry[0], entry[1]);
    while (interval_end(row) < position) ++row;
    return row;
  }
  /// Prefetches the memory that find() will read: first the index, then the rows.
  void prefetch(std::uint64_t position, PrefetchStage when) const {
    if (when == PrefetchStage::after_next) return prefetch_line(&first_[position >> shift_]);
    const std::uint32_t* row = &words_[first_[position >> shift_] * stride_];
    prefetch_line(row);
    prefetch_line(row + 2 * stride_);
  }
  std::uint64_t interval_end(std::size_t row) const {
    std::uint64_t value;
    std::memcpy(&value, &words_[row * stride_], sizeof value);
    return value;
  }
  ReplicaSet replicas(std::size_t row) const {
    ReplicaSet replicas;
    const std::uint32_t* node = &words_[row * stride_ + 2];
    const std::uint32_t* end = node + copies_;
    for (; node != end; ++node) replicas.push_back(NodeId{*node});
    return replicas;
  }
  std::size_t interval_count() const { return rows_; }
  Bytes memory() const {
    return Bytes{
        static_cast<std::int64_t>((words_.capacity() + first_.capacity()) * sizeof(std::uint32_t))};
  }

 private:
  static constexpr std::uint32_t kLongestScan = 16;
  std::size_t binary_search_row(std::uint64_t key_position, std::size_t first_row,
                                std::size_t last_row) const;

  LargeVector<std::uint32_t> words_;  ///< the rows: the last value (two words), then the nodes
  /// Indexed by the top bits of a value: the first row that can hold it.
  LargeVector<std::uint32_t> first_;
  std::size_t stride_{};
  std::size_t copies_{};
  std::size_t rows_{};
  int shift_{};
};

}  // namespace shardsim
