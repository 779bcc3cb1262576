#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/cluster/placement.h"

namespace shardsim {

/// The limits above which a partition is cut in two, and below which two neighbours become one. A
/// limit of 0 is not applied.
struct SplitRule {
  double above_bytes{};
  double above_rate{};  ///< requests a second
  double below_bytes{};
  double below_rate{};
  double above_work{};  ///< server time of the partition's requests in a second, in seconds
};

/// A partition with what it holds and serves, in the order of the map.
struct MeasuredPartition {
  Placement::Piece piece{};
  double bytes{};
  double rate{};
  double work{};  ///< as SplitRule::above_work
};

struct ResizeResult {
  std::vector<MeasuredPartition> partitions{};
  std::size_t splits{};
  std::size_t merges{};
  /// Partitions that are too hot, but that no cut would divide into halves of similar load.
  std::size_t unsplittable{};
};

/// Makes one round of splits and merges. Each partition takes part in at most one of them.
///
/// A partition above `above_rate` or `above_work` is cut at the middle of the requests that it
/// lately got; `asked` has their places in ascending order. The halves may differ by at most half
/// of their sum, so a single hot key can't be split. Partitions of which too few requests were
/// sampled are left alone. A partition above `above_bytes` is cut at the middle of its keys;
/// `stored` has their places in ascending order, and is empty if keys are spread evenly. The left
/// half keeps the partition's number, and the right half takes the lowest free one.
///
/// Two neighbours become one if both are below `below_bytes` and `below_rate` (as far as these are
/// set), and if they are together below half of what would split them again. The result has the
/// number of the left one, and the copies of the one with more bytes. So the data of the other one
/// moves there.
///
/// O(partitions + requests sampled) and O(log(keys)) for each cut.
/// Sources: TiKV, load base split (a balance score of 0.25 at most there); CockroachDB, range
/// splits and merge queue.
ResizeResult resize_partitions(std::span<const MeasuredPartition> partitions, const SplitRule& rule,
                               std::span<const std::uint64_t> requested,
                               std::span<const std::uint64_t> stored);

// Compatibility aliases.
using Resized = ResizeResult;

}  // namespace shardsim
