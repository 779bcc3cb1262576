#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/engine/units.h"

namespace shardsim {

/// A node's counters since the start of the run.
struct NodeCounters {
  std::uint64_t jobs{};  ///< jobs started on a core
  /// Gets, puts and scan parts served; excludes coordination and migration.
  std::uint64_t requests{};
  std::uint64_t rejected{};  ///< jobs rejected by a full queue
  std::int64_t busy_ns{};    ///< busy time, summed over cores
  std::int64_t messages{};   ///< messages that the node sent
  std::int64_t bytes{};      ///< bytes that the node sent
  std::uint64_t dropped{};   ///< jobs dropped because they had expired or were canceled
  /// Jobs shed by CoDel at dequeue because of a standing queue.
  std::uint64_t shed{};
  std::int64_t wasted_ns{};     ///< busy time of jobs that ended after the client's timeout
  std::int64_t receiving_ns{};  ///< busy time of the inbound network interface
  std::int64_t written{};       ///< bytes of the replica writes of requests
  /// The part of `busy_ns` outside random pauses; 0 on a node without any.
  std::int64_t unpaused_ns{};
  /// The backlog of compaction and snapshots, in CPU time: work that is due but not yet done.
  std::int64_t deferred_ns{};
};

/// Write-ahead log, cache and disk counters, summed over all nodes.
struct StorageCounters {
  std::uint64_t flushes{};
  std::uint64_t flushed{};     ///< writes made durable by log flushes
  Duration waited_for_log{};   ///< total time that writes waited for a log flush
  std::uint64_t reads{};       ///< reads of records and of parts of scans
  std::uint64_t misses{};      ///< reads that missed the cache
  std::uint64_t disk_reads{};  ///< disk read operations
  std::uint64_t disk_jobs{};   ///< jobs that read the disk: reads, migration, compaction
  Duration waited_for_disk{};  ///< total disk wait of these jobs, including queueing
  Duration merged{};           ///< CPU time of compaction
  Duration snapshots{};        ///< CPU time of snapshots
  Duration due{};              ///< CPU time of both that has become due
};

/// Row lock counters since the end of the warm-up, summed over all rows.
struct LockCounters {
  std::uint64_t acquired{};
  std::uint64_t contended{};  ///< acquisitions that had to wait
  std::uint64_t released{};
  std::uint64_t rejected{};  ///< writes rejected because the lock's queue was full
  Duration waited{};         ///< total wait of the acquisitions
  Duration held{};           ///< total hold time of the released locks
};

/// Counters of a hot-key mitigation since the end of the warm-up.
struct MitigationCounters {
  std::string_view kind{};
  std::uint64_t reads{};        ///< reads that the mitigation handled
  std::uint64_t hits{};         ///< reads that a cache answered
  std::uint64_t coalesced{};    ///< reads answered by another in-flight read of the key
  std::uint64_t stale_reads{};  ///< hits and coalesced reads older than an acknowledged write
  Duration staleness{};  ///< how long a newer value had been acknowledged, summed over stale reads
  std::uint64_t hot_keys{};      ///< keys that the mitigation began to treat as hot
  std::uint64_t hot_requests{};  ///< requests that were treated as requests for a hot key
  std::uint64_t extra_reads{};   ///< reads sent to the store beyond one for each read of a client
  std::uint64_t extra_writes{};  ///< writes sent to the store beyond one for each write of a client
  std::uint64_t partly_written{};  ///< writes that reached only some of the key's replicas
  std::uint64_t acted{};           ///< how often the mitigation moved budget or split a partition
  std::uint64_t cold_misses{};  ///< first reads of a key at a cache that is filling since the start
  std::uint64_t fault_misses{};  ///< the same since a crash or flush, and at an unreachable cache
};

/// The reads of front caches in some period.
struct CacheReads {
  std::uint64_t reads{};
  std::uint64_t hits{};
};

/// The use of one limit of provisioned capacity.
struct SustainedCapacityUse {
  double refill_s{};         ///< the time in which the limit supplies the consumed units
  std::string_view limit{};  ///< such as "the table's write units"

