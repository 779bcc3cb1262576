#pragma once

#include <cstdint>

#include "sim/config/fields.h"
#include "sim/products/contention.h"
#include "sim/products/record_layout.h"

namespace shardsim {

enum class QueueOrder : std::uint8_t { fifo, priority };
enum class Shedding : std::uint8_t { none, deadline, codel };

/// How a node serves its queue, and which jobs it refuses before the queue is full.
struct QueueConfig {
  QueueOrder order{QueueOrder::fifo};
  Shedding shedding{Shedding::none};
  Duration target{5'000'000};      ///< CoDel target delay; see queue_discipline.h
  Duration interval{100'000'000};  ///< CoDel interval; see queue_discipline.h
  bool is_plain_fifo() const { return order == QueueOrder::fifo && shedding == Shedding::none; }
  /// Describes the settings as fields of /cluster/node.
  void describe(Fields& f);
};

struct ContentionConfig {
  Contention kind{Contention::none};
  Durations lock_hold{Distribution::constant(0)};  ///< hold time beyond the write and its commit
  /// The factor by which a pilot run has multiplied the cores. Above 1, nothing waits for a lock or
  /// for its key's core.
  std::uint32_t overprovisioning{1};
  /// Describes the settings as fields of /cluster/node.
  void describe(Fields& f);
};

/// Frequency and length of a node's stop-the-world pauses, as from garbage collection or a noisy
/// neighbor.
struct PausesConfig {
  bool on{};
  Duration every{100'000'000};
  Durations length{Distribution::lognormal(1e6, 2)};
  /// Describes the settings as fields of /cluster/node.
  void describe(Fields& f);
};

/// A node's storage model: write-ahead log, record cache, disk, compaction and snapshots. All are
/// off by default and then cost nothing.
struct StorageConfig {
  bool has_log{};
  Durations flush;   ///< how long one flush of the log takes
  Duration stall{};  ///< length of an occasional log stall
  Duration stall_every{1'000'000'000};

  Bytes memory{};   ///< cache size; 0: all records fit
  bool has_disk{};  ///< whether the config describes it
  Durations read;
  /// Queue depth of the disk.
  std::uint32_t places{32};

  bool compacts{};
  Bytes merge_every{std::int64_t{64} << 20};
  Duration merge_kib{50'000};

  bool takes_snapshots{};
  Duration snapshot_every{300'000'000'000};
  Duration snapshot_work{600'000'000};

  Bytes disk_size{};             ///< 0: unlimited
  bool is_in_memory{};           ///< the database keeps all data in memory
  double disk_reserve{};         ///< the share of the disk that stays free for compaction
  Bytes write_bandwidth{};       ///< per second; 0: unlimited
  Bytes record_overhead{};       ///< 0 in systems with SettingTraits::has_own_stored_sizes
  RecordLayout record_layout{};  ///< `exact` in those systems

  StorageConfig();
  /// A disk without a size or write bandwidth serves only cache misses, so it gives an in-memory
  /// database a second tier.
  bool is_limited_by_memory() const {
    return memory.count > 0 && is_in_memory &&
           !(has_disk && disk_size.count == 0 && write_bandwidth.count == 0);
  }
  Bytes stored_size_of(Bytes value) const {
    return stored_record_size(record_layout, value, record_overhead);
  }
  bool reads_from_disk() const { return memory.count > 0 && !is_limited_by_memory(); }
  bool delays_writes() const { return has_log || write_bandwidth.count > 0; }
  bool is_enabled() const {
    return delays_writes() || reads_from_disk() || compacts || takes_snapshots;
  }
  /// Describes the settings as fields of /cluster/node.
  void describe(Fields& f);
};

}  // namespace shardsim
