#pragma once

#include <cstdint>
#include <unordered_map>

#include "models/store/coordinated_request.h"
#include "models/store/versions.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Counts how consistent a table's answers were.
struct ConsistencyCounters {
  std::uint64_t reads{};
  /// Reads that gave an older version than one that had been acknowledged before they began.
  std::uint64_t stale_reads{};
  Duration
      staleness{};  ///< how long a newer version had been acknowledged, summed over stale reads
  std::uint64_t writes{};                ///< acknowledged writes
  Visibility visibility{};               ///< how soon reads see an acknowledged write
  std::uint64_t session_reads{};         ///< reads of keys that the same session had read before
  std::uint64_t monotonic_violations{};  ///< session reads that gave an older version than before
};

/// Compares the version that each read gives with what it should give: the newest version that was
/// acknowledged before the read began, and not an older one than its session had read.
///
/// Times are those at the coordinator, as in PBS (Bailis et al., VLDB 2012). For a client, a write
/// is acknowledged a little later and its read begins a little earlier, so every read that a client
/// would call stale is counted. An answer counts even when its client has given up.
class ConsistencyObserver : public CountedByCluster {
 public:
  enum class Sessions : std::uint8_t { none, of_clients, of_zones };
  ConsistencyObserver(Versions& versions, Sessions sessions)
      : versions_(versions), sessions_(sessions) {}

  /// What a read should give that begins now.
  struct Expected {
    Version acknowledged{};
    Time acknowledged_at{};
    Time began{};
    Version read_before{};  ///< the version that the same session has read before
  };
  /// `record` is the record of the key that is read; kAbsent if nobody has written the key.
  Expected read_begins(const Request& request, Versions::Index record, Time now) const;
  /// Checks the version that a read `found`. Returns for how long a newer version had been
  /// acknowledged; 0 where the read was not stale.
  Duration read_answers(const Request& request, const Key& key, const Expected& expected,
                        Version found, Time now);
  void write_acknowledged(Versions::Index record, Version version, Time now);

  const ConsistencyCounters& counters() const { return counters_; }
  ConsistencyCounters& counters() { return counters_; }

 private:
  std::uint64_t session_of(const Request& request, Versions::Index record) const;

  Versions& versions_;
  Sessions sessions_;
  ConsistencyCounters counters_{};
  std::unordered_map<std::uint64_t, Version>
      read_;  ///< by session and record; never iterated over, since its order is not fixed
};

}  // namespace shardsim
