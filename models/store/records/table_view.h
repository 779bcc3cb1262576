#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>

#include "models/store/config/key_scheme.h"
#include "models/store/config/store_config.h"
#include "models/store/records/created_partitions.h"
#include "models/store/records/keys.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/system_report.h"
#include "sim/engine/memory.h"
#include "sim/engine/units.h"

namespace shardsim {

class NodeStreams;

/// One version of a table's layout: the member nodes and the placement of keys on them.
struct Epoch {
  Membership membership{};
  std::shared_ptr<const Placement> placement{};
  /// The target placement of an interrupted migration; else null.
  std::shared_ptr<const Placement> goal{};

  /// The placement built by the strategy or planner, ignoring an interrupted migration.
  const std::shared_ptr<const Placement>& planned_placement() const {
    return goal ? goal : placement;
  }
};

/// The next epoch of a table, and the log entry for the migration to it.
struct PlannedEpoch {
  Epoch epoch{};
  /// Cause, planner, reasons, moves, splits and merges, for the report.
  RebalanceOperation log{};
};

/// Bytes and CPU time spent on a table's requests and migrations.
struct TableWork {
  Bytes written{};  ///< value bytes of acknowledged puts
  Bytes stored{};   ///< bytes stored on all replicas, including migrations
  Bytes read{};     ///< value bytes returned by gets
  /// Value bytes that replicas read for gets and scans, whether returned or not.
  Bytes fetched{};
  /// CPU time of migrations and scans, which does not depend on where a key is placed.
  Duration unplaced{};
  std::uint64_t scan_parts{};  ///< number of per-node scan requests served
  Duration led{};              ///< CPU time of leader-only reads
  std::uint64_t led_reads{};   ///< reads that leaders served
  /// CPU time of coordination: [1] for reads, [0] for writes.
  std::array<Duration, 2> routed{};
  Duration scatter_seeks{};  ///< see SystemReport
};

/// An array of counters indexed by id. Increments are buffered and applied in batches, or on read,
/// so that their cache misses overlap.
class Tally {
 public:
  explicit Tally(std::size_t size) : counts_(size) {}

  /// Increments the counter `id`, growing the array if needed.
  void add(std::uint32_t id) {
    pending_[pending_count_++] = id;
    if (pending_count_ == pending_.size()) apply_buffered_increments();
  }
  const LargeVector<std::uint64_t>& counts() const {
    apply_buffered_increments();
    return counts_;
  }

  /// Mutable access to the counts, to extrapolate them over time that sampling skips.
  LoadCounters load_counters() {
    apply_buffered_increments();
    return std::as_writable_bytes(std::span{counts_});
  }

 private:
  void apply_buffered_increments() const {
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

/// The view of a table that its balancer and rebalancer get. Only Shards changes the epoch.
struct TableView {
  Cluster& cluster;
  const StoreConfig& config;
  const KeySample& keys;
  Bytes record_size{};           ///< mean size of a record
  KeyScheme scheme;              ///< which part of a key determines placement
  CreatedPartitions* created{};  ///< time-based partitions, or null
  const Epoch& now;              ///< current epoch; during a migration, the old one
  /// The nodes' throttles, shared by all tables; if null, the table has its own.
  std::shared_ptr<NodeStreams> streams{};
};

}  // namespace shardsim
