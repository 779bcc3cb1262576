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

/// What a node has counted since the run began.
struct NodeCounters {
  std::uint64_t jobs{};      ///< jobs that a server has begun
  std::uint64_t requests{};  ///< gets, puts and parts of scans; no coordination, no moved data
  std::uint64_t rejected{};  ///< jobs that met a full queue
  std::int64_t busy_ns{};    ///< time that servers worked, summed over them
  std::int64_t messages{};   ///< messages that the node sent
  std::int64_t bytes{};      ///< bytes that the node sent
  std::uint64_t dropped{};   ///< jobs that nobody waited for any more when their turn came
  /// Jobs refused at their turn, since jobs had waited too long for some time.
  std::uint64_t shed{};
  std::int64_t wasted_ns{};     ///< the part of busy_ns that ended after its client had given up
  std::int64_t receiving_ns{};  ///< how long messages took to enter through the network interface
};

/// What the logs, memories and disks of all nodes have counted.
struct StorageCounters {
  std::uint64_t flushes{};
  std::uint64_t flushed{};     ///< writes that were in these flushes
  Duration waited_for_log{};   ///< from a write's end at its server to its flush's end, summed
  std::uint64_t reads{};       ///< reads of records and of parts of scans
  std::uint64_t misses{};      ///< of these, how many needed the disk
  std::uint64_t disk_reads{};  ///< accesses of disks
  std::uint64_t disk_jobs{};   ///< jobs that needed these: reads, moves and merges
  Duration waited_for_disk{};  ///< how long these waited, queue included, summed
  Duration merged{};           ///< server time of merges
  Duration snapshots{};        ///< server time of snapshots
};

/// What a mitigation against hot keys has done since the end of the warm-up.
struct MitigationCounters {
  std::string_view kind{};
  std::uint64_t reads{};      ///< reads that the mitigation handled
  std::uint64_t hits{};       ///< reads that a cache answered
  std::uint64_t coalesced{};  ///< reads that got the answer of another read
  std::uint64_t
      stale_reads{};     ///< hits and coalesced reads that were older than an acknowledged write
  Duration staleness{};  ///< how long a newer value had been acknowledged, summed over stale reads
  std::uint64_t hot_keys{};      ///< keys that the mitigation began to treat as hot
  std::uint64_t hot_requests{};  ///< requests that were treated as requests for a hot key
  std::uint64_t extra_reads{};   ///< reads sent to the store beyond one for each read of a client
  std::uint64_t extra_writes{};  ///< writes sent to the store beyond one for each write of a client
  std::uint64_t partly_written{};  ///< writes that only some of the copies took
  std::uint64_t acted{};           ///< how often the mitigation moved budget or split a partition
};

/// What a table's provisioned capacity has done since the end of the warm-up.
struct CapacityCounters {
  bool limited{};  ///< whether the config limits the table's capacity
  double read_units{};
  double write_units{};
  std::uint64_t admitted{};
  std::uint64_t throttled{};
  std::uint64_t throttled_while_underused{};  ///< requests throttled in a second in which the table
                                              ///< had capacity left
  std::uint64_t budgets{};                    ///< how many partitions have a budget at the end
};

/// Counters that grow with the requests of clients: numbers of 64 bits, one after the other.
using LoadCounters = std::span<std::byte>;

template <class Counters>
LoadCounters counters_in(Counters& c) {
  static_assert(
      std::is_trivially_copyable_v<Counters> && sizeof(Counters) % sizeof(std::int64_t) == 0,
      "all members are whole numbers of 64 bits");
  return std::as_writable_bytes(std::span{&c, 1});
}

/// All counters of a run. Whoever counts something adds it here when it is constructed, as in
/// `cluster.counters().add(counts_.placed)`, and has to say nothing else about it: it begins at 0
/// again when the warm-up ends, and grows in the time that a run in samples leaves out.
class RunCounters {
 public:
  /// Adds numbers that grow with the requests of clients.
  template <class... Counters>
  void add(Counters&... counters) {
    (add_since_start([&counters] { return counters_in(counters); }), ...);
    after_warmup([&counters...] { ((counters = {}), ...); });
  }
  /// The same for numbers that go on when the warm-up ends. `find` may give more of them later.
  void add_since_start(std::function<LoadCounters()> find) { growing_.push_back(std::move(find)); }
  /// Calls `f` when the warm-up ends. That is enough for what does not follow from requests, or is
  /// no number that grows.
  void after_warmup(std::function<void()> f) { warmup_callbacks_.push_back(std::move(f)); }

  /// All that grow with the requests, always in the same order.
  std::vector<LoadCounters> growing() const {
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
};

/// Lets counters grow in time that a run leaves out, as they did in the last sample. So whoever
/// compares counters, such as the autoscaler, sees the load that there would have been.
///
/// Work that goes on in that time, such as moves, was a part of the sample, too. So a counter has
/// what it counted itself, or what the sample lets expect, whichever is more. All functions take
/// the counters in the same order; new ones come last, and an empty span stands for what has no
/// load any more. O(counters).
class SkippedLoad {
 public:
  void sample_begins(const std::vector<LoadCounters>& counters) { before_ = values_of(counters); }
  void sample_ends(const std::vector<LoadCounters>& counters);
  /// Called in the time after a sample, when `times` as many requests as it had would have come.
  void extrapolate(const std::vector<LoadCounters>& counters, double times);
  /// Called when some counters have begun anew.
  void restart(const std::vector<LoadCounters>& counters, double times);

  // Compatibility aliases.
  void go_on(const std::vector<LoadCounters>& all, double times) { extrapolate(all, times); }

 private:
  using Values = std::vector<std::vector<std::int64_t>>;
  static Values values_of(const std::vector<LoadCounters>& counters);

  Values before_;    ///< when the sample began
  Values grown_;     ///< what the sample added
  Values from_;      ///< when the sample ended, or when counters began anew
  double passed_{};  ///< what `times` was then
};

/// Compatibility base for components that register their counters with the cluster. Released
/// programs reset and collect these counters themselves; such calls now have nothing left to do.
struct CountedByCluster {
  void begin_measurement() {}
  void load_counters(std::vector<LoadCounters>& /*all*/) {}
  LoadCounters load_counters() { return {}; }
};

}  // namespace shardsim
