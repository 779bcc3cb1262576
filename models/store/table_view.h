#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "models/store/created_partitions.h"
#include "models/store/key_scheme.h"
#include "models/store/keys.h"
#include "models/store/store_config.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/memory.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The nodes that hold a table, and the placement that says which keys each of them holds. Both
/// change together, from one epoch to the next.
struct Epoch {
  Membership membership{};
  std::shared_ptr<const Placement> placement{};
  /// The placement to which keys were moving when the moves were interrupted; else null.
  std::shared_ptr<const Placement> goal{};

  /// The placement as the strategy or the planner made it.
  const std::shared_ptr<const Placement>& planned_placement() const {
    return goal ? goal : placement;
  }

  // Compatibility aliases.
  const std::shared_ptr<const Placement>& made() const { return planned_placement(); }
};

/// The next epoch of a table, and what the report says about the moves to it.
struct PlannedEpoch {
  Epoch epoch{};
  /// What the report says: cause, planner, reasons, moves, splits and merges.
  RebalanceOperation log{};
};

/// What a table's requests and moves have cost its nodes.
struct TableWork {
  Bytes written{};  ///< values of puts that were acknowledged
  Bytes stored{};   ///< values that nodes stored: all copies, and records that moved
  Bytes read{};     ///< values that gets and scans returned
  /// Values that nodes read for gets and scans, whether they were returned or not.
  Bytes fetched{};
  /// Server time of moves and scans, which fall on all nodes alike wherever a key lies.
  Duration unplaced{};
  std::uint64_t scan_parts{};  ///< parts of scans that nodes served
  Duration led{};              ///< server time of reads that only a leader may answer
  std::uint64_t led_reads{};   ///< reads that leaders served
  /// Server time of coordination: [1] for gets, [0] for other operations.
  std::array<Duration, 2> routed{};
};

/// Counts how often each of many things occurred, by their numbers. To avoid waiting for memory, it
/// first notes the numbers, and updates the counts for several notes together, or when somebody
/// reads them.
class Tally {
 public:
  explicit Tally(std::size_t size) : counts_(size) {}

  /// Counts one occurrence. If `thing` is larger than all numbers before, the table grows.
  void add(std::uint32_t id) {
    pending_[pending_count_++] = id;
    if (pending_count_ == pending_.size()) flush();
  }
  const LargeVector<std::uint64_t>& counts() const {
    flush();
    return counts_;
  }

  /// The counts, to be changed for time that the run leaves out.
  LoadCounters load_counters() {
    flush();
    return std::as_writable_bytes(std::span{counts_});
  }

 private:
  void flush() const {
    for (const std::uint32_t id : std::span{pending_}.first(std::exchange(pending_count_, 0))) {
      if (id >= counts_.size()) [[unlikely]]
        counts_.resize(std::size_t{id} + 1);
      ++counts_[id];
    }
  }

  mutable LargeVector<std::uint64_t> counts_;
  mutable std::array<std::uint32_t, 32> pending_{};
  mutable std::size_t pending_count_{};
};

/// What the balancer and the rebalancer of a table know of it. Only Shards changes the epoch.
struct TableView {
  Cluster& cluster;
  const StoreConfig& config;
  const KeySample& keys;
  Bytes record_size{};           ///< mean size of a record
  KeyScheme scheme;              ///< which part of a key decides its place
  CreatedPartitions* created{};  ///< null unless partitions are created over time
  const Epoch& now;              ///< where the keys lie; during a move, where they lay before it
};

}  // namespace shardsim