  void keep_tighter(const SustainedCapacityUse& other) {
    if (other.refill_s > refill_s) *this = other;
  }
};

/// Counters of a table's provisioned capacity since the end of the warm-up.
struct CapacityCounters {
  bool limited{};  ///< whether the config limits the table's capacity
  double read_units{};
  double write_units{};
  std::uint64_t admitted{};
  std::uint64_t throttled{};
  std::uint64_t throttled_while_underused{};  ///< requests throttled in a second in which the table
                                              ///< had capacity left
  std::uint64_t budgets{};                    ///< how many partitions have a budget at the end
  SustainedCapacityUse sustained{};           ///< the tightest limit
  /// Read capacity units requested, including throttled reads. With several tables, the maximum.
  double offered_read_units{};
};

/// Raw view of counters that grow with client load: consecutive 64-bit integers.
using LoadCounters = std::span<std::byte>;

template <class Counters>
LoadCounters view_struct_as_load_counters(Counters& c) {
  static_assert(
      std::is_trivially_copyable_v<Counters> && sizeof(Counters) % sizeof(std::int64_t) == 0,
      "all members are whole numbers of 64 bits");
  return std::as_writable_bytes(std::span{&c, 1});
}

/// State that requests change and that is no counter, so that a component advances it itself while
/// a sampled run skips time.
struct SkippedState {
  std::function<void()> begin_sample{};
  std::function<void()> end_sample{};
  /// `requests` were skipped since the last sample, which is `ratio` times as many as it had.
  std::function<void(double ratio, double requests)> extrapolate{};
};

/// Registry of a run's counters. A component registers its counters on construction, as in
/// `cluster.counters().add(counts_.placed)`. They are then reset when the warm-up ends and
/// extrapolated over the time that a sampled run skips.
class RunCounters {
 public:
  /// Registers counters that grow with client load.
  template <class... Counters>
  void add(Counters&... counters) {
    (add_without_warmup_reset([&counters] { return view_struct_as_load_counters(counters); }), ...);
    call_when_warmup_ends([&counters...] { ((counters = {}), ...); });
  }
  /// Registers counters that are not reset after the warm-up. The span that `get_counters` returns
  /// may grow.
  void add_without_warmup_reset(std::function<LoadCounters()> get_counters) {
    growing_.push_back(std::move(get_counters));
  }
  /// Calls `callback` when the warm-up ends. Use it to reset state that needs no extrapolation.
  void call_when_warmup_ends(std::function<void()> callback) {
    warmup_callbacks_.push_back(std::move(callback));
  }

  void add_skipped_state(SkippedState state) { skipped_states_.push_back(std::move(state)); }
  std::span<const SkippedState> skipped_states() const { return skipped_states_; }

  /// All load-dependent counters, in registration order.
  std::vector<LoadCounters> load_dependent_counters() const {
    std::vector<LoadCounters> all;
    for (const auto& find : growing_) all.push_back(find());
    return all;
  }
  void end_warmup() const {
    for (const auto& f : warmup_callbacks_) f();
  }

 private:
  std::vector<std::function<LoadCounters()>> growing_;
  std::vector<std::function<void()>> warmup_callbacks_;
  std::vector<SkippedState> skipped_states_;
};

/// Extrapolates counters over the time that a sampled run skips, at the rate of the last sample.
/// Readers of the counters, such as the autoscaler, thus see the load of a full run.
///
/// Work that continues during skipped time, such as migration, was also part of the sample, so each
/// counter becomes the maximum of its actual and its extrapolated value. All functions take the
/// counters in the same order; new counters come last, and an empty span marks a component that no
/// longer has load. O(counters).
class SkippedLoad {
 public:
  void begin_sample(const std::vector<LoadCounters>& counters) {
    before_ = snapshot_counter_values(counters);
  }
  void end_sample(const std::vector<LoadCounters>& counters);
  /// Advances the counters during skipped time. `skipped_to_sampled_ratio` is the number of
  /// requests skipped so far, as a multiple of the last sample's requests.
  void extrapolate(const std::vector<LoadCounters>& counters, double skipped_to_sampled_ratio);

 private:
  using Values = std::vector<std::vector<std::int64_t>>;
  static Values snapshot_counter_values(const std::vector<LoadCounters>& counters);

  Values before_;  ///< counter values at the start of the sample
  Values grown_;   ///< increase of each counter during the sample
  Values from_;    ///< counter values at the end of the sample
};

}  // namespace shardsim
