#pragma once

#include <cstdint>
#include <unordered_map>

#include "models/store/records/coordinated_request.h"
#include "models/store/records/versions.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/types.h"

namespace shardsim {

class RunHistory;

/// Staleness and monotonic-read counters of a table.
struct ConsistencyCounters {
  std::uint64_t reads{};
  /// Reads that returned an older version than one acknowledged before the read began.
  std::uint64_t stale_reads{};
  Duration staleness{};           ///< time since the first missed write, summed over stale reads
  std::uint64_t writes{};         ///< number of acknowledged writes
  WriteVisibility visibility{};   ///< fraction of reads that see a write, by the write's age
  std::uint64_t session_reads{};  ///< reads of keys that the same session had read before
  std::uint64_t monotonic_violations{};  ///< session reads that returned an older version
};

class AcknowledgmentListener {
 public:
  virtual void write_acknowledged(Versions::Index record) = 0;

 protected:
  ~AcknowledgmentListener() = default;
};

/// Detects stale and non-monotonic reads. A read should return at least the newest version
/// acknowledged before it began, and at least the version that its session read last.
///
/// Times are taken at the coordinator, as in PBS (Bailis et al., VLDB 2012). A client sees the
/// acknowledgment later and starts its read earlier, so every read that is stale for a client is
/// counted. A read counts even if its client has timed out.
class ConsistencyObserver {
 public:
  enum class Sessions : std::uint8_t { none, of_clients, of_zones };
  ConsistencyObserver(Versions& versions, Sessions sessions, RunHistory* history = nullptr)
      : versions_(versions), sessions_(sessions), history_(history) {}

  /// The minimum versions that a read must return, captured when the read begins.
  struct Expected {
    Version acknowledged{};
    Time last_acknowledgment_time{};
    Time began{};
    Version read_before{};  ///< the version that the same session has read before
  };
  /// The minimum versions that a read starting `now` must return. `record` is the index of its key;
  /// kAbsent if the key was never written.
  Expected min_versions_for_fresh_read(const Request& request, Versions::Index record,
                                       Time now) const;
  /// Checks the version that a read returned. Returns its staleness: the time since the first
  /// newer version was acknowledged, or 0 if the read is not stale.
  Duration record_read_staleness(const Request& request, const Key& key, const Expected& expected,
                                 Version returned_version, Time now);
  void record_acknowledged_write(Versions::Index record, Version version, Time now);
  void set_listener(AcknowledgmentListener* listener) { listener_ = listener; }

  const ConsistencyCounters& counters() const { return counters_; }
  ConsistencyCounters& counters() { return counters_; }

 private:
  std::uint64_t session_and_record_map_key(const Request& request, Versions::Index record) const;

  Versions& versions_;
  Sessions sessions_;
  AcknowledgmentListener* listener_{};
  RunHistory* history_;
  ConsistencyCounters counters_{};
  /// The newest version that each session has read of each record; never iterated (unspecified
  /// order).
  std::unordered_map<std::uint64_t, Version> read_;
};

}  // namespace shardsim
