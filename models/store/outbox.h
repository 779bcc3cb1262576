#pragma once

#include <cstdint>
#include <span>

#include "models/store/coordinated_request.h"
#include "sim/cluster/counters.h"
#include "sim/engine/process.h"
#include "sim/metrics/open_times.h"

namespace shardsim {

class Service;

/// Writes that follow from a record and go to other tables later, such as entries of an index. They
/// are stored with the record, so no crash loses them. In every interval the node reads them from
/// there and repeats them until the tables have taken them.
class Outbox : public CountedByCluster {
 public:
  Outbox(Service& service, Duration interval);
  Simulation& simulation() const;

  /// Delivers `writes`, one after the other, for a record that `attempt` has just written at
  /// `node`. Returns how long it took. The outbox changes the attempt; `writes` must outlive the
  /// task.
  Task<Duration> deliver(Attempt* attempt, NodeId node, std::span<const Write> writes);

  /// Number of records whose writes are not all delivered.
  std::uint64_t owed() const { return pending_; }
  /// How long it took to deliver the writes of the other records.
  const Histogram& lag() const { return lag_.ended(); }
  /// The same of all records, of which some may wait forever.
  KaplanMeier lag_of_all() const { return lag_.at(simulation().now()); }

  // Compatibility aliases.
  Task<Duration> bring(Attempt* attempt, NodeId node, std::span<const Write> writes) {
    return deliver(attempt, node, writes);
  }

 private:
  Time next_poll(NodeId node) const;

  Service& service_;
  Duration interval_;
  std::uint64_t pending_{};
  Lag lag_;
};

}  // namespace shardsim
