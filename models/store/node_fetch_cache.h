#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "models/mitigations/lru_cache.h"
#include "models/store/records/overwrite_log.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/key_map.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"
#include "sim/engine/units.h"

namespace shardsim {

class Service;

/// An LruCache on each coordinator, for what it has fetched from other nodes. A crash or a flush
/// clears the node's cache.
///
/// An entry expires one TTL after its fetch began. The next read fetches it again, and meanwhile
/// others get the old entry, for at most one more TTL. No write invalidates an entry. As in a front
/// cache, a hit is stale if a change was acknowledged after the entry's fetch began.
class NodeFetchCache {
 public:
  static constexpr std::size_t kEntries = 8192;
  static constexpr std::size_t kBytesPerEntry = 72;                  ///< of the simulator's memory
  static constexpr std::size_t kMemory = kEntries * kBytesPerEntry;  ///< per node, at most

  NodeFetchCache(Duration ttl, const Cluster& cluster) : ttl_(ttl), cluster_(cluster) {}
  bool is_enabled() const { return ttl_ > Duration{0}; }
  /// The bytes that all nodes' caches take at most; `inserts_per_s` is 0 if it is unknown.
  static double memory_bytes(std::uint32_t nodes, Duration ttl, double inserts_per_s);

  /// Resets the counts of hits after the warm-up.
  void register_counters(RunCounters& counters) { counters.add(hits_); }
  /// Adds the hits to the report's reads.
  void report(SystemReport& report) const;

  /// Appends the ids that a request looks up.
  using IdsOfRequest = std::function<void(const Request&, std::vector<std::uint64_t>& ids)>;
  /// Fills the caches with the entries of their steady state. Call it after Service::start().
  void warm_up(Service& service, const IdsOfRequest& append_ids);

  /// The entry that may answer a read. If there is none, the caller fetches the object and calls
  /// fill().
  std::optional<LruCache::Entry> look_up(NodeId node, std::uint64_t id, Time now);
  /// Counts a read that `entry` has answered, and returns whether `topic` has changed since.
  bool count_hit(const LruCache::Entry& entry, std::uint64_t topic, Time now);
  /// Caches an object, unless a later fetch has done so.
  void fill(NodeId node, std::uint64_t id, Time fetch_began, std::uint64_t version = 0);
  /// Logs an acknowledged change of the objects of `topic`.
  void log_change(std::uint64_t topic, Time now);

 private:
  struct OfNode {
    LruCache cache;
    std::uint32_t losses{};  ///< the crashes and flushes that `cache` reflects
  };
  struct Hits {
    std::uint64_t all{};
    std::uint64_t stale{};
    Duration staleness{};
    WriteVisibility visibility{};
  };
  LruCache& cache_of(NodeId node);

  Duration ttl_;
  const Cluster& cluster_;
  std::vector<OfNode> nodes_;
  KeyMap<Time> last_changes_;  ///< by topic
  OverwriteLog changes_;
  Hits hits_{};
};

}  // namespace shardsim
