#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/placement.h"

namespace shardsim {

/// Thresholds above which a partition splits, and below which two neighbors merge. 0 disables a
/// threshold.
struct SplitRule {
  double above_bytes{};
  double above_rate{};  ///< request rate above which a partition splits, in requests/s
  double below_bytes{};
  double below_rate{};
  double above_work{};  ///< CPU seconds per second spent on the partition's requests
};

/// A partition with its measured size and load; lists of them are in partition map order.
struct MeasuredPartition {
  Placement::Piece piece{};
  double bytes{};
  double rate{};
  double work{};  ///< CPU seconds per second spent on the partition's requests
};

struct ResizeResult {
  std::vector<MeasuredPartition> partitions{};
  std::size_t splits{};
  std::size_t merges{};
  /// The number of hot partitions that no split point divides into halves of similar load.
  std::size_t unsplittable{};
};

/// Makes one round of splits and merges. Each partition takes part in at most one of them.
///
/// A partition above `above_rate` or `above_work` splits at the median of its recent requests;
/// `requested_positions` has their key positions in ascending order. The halves may differ by at
/// most half of their sum, so a single hot key can't be split. Partitions of which too few requests
/// were sampled are left alone. A partition above `above_bytes` splits at its median key;
/// `stored_positions` has the key positions in ascending order, and is empty if keys are spread
/// evenly. The left half keeps the partition's ID, and the right half takes the lowest free one.
///
/// Two neighbors merge if both are below `below_bytes` and `below_rate` (where set), and their sum
/// is below half of each split threshold. The merged partition has the left one's ID and the larger
/// one's replicas, so the smaller one's data moves.
///
/// O(partitions + requests sampled) and O(log(keys)) for each cut. Sources: TiKV, load base split
/// (a balance score of 0.25 at most there); CockroachDB, range splits and merge queue.
ResizeResult resize_partitions(std::span<const MeasuredPartition> partitions, const SplitRule& rule,
                               std::span<const std::uint64_t> requested_positions,
                               std::span<const std::uint64_t> stored_positions);

}  // namespace shardsim
